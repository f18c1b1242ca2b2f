package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.exclusion.ExclusionChecker;
import io.quorate.sql.exclusion.ExclusionIndex;
import io.quorate.sql.exec.dml.TableWriter.Arbiter;
import io.quorate.sql.exec.index.StoredRow;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.scan.KeyReader;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.ValueSize;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.internal.UpsertLocks;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// INSERT … ON CONFLICT. Whether a row is there is decided under locks: the keys that a new row would
/// have in the arbiter indexes are locked before they are believed, absent ones too, so that of two
/// statements that mean the same row one waits for the other. Where the other has committed meanwhile,
/// DO UPDATE runs again on a snapshot that shows its row. Its third run updates that row at once. [UpsertLocks] keeps the order of the rows.
///
/// DO NOTHING locks nothing of a row that it skips, but waits for an open transaction that has changed that row.
public final class UpsertOperator extends ChangeOperator {
    /// A row to be inserted, and the indexes that could refuse it.
    ///
    /// @param meetsDeferrable whether a deferrable arbiter follows these, which is an error unless one of them has the row
    private record Proposal(
            ByteSlice key,
            @Nullable Object[] row,
            List<Arbiter> arbiters,
            boolean meetsDeferrable) {}

    private final Operator input;
    private final PlanNode.Insert node;
    private final PlanNode.OnConflict conflict;

    private final TableDescriptor table;
    private final StatementAccess statement;
    private final UpsertLocks locks;

    /// Whether this run updates rows that are newer than its snapshot.
    private final boolean rechecks;

    // Looked up by key only. The key of the row under each arbiter key, this statement's writes
    // included;
    // null where there is none.
    private final Map<ByteSlice, @Nullable ByteSlice> known = new HashMap<>();

    /// The keys of `known` that come from a lookup which is not decided yet.
    private final List<ByteSlice> tentative = new ArrayList<>();

    /// Values of the rows that the current batch has locked, as many as fit. The others are read again.
    private final Map<ByteSlice, ByteSlice> knownRows = new HashMap<>();

    private long knownRowBytes;

    private @Nullable Triggers triggers;
    private @Nullable ExclusionChecker exclusions;

    /// Each row is a batch of its own where a trigger or a volatile function may read or change any other.
    private boolean isRowByRow;

    /// The size of the rows of the current batch.
    private long batchBytes;

    /// The keys of the rows that this statement wrote.
    private final Set<ByteSlice> written = new HashSet<>();

    public UpsertOperator(
            Operator input, PlanNode.Insert node, PlanNode.OnConflict conflict, Frame frame) {
        super(frame, node.returning());
        this.input = input;
        this.node = node;
        this.conflict = conflict;
        this.table = node.table().rows().table();

        this.statement = frame.run().latest();
        rechecks = conflict.mayRecheck() && statement.rechecksRows();
        locks = statement.constraints().upsertLocks(conflict.updates(), rechecks);
    }

    @Override
    void change() {
        TableWriter writer = TableWriter.of(node.table(), frame(), freed -> known.put(freed, null));
        writer.assigns(conflict.positions());
        triggers = triggersOf(node.table());
        if (triggers != null) {
            triggers.begin(Event.INSERT);
            if (conflict.updates()) {
                triggers.assigns(conflict.positions());
                triggers.begin(Event.UPDATE);
            }
        }
        isRowByRow = triggers != null || frame().run().goesRowByRow(node);
        List<Proposal> batch = new ArrayList<>();
        ChangeInput.forEach(node.input(), input, frame(), row -> propose(row, batch, writer));
        if (conflict.updates() && batch.size() == 1 && !rechecks) {
            // No later row depends on the order, so a conflict goes straight to the next run.
            learn(batch);
            write(batch, writer);
        } else if (!batch.isEmpty()) {
            carryOut(batch, writer);
        }
        known.clear();
        knownRows.clear();
        written.clear();
    }

