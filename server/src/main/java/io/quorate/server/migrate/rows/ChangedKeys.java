package io.quorate.server.migrate.rows;

import io.quorate.server.migrate.side.SourceTable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Collects the old and new keys of changed rows from the messages of Quorate's `pgoutput`, version 1.
public final class ChangedKeys {
    private static final long HEAP_BYTES_MAX = 64 << 20;

    /// These three are by [SourceTable#sqlName].
    private final Map<String, List<String>> keyColumns = new HashMap<>();

    private final Map<String, Set<RowKey>> keys = new HashMap<>();
    private final Set<String> unknown = new HashSet<>();

    private final Map<Integer, Relation> relations = new HashMap<>();
    private final long from;
    private long commitPosition;
    private long heapBytes;

    /// @param keyPositions of the key's columns in a row; -1 for one that is not part of the replica identity
    private record Relation(String table, List<Integer> keyPositions) {}

    /// @param from transactions that commit before this position are left out
    public ChangedKeys(List<SourceTable> tables, long from) {
        this.from = from;
        tables.forEach(table -> keyColumns.put(table.sqlName(), table.key()));
    }

    /// Null if any row may have changed: the table was truncated or had another key, or the keys were too many.
    public @Nullable Set<RowKey> of(SourceTable table) {
        return unknown.contains(table.sqlName())
                ? null
                : keys.getOrDefault(table.sqlName(), Set.of());
    }

    void accept(ByteBuffer message) {
        byte kind = message.get();
        if (kind == 'B') {
            commitPosition = message.getLong();
        } else if (kind == 'R') {
            relations.put(message.getInt(), readRelation(message));
        } else if (commitPosition >= from && kind == 'T') {
            int count = message.getInt();
            byte _ = message.get();
            for (int i = 0; i < count; i++) {
                giveUp(relationOf(message).table);
            }
        } else if (commitPosition >= from && (kind == 'I' || kind == 'U' || kind == 'D')) {
            Relation relation = relationOf(message);
            while (message.hasRemaining()) {
                add(relation, readRow(message));
            }
        }
    }

    private void add(Relation relation, List<@Nullable String> row) {
        if (relation.keyPositions.contains(-1) || unknown.contains(relation.table)) {
            giveUp(relation.table);
            return;
        }
        List<@Nullable String> values = new ArrayList<>(relation.keyPositions.size());
        relation.keyPositions.forEach(position -> values.add(row.get(position)));
        RowKey key = new RowKey(values);
        if (keys.computeIfAbsent(relation.table, _ -> new HashSet<>()).add(key)) {
            heapBytes += key.heapBytes();
        }
        if (heapBytes > HEAP_BYTES_MAX) {
            giveUp(
                    Collections.max(
                                    keys.entrySet(),
                                    Comparator.comparingInt(each -> each.getValue().size()))
                            .getKey());
        }
    }

    private void giveUp(String table) {
        unknown.add(table);
        Set<RowKey> dropped = keys.remove(table);
        if (dropped != null) {
            heapBytes -= dropped.stream().mapToLong(RowKey::heapBytes).sum();
        }
    }

    private Relation relationOf(ByteBuffer message) {
        return Objects.requireNonNull(
                relations.get(message.getInt()), "a table is described before its changes");
    }

    private Relation readRelation(ByteBuffer message) {
        String table = SourceTable.sqlName(readName(message), readName(message));
        byte _ = message.get();
        Map<String, Integer> identity = new HashMap<>();
        int count = message.getShort();
        for (int i = 0; i < count; i++) {
            boolean isInIdentity = (message.get() & 1) != 0;
            identity.put(readName(message), isInIdentity ? i : -1);
            // The type and its modifier.
            long _ = message.getLong();
        }
        return new Relation(
                table,
                keyColumns.getOrDefault(table, List.of()).stream()
                        .map(column -> identity.getOrDefault(column, -1))
                        .toList());
    }

    /// Reads an old or new row with its tag. Quorate sends no value as "unchanged".
    private static List<@Nullable String> readRow(ByteBuffer message) {
        byte _ = message.get();
        List<@Nullable String> row = new ArrayList<>();
        for (int count = message.getShort(); row.size() < count; ) {
            row.add(message.get() == 't' ? readText(message, message.getInt()) : null);
        }
        return row;
    }

    private static String readName(ByteBuffer message) {
        int length = 0;
        while (message.get(message.position() + length) != 0) {
            length++;
        }
        String name = readText(message, length);
        byte _ = message.get();
        return name;
    }

    private static String readText(ByteBuffer message, int length) {
        byte[] bytes = new byte[length];
        message.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
