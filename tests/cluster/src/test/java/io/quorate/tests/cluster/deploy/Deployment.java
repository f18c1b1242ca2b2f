package io.quorate.tests.cluster.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.Yaml;

/// How a file in `examples` starts and drains a node, and bootstraps the cluster, as bash scripts.
record Deployment(Map<String, String> environment, String start, String drain, String init) {
    static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
    static final Path UNIT = CHECKOUT.resolve("examples/systemd/quorate.service");
    static final Path MANIFESTS = CHECKOUT.resolve("examples/kubernetes/quorate.yaml");
    static final String PASSWORD = "correct-horse";

    /// With the edits that an operator makes for this node.
    static Deployment systemd(int node) throws IOException {
        List<String> lines = new ArrayList<>(unit("Environment="));
        lines.addAll(Files.readAllLines(UNIT.resolveSibling("quorate.env")));
        Map<String, String> environment = new TreeMap<>();
        lines.stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> line.split("=", 2))
                .forEach(parts -> environment.put(parts[0], parts[1]));
        environment.replace("QUORATE_ID", String.valueOf(node));
        environment.compute("QUORATE_ADVERTISE", (_, first) -> first.replace("db1", "db" + node));
        environment.replace("QUORATE_PASSWORD", PASSWORD);
        return new Deployment(
                environment,
                "exec " + unit("ExecStart=").getFirst(),
                unit("ExecStop=-").getFirst(),
                initIn(UNIT.resolveSibling("quorate.env")));
    }

    /// With the values that Kubernetes supplies to this pod.
    static Deployment kubernetes(int ordinal) throws IOException {
        Map<String, String> supplied =
                Map.of(
                        "ORDINAL",
                        String.valueOf(ordinal),
                        "QUORATE_ZONE",
                        "zone-" + ordinal % 3,
                        "QUORATE_PASSWORD",
                        PASSWORD);
        JsonNode container = container();
        Map<String, String> environment = new TreeMap<>();
        for (JsonNode variable : container.get("env")) {
            String name = variable.get("name").asText();
            environment.put(
                    name,
                    variable.has("value") ? variable.get("value").asText() : supplied.get(name));
        }
        return new Deployment(
                environment,
                container.requiredAt("/command/2").asText(),
                container.requiredAt("/lifecycle/preStop/exec/command/2").asText(),
                initIn(MANIFESTS));
    }

    static JsonNode container() throws IOException {
        return manifests().getLast().requiredAt("/spec/template/spec/containers/0");
    }

    /// The StatefulSet is the last.
    static List<JsonNode> manifests() throws IOException {
        List<JsonNode> all = new ArrayList<>();
        ObjectMapper json = new ObjectMapper();
        new Yaml()
                .loadAll(Files.readString(MANIFESTS))
                .forEach(each -> all.add(json.valueToTree(each)));
        return all;
    }

    /// The command that a comment in the file tells the operator to run once.
    private static String initIn(Path file) throws IOException {
        return Pattern.compile("\\S*quorate init.*")
                .matcher(Files.readString(file))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }

    private static List<String> unit(String prefix) throws IOException {
        return Files.readAllLines(UNIT).stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()))
                .toList();
    }
}
