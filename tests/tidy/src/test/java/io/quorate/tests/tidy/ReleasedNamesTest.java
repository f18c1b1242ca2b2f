package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The product still has the variables, metrics and routes of a release that a healthy node does not show.
/// `MonitoringTest` and `ReleasedCommandsTest` check the others on running code.
class ReleasedNamesTest {
    /// A whole string literal, or a variable that a script expands.
    private static final Pattern NAME = Pattern.compile("(?<=\")[\\w /-]+(?=\")|(?<=\\$\\{)\\w+");

    @Test
    void noReleasedNameIsRemoved() throws IOException {
        Set<String> missing = new TreeSet<>();
        try (Stream<Path> releases =
                Files.list(Code.root().resolve("tests/tidy/src/test/resources/released"))) {
            releases.flatMap(file -> Code.read(file).lines()).forEach(missing::add);
        }
        assertThat(missing).isNotEmpty();
        try (Stream<Path> launcher = Files.walk(Code.root().resolve("server/src/dist"))) {
            Stream.concat(
                            launcher.filter(Files::isRegularFile),
                            Code.sources().stream()
                                    .filter(file -> file.toString().contains("/src/main/")))
                    .flatMap(file -> NAME.matcher(Code.read(file)).results())
                    .forEach(name -> missing.remove(name.group()));
        }
        assertThat(missing).isEmpty();
    }
}
