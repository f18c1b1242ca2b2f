package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RowLock;
import io.quorate.sql.exec.constraint.ConstraintChecks.Gone;
import io.quorate.sql.exec.dml.ReferringRows.Group;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.Keys;
import io.quorate.txn.api.WaitPolicy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The queue of the referenced keys that one level of a cascade has deleted or changed. Their actions run one by one, between
/// triggers, but the referring rows of a whole batch are read and locked together.
///
/// While the statement keeps its snapshot, only the transaction's own writes can outdate those rows. They are applied
/// before each action. Locks are taken ahead only without waiting and in the order of the queue, so an action that waits for its
/// rows holds none of a later action.
final class RemovedKeys {
    private static final int BATCH_KEYS_MAX = 8_192;

    private final Frame frame;
    private final List<Gone> queue = new ArrayList<>(0);

    // Indexes into the queue.
    private int current;
    private int batchStart;
    private int batchEnd;
    private int lockedEnd;

    // These shrink when rows do not fit into memory or locks are held, and grow again.
    private int batchKeys = BATCH_KEYS_MAX;
    private int lockKeys = BATCH_KEYS_MAX;

    /// Null if each key up to `batchEnd` has to be searched for by itself.
    private @Nullable Batch batch;

    /// @param found for each key from `batchStart` on
    /// @param byRowPrefix looked up by key only
    /// @param writes see [io.quorate.txn.internal.ConstraintAccess#followWrites]
    private record Batch(
            List<Found> found,
            Map<ByteSlice, List<ReferringRows>> byRowPrefix,
            Supplier<@Nullable ByteSlice> writes,
            Account memory) {}

    private record Found(ReferringRows search, Group group) {}

    RemovedKeys(Frame frame) {
        this.frame = frame;
    }

    void add(Gone change) {
        queue.add(change);
    }

    /// Removes all keys, and the rows that were read ahead for them.
    void clear() {
        endBatch();
        queue.subList(current, queue.size()).clear();
    }

    /// The rows that refer to the first key now. Null if the caller has to search for them.
    @Nullable Group rowsOfFirst() {
        if (batch != null && !applyWrites(batch)) {
            abandonBatch();
        }
        while (current == batchEnd) {
            beginBatch();
        }
        Batch open = batch;
        if (open == null) {
            return null;
        }
        while (current >= lockedEnd && !frame.context().statement().isOptimistic()) {
            lockAhead(open);
        }
        return open.found().get(current - batchStart).group();
    }

    /// Returns a writer that expects the [rows of the first key][#rowsOfFirst], or null if the
    /// caller has to announce them.
    @Nullable TableWriter writerOfFirst() {
        Found first = batch == null ? null : batch.found().get(current - batchStart);
        return first == null ? null : first.search().writerExpecting(first.group());
    }

    /// Removes the first key, after [#rowsOfFirst].
    void removeFirst() {
        if (++current == batchEnd) {
            if (batch == null || batch.memory().heldBytes() < ReferringRows.BYTES_MAX / 2) {
                batchKeys = Math.min(BATCH_KEYS_MAX, 2 * batchKeys);
            }
            endBatch();
        }
    }

    /// Drops the rows that were read ahead, after the statement has got a new snapshot.
    void forgetRows() {
        if (batch != null) {
            abandonBatch();
        }
    }

    private void beginBatch() {
        batchStart = current;
        lockedEnd = current;
        batchEnd = Math.min(queue.size(), current + batchKeys);
        List<Gone> changes = queue.subList(batchStart, batchEnd);
        if (repeatsSearch(changes)) {
            batch =
                    new Batch(
                            new ArrayList<>(changes.size()),
                            new HashMap<>(),
                            frame.context().statement().constraints().followWrites(),
                            frame.run().workspace().spillable());
            if (!search(changes, batch)) {
                abandonBatch();
            }
        }
    }

    private static boolean repeatsSearch(List<Gone> changes) {
        Set<PlanNode> plans = Collections.newSetFromMap(new IdentityHashMap<>(2));
        for (Gone change : changes) {
            if (!plans.add(change.dependent().rows())) {
                return true;
            }
        }
        return false;
    }