    private void propose(@Nullable Object[] given, List<Proposal> batch, TableWriter writer) {
        Cancellation.step();
        @Nullable Object[] row =
                triggers == null ? writer.own(given) : triggers.beforeInsert(writer, given);
        if (row == null) {
            return;
        }
        writer.checkForTable(row);
        batch.add(proposal(writer, row));
        batchBytes += ValueSize.ofRow(row);
        if (isRowByRow || batch.size() == LOCK_BATCH_KEYS || batchBytes >= LOCK_BATCH_BYTES) {
            carryOut(batch, writer);
            batch.clear();
            batchBytes = 0;
        }
    }

    private Proposal proposal(TableWriter writer, @Nullable Object[] row) {
        ByteSlice key = writer.newKey(row);
        List<Arbiter> arbiters = writer.arbiters(conflict, key, row);
        for (Arbiter arbiter : arbiters) {
            if (arbiter.index().deferral().isDeferrable()) {
                return new Proposal(key, row, beforeDeferrable(arbiters), true);
            }
        }
        return new Proposal(key, row, arbiters, false);
    }

    /// PostgreSQL asks the indexes in the order of their creation, and fails at the first deferrable one.
    private static List<Arbiter> beforeDeferrable(List<Arbiter> arbiters) {
        return arbiters.stream()
                .sorted(Comparator.comparingLong(each -> each.index().oid()))
                .takeWhile(each -> !each.index().deferral().isDeferrable())
                .toList();
    }

    private void carryOut(List<Proposal> batch, TableWriter writer) {
        switch (locks.decide(batch.size() == 1, () -> learn(batch))) {
            case DECIDED -> write(batch, writer);
            case STALE -> {}
            case CONTENDED -> {
                carryOut(batch.subList(0, batch.size() / 2), writer);
                carryOut(batch.subList(batch.size() / 2, batch.size()), writer);
            }
        }
    }

    private void write(List<Proposal> batch, TableWriter writer) {
        tentative.clear();
        if (conflict.updates() && knownRows.size() > 1 && writer.readsIndexes()) {
            writer.expect(
                    knownRows.entrySet().stream()
                            .sorted(Map.Entry.comparingByKey())
                            .map(row ->
                                    new StoredRow(
                                            row.getKey(),
                                            writer.decode(row.getKey(), row.getValue())))
                            .toList());
        }
        for (Proposal proposal : batch) {
            int obstacle = obstacle(proposal);
            countLookups(proposal, obstacle);
            if (obstacle < 0 && !isExcluded(proposal)) {
                insert(proposal, writer);
            } else if (conflict.updates()) {
                update(proposal, obstacle, writer);
            }
        }
    }

    /// Counts a scan of each arbiter up to the first that has the row.
    private void countLookups(Proposal proposal, int obstacle) {
        List<Arbiter> arbiters = proposal.arbiters();
        for (Arbiter arbiter : obstacle < 0 ? arbiters : arbiters.subList(0, obstacle + 1)) {
            if (arbiter.key() != null || arbiter.excluded() != null) {
                frame().context().countIndexScans(arbiter.rows().table(), arbiter.index(), 1);
            }
        }
    }

    /// Finds out what stands under the keys of a batch.
    private void learn(List<Proposal> batch) {
        statement.showNestedWrites();
        Cancellation.check();
        tentative.forEach(known::remove);
        tentative.clear();
        knownRows.clear();
        knownRowBytes = 0;
        if (!conflict.updates() || isRowByRow || rechecks) {
            // Rows that exist are not locked, so write memory does not limit how many keys would
            // gather here. With rechecks, those of an earlier batch may be from an older snapshot.
            known.clear();
        }
        SortedMap<ByteSlice, Arbiter> open = new TreeMap<>();
        for (Proposal proposal : batch) {
            for (Arbiter arbiter : proposal.arbiters()) {
                ByteSlice key = arbiter.key();
                if (key != null && !known.containsKey(key)) {
                    open.put(key, arbiter);
                }
            }
        }
        tentative.addAll(open.keySet());
        for (ByteSlice key : List.copyOf(open.keySet())) {
            if (frame().run().isWritten(key)) {
                found(open, key, statement.get(key));
            }
        }
        List<ByteSlice> unlocked =
                open.entrySet().stream()
                        .filter(each -> !locksIfThere(each.getValue().index()))
                        .map(Map.Entry::getKey)
                        .toList();
        if (!unlocked.isEmpty()) {
            KeyReader there = new KeyReader(statement);
            there.start(unlocked);
            for (KeyValue each = there.next(); each != null; each = there.next()) {
                found(open, each.key(), each.value());
            }
        }
        List<ByteSlice> absent = unlocked.stream().filter(open::containsKey).toList();
        absent.forEach(key -> found(open, key, null));
        if (conflict.updates()) {
            locks.lockAbsent(absent);
            lock(List.copyOf(open.keySet()), (key, value) -> found(open, key, value));
            learnOutdatedKeys(batch);
            learnRows(batch);
        } else {
            learnOutdatedKeys(batch);
            lockUnlessSkipped(batch);
        }
    }

