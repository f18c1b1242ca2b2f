package io.quorate.tests.cluster.health;

import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Http;
import io.quorate.tests.cluster.Subprocess;
import io.quorate.tools.bank.cluster.FreePorts;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/// A Prometheus server on loopback with the shipped alert rules. Only their `for` clauses are changed, to shorten the waits.
final class Prometheus implements AutoCloseable {
    private static final Path RULES = Path.of("../../examples/prometheus/alerts.yml");
    private static final Pattern WAIT = Pattern.compile("for: (\\w+)");
    private static final int SPEEDUP = 30;
    private static final String CONFIGURATION =
            """
            global: {scrape_interval: 3s, evaluation_interval: 1s}
            rule_files: [alerts.yml]
            scrape_configs:
              - job_name: quorate
                file_sd_configs:
                  - {files: [targets.json], refresh_interval: 1s}
            """;

    private final Path directory;
    private final int port = FreePorts.take(1).getFirst();
    private final Subprocess process;

    Prometheus(Path directory) throws IOException {
        this.directory = directory;
        Files.writeString(directory.resolve("prometheus.yml"), CONFIGURATION);
        Files.writeString(
                directory.resolve("alerts.yml"),
                WAIT.matcher(Files.readString(RULES))
                        .replaceAll(wait -> "for: " + shortened(wait.group(1))));
        process =
                new Subprocess(
                        new ProcessBuilder(
                                Prerequisite.PROMETHEUS.require().toString(),
                                "--config.file=" + directory.resolve("prometheus.yml"),
                                "--storage.tsdb.path=" + directory.resolve("data"),
                                "--web.listen-address=127.0.0.1:" + port));
    }

    /// Replaces the targets, as service discovery does when pods come and go.
    void scrape(List<Integer> ports) throws IOException {
        List<String> targets = ports.stream().map(each -> "\"127.0.0.1:" + each + "\"").toList();
        Path next =
                Files.writeString(
                        directory.resolve("targets.new"), "[{\"targets\": " + targets + "}]");
        Files.move(next, directory.resolve("targets.json"), StandardCopyOption.ATOMIC_MOVE);
        await("(count(up) or vector(0)) == " + ports.size());
    }

    /// Waits until the alerts fire, after the rules have seen what earlier waits have seen.
    void awaitFiring(String... alerts) {
        long nowMillis = System.currentTimeMillis();
        for (String alert : alerts) {
            await(
                    "timestamp(ALERTS{alertstate='firing', alertname='%s'}) * 1000 > %d"
                            .formatted(alert, nowMillis));
        }
    }

    /// Waits until a PromQL expression has a result.
    void await(String expression) {
        try {
            Await.until(expression, () -> query(expression).contains("\"value\":"));
        } catch (AssertionError timeout) {
            throw new AssertionError(
                    timeout.getMessage() + "\n" + query("ALERTS") + "\n" + process.output(),
                    timeout);
        }
    }

    /// The rules as JSON, with the outcome of their last evaluation.
    String rules() {
        return Http.get(port, "/api/v1/rules");
    }

    @Override
    public void close() throws IOException {
        process.close();
    }

    private String query(String expression) {
        return Http.get(
                port,
                "/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8));
    }

    private static String shortened(String wait) {
        return Duration.parse("PT" + wait).dividedBy(SPEEDUP).toMillis() + "ms";
    }
}
