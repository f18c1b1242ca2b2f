package io.quorate.tests.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorate.tests.cluster.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The previous release: the installation that `-Dquorate.release=DIR` names, or one built from the git history.
final class Release {
    private static final String COMMIT = "f66b74d9";
    private static final Path CHECKOUT = Path.of("../..");

    /// Kept between runs.
    private static final Path SOURCES = Path.of("target", "release-" + COMMIT).toAbsolutePath();

    private Release() {}

    static String classPath() throws IOException, InterruptedException {
        String given = System.getProperty("quorate.release");
        Path lib = (given == null ? build() : Path.of(given)).resolve("lib");
        assertThat(lib).as("the jars of release " + COMMIT).isDirectory();
        return lib + "/*";
    }

    private static Path build() throws IOException, InterruptedException {
        Path built = SOURCES.resolve("built");
        if (!Files.exists(built)) {
            Path archive = Files.createDirectories(SOURCES).resolve("sources.tar");
            assumeTrue(
                    run(CHECKOUT, "git", "archive", "--output", archive.toString(), COMMIT),
                    "the git history lacks "
                            + COMMIT
                            + "; fetch it, or give -Dquorate.release=DIR");
            Subprocess.run("tar", "-xf", archive.toString(), "-C", SOURCES.toString());
            assertThat(
                            run(
                                    SOURCES,
                                    "mvn",
                                    "-B",
                                    "-ntp",
                                    "-Dquick",
                                    "-DskipTests",
                                    "-pl",
                                    "server",
                                    "-am",
                                    "package"))
                    .as("the release builds; see " + log())
                    .isTrue();
            Files.createFile(built);
        }
        return SOURCES.resolve("server/target/quorate");
    }

    /// Whether the command succeeds. It has no time limit, since Maven may have to download plugins.
    private static boolean run(Path directory, String... command)
            throws IOException, InterruptedException {
        return new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log().toFile())
                        .start()
                        .waitFor()
                == 0;
    }

    private static Path log() {
        return SOURCES.resolve("build.log");
    }
}
