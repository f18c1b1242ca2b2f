package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.ParseResult;

@Timeout(60)
final class ConfigurationTest {
    @TempDir private Path directory;

    @Test
    void flagsOverrideTheEnvironmentWhichOverridesTheFile() throws IOException {
        String file =
                write(
                        """
                        # Required options may come from here too.
                        data: /from/file
                        listen: 127.0.0.1:1
                        zone: file
                        cluster: file
                        pg-port: 1
                        no-http: true
                        join: ["a:1", "b:2"]
                        peers:
                          1: a:1
                          2: b:2
                        """);
        Map<String, String> environment =
                Map.of(
                        "QUORATE_CONFIG", file,
                        "QUORATE_ZONE", "environment",
                        "QUORATE_CLUSTER", "environment",
                        "QUORATE_PG_PORT", "tcp://127.0.0.1:5433");
        ParseResult node =
                QuorateCommand.commandLine(environment)
                        .parseArgs("node", "--cluster", "flag")
                        .subcommand();

        assertThat(node.matchedOptionValue("--data", Path.of(""))).isEqualTo(Path.of("/from/file"));
        assertThat(node.matchedOptionValue("--zone", "")).isEqualTo("environment");
        assertThat(node.matchedOptionValue("--cluster", "")).isEqualTo("flag");
        assertThat(node.matchedOptionValue("--pg-port", 0)).isEqualTo(1);
        assertThat(node.matchedOptionValue("--no-http", false)).isTrue();
        assertThat(node.matchedOptionValue("--join", List.<String>of()))
                .containsExactly("a:1", "b:2");
        assertThat(node.matchedOptionValue("--peers", "")).isEqualTo("1=a:1,2=b:2");
    }

    @Test
    void errorsNameTheirLine() throws IOException {
        assertThat(error("nodes: 3\n\n# why\npg_port: 1\n"))
                .endsWith("quorate.yaml:4: unknown key \"pg_port\"; did you mean \"pg-port\"?");
        assertThat(error("peers: 1=a:1\n"))
                .contains(":1: unknown key \"peers\"; `quorate start --help`");
        assertThat(error("nodes: 3\nnodes: 5\n")).contains(":2: the key \"nodes\" is given twice");
        assertThat(error("nodes: 3\npg-port: many\n")).contains(":2: pg-port is a whole number");
        assertThat(error("pg-port: 5000000000\n")).contains(":1: pg-port is a whole number");
        assertThat(error("no-http: maybe\n")).contains(":1: no-http is true or false");
        assertThat(error("nodes: 3\ndata:\n")).contains(":2: data has no value");
        assertThat(error("data: [[a]]\n")).contains(":1: data takes no nested");
        assertThat(error("data: [a, b]\nnodes: 3: 4\n")).contains("quorate.yaml:2: ");
        assertThat(error("nodes = 3\n")).contains(":1: expected lines of the form key: value");
    }

    @Test
    void aMissingFileAndAWrongVariableAreNamed() {
        assertThat(error(Map.of(), "start", "--config=" + directory.resolve("none.yaml")))
                .endsWith("none.yaml: no such file or directory");
        assertThat(error(Map.of("QUORATE_NODES", "three"), "start"))
                .isEqualTo("quorate: QUORATE_NODES is a whole number, not \"three\"");
    }

    private String write(String yaml) throws IOException {
        return Files.writeString(directory.resolve("quorate.yaml"), yaml).toString();
    }

    private String error(String yaml) throws IOException {
        return error(Map.of(), "start", "--config", write(yaml));
    }

    private static String error(Map<String, String> environment, String... arguments) {
        StringWriter err = new StringWriter();
        assertThat(
                        QuorateCommand.commandLine(environment)
                                .setErr(new PrintWriter(err))
                                .execute(arguments))
                .isEqualTo(1);
        assertThat(err.toString()).startsWith("quorate: ").hasLineCount(1);
        return err.toString().strip();
    }
}
