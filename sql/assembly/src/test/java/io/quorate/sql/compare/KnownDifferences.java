package io.quorate.sql.compare;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Where Quorate answers otherwise and why, as `known-differences.txt` has it.
final class KnownDifferences {
    /// @param pattern of the kind of difference and the shortened statement, with a colon between
    private record Entry(String reason, Pattern pattern) {}

    private final List<Entry> entries = new ArrayList<>();

    KnownDifferences() {
        String reason = "";
        for (String line : text().split("\n")) {
            if (line.startsWith("# Ours")) {
                reason = line.substring(1).strip();
            } else if (!line.isBlank() && !line.startsWith("#")) {
                entries.add(new Entry(reason, Pattern.compile(line)));
            }
        }
    }

    private static String text() {
        try (InputStream in = KnownDifferences.class.getResourceAsStream("known-differences.txt")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Null where the difference is not known.
    @Nullable String reasonOf(String difference, String sql) {
        String whole = difference + ": " + sql;
        return entries.stream()
                .filter(entry -> entry.pattern().matcher(whole).find())
                .map(Entry::reason)
                .findFirst()
                .orElse(null);
    }
}
