package io.quorate.sql.type;

import io.quorate.common.check.Check;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Reads the data files of the SQL modules.
public final class ResourceLines {
    private ResourceLines() {}

    /// Returns the tab-separated fields of each line of a file beside a class.
    public static List<String[]> table(Class<?> owner, String resource) {
        return of(owner, resource).stream().map(line -> line.split("\t")).toList();
    }

    /// Returns the lines of a file beside a class, without comments and blank lines.
    public static List<String> of(Class<?> owner, String resource) {
        try (InputStream in = owner.getResourceAsStream(resource)) {
            byte[] bytes = Check.present(in, "the jar holds its resources").readAllBytes();
            return new String(bytes, StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(resource, unreadable);
        }
    }
}
