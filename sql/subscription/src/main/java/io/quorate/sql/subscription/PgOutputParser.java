package io.quorate.sql.subscription;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.replica.RemoteTable;
import io.quorate.sql.exec.replica.RowChange;
import io.quorate.sql.exec.replica.SentValue;
import io.quorate.sql.exec.spill.SpooledBytes;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.internal.replication.Publisher;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Parses the messages of `pgoutput`, version 1, with values as text.
///
/// A large message arrives in pieces, which go to a temporary file. Its values stay there until the
/// applier reads them one by one, so its size is limited only by what the applier can hold.
final class PgOutputParser implements AutoCloseable {
    private static final int RESTART_IDENTITY = 2;
    private static final int ROW_BYTES = 192;
    private static final int COLUMN_BYTES = 64;

    /// By the publisher's oid. Looked up by key only.
    private final Map<Integer, RemoteTable> tables = new HashMap<>();

    private final TemporaryFiles files;

    /// The files of large messages. The applier's thread removes those that it has released.
    private final Queue<SpooledBytes> spools = new ConcurrentLinkedQueue<>();

    /// The file of the message whose last piece is still to come.
    private @Nullable SpooledBytes arriving;

    PgOutputParser(TemporaryFiles files) {
        this.files = files;
    }

    /// Null for a piece other than the last, and for a message that only describes a table, a type or
    /// an origin. Throws 08P01 for a malformed one.
    @Nullable StreamEvent parse(ByteSlice message) {
        try {
            return switch (message.isEmpty() ? 0 : message.get(0)) {
                case Publisher.PIECE, Publisher.LAST_PIECE -> addPiece(message);
                default -> read(new MessageCursor(message::slice, message.length()), () -> {});
            };
        } catch (CorruptBytes malformed) {
            throw new QuorateException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "invalid logical replication message: " + malformed.getMessage(),
                    malformed);
        }
    }

    private @Nullable StreamEvent addPiece(ByteSlice piece) {
        SpooledBytes spool = arriving;
        if (spool == null) {
            spool = new SpooledBytes(files);
            spools.add(spool);
        }
        spool.append(piece.slice(1));
        arriving = piece.get(0) == Publisher.PIECE ? spool : null;
        return arriving == null ? readSpooled(spool) : null;
    }

    private @Nullable StreamEvent readSpooled(SpooledBytes spool) {
        Runnable release =
                () -> {
                    spools.remove(spool);
                    spool.close();
                };
        MessageCursor in = new MessageCursor(spool::from, Math.toIntExact(spool.length()));
        StreamEvent event = read(in, release);
        if (!(event instanceof StreamEvent.Row)) {
            release.run();
        }
        return event;
    }

    /// Deletes the files of the changes that were not released.
    @Override
    public void close() {
        spools.forEach(SpooledBytes::close);
    }

    private @Nullable StreamEvent read(MessageCursor in, Runnable release) {
        int kind = in.getByte();
        return switch (kind) {
            case 'B' -> new StreamEvent.Begin(in.getLong());
            case 'C' -> {
                in.skip(1 + Long.BYTES);
                yield new StreamEvent.Commit(in.getLong(), in.getLong());
            }
            case 'I', 'U', 'D' -> row(kind, in, release);
            case 'T' -> truncate(in);
            case 'R' -> {
                tables.put(in.getInt(), relation(in));
                yield null;
            }
            case 'Y', 'O' -> null;
            default -> throw new CorruptBytes("unknown kind " + kind);
        };
    }

    private static RemoteTable relation(MessageCursor in) {
        String schema = in.getName();
        String name = in.getName();
        boolean isFull = in.getByte() == 'f';
        List<String> columns = new ArrayList<>();
        List<Integer> identity = new ArrayList<>();
        for (int count = in.getShort(); columns.size() < count; ) {
            if ((in.getByte() & 1) != 0) {
                identity.add(columns.size());
            }
            columns.add(in.getName());
            // The local column's type reads the text.
            in.skip(2 * Integer.BYTES);
        }
        return new RemoteTable(schema, name, columns, identity, isFull);
    }

    private StreamEvent row(int kind, MessageCursor in, Runnable release) {
        RemoteTable table = table(in);
        BitSet unchanged = new BitSet(0);
        List<@Nullable SentValue> old =
                in.skipIf('K') || in.skipIf('O') ? tuple(table, new BitSet(0), in) : null;
        List<@Nullable SentValue> values = in.skipIf('N') ? tuple(table, unchanged, in) : null;
        in.expectEnd();
        if (kind == 'D' ? old == null || values != null : values == null) {
            throw new CorruptBytes("a change lacks its row");
        }
        RowChange change =
                new RowChange(kind == 'I' ? null : old == null ? values : old, values, unchanged);
        return new StreamEvent.Row(
                table,
                change,
                (long) in.length() + ROW_BYTES + (long) COLUMN_BYTES * table.columns().size(),
                release);
    }

    private static List<@Nullable SentValue> tuple(
            RemoteTable table, BitSet unchanged, MessageCursor in) {
        int count = in.getShort();
        if (count != table.columns().size()) {
            throw new CorruptBytes("a row of " + table.name() + " has " + count + " columns");
        }
        List<@Nullable SentValue> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int form = in.getByte();
            if (form == 'u') {
                unchanged.set(i);
            } else if (form != 't' && form != 'n') {
                throw new CorruptBytes("unknown form of a value " + form);
            }
            values.add(form == 't' ? in.getValue() : null);
        }
        return values;
    }

    /// The message lists the published tables that CASCADE reached, so that option is not repeated here.
    private StreamEvent truncate(MessageCursor in) {
        int count = in.getInt();
        boolean restartsIdentity = (in.getByte() & RESTART_IDENTITY) != 0;
        List<RemoteTable> truncated = new ArrayList<>();
        while (truncated.size() < count) {
            truncated.add(table(in));
        }
        return new StreamEvent.Truncate(truncated, restartsIdentity);
    }

    private RemoteTable table(MessageCursor in) {
        RemoteTable table = tables.get(in.getInt());
        if (table == null) {
            throw new CorruptBytes("a table was not described");
        }
        return table;
    }
}
