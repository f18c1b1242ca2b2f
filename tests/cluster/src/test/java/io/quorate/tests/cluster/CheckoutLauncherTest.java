package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// When `./quorate` rebuilds. The scripts are the real ones; in place of Maven and the JVM, a build concatenates the
/// sources and a run prints the result.
final class CheckoutLauncherTest {
    private static final String MAVEN =
            """
            if [ "$2" = -v ]; then echo "Apache Maven ${MAVEN_VERSION:-3.10.3} (4234abdc)"; exit; fi
            echo '[INFO] Building quorate-server 1.0      [1/1]'
            if grep -qr broken server/src/main; then echo '[ERROR] does not compile'; exit 1; fi
            mkdir -p server/target/quorate/lib
            cat server/src/main/* >server/target/quorate/lib/quorate-server.jar
            """;
    private static final String JAVA =
            """
            case $* in *AOTMode=create*) touch cache ;; esac
            echo "runs $(cat "$CLASSPATH")"
            """;

    private Path checkout;
    private Path jdk;

    @BeforeEach
    void createCheckout(@TempDir Path directory) throws IOException {
        checkout = directory.resolve("my checkout");
        Files.createDirectories(checkout.resolve("server/src/main"));
        Files.createDirectories(checkout.resolve("sql/parser/src/main"));
        for (String path :
                List.of(
                        "quorate",
                        ".mvn",
                        "pom.xml",
                        "sql/parser/pom.xml",
                        "server/pom.xml",
                        "server/src/dist")) {
            Subprocess.run(
                    "cp",
                    "-R",
                    Installation.CHECKOUT.resolve(path).toString(),
                    checkout.resolve(path).toString());
        }
        Files.writeString(source("A"), "a");

        jdk = directory.resolve("jdk");
        Files.createDirectories(jdk.resolve("bin"));
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.3\"\n");
        for (var tool : Map.of("mvn", MAVEN, "java", JAVA, "javac", "").entrySet()) {
            Path script =
                    Files.writeString(
                            jdk.resolve("bin/" + tool.getKey()), "#!/bin/sh\n" + tool.getValue());
            Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        }
    }

    @Test
    void rebuildsOnlyAfterAChange() throws IOException {
        assertThat(run()).contains("[1/1] quorate-server").endsWith("runs a\n");
        Files.writeString(source("A"), "a");
        Files.writeString(checkout.resolve("README.md"), "not a source");
        assertThat(run()).isEqualTo("runs a\n");
        Files.writeString(source("A"), "b");
        assertThat(run()).endsWith("runs b\n");
        Files.writeString(source("C"), "c");
        assertThat(run()).endsWith("runs bc\n");
        Files.delete(source("A"));
        assertThat(run()).endsWith("runs c\n");
        Files.writeString(checkout.resolve("server/pom.xml"), "another dependency");
        assertThat(run()).startsWith("Building");
        Files.writeString(checkout.resolve("sql/parser/src/main/D"), "in a nested module");
        assertThat(run()).startsWith("Building");
        Files.writeString(
                checkout.resolve("server/target/quorate/lib/quorate-server.jar"), "another branch");
        assertThat(run()).endsWith("runs c\n");
    }

    @Test
    void aBuildDropsTheCopiesOfMovedResources() throws IOException {
        Path module = checkout.resolve("sql/parser");
        Path classes = Files.createDirectories(module.resolve("target/classes/a"));
        Path resources = Files.createDirectories(module.resolve("src/main/resources/a"));
        Files.createFile(resources.resolve("kept.tsv"));
        for (String name : List.of("kept.tsv", "moved.tsv", "A.class")) {
            Files.createFile(classes.resolve(name));
        }
        Path jar = Files.createFile(module.resolve("target/parser.jar"));

        run();

        assertThat(classes.toFile().list()).containsExactlyInAnyOrder("kept.tsv", "A.class");
        assertThat(jar).doesNotExist();
    }

    @Test
    void failedBuildDoesNotRunOldCode() throws IOException {
        run();
        Files.writeString(source("A"), "broken");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(Subprocess.run(1, launcher()))
                    .contains("does not compile")
                    .doesNotContain("runs a");
        }
    }

    @Test
    void anOldMavenIsRefusedBeforeTheInstallationIsDeleted() throws IOException {
        run();
        Files.writeString(source("A"), "b");
        ProcessBuilder launcher = launcher();
        launcher.environment().put("MAVEN_VERSION", "3.9.11");
        assertThat(Subprocess.run(1, launcher)).contains("needs Maven 3.10 or later");
        assertThat(checkout.resolve("server/target/quorate/lib/quorate-server.jar"))
                .hasContent("a");
        launcher.environment().put("MAVEN_VERSION", "4.0.0");
        assertThat(Subprocess.run(0, launcher)).endsWith("runs b\n");
    }

    @Test
    void concurrentStartsBuildOnce() throws IOException {
        try (Subprocess first = new Subprocess(launcher());
                Subprocess second = new Subprocess(launcher())) {
            List<String> outputs = List.of(first.awaitExit(0), second.awaitExit(0));
            assertThat(outputs).allMatch(output -> output.endsWith("runs a\n"));
            assertThat(String.join("", outputs)).containsOnlyOnce("Building");
        }
    }

    @Test
    void lockOfAKilledBuildIsTakenOver() throws IOException {
        String deadProcess = Subprocess.run("sh", "-c", "echo $$").strip();
        Files.createDirectory(checkout.resolve("target"));
        Files.createSymbolicLink(checkout.resolve("target/launcher.lock"), Path.of(deadProcess));
        assertThat(run()).endsWith("runs a\n");
    }

    @Test
    void aRuntimeWithAKnownHangIsWarnedOf() throws IOException {
        assertThat(run()).doesNotContain("warning");
        for (String version : List.of("25", "25.0.2")) {
            Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
            assertThat(run()).contains("warning: Java before 25.0.3").endsWith("runs a\n");
        }
    }

    private Path source(String name) {
        return checkout.resolve("server/src/main").resolve(name);
    }

    private String run() throws IOException {
        return Subprocess.run(0, launcher());
    }

    private ProcessBuilder launcher() {
        ProcessBuilder builder = new ProcessBuilder(checkout.resolve("quorate").toString());
        builder.environment().put("JAVA_HOME", jdk.toString());
        builder.environment().put("PATH", jdk.resolve("bin") + ":" + System.getenv("PATH"));
        return builder;
    }
}
