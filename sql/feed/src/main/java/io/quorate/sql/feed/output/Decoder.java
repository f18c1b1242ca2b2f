package io.quorate.sql.feed.output;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.PiecedBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.catalog.Publication.Action;
import io.quorate.sql.changelog.Entry;
import io.quorate.sql.changelog.Layout;
import io.quorate.sql.changelog.LogReader;
import io.quorate.sql.changelog.LoggedTransaction;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.Types;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Turns the log into `pgoutput` messages for one consumer. A transaction of which nothing is published gives none. For one
/// thread.
public final class Decoder {
    /// How many entries [#next] reads before it gives its caller a turn.
    private static final int STEPS_MAX = 1_024;

    private static final int KNOWN_BYTES_MAX = 1 << 20;

    private final LogReader reader;
    private final WantedPublications publications;
    private final RowFilters filters;
    private final Messages messages;
    private final boolean wantsMessages;

    private final Deque<LoggedTransaction> batch = new ArrayDeque<>();
    private final Deque<Message> ready = new ArrayDeque<>();

    /// By encoded layout. The maps are looked up by key only.
    private final Map<ByteSlice, Output> known = new HashMap<>();

    private int knownBytes;

    /// By the oids of the entries of the running transaction.
    private final Map<Long, OutputTable> tables = new HashMap<>();

    /// What the consumer was last told of each table.
    private final Map<Long, List<ByteSlice>> described = new HashMap<>();

    private boolean hasBegun;
    private long position;

    /// @param routes those of the layout that the consumer wanted last
    /// @param table null if there are none
    private record Output(Layout layout, List<Layout.Route> routes, @Nullable OutputTable table) {}

    /// @param lsn 0 for a description of a table or type, as in PostgreSQL
    /// @param isLast whether a consumer can confirm `lsn`: after a commit, or a message outside any transaction
    public record Message(long lsn, long xid, PiecedBytes data, boolean isLast) {
        public boolean isCommit() {
            return data.buffer().backingArray()[0] == 'C';
        }
    }

    /// @param isBinary whether values go in their binary form
    public Decoder(
            LogReader reader,
            WantedPublications publications,
            RowFilters filters,
            SessionFormat format,
            boolean isBinary,
            boolean wantsMessages) {
        this.wantsMessages = wantsMessages;
        this.reader = reader;
        this.publications = publications;
        this.filters = filters;
        messages = new Messages(format, isBinary);
        position = reader.position();
    }

    /// Every transaction with a commit position below this one has been returned whole.
    public long position() {
        return isDrained() ? reader.position() : position;
    }

    /// How far the log has been read.
    long fetchedUntil() {
        return reader.position();
    }

    /// Returns about how much memory the fetched transactions take.
    long batchBytes() {
        return reader.batchBytes();
    }

    /// Returns whether a message is decoded and not returned yet.
    boolean hasReadyMessage() {
        return !ready.isEmpty();
    }

    /// Whether [#fetch] is due.
    public boolean isDrained() {
        return batch.isEmpty() && ready.isEmpty();
    }

    /// Reads more of the log; false if there is no more up to `limit`.
    public boolean fetch(long limit) {
        position = reader.position();
        List<LoggedTransaction> next = reader.next(limit);
        if (next == null) {
            return false;
        }
        StatementMemory.need(reader.batchBytes());
        batch.addAll(next);
        return true;
    }

    /// Null if it [is drained][#isDrained], or has worked for a while without finding one.
    public @Nullable Message next() {
        for (int steps = 0; steps < STEPS_MAX && ready.isEmpty() && !batch.isEmpty(); steps++) {
            Cancellation.step();
            step(batch.getFirst());
        }
        Message message = ready.pollFirst();
        if (message != null && message.isLast()) {
            position = message.lsn();
        }
        return message;
    }

