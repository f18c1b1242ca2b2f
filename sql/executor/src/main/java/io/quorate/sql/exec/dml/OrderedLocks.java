package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.Buckets;
import io.quorate.sql.row.Keys;
import io.quorate.sql.type.value.HeapSize;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction.LockedRow;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Locks the rows of a change in the order of their primary keys, partition by partition. It never waits for a row while it holds
/// a later one, so it does not deadlock with transactions that lock in that order.
final class OrderedLocks {
    /// Keys are locked once they take this much memory, so that the transaction's limit stops a change that is too large.
    private static final long PENDING_BYTES_MAX = 8 << 20;

    private final StatementAccess statement;
    private final PlanNode.ChangedTable table;
    private final RowLock mode;
    private final @Nullable Rechecker rechecker;
    private final List<ByteSlice> pending = new ArrayList<>();
    private final Set<ByteSlice> gone = new HashSet<>();
    private long pendingKeyBytes;
    private long pendingRowBytes;

    /// @param rechecker locks the keys of [#add]; null if a changed row makes the statement run again
    OrderedLocks(
            StatementAccess statement,
            PlanNode.ChangedTable table,
            RowLock mode,
            @Nullable Rechecker rechecker) {
        this.rechecker = rechecker;
        this.statement = statement;
        this.table = table;
        this.mode = mode;
    }

    /// Adds a key, which is locked by [#finish] at the latest.
    void add(ByteSlice key, long rowBytes) {
        pending.add(key);
        pendingKeyBytes += HeapSize.of(key);
        pendingRowBytes += rowBytes;
        if (pendingKeyBytes >= PENDING_BYTES_MAX) {
            lockPending();
        }
    }

    /// Locks the remaining keys, and returns all that have no row.
    Set<ByteSlice> finish() {
        lockPending();
        return gone;
    }

    /// Locks keys that are known to have rows.
    void lock(Collection<ByteSlice> keys) {
        lockSorted(
                new ArrayList<>(keys),
                ChangeOperator.LOCK_BATCH_KEYS,
                batch -> statement.lock(batch, mode, WaitPolicy.WAIT));
    }

    private void lockPending() {
        long fitting =
                ChangeOperator.LOCK_BATCH_BYTES * pending.size() / Math.max(1, pendingRowBytes);
        lockSorted(
                pending,
                Math.clamp(fitting, 1, ChangeOperator.LOCK_BATCH_KEYS),
                this::lockAndNoteGone);
        pending.clear();
        pendingKeyBytes = 0;
        pendingRowBytes = 0;
    }

    private void lockSorted(
            List<ByteSlice> keys, int batchKeys, Consumer<List<ByteSlice>> request) {
        if (keys.size() > 1) {
            keys.sort(order());
        }
        for (int from = 0; from < keys.size(); from += batchKeys) {
            lockBatch(keys.subList(from, Math.min(keys.size(), from + batchKeys)), request);
        }
    }

    /// The order of the stored keys, without the buckets of hash-sharded primary keys.
    private Comparator<ByteSlice> order() {
        Set<ByteSlice> sharded = new HashSet<>();
        for (PlanNode.ChangedTable each : table.stored()) {
            TableDescriptor stored = each.rows().table();
            if (stored.primary().hashBuckets() > 0) {
                sharded.add(Keys.ofIndex(stored, stored.primary()).start());
            }
        }
        if (sharded.isEmpty()) {
            return Comparator.naturalOrder();
        }
        return (one, other) -> {
            Cancellation.step();
            ByteSlice prefix = one.slice(0, Keys.INDEX_PREFIX_BYTES);
            return other.startsWith(prefix) && sharded.contains(prefix)
                    ? Buckets.BY_COLUMNS.compare(one, other)
                    : one.compareTo(other);
        };
    }

    /// A request waits in the order of the stored keys. Where that differs, a batch that would wait is halved.
    private void lockBatch(List<ByteSlice> keys, Consumer<List<ByteSlice>> request) {
        Cancellation.check();
        if (isAscending(keys)) {
            request.accept(keys);
        } else if (!statement.constraints().withoutWaiting(() -> request.accept(keys))) {
            lockBatch(keys.subList(0, keys.size() / 2), request);
            lockBatch(keys.subList(keys.size() / 2, keys.size()), request);
        }
    }

    private static boolean isAscending(List<ByteSlice> keys) {
        for (int i = 1; i < keys.size(); i++) {
            if (keys.get(i - 1).compareTo(keys.get(i)) > 0) {
                return false;
            }
        }
        return true;
    }

    private void lockAndNoteGone(List<ByteSlice> keys) {
        if (rechecker != null) {
            BitSet missing = rechecker.lock(keys, mode, WaitPolicy.WAIT);
            missing.flip(0, keys.size());
            missing.stream().mapToObj(keys::get).forEach(gone::add);
            return;
        }
        List<LockedRow> locked = statement.lock(keys, mode, WaitPolicy.WAIT);
        for (int i = 0; i < keys.size(); i++) {
            if (locked.get(i).value() == null) {
                gone.add(keys.get(i));
            }
        }
    }
}
