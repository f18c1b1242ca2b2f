package io.quorate.tests.cluster.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A release that upgrades node by node: the installation that a system property names, or else one built from
/// the git history.
public enum Release {
    V0_7_0("92d612bfecbd03f7183959e2b5c21cbb1663d385", 7, "quorate.release");

    private static final Path CHECKOUT = Path.of("../..");

    /// The whole hash, because `git fetch` takes no abbreviation.
    private final String commit;

    private final int clusterVersion;
    private final String property;

    Release(String commit, int clusterVersion, String property) {
        this.commit = commit;
        this.clusterVersion = clusterVersion;
        this.property = property;
    }

    /// The newest that it supports.
    int clusterVersion() {
        return clusterVersion;
    }

    /// The directory with its `bin` and `lib`.
    public Path installation() throws IOException, InterruptedException {
        String given = System.getProperty(property);
        return given == null ? build() : Path.of(given).toAbsolutePath();
    }

    String classPath() throws IOException, InterruptedException {
        Path lib = installation().resolve("lib");
        assertThat(lib).as("the jars of release " + commit).isDirectory();
        return lib + "/*";
    }

    private Path build() throws IOException, InterruptedException {
        Path built = sources().resolve("built");
        if (!Files.exists(built)) {
            Path archive = Files.createDirectories(sources()).resolve("sources.tar");
            assertThat(run(CHECKOUT, "git", "archive", "--output", archive.toString(), commit))
                    .withFailMessage(
                            """
                            This test builds an earlier release, but git cannot read its commit; see %s.
                            In a shallow clone, run: git fetch --depth=1 origin %s
                            Or name an installation of that release with -D%s=DIR\
                            """,
                            log(), commit, property)
                    .isTrue();
            Subprocess.run("tar", "-xf", archive.toString(), "-C", sources().toString());
            assertThat(
                            run(
                                    sources(),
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
        // Maven leaves only the jars there.
        Path installation = sources().resolve("server/target/quorate");
        Subprocess.run("cp", "-R", sources() + "/server/src/dist/.", installation.toString());
        return installation;
    }

    /// Whether the command succeeds. It has no time limit, since Maven may have to download plugins.
    private boolean run(Path directory, String... command)
            throws IOException, InterruptedException {
        return new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log().toFile())
                        .start()
                        .waitFor()
                == 0;
    }

    private Path log() {
        return sources().resolve("build.log");
    }

    /// Kept between runs.
    private Path sources() {
        return Path.of("target", "release-" + commit.substring(0, 8)).toAbsolutePath();
    }
}
