package io.quorate.common.metrics;

import io.quorate.common.check.Check;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The HELP texts of the metrics, from `help.tsv`. Loaded at the first scrape.
public final class MetricHelp {
    private static final Map<String, String> TEXTS = load();

    private MetricHelp() {}

    /// Null for a name that the file lacks.
    public static @Nullable String of(String name) {
        return TEXTS.get(name);
    }

    private static Map<String, String> load() {
        try (InputStream in =
                Check.present(MetricHelp.class.getResourceAsStream("help.tsv"), "the jar has it")) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split("\t", 2))
                    .collect(
                            Collectors.toUnmodifiableMap(fields -> fields[0], fields -> fields[1]));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
