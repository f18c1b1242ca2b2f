package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.metrics.MetricHelp;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The alert rules in `examples/prometheus`.
class AlertRulesTest {
    private static final Path FOLDER = Code.root().resolve("examples/prometheus");

    @Test
    void theyUseMetricsThatExist() {
        List<String> names =
                Pattern.compile("quorate_\\w+")
                        .matcher(Code.read(FOLDER.resolve("alerts.yml")))
                        .results()
                        .map(match ->
                                match.group().replaceAll("_seconds_(bucket|count)$", "_seconds"))
                        .toList();
        assertThat(names).isNotEmpty().filteredOn(name -> MetricHelp.of(name) == null).isEmpty();
    }

    @Test
    @LongTier
    void promtoolAcceptsThem() throws IOException, InterruptedException {
        promtool("check", "alerts.yml");
        promtool("test", "alerts-test.yml");
    }

    private static void promtool(String command, String file)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(
                                Prerequisite.PROMTOOL.require().toString(), command, "rules", file)
                        .directory(FOLDER.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output).contains("SUCCESS");
    }
}