    /// Searches the table for the rows that an arbiter with [OutdatedKeys] has under other keys.
    private void learnOutdatedKeys(List<Proposal> batch) {
        Map<Long, Set<ByteSlice>> absent = new HashMap<>();
        Map<Long, Arbiter> indexes = new TreeMap<>();
        for (Proposal proposal : batch) {
            for (Arbiter arbiter : proposal.arbiters()) {
                ByteSlice key = arbiter.key();
                if (key != null && arbiter.outdatedIn() != null && known.get(key) == null) {
                    indexes.put(arbiter.index().oid(), arbiter);
                    absent.computeIfAbsent(arbiter.index().oid(), _ -> new HashSet<>()).add(key);
                }
            }
        }
        indexes.forEach((oid, arbiter) ->
                learnHolders(Check.present(absent.get(oid), "it has a key"), arbiter));
    }

    private void learnHolders(Set<ByteSlice> keys, Arbiter arbiter) {
        PlanNode.ChangedTable stored = Check.present(arbiter.outdatedIn(), "it is outdated");
        statement
                .constraints()
                .atLatest(() -> OutdatedKeys.holdersOf(keys, stored, arbiter.index(), frame()))
                .forEach((key, rowKeys) -> known.put(key, rowKeys.getFirst()));
    }

    /// For DO NOTHING: waits for the writers of the rows in the way, and locks the keys of the rows to insert.
    private void lockUnlessSkipped(List<Proposal> batch) {
        Set<ByteSlice> present = new TreeSet<>();
        Set<ByteSlice> absent = new TreeSet<>();
        for (Proposal proposal : batch) {
            int obstacle = obstacle(proposal);
            if (obstacle >= 0) {
                if (proposal.arbiters().get(obstacle).outdatedIn() == null) {
                    present.add(arbiterKey(proposal, obstacle));
                }
                present.add(rowKey(proposal, obstacle));
                continue;
            }
            for (Arbiter arbiter : proposal.arbiters()) {
                if (arbiter.key() != null) {
                    absent.add(arbiter.key());
                }
            }
        }
        locks.awaitWriters(List.copyOf(present));
        locks.lockAbsent(List.copyOf(absent));
    }

    /// The lock of its row protects a secondary entry. To hold the entry while waiting for the row would deadlock with a
    /// writer that deletes the row.
    private boolean locksIfThere(IndexDescriptor arbiter) {
        return conflict.updates() && (arbiter.primary() || statement.isOptimistic());
    }

    /// Notes the value of an arbiter key, and takes the key out of `open`.
    private void found(Map<ByteSlice, Arbiter> open, ByteSlice key, @Nullable ByteSlice value) {
        Arbiter arbiter = Check.present(open.remove(key), "the key was looked for");
        IndexDescriptor index = arbiter.index();
        if (value == null) {
            known.put(key, null);
        } else if (index.primary()) {
            known.put(key, key);
            keepRow(key, value);
        } else {
            known.put(key, arbiter.rows().rowKeyOf(index, key, value));
        }
    }

