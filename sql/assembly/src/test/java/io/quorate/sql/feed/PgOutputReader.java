package io.quorate.sql.feed;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;

/// Reads the `pgoutput` messages of one stream, as a consumer does.
public final class PgOutputReader {
    /// Stands for a long value that an UPDATE keeps and does not send.
    public static final String UNCHANGED = "UNCHANGED";

    private static final int FIRST_ASSIGNED_OID = 10_000;

    private final Map<Integer, Table> tables = new HashMap<>();
    private final Map<Integer, String> types = new HashMap<>();

    private record Table(String name, List<String> columns, Set<String> key) {}

    /// @param text all that it says, without oids, positions and times
    /// @param lsn the commit position for Begin, and the end position for Commit
    /// @param key the values that identify the old row
    /// @param row the new row; NULL is the string `NULL`
    public record Message(
            char kind,
            String text,
            long lsn,
            List<String> tables,
            Map<String, String> key,
            Map<String, String> row) {
        Message(char kind, String text, long lsn) {
            this(kind, text, lsn, List.of(), Map.of(), Map.of());
        }
    }

    public Message read(ByteBuffer in) {
        char kind = (char) in.get();
        Message message =
                switch (kind) {
                    case 'B' -> {
                        long commit = in.getLong();
                        in.position(in.position() + Long.BYTES + Integer.BYTES);
                        yield new Message(kind, "BEGIN", commit);
                    }
                    case 'C' -> {
                        in.position(in.position() + 1 + Long.BYTES);
                        long end = in.getLong();
                        in.getLong();
                        yield new Message(kind, "COMMIT", end);
                    }
                    case 'Y' -> {
                        int oid = in.getInt();
                        types.put(oid, string(in) + "." + string(in));
                        yield new Message(kind, "TYPE " + types.get(oid), 0);
                    }
                    case 'R' -> new Message(kind, relation(in), 0);
                    case 'M' -> {
                        int flags = in.get();
                        long lsn = in.getLong();
                        String prefix = string(in);
                        byte[] content = new byte[in.getInt()];
                        in.get(content);
                        yield new Message(
                                kind,
                                "MESSAGE %d %s %s"
                                        .formatted(
                                                flags, prefix, HexFormat.of().formatHex(content)),
                                lsn);
                    }
                    case 'T' -> truncate(in);
                    case 'I', 'U', 'D' -> change(kind, in);
                    default -> throw new AssertionError("a message of kind " + kind);
                };
        if (in.hasRemaining()) {
            throw new AssertionError("bytes follow " + message);
        }
        return message;
    }

    private String relation(ByteBuffer in) {
        int oid = in.getInt();
        String schema = string(in);
        Table table = new Table(string(in), new ArrayList<>(), new HashSet<>());
        StringBuilder text =
                new StringBuilder(
                        "RELATION %s.%s %c".formatted(schema, table.name(), (char) in.get()));
        for (int left = in.getShort(); left > 0; left--) {
            boolean isKey = in.get() == 1;
            String column = string(in);
            int type = in.getInt();
            table.columns().add(column);
            if (isKey) {
                table.key().add(column);
            }
            text.append(
                    " %s%s:%s:%d"
                            .formatted(
                                    isKey ? "*" : "",
                                    column,
                                    type < FIRST_ASSIGNED_OID ? type : types.get(type),
                                    in.getInt()));
        }
        tables.put(oid, table);
        return text.toString();
    }

    private Message truncate(ByteBuffer in) {
        int count = in.getInt();
        int options = in.get();
        List<String> names =
                IntStream.range(0, count).mapToObj(_ -> table(in).name()).sorted().toList();
        return new Message('T', "TRUNCATE " + names + " " + options, 0, names, Map.of(), Map.of());
    }

    private Message change(char kind, ByteBuffer in) {
        Table table = table(in);
        StringBuilder text = new StringBuilder(kind + " " + table.name());
        Map<String, String> old = null;
        Map<String, String> row = Map.of();
        while (in.hasRemaining()) {
            char part = (char) in.get();
            Map<String, String> values = tuple(table, in);
            text.append(' ').append(part).append(values.values());
            if (part == 'N') {
                row = values;
            } else {
                old = values;
            }
        }
        Map<String, String> key = new LinkedHashMap<>(old == null ? row : old);
        key.keySet().retainAll(table.key());
        return new Message(kind, text.toString(), 0, List.of(table.name()), key, row);
    }

    private static Map<String, String> tuple(Table table, ByteBuffer in) {
        if (in.getShort() != table.columns().size()) {
            throw new AssertionError("a row does not fit " + table);
        }
        Map<String, String> values = new LinkedHashMap<>();
        for (String column : table.columns()) {
            byte form = in.get();
            if (form == 'u') {
                values.put(column, UNCHANGED);
                continue;
            }
            byte[] value = new byte[form == 'n' ? 0 : in.getInt()];
            in.get(value);
            values.put(
                    column,
                    form == 'n'
                            ? "NULL"
                            : form == 'b'
                                    ? "0x" + HexFormat.of().formatHex(value)
                                    : new String(value, StandardCharsets.UTF_8));
        }
        return values;
    }

    private Table table(ByteBuffer in) {
        return Objects.requireNonNull(
                tables.get(in.getInt()), "a table is described before its changes");
    }

    private static String string(ByteBuffer in) {
        byte[] bytes = new byte[in.remaining()];
        int length = 0;
        for (byte next = in.get(); next != 0; next = in.get()) {
            bytes[length++] = next;
        }
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }
}
