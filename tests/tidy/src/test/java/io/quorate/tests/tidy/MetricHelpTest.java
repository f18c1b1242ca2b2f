package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.metrics.Metrics;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class MetricHelpTest {
    private static final Pattern NAME =
            Pattern.compile(
                    "\"(quorate_(?:network|pgwire|raftstore|region|server|sql|tso|txn)_\\w*[a-z])\"");

    @Test
    void everyMetricHasAHelpText() {
        Metrics metrics = new Metrics();
        List<String> names =
                Code.sources().stream()
                        .filter(file -> file.toString().contains("/src/main/"))
                        .flatMap(file -> NAME.matcher(Code.read(file)).results())
                        .map(match -> match.group(1))
                        .filter(name -> !name.equals("quorate_txn_status"))
                        .distinct()
                        .toList();
        assertThat(names).hasSizeGreaterThan(70);
        for (String name : names) {
            if (name.endsWith("_seconds")) {
                metrics.latency(name);
            } else {
                metrics.counter(name);
            }
        }
        assertThat(metrics.scrape().stream().map(metric -> metric.getMetadata()))
                .filteredOn(metadata -> metadata.getHelp() == null)
                .map(metadata -> metadata.getName())
                .as("missing in common/src/main/resources/io/quorate/common/metrics/help.tsv")
                .isEmpty();
    }
}