    private void keepRow(ByteSlice key, ByteSlice value) {
        if (knownRowBytes < LOCK_BATCH_BYTES) {
            knownRows.put(key, value);
            knownRowBytes += value.length();
        }
    }

    /// Locks and reads the rows that secondary entries lead to.
    private void learnRows(List<Proposal> batch) {
        Set<ByteSlice> rowKeys = new TreeSet<>();
        for (Proposal proposal : batch) {
            int obstacle = obstacle(proposal);
            if (obstacle >= 0 && !proposal.arbiters().get(obstacle).index().primary()) {
                rowKeys.add(rowKey(proposal, obstacle));
            }
        }
        rowKeys.removeAll(knownRows.keySet());
        rowKeys.removeIf(written::contains);
        rowKeys.removeIf(frame().run()::isWritten);
        lock(
                List.copyOf(rowKeys),
                (key, value) -> {
                    if (value != null) {
                        keepRow(key, value);
                    }
                });
    }

    private void lock(List<ByteSlice> keys, BiConsumer<ByteSlice, @Nullable ByteSlice> values) {
        if (!keys.isEmpty()) {
            List<LockedRow> locked = statement.lock(keys, RowLock.NO_KEY_UPDATE, WaitPolicy.WAIT);
            for (int i = 0; i < keys.size(); i++) {
                values.accept(keys.get(i), locked.get(i).value());
            }
        }
    }

    /// The first arbiter that has the row already; -1 if none has.
    private int obstacle(Proposal proposal) {
        for (int i = 0; i < proposal.arbiters().size(); i++) {
            ByteSlice key = proposal.arbiters().get(i).key();
            if (key != null && known.get(key) != null) {
                return i;
            }
        }
        return -1;
    }

    /// Only DO NOTHING has exclusion constraints among its arbiters.
    private boolean isExcluded(Proposal proposal) {
        for (Arbiter arbiter : proposal.arbiters()) {
            @Nullable Object[] row = arbiter.excluded();
            if (row == null) {
                continue;
            }
            if (exclusions == null) {
                exclusions = new ExclusionChecker(statement);
            }
            if (exclusions.excludes(new ExclusionIndex(arbiter.rows(), arbiter.index()), row)) {
                return true;
            }
        }
        return false;
    }

    private static ByteSlice arbiterKey(Proposal proposal, int obstacle) {
        return Check.present(proposal.arbiters().get(obstacle).key(), "an obstacle is a key");
    }

    private ByteSlice rowKey(Proposal proposal, int obstacle) {
        return Check.present(known.get(arbiterKey(proposal, obstacle)), "an obstacle has a row");
    }

