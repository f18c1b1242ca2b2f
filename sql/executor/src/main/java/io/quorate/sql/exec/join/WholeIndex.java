package io.quorate.sql.exec.join;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.Keys;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads all entries of a lookup join's index into memory, once the lookups have cost as much as that.
/// A join whose outer side was underestimated then costs a bounded factor of a hash join.
final class WholeIndex implements AutoCloseable {
    /// A lookup costs at least as much as scanning this many entries.
    private static final int ENTRIES_PER_LOOKUP = 4;

    /// Fewer lookups take little time whatever the index holds.
    private static final int LOOKUPS_MIN = 1_024;

    /// What an entry takes besides its bytes.
    private static final int ENTRY_BYTES = 96;

    private static final Comparator<KeyValue> BY_KEY = Comparator.comparing(KeyValue::key);

    private final PlanNode.LookupJoin node;
    private final Frame frame;
    private long lookups;

    /// The number of lookups after which the index is read next.
    private long worthwhileLookups;

    private @Nullable Account memory;

    /// In key order; null unless all are held.
    private @Nullable List<KeyValue> entries;

    WholeIndex(PlanNode.LookupJoin node, Frame frame) {
        this.node = node;
        this.frame = frame;
        TableStatistics known = node.table().table().statistics();
        worthwhileLookups =
                Math.max(LOOKUPS_MIN, known == null ? 0 : (long) known.rows() / ENTRIES_PER_LOOKUP);
    }

    /// Counts lookups that are about to be made. Returns whether this object can answer them.
    boolean serves(int newLookups) {
        lookups += newLookups;
        if (entries == null && lookups >= worthwhileLookups) {
            read();
        }
        return entries != null;
    }

    /// Returns the first entries of a range. Requires [#serves].
    List<KeyValue> in(KeyRange range, int entriesMax) {
        List<KeyValue> all = Check.present(entries, "the index is held");
        int found =
                Collections.binarySearch(all, new KeyValue(range.start(), ByteSlice.EMPTY), BY_KEY);
        int from = found < 0 ? -found - 1 : found;
        int to = from;
        while (to < all.size() && to - from < entriesMax && range.contains(all.get(to).key())) {
            to++;
        }
        return all.subList(from, to);
    }

    /// Returns the value of a key, or null. Requires [#serves].
    @Nullable ByteSlice get(ByteSlice key) {
        List<KeyValue> all = Check.present(entries, "the index is held");
        int found = Collections.binarySearch(all, new KeyValue(key, ByteSlice.EMPTY), BY_KEY);
        return found < 0 ? null : all.get(found).value();
    }

    /// Gives up for now if the index has grown far beyond its statistics, and for good if it exceeds
    /// the memory, or if SERIALIZABLE would conflict with every writer of the table.
    private void read() {
        StatementAccess statement = frame.context().statement();
        worthwhileLookups = Long.MAX_VALUE;
        if (statement.validatesReads()) {
            return;
        }
        Account account = frame.run().workspace().spillable();
        memory = account;
        List<KeyValue> all = new ArrayList<>();
        KeyRange index = Keys.ofIndex(node.table().table(), node.access().index());
        try (RowCursor cursor = statement.scan(index, false, 0)) {
            for (KeyValue entry = cursor.next(); entry != null; entry = cursor.next()) {
                Cancellation.step();
                if (all.size() > 2 * ENTRIES_PER_LOOKUP * lookups) {
                    worthwhileLookups = 4 * lookups;
                    account.close();
                    return;
                }
                if (!account.tryTake(ENTRY_BYTES + entry.key().length() + entry.value().length())) {
                    account.close();
                    return;
                }
                all.add(entry);
            }
        }
        entries = all;
    }

    @Override
    public void close() {
        entries = null;
        if (memory != null) {
            memory.close();
        }
    }
}
