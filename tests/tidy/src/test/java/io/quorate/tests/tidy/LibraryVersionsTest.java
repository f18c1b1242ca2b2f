package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// A user of `quorate-embedded` gets the versions of libraries that the tests run with.
class LibraryVersionsTest {
    /// Maven sets it to the file that `tests/consumer` writes.
    private static final String LIBRARIES = "quorate.consumerLibraries";

    @Test
    @EnabledIfSystemProperty(named = LIBRARIES, matches = ".+")
    void aConsumerResolvesTheTestedVersions() {
        assertThat(jars(Code.read(Path.of(System.getProperty(LIBRARIES)))))
                .as("a library with a managed version must be a direct dependency of a module")
                .isNotEmpty()
                .isSubsetOf(jars(System.getProperty("java.class.path")));
    }

    private static List<Path> jars(String classPath) {
        return Stream.of(classPath.strip().split(File.pathSeparator))
                .map(jar -> Path.of(jar).getFileName())
                .toList();
    }
}
