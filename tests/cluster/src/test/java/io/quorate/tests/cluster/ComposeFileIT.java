package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.security.SecretFiles;
import io.quorate.tools.bank.cluster.FreePorts;
import io.quorate.tools.bank.cluster.JdbcUrls;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/// Runs the services of `docker-compose.yml` without Docker: their commands go to the image's entry point, the launcher
/// of the tarball, with loopback ports for hosts and directories for volumes.
final class ComposeFileIT {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final String VOLUME = "/var/lib/quorate";
    private static final String TLS_FILES = "/etc/quorate/";

    /// @param given the value of `QUORATE_PASSWORD`
    @ParameterizedTest
    @ValueSource(strings = {"", "correct-horse"})
    void servicesFormASecureCluster(String given, @TempDir Path directory)
            throws IOException, SQLException {
        assertThat(dockerfile("ENTRYPOINT (.*)"))
                .isEqualTo("[\"/__cacert_entrypoint.sh\", \"/opt/quorate/bin/quorate\"]");
        Map<String, String> environment =
                Map.of(
                        "QUORATE_HEAP",
                        dockerfile("ENV QUORATE_HEAP=(\\S+)"),
                        "QUORATE_PASSWORD",
                        given);
        Installation installation = new Installation(directory);
        installation.addTools("cat", "mv", "od", "sync");
        List<Integer> ports = FreePorts.take(2 * NODES.size());
        List<String> urls = new ArrayList<>();
        List<Subprocess> processes = new ArrayList<>();
        try {
            String password = makeSecrets(installation, given);
            String login =
                    "&sslmode=verify-full&channelBinding=require&password="
                            + password
                            + "&sslrootcert="
                            + URLEncoder.encode(
                                    installation
                                            .workingDirectory
                                            .resolve("certs/ca.crt")
                                            .toString(),
                                    StandardCharsets.UTF_8);
            for (String node : NODES) {
                int pgPort = ports.get(NODES.size() + urls.size());
                urls.add(JdbcUrls.ofLoopbackPort(pgPort) + login);
                ProcessBuilder builder = entrypoint(installation, node, environment);
                list(node, "command")
                        .forEach(
                                word -> builder.command().add(localize(word, node, ports, pgPort)));
                builder.environment().merge("QUORATE_JAVA_OPTS", " -XX:MaxRAM=2g", String::concat);
                processes.add(new Subprocess(builder));
            }
            assertThat(init(installation, ports)).contains("the cluster is bootstrapped");
            assertThat(init(installation, ports)).as("it runs only once").isEmpty();
            processes.forEach(process -> process.awaitOutput("serves PostgreSQL clients"));
            Sql.execute(urls.getFirst(), "CREATE TABLE t (id BIGINT PRIMARY KEY)");
            Sql.execute(urls.getFirst(), "INSERT INTO t VALUES (42)");
            for (String url : urls) {
                assertThat(Sql.longs(url, "SELECT id FROM t")).containsExactly(42L);
            }
            String[] status = {"status", "--url", "postgresql://127.0.0.1:" + ports.getLast()};
            Map<String, String> inContainer =
                    Map.of("QUORATE_PASSWORD", given, "PGPASSFILE", "certs/pgpass");
            assertThat(Subprocess.run(0, installation.quorate(inContainer, status)))
                    .contains("of 3 members live");
            assertThat(
                            Subprocess.run(
                                    1, installation.quorate(Map.of("PGPASSWORD", "wrong"), status)))
                    .contains("password authentication failed");
            processes.forEach(
                    process -> assertThat(process.awaitOutput("serves")).doesNotContain(password));
        } finally {
            for (Subprocess process : processes) {
                process.close();
            }
            installation.uninstall();
        }
    }

    @Test
    void servicesAgreeWithTheImageOnUserVolumeAndHealthPort() throws IOException {
        assertThat(list("volume-owner", "entrypoint"))
                .endsWith(dockerfile("USER (.*)"), "/volumes");
        assertThat(list("volume-owner", "volumes"))
                .contains("init:/volumes/init", "ca:/volumes/ca", "certs:/volumes/certs");
        assertThat(service("certificates").get("depends_on")).isEqualTo(after("volume-owner"));
        for (String node : NODES) {
            assertThat(list(node, "volumes"))
                    .containsExactly(node + ":" + VOLUME, "certs:" + TLS_FILES + "certs:ro");
            assertThat(list("volume-owner", "volumes")).contains(node + ":/volumes/" + node);
            assertThat(service(node).get("depends_on")).isEqualTo(after("certificates"));
            assertThat(list(node, "command")).containsSequence("--certs", TLS_FILES + "certs");
            assertThat(list(node, "command"))
                    .containsSequence("--pg-port", dockerfile("ENV .*PGPORT=(\\d+)"));
        }
    }

