package io.quorate.sql.changelog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.type.ObjectNames;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The changes of published tables that a session's transaction has made, in their order. Full chunks go into the
/// transaction's write buffer, which can spill; the rest is committed in its [Head]. For one thread.
public final class CapturedChanges {
    static final int CHUNK_BYTES = 64 << 10;

    /// What a leaf may send to its gateway.
    private static final int LEAF_BYTES_MAX = 1 << 20;

    /// With each `bytea` as text, a change of this size still fits a message of the protocol.
    private static final int ENTRY_BYTES_MAX = 1_000_000_000;

    /// Room for the kind, table, lengths and kept positions of an entry.
    private static final int ENTRY_FRAME_BYTES = 256;

    private static final int KEPT_TABLES_MAX = 16;

    private final ChangeLog log;
    private final long database;
    private final Supplier<Transaction> transaction;
    private final Reservation memory;

    /// By oid, for `tablesSchema`. A few outlast the transaction, since making a layout costs more than logging a row.
    /// Looked up by key only.
    private final Map<Long, PublishedTable> tables = new HashMap<>();

    private @Nullable Schema tablesSchema;

    /// The layout that a reader will have for each table at this point. Looked up by key only.
    private final Map<Long, ByteSlice> described = new HashMap<>();

    /// Null while nothing is logged. Replaced, not cleared, since marks refer to it.
    private @Nullable ByteWriter tail;

    private int chunks;
    private long changes;

    /// Null unless the transaction is a leaf.
    private @Nullable Supplier<QuorateException> tooLargeForLeaf;

    /// The changes up to one moment. The transaction's own rollback removes later chunks.
    public record Mark(@Nullable ByteWriter tail, int tailBytes, int chunks, long changes) {
        private static final Mark NONE = new Mark(null, 0, 0, 0);

        /// A mark keeps its tail alive after that has become a chunk.
        public long bytesBeyond(@Nullable Mark earlier) {
            return tail == null || (earlier != null && earlier.tail == tail) ? 0 : CHUNK_BYTES;
        }
    }

    public CapturedChanges(
            ChangeLog log, long database, Supplier<Transaction> transaction, Reservation memory) {
        this.log = log;
        this.database = database;
        this.transaction = transaction;
        this.memory = memory;
    }

    /// For one statement; null if no publication has the table.
    public @Nullable TableCapture of(
            TableDescriptor table, Schema schema, Supplier<ObjectNames> names) {
        PublishedTable published = published(table, schema);
        return published == null ? null : new TableCapture(this, published, names.get());
    }

    /// As [#of], for changes that only some of the table's publications get.
    public TableCapture along(
            List<Publication.Route> routes,
            TableDescriptor table,
            Schema schema,
            ObjectNames names) {
        return new TableCapture(this, new PublishedTable(table, routes, schema), names);
    }

    @SuppressWarnings("ReferenceEquality") // Schemas are immutable, and costly to compare.
    private @Nullable PublishedTable published(TableDescriptor table, Schema schema) {
        if (tablesSchema != null && tablesSchema != schema) {
            forgetTables();
        }
        if (schema.replication().publications().isEmpty()) {
            return null;
        }
        tablesSchema = schema;
        PublishedTable known = tables.get(table.oid());
        if (known == null || !known.isFor(table)) {
            known = new PublishedTable(table, schema.replication().routesOf(table, schema), schema);
            tables.put(table.oid(), known);
        }
        return known.isPublished() ? known : null;
    }

    public void truncated(
            Collection<TableDescriptor> truncated,
            Schema schema,
            boolean cascades,
            boolean restartsIdentity) {
        List<Long> oids = new ArrayList<>();
        for (TableDescriptor table : truncated) {
            PublishedTable published = published(table, schema);
            if (published != null && published.logs(Publication.Action.TRUNCATE)) {
                describe(published);
                oids.add(table.oid());
            }
        }
        if (!oids.isEmpty()) {
            append(new Entry.Truncate(oids, cascades, restartsIdentity));
            changes++;
        }
    }

    /// Logs a message, also without a slot: one may be created before the commit. Returns its position, or for a
    /// transactional one a lower bound, since positions follow the order of commits.
    public long emit(Entry.Message message) {
        if (message.isTransactional()) {
            append(message);
            changes++;
            return log.positionBeforeCommit(transaction.get());
        }
        Transaction own = log.beginWriter();
        try {
            CapturedChanges alone = new CapturedChanges(log, database, () -> own, memory);
            alone.append(message);
            Head head =
                    new Head(
                            own.start(),
                            own.start(),
                            1,
                            alone.chunks,
                            Check.present(alone.tail, "it has an entry").toSlice());
            return log.commitAlone(own, database, head);
        } finally {
            own.rollback();
            memory.force(tail == null ? 0 : tail.length());
        }
    }

