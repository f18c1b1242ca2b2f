package io.quorate.server.migrate.rows;

import io.quorate.server.migrate.side.SqlClient;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The values of a row's key, as text.
public record RowKey(List<@Nullable String> values) {
    private static final int VALUE_OVERHEAD_BYTES = 96;

    /// As an element of an IN list.
    String literal() {
        StringJoiner row = new StringJoiner(", ", "(", ")");
        for (String value : values) {
            row.add(value == null ? "NULL" : SqlClient.literal(value));
        }
        return row.toString();
    }

    /// As COPY writes it.
    ByteBuffer copyText() {
        StringJoiner line = new StringJoiner("\t");
        for (String value : values) {
            line.add(value == null ? "\\N" : escaped(value));
        }
        return ByteBuffer.wrap(line.toString().getBytes(StandardCharsets.UTF_8));
    }

    long heapBytes() {
        long bytes = VALUE_OVERHEAD_BYTES;
        for (String value : values) {
            bytes += VALUE_OVERHEAD_BYTES + (value == null ? 0 : value.length());
        }
        return bytes;
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\")
                .replace("\b", "\\b")
                .replace("\f", "\\f")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\t", "\\t")
                .replace("\013", "\\v");
    }
}