    private void insert(Proposal proposal, TableWriter writer) {
        if (proposal.meetsDeferrable()) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "ON CONFLICT does not support deferrable unique constraints/exclusion constraints as arbiters");
        }
        List<IndexDescriptor> absent =
                node.table().members() == null
                        ? conflict.arbiters()
                        : proposal.arbiters().stream().map(Arbiter::index).toList();
        writer.insert(proposal.key(), proposal.row(), absent);
        writer.checkViews(proposal.row());
        wrote(proposal.key(), proposal.arbiters());
        if (triggers != null) {
            triggers.afterInsert(proposal.key(), proposal.row());
        }
        changed(returned(proposal.row(), null, Evaluator.NO_ROW));
    }

    private void update(Proposal proposal, int obstacle, TableWriter writer) {
        ByteSlice oldKey = rowKey(proposal, obstacle);
        if (written.contains(oldKey) || frame().run().isWritten(oldKey)) {
            throw new QuorateException(
                            ErrorCode.CARDINALITY_VIOLATION,
                            "ON CONFLICT DO UPDATE command cannot affect row a second time")
                    .withHint(
                            "Ensure that no rows proposed for insertion within the same command have"
                                    + " duplicate constrained values.");
        }
        @Nullable Object[] oldRow = conflictingRow(proposal, obstacle, writer);
        @Nullable Object[] both = RowArrays.joined(oldRow, proposal.row());
        if (conflict.filter() != null
                && !statement.beforeStatement(() -> frame().passes(conflict.filter(), both))) {
            return;
        }
        @Nullable Object[] newRow = statement.beforeStatement(() -> assigned(both, oldRow.length));
        if (triggers != null) {
            Triggers.Updated updated = triggers.update(writer, oldKey, oldRow, newRow);
            if (updated != null) {
                written.add(updated.key());
                changed(returned(updated.row(), oldKey, oldRow));
            }
            return;
        }
        ByteSlice newKey = writer.checkUpdate(oldKey, oldRow, newRow);
        writer.checkViews(newRow);
        writer.removeOld(oldKey, oldRow, newKey, newRow);
        writer.writeNew(oldKey, oldRow, newKey, newRow);
        wrote(newKey, writer.arbitersOfUpdated(conflict, newKey, newRow));
        changed(returned(newRow, oldKey, oldRow));
    }

    private @Nullable Object[] assigned(@Nullable Object[] both, int width) {
        @Nullable Object[] newRow = Arrays.copyOf(both, width);
        Assignments.apply(conflict.positions(), conflict.values(), both, newRow, frame());
        return newRow;
    }

    /// RETURNING finds `xmax` behind the columns, then the values and the key that an updated row had.
    private @Nullable Object[] returned(
            @Nullable Object[] row, @Nullable ByteSlice oldKey, @Nullable Object[] oldRow) {
        if (node.returning() == null) {
            return row;
        }
        int width = table.columns().size();
        @Nullable Object[] longer = Arrays.copyOf(row, 2 * width + 2);
        System.arraycopy(oldRow, 0, longer, width + 1, oldRow.length);
        longer[2 * width + 1] = oldKey;
        longer[width] =
                oldKey != null
                        ? Types.xid(
                                frame().context()
                                        .call()
                                        .writerId(node.table().rows().rowPrefix(), false))
                        : 0L;
        return longer;
    }

    /// Reads the locked row that an arbiter's entry names. Throws INDEX_CORRUPTED if that row is
    /// gone, or has other values in the index's plain columns.
    private @Nullable Object[] conflictingRow(Proposal proposal, int obstacle, TableWriter writer) {
        Arbiter arbiter = proposal.arbiters().get(obstacle);
        ByteSlice key = rowKey(proposal, obstacle);
        ByteSlice kept = knownRows.get(key);
        ByteSlice value =
                kept == null
                        ? statement.<@Nullable ByteSlice>atLockedVersion(
                                key, () -> statement.get(key))
                        : kept;
        if (value != null) {
            @Nullable Object[] row = writer.decode(key, value);
            if (!IndexRecords.mayHaveStaleEntries(arbiter.rows().table(), arbiter.index())
                    || plainKey(arbiter, row).equals(plainKey(arbiter, proposal.row()))) {
                return row;
            }
        }
        throw new QuorateException(
                        ErrorCode.INDEX_CORRUPTED,
                        "index \"%s\" has an entry of a changed or deleted row"
                                .formatted(arbiter.index().name()))
                .withHint("Rebuild the index with REINDEX.");
    }

    /// Encodes a row's key in an arbiter's index, with NULL for each expression.
    private ByteSlice plainKey(Arbiter arbiter, @Nullable Object[] row) {
        TableDescriptor stored = arbiter.rows().table();
        List<ColumnDescriptor> columns = stored.columnsOf(arbiter.index());
        @Nullable Object[] values = new Object[columns.size()];
        for (int i = 0; i < values.length; i++) {
            if (!columns.get(i).isHidden()) {
                values[i] =
                        row[
                                table.positionOf(
                                        Hierarchy.columnIn(table, stored, columns.get(i).id())
                                                .id())];
            }
        }
        return arbiter.rows().prefix(arbiter.index(), values);
    }

    /// Notes what this statement wrote, for the rows that follow.
    private void wrote(ByteSlice key, List<Arbiter> arbiters) {
        written.add(key);
        for (Arbiter arbiter : arbiters) {
            if (arbiter.key() != null) {
                known.put(arbiter.key(), key);
            }
        }
    }
}
