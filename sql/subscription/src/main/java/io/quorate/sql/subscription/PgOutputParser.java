package io.quorate.sql.subscription;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.replica.RemoteTable;
import io.quorate.sql.exec.replica.RowChange;
import io.quorate.sql.internal.replication.Publisher;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses the messages of `pgoutput`, version 1, with values as text.
final class PgOutputParser {
    private static final int RESTART_IDENTITY = 2;
    private static final int ROW_BYTES = 192;
    private static final int COLUMN_BYTES = 64;

    /// By the publisher's oid. Looked up by key only.
    private final Map<Integer, RemoteTable> tables = new HashMap<>();

    /// Null for a message that only describes a table, a type or an origin. Throws 08P01 for a malformed one.
    @Nullable StreamEvent parse(ByteSlice message) {
        try {
            return read(new ByteReader(message));
        } catch (CorruptBytes malformed) {
            throw new QuorateException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "invalid logical replication message: " + malformed.getMessage(),
                    malformed);
        }
    }

    private @Nullable StreamEvent read(ByteReader in) {
        int kind = in.getByte();
        return switch (kind) {
            case 'B' -> new StreamEvent.Begin(in.getLong());
            case 'C' -> {
                in.skip(1 + Long.BYTES);
                yield new StreamEvent.Commit(in.getLong(), in.getLong());
            }
            case 'I', 'U', 'D' -> row(kind, in);
            case 'T' -> truncate(in);
            case 'R' -> {
                tables.put(in.getInt(), relation(in));
                yield null;
            }
            case 'Y', 'O' -> null;
            case Publisher.OVERSIZED -> new StreamEvent.Oversized();
            default -> throw new CorruptBytes("unknown kind " + kind);
        };
    }

    private static RemoteTable relation(ByteReader in) {
        String schema = string(in);
        String name = string(in);
        boolean isFull = in.getByte() == 'f';
        List<String> columns = new ArrayList<>();
        List<Integer> identity = new ArrayList<>();
        for (int count = in.getShort(); columns.size() < count; ) {
            if ((in.getByte() & 1) != 0) {
                identity.add(columns.size());
            }
            columns.add(string(in));
            // The local column's type reads the text.
            in.skip(2 * Integer.BYTES);
        }
        return new RemoteTable(schema, name, columns, identity, isFull);
    }

    private StreamEvent row(int kind, ByteReader in) {
        RemoteTable table = table(in);
        BitSet unchanged = new BitSet(0);
        List<@Nullable ByteSlice> old =
                in.skipIf('K') || in.skipIf('O') ? tuple(table, new BitSet(0), in) : null;
        List<@Nullable ByteSlice> values = in.skipIf('N') ? tuple(table, unchanged, in) : null;
        in.expectEnd();
        if (kind == 'D' ? old == null || values != null : values == null) {
            throw new CorruptBytes("a change lacks its row");
        }
        RowChange change =
                new RowChange(kind == 'I' ? null : old == null ? values : old, values, unchanged);
        return new StreamEvent.Row(
                table, change, in.position() + ROW_BYTES + COLUMN_BYTES * table.columns().size());
    }

    private static List<@Nullable ByteSlice> tuple(
            RemoteTable table, BitSet unchanged, ByteReader in) {
        int count = in.getShort();
        if (count != table.columns().size()) {
            throw new CorruptBytes("a row of " + table.name() + " has " + count + " columns");
        }
        List<@Nullable ByteSlice> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int form = in.getByte();
            if (form == 'u') {
                unchanged.set(i);
            } else if (form != 't' && form != 'n') {
                throw new CorruptBytes("unknown form of a value " + form);
            }
            values.add(form == 't' ? in.getRaw(in.getInt()) : null);
        }
        return values;
    }

    /// The message lists the published tables that CASCADE reached, so that option is not repeated here.
    private StreamEvent truncate(ByteReader in) {
        int count = in.getInt();
        boolean restartsIdentity = (in.getByte() & RESTART_IDENTITY) != 0;
        List<RemoteTable> truncated = new ArrayList<>();
        while (truncated.size() < count) {
            truncated.add(table(in));
        }
        return new StreamEvent.Truncate(truncated, restartsIdentity);
    }

    private RemoteTable table(ByteReader in) {
        RemoteTable table = tables.get(in.getInt());
        if (table == null) {
            throw new CorruptBytes("a table was not described");
        }
        return table;
    }

    private static String string(ByteReader in) {
        int start = in.position();
        while (!in.skipIf(0)) {
            in.skip(1);
        }
        return in.since(start).slice(0, in.position() - start - 1).toUtf8();
    }
}
