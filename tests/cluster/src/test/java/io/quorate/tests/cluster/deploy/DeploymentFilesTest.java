package io.quorate.tests.cluster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// The unit and the manifests agree with the command line and the image. `MonitoringTest` checks routes and metrics.
final class DeploymentFilesTest {
    private static final Pattern COMMAND = Pattern.compile("quorate ([a-z][^&\n]*)");

    @Test
    void commandsFlagsAndVariablesExist() throws IOException {
        CommandLine quorate = new CommandLine(QuorateCommand.class);
        for (Deployment deployment : List.of(Deployment.systemd(1), Deployment.kubernetes(1))) {
            List<String> variables = new ArrayList<>();
            deployment
                    .environment()
                    .forEach((name, value) -> {
                        if (name.startsWith("QUORATE_") && !name.equals("QUORATE_PASSWORD")) {
                            variables.add(
                                    name.replace("QUORATE", "-")
                                                    .replace('_', '-')
                                                    .toLowerCase(Locale.ROOT)
                                            + "="
                                            + value);
                        }
                    });
            assertThat(commands(quorate, deployment.start(), variables)).containsOnly("node");
            assertThat(commands(quorate, deployment.drain(), List.of())).containsOnly("drain");
            assertThat(deployment.drain()).contains("--wait").doesNotContain("--force");
            assertThat(deployment.start() + variables)
                    .as("only init bootstraps")
                    .doesNotContain("--peers");
        }
    }

    @Test
    void manifestsAgreeWithEachOtherAndTheImage() throws IOException {
        List<JsonNode> manifests = Deployment.manifests();
        JsonNode set = manifests.getLast().get("spec");
        for (JsonNode manifest : manifests) {
            JsonNode selector = manifest.at("/spec/selector");
            assertThat(selector.has("matchLabels") ? selector.get("matchLabels") : selector)
                    .isEqualTo(set.at("/template/metadata/labels"));
        }
        Deployment pod = Deployment.kubernetes(1);
        Map<String, String> ports = new TreeMap<>();
        Deployment.container()
                .get("ports")
                .forEach(port ->
                        ports.put(port.get("name").asText(), port.get("containerPort").asText()));
        assertThat(pod.environment())
                .containsEntry("QUORATE_PG_PORT", ports.get("sql"))
                .containsEntry("QUORATE_HTTP_PORT", ports.get("http"))
                .containsEntry("QUORATE_LISTEN", "0.0.0.0:" + ports.get("peers"));
        assertThat(pod.environment().get("QUORATE_JOIN"))
                .contains(
                        "quorate-1." + set.get("serviceName").asText() + ":" + ports.get("peers"));
        assertThat(Files.readString(Deployment.CHECKOUT.resolve("Dockerfile")))
                .contains(
                        "ENV PATH=/opt/quorate/bin:",
                        "USER " + set.requiredAt("/template/spec/securityContext/runAsUser") + ":");
    }

    @Test
    @LongTier
    void systemdAcceptsTheUnit(@TempDir Path directory) throws IOException {
        Files.copy(
                Deployment.CHECKOUT.resolve("server/src/dist/bin/quorate"),
                directory.resolve("quorate"));
        Path unit = directory.resolve("quorate.service");
        Files.writeString(
                unit,
                Files.readString(Deployment.UNIT)
                        .replace("/opt/quorate/bin", directory.toString()));
        // An unknown key is only a warning, which names the unit.
        assertThat(
                        Subprocess.run(
                                Prerequisite.SYSTEMD.require().toString(),
                                "verify",
                                unit.toString()))
                .doesNotContain("quorate.service");
    }

    /// Parses each call of `quorate` in a script, and returns the names of the subcommands.
    private static List<String> commands(CommandLine quorate, String script, List<String> options) {
        return COMMAND.matcher(script.replace("$ORDINAL", "1"))
                .results()
                .map(call ->
                        Stream.concat(Stream.of(call.group(1).split(" ")), options.stream())
                                .toArray(String[]::new))
                .map(words -> quorate.parseArgs(words).subcommand().commandSpec().name())
                .toList();
    }
}