    /// False if memory is short.
    private boolean search(List<Gone> changes, Batch open) {
        // The partitions of a referenced table share a plan.
        IdentityHashMap<PlanNode, ReferringRows> byPlan = new IdentityHashMap<>(2);
        List<ReferringRows> searches = new ArrayList<>();
        for (Gone change : changes) {
            Cancellation.step();
            ReferringRows search = byPlan.get(change.dependent().rows());
            if (search == null) {
                search = new ReferringRows(change.dependent(), frame, open.memory());
                byPlan.put(change.dependent().rows(), search);
                searches.add(search);
            }
            Group group = search.add(change);
            if (group == null) {
                return false;
            }
            open.found().add(new Found(search, group));
        }
        for (ReferringRows search : searches) {
            for (ByteSlice prefix : search.rowPrefixes()) {
                open.byRowPrefix().computeIfAbsent(prefix, _ -> new ArrayList<>(1)).add(search);
            }
        }
        return runSearch(() -> searches.stream().allMatch(ReferringRows::search));
    }

    /// Runs a search for referring rows. It reads a new snapshot if the locks on the removed keys may not report newer rows.
    <T> T runSearch(Supplier<T> search) {
        return frame.context().onDemandLocks().mayLackLockRecords()
                ? frame.run().latest().constraints().atLatest(search)
                : search.get();
    }

    /// False if memory is short.
    private boolean applyWrites(Batch open) {
        for (ByteSlice key = open.writes().get(); key != null; key = open.writes().get()) {
            Cancellation.step();
            List<ReferringRows> searches =
                    open.byRowPrefix()
                            .get(key.slice(0, Math.min(key.length(), Keys.INDEX_PREFIX_BYTES)));
            if (searches == null) {
                continue;
            }
            ByteSlice value = frame.context().statement().get(key);
            for (ReferringRows search : searches) {
                if (!search.refresh(key, value)) {
                    return false;
                }
            }
        }
        return true;
    }

    private void abandonBatch() {
        batchKeys = Math.max(1, (batchEnd - batchStart) / 4);
        endBatch();
    }

    private void endBatch() {
        if (batch != null) {
            batch.memory().close();
            batch = null;
        }
        batchEnd = current;
    }

    /// Locks the rows of the next keys, or halves their number if one is held. A single key is left to its action, which waits.
    private void lockAhead(Batch open) {
        Map<ByteSlice, RowLock> wanted = new LinkedHashMap<>();
        int limit = Math.min(batchEnd, current + lockKeys);
        int end = current;
        while (end < limit
                && addLocks(queue.get(end), open.found().get(end - batchStart), wanted)) {
            end++;
        }
        if (end - current > 1) {
            if (!frame.context().statement().constraints().withoutWaiting(() -> lock(wanted))) {
                lockKeys = (end - current) / 2;
                return;
            }
            for (int i = current; i < end; i++) {
                open.found().get(i - batchStart).group().lock =
                        queue.get(i).lockFor(queue.get(i).action());
            }
        }
        lockedEnd = Math.max(end, current + 1);
        lockKeys = Math.min(BATCH_KEYS_MAX, 2 * lockKeys);
    }

    /// Adds the locks that an action will take. False for a check that will probably wait or fail, because no earlier action
    /// changes its rows.
    private static boolean addLocks(Gone change, Found found, Map<ByteSlice, RowLock> wanted) {
        Cancellation.step();
        RowLock mode = change.lockFor(change.action());
        if (mode == RowLock.KEY_SHARE
                && !wanted.keySet().containsAll(found.group().rows.keySet())) {
            return false;
        }
        if (!change.dependent().index().primary()) {
            wanted.put(change.key(), RowLock.UPDATE);
        }
        found.group()
                .rows
                .forEach((key, row) -> {
                    wanted.merge(key, mode, RowLock::orStronger);
                    if (mode == RowLock.UPDATE) {
                        found.search()
                                .forEachUniqueEntry(key, row, entry -> wanted.put(entry, mode));
                    }
                });
        return true;
    }

    private void lock(Map<ByteSlice, RowLock> wanted) {
        Map<RowLock, List<ByteSlice>> byMode = new EnumMap<>(RowLock.class);
        wanted.forEach(
                (key, mode) -> byMode.computeIfAbsent(mode, _ -> new ArrayList<>()).add(key));
        byMode.forEach(
                (mode, keys) -> frame.context().statement().lock(keys, mode, WaitPolicy.WAIT));
    }
}