    private void step(LoggedTransaction transaction) {
        switch (transaction.next()) {
            case null -> {
                if (hasBegun) {
                    ready.add(
                            new Message(
                                    transaction.endLsn(),
                                    xidOf(transaction),
                                    Messages.commit(transaction),
                                    true));
                } else {
                    position = transaction.endLsn();
                }
                hasBegun = false;
                tables.clear();
                batch.removeFirst();
            }
            case Entry.Described(long table, ByteSlice layout) ->
                    tables.compute(table, (_, _) -> outputOf(layout, transaction));
            case Entry.Insert insert -> {
                OutputTable table = publishing(insert.table(), Action.INSERT);
                List<@Nullable ByteSlice> row = Entry.valuesOf(insert.row());
                if (table != null && table.passes(Action.INSERT, row)) {
                    send(
                            transaction,
                            List.of(table),
                            messages.row('I', table, null, row, new BitSet(0)));
                }
            }
            case Entry.Delete delete -> {
                OutputTable table = publishing(delete.table(), Action.DELETE);
                List<@Nullable ByteSlice> row = Entry.valuesOf(delete.oldRow());
                if (table != null && table.passes(Action.DELETE, row)) {
                    send(
                            transaction,
                            List.of(table),
                            messages.row('D', table, row, null, new BitSet(0)));
                }
            }
            case Entry.Message message -> logical(transaction, message);
            case Entry.Update update -> update(transaction, update);
            case Entry.Truncate truncate -> {
                // A partition that is published as its ancestor cannot be emptied alone.
                List<OutputTable> emptied = new ArrayList<>();
                for (long oid : truncate.tables()) {
                    OutputTable table = publishing(oid, Action.TRUNCATE);
                    if (table != null && !table.isAncestor()) {
                        emptied.add(table);
                    }
                }
                if (!emptied.isEmpty()) {
                    send(transaction, emptied, Messages.truncate(truncate, emptied));
                }
            }
        }
    }

    private void logical(LoggedTransaction transaction, Entry.Message message) {
        if (wantsMessages && message.isTransactional()) {
            send(transaction, List.of(), messages.logical(message, transaction.changeLsn()));
        } else if (wantsMessages) {
            long lsn = transaction.endLsn();
            ready.add(new Message(lsn, 0, messages.logical(message, lsn), true));
        }
    }

    /// A row that enters or leaves the filter is inserted or deleted. A filter reads only the replica
    /// identity, so such an update has an old row, with any values that its new row leaves out.
    private void update(LoggedTransaction transaction, Entry.Update update) {
        OutputTable table = publishing(update.table(), Action.UPDATE);
        if (table == null) {
            return;
        }
        ByteSlice old = update.oldRow();
        List<@Nullable ByteSlice> oldRow = old == null ? null : Entry.valuesOf(old);
        List<@Nullable ByteSlice> newRow = Entry.valuesOf(update.row());
        if (oldRow != null) {
            update.kept().stream().forEach(kept -> newRow.set(kept, oldRow.get(kept)));
        }
        boolean passes = table.passes(Action.UPDATE, newRow);
        boolean passed = oldRow == null ? passes : table.passes(Action.UPDATE, oldRow);
        if (passed || passes) {
            char kind = !passed ? 'I' : passes ? 'U' : 'D';
            send(
                    transaction,
                    List.of(table),
                    messages.row(
                            kind,
                            table,
                            passed ? oldRow : null,
                            passes ? newRow : null,
                            kind == 'U' ? update.kept() : new BitSet(0)));
        }
    }

    private @Nullable OutputTable publishing(long oid, Action action) {
        OutputTable table = tables.get(oid);
        return table != null && table.publishes(action) ? table : null;
    }

    private void send(
            LoggedTransaction transaction, List<OutputTable> concerned, PiecedBytes change) {
        long xid = xidOf(transaction);
        if (!hasBegun) {
            hasBegun = true;
            ready.add(
                    new Message(transaction.changeLsn(), xid, Messages.begin(transaction), false));
        }
        for (OutputTable table : concerned) {
            if (!table.description().equals(described.put(table.oid(), table.description()))) {
                table.description()
                        .forEach(each ->
                                ready.add(new Message(0, xid, PiecedBytes.of(each), false)));
            }
        }
        ready.add(new Message(transaction.changeLsn(), xid, change, false));
    }

    private static long xidOf(LoggedTransaction transaction) {
        return Types.xid(transaction.id().value());
    }

    private @Nullable OutputTable outputOf(ByteSlice encoded, LoggedTransaction transaction) {
        Output output = known.get(encoded);
        if (output == null) {
            if (knownBytes > KNOWN_BYTES_MAX) {
                known.clear();
                described.clear();
                knownBytes = 0;
            }
            knownBytes += encoded.length();
        }
        Layout layout = output == null ? Layout.decode(encoded) : output.layout();
        List<Layout.Route> routes =
                layout.routes().stream()
                        .filter(route -> publications.includes(route, transaction.commit()))
                        .toList();
        if (output == null || !output.routes().equals(routes)) {
            output =
                    new Output(
                            layout,
                            routes,
                            routes.isEmpty()
                                    ? null
                                    : new OutputTable(layout, routes, filters, messages));
            known.put(ByteSlice.wrap(encoded.toByteArray()), output);
        }
        return output.table();
    }
}