    public boolean isEmpty() {
        return tail == null;
    }

    void add(PublishedTable table, Entry change) {
        describe(table);
        append(change);
        changes++;
    }

    private void describe(PublishedTable table) {
        ByteSlice layout = table.encodedLayout();
        if (!layout.equals(described.put(table.oid(), layout))) {
            append(new Entry.Described(table.oid(), layout));
        }
    }

    /// Each entry follows its length.
    private void append(Entry entry) {
        count(entry.payloadBytes());
        ByteWriter out = new ByteWriter((int) entry.payloadBytes() + ENTRY_FRAME_BYTES);
        out.putInt(0);
        entry.write(out);
        out.setInt(0, out.length() - Integer.BYTES);
        append(out.intoSlice());
    }

    /// Counts a change that is being logged. Throws 54000 if it is too large, or 53200.
    static void count(long bytes) {
        if (bytes > ENTRY_BYTES_MAX) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                            "a change of a published row exceeds " + ENTRY_BYTES_MAX + " bytes")
                    .withHint("Set the row's long values in several statements.");
        }
        // The values, their stored forms, the logged row and the entry.
        StatementMemory.need(4 * bytes);
    }

    /// Returns whether an update may be logged without the long values that it keeps.
    boolean omitsKeptValues() {
        return log.omitsKeptValues();
    }

    private void append(ByteSlice bytes) {
        ByteWriter last = tail == null ? new ByteWriter() : tail;
        ByteSlice rest = bytes;
        if (tooLargeForLeaf != null && last.length() + rest.length() > LEAF_BYTES_MAX) {
            throw tooLargeForLeaf.get();
        }
        while (tooLargeForLeaf == null && last.length() + rest.length() > CHUNK_BYTES) {
            int room = CHUNK_BYTES - last.length();
            last.putRaw(rest.slice(0, room));
            rest = rest.slice(room);
            Transaction writer = transaction.get();
            // The key has the start timestamp in it, so nobody else has written it.
            writer.statement()
                    .overwrite(
                            LogKeys.chunk(writer.start(), chunks++),
                            last.toSlice(),
                            writer.start());
            last = new ByteWriter();
        }
        last.putRaw(rest);
        tail = last;
        memory.force(last.length());
    }

    public Mark mark() {
        return tail == null ? Mark.NONE : new Mark(tail, tail.length(), chunks, changes);
    }

    public void rollbackTo(Mark mark) {
        tail = mark.tail();
        if (tail != null) {
            tail.truncate(mark.tailBytes());
        }
        chunks = mark.chunks();
        changes = mark.changes();
        described.clear();
        memory.force(mark.tailBytes());
    }

    /// The transaction is over.
    public void clear() {
        if (tail != null || !described.isEmpty()) {
            rollbackTo(Mark.NONE);
        }
        if (tables.size() > KEPT_TABLES_MAX) {
            forgetTables();
        }
    }

    private void forgetTables() {
        tables.clear();
        tablesSchema = null;
    }

    /// Commits the transaction with its head.
    ///
    /// @param id of the transaction; null if it never asked for one
    /// @param commit is given the latest timestamp at which it may commit, and returns that of the commit
    public void commit(Transaction open, @Nullable Timestamp id, UnaryOperator<Timestamp> commit) {
        if (tail == null) {
            var _ = commit.apply(Timestamp.MAX);
        } else {
            log.commit(
                    open,
                    database,
                    new Head(
                            open.start(),
                            id != null ? id : open.start(),
                            changes,
                            chunks,
                            tail.toSlice()),
                    commit);
        }
    }

    // Forwarding.

    /// Says whether the next transaction is a leaf, whose changes go to its root.
    ///
    /// @param tooLarge null if it is none
    public void setLeaf(@Nullable Supplier<QuorateException> tooLarge) {
        tooLargeForLeaf = tooLarge;
    }

    /// Removes the changes of a leaf's last statement, and returns them for [#addEncoded].
    public ByteSlice takeEncoded() {
        if (tail == null) {
            return ByteSlice.EMPTY;
        }
        ByteWriter out = new ByteWriter();
        out.putVarLong(changes);
        out.putRaw(tail.toSlice());
        rollbackTo(Mark.NONE);
        return out.intoSlice();
    }

    public void addEncoded(ByteSlice encoded) {
        if (!encoded.isEmpty()) {
            ByteReader in = new ByteReader(encoded);
            changes += in.getVarLong();
            append(in.getRaw(in.remaining()));
            described.clear();
        }
    }
}
