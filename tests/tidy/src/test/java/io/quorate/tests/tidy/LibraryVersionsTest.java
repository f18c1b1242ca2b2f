package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A user of `quorate-embedded` gets the versions of libraries that the tests run with.
class LibraryVersionsTest {
    private static final Path LIBRARIES =
            Code.root().resolve("tests/consumer/target/libraries.txt");

    @Test
    void aConsumerResolvesTheTestedVersions() {
        assertThat(jars(Code.read(LIBRARIES)))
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
