package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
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
    void aFileMeansTheSameAsEditorsSaveIt() throws IOException {
        String clean = "nodes: 5\nno-http: true\ndata: /d e # where\n";
        for (byte[] saved :
                List.of(
                        ("\ufeff" + clean.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_8),
                        ("\ufeff" + clean).getBytes(StandardCharsets.UTF_16LE),
                        clean.getBytes(StandardCharsets.UTF_16),
                        clean.getBytes(StandardCharsets.UTF_16LE),
                        clean.replace(": ", ":\u00a0").getBytes(StandardCharsets.UTF_8),
                        clean.replace("\n", "\u00a0\n").getBytes(StandardCharsets.UTF_8),
                        clean.replace(": ", ":\t")
                                .replace(" #", "\t#")
                                .getBytes(StandardCharsets.UTF_8),
                        clean.replace("true", "TRUE")
                                .replace("nodes", "NODES")
                                .getBytes(StandardCharsets.UTF_8))) {
            ParseResult start =
                    start(Files.write(directory.resolve("saved.yaml"), saved).toString());
            assertThat(start.matchedOptionValue("--nodes", 0)).isEqualTo(5);
            assertThat(start.matchedOptionValue("--no-http", false)).isTrue();
            assertThat(start.matchedOptionValue("--data", Path.of(""))).isEqualTo(Path.of("/d e"));
        }
    }

    @Test
    void pathsAreWhatWasMeant() throws IOException {
        assertThat(start(write("data: ~/x\n")).matchedOptionValue("--data", Path.of("")))
                .isEqualTo(Path.of(System.getProperty("user.home"), "x"));
        assertThat(start(write("data: 'null'\n")).matchedOptionValue("--data", Path.of("")))
                .isEqualTo(Path.of("null"));
        assertThat(error("data: null\nnodes: x\n")).contains(":1: data has no value");
        assertThat(error("data: ~\nnodes: x\n")).contains(":1: data has no value");
        Path latin = directory.resolve("latin.yaml");
        Files.writeString(latin, "nodes: 3\ndata: é\n", StandardCharsets.ISO_8859_1);
        assertThat(error(Map.of(), "start", "--config", latin.toString()))
                .endsWith("latin.yaml:2: this is not UTF-8 text; save the file as UTF-8");
    }

    private static ParseResult start(String file) {
        return QuorateCommand.commandLine(Map.of())
                .parseArgs("start", "--config", file)
                .subcommand();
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