    /// `docker compose up --wait` fails for a running service whose health check is disabled.
    @Test
    void initIsHealthyOnceItHasBootstrapped() throws IOException {
        assertThat(((Map<?, ?>) service("init").get("healthcheck")).get("test"))
                .isEqualTo(List.of("CMD", "test", "-e", VOLUME + "/bootstrapped"));
        assertThat(list("init", "entrypoint").getLast()).contains(">" + VOLUME + "/bootstrapped");
    }

    /// Runs the service `certificates` as two calls of `up` do, and returns the superuser's password.
    private static String makeSecrets(Installation installation, String given) throws IOException {
        Path file = installation.workingDirectory.resolve("certs/password");
        String output =
                Subprocess.run(
                        0,
                        entrypoint(
                                installation, "certificates", Map.of("QUORATE_PASSWORD", given)));
        String generated = Files.readString(file).strip();
        assertThat(generated).matches(given.isEmpty() ? "\\p{XDigit}{32}" : "");
        assertThat(output.contains("docker compose exec n1 cat")).isEqualTo(given.isEmpty());
        assertThat(output).doesNotContain(given + generated);
        SecretFiles.requirePrivate(file);

        Subprocess.run(0, entrypoint(installation, "certificates", Map.of("QUORATE_PASSWORD", "")));
        assertThat(Files.readString(file).strip()).isEqualTo(generated);
        return given + generated;
    }

    /// Runs the script of the service `init` until it becomes idle.
    private static String init(Installation installation, List<Integer> ports) throws IOException {
        ProcessBuilder builder = entrypoint(installation, "init", Map.of());
        String script = builder.command().removeLast().replace("exec sleep infinity", "");
        builder.command().add(localize(script, ".", ports, 0));
        return Subprocess.run(0, builder);
    }

    /// Returns the command of a service whose entry point is a script for bash.
    private static ProcessBuilder entrypoint(
            Installation installation, String service, Map<String, String> environment)
            throws IOException {
        ProcessBuilder builder = installation.quorate(environment);
        List<String> words = list(service, "entrypoint");
        Path launcher = Path.of(builder.command().removeLast());
        builder.command().add(launcher.resolveSibling(words.getFirst()).toString());
        words.stream()
                .skip(1)
                .map(word -> word.replace("$$", "$").replace(TLS_FILES, ""))
                .forEach(builder.command()::add);
        return builder;
    }

    private static Map<String, Map<String, String>> after(String service) {
        return Map.of(service, Map.of("condition", "service_completed_successfully"));
    }

    private static String localize(String word, String node, List<Integer> peerPorts, int pgPort) {
        if (word.equals("5433")) {
            return String.valueOf(pgPort);
        }
        String local = word.replace("0.0.0.0:7433", node + ":7433");
        for (int i = 0; i < NODES.size(); i++) {
            local = local.replace(NODES.get(i) + ":7433", "127.0.0.1:" + peerPorts.get(i));
        }
        return local.replace("0.0.0.0", "127.0.0.1").replace(VOLUME, node).replace(TLS_FILES, "");
    }

    private static String dockerfile(String line) throws IOException {
        Matcher matcher =
                Pattern.compile("(?m)^" + line)
                        .matcher(Files.readString(Installation.CHECKOUT.resolve("Dockerfile")));
        assertThat(matcher.find()).as(line).isTrue();
        return matcher.group(1);
    }

    private static List<String> list(String service, String key) throws IOException {
        return ((List<?>) service(service).get(key)).stream().map(String::valueOf).toList();
    }

    private static Map<?, ?> service(String name) throws IOException {
        Map<String, Map<String, Map<?, ?>>> file =
                new Yaml()
                        .load(
                                Files.readString(
                                        Installation.CHECKOUT.resolve("docker-compose.yml")));
        return file.get("services").get(name);
    }
}
