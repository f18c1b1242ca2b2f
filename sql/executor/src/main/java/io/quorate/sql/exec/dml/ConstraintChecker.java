package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor.Action;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.constraint.ConstraintChecks.Distinct;
import io.quorate.sql.exec.constraint.ConstraintChecks.Gone;
import io.quorate.sql.exec.constraint.ConstraintChecks.Pending;
import io.quorate.sql.exec.constraint.ConstraintChecks.Referring;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.nested.TriggerHost;
import io.quorate.sql.plan.ReferencedPartitions;
import io.quorate.sql.plan.TableKeys;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.ConstraintAccess;
import io.quorate.txn.internal.RowCursors;
import io.quorate.txn.internal.ScanOptions;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction.LockedRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs queued [ConstraintChecks] for [AfterEvents]. A referential action runs when it is reached, on rows that [RemovedKeys]
/// has read ahead. Lookups of referenced rows and searches for duplicates are batched until a trigger could observe them.
///
/// A row may refer to another only while it holds a KEY SHARE lock on the key it refers by. A transaction that
/// removes a key locks it for UPDATE, and then looks for rows that refer to it; the lock is refused as that of a
/// newer row where a referring row was committed since the statement's snapshot, so that the statement
/// runs again and sees it. After a schema change the key may have no record of that commit, so the search
/// [reads a new snapshot][RemovedKeys#runSearch]. In a statement's third run, only the check or action that meets a newer row is
/// repeated, so that the statement ends.
final class ConstraintChecker {
    private static final int LOCK_BATCH_KEYS = 512;

    /// How many upcoming checks are tried early.
    private static final int LOOKAHEAD_CHECKS = 2_048;

    private final Frame frame;

    // The checks that are expected and not reached yet.
    private final Deque<Referring> upcoming = new ArrayDeque<>(0);
    private final RemovedKeys gone;

    // The checks for the next flush.
    private final List<Referring> referring = new ArrayList<>();
    private final Deque<Distinct> distinct = new ArrayDeque<>(0);

    /// For the upcoming checks that were tried early, whether the referenced row was found.
    private final IdentityHashMap<Referring, Boolean> foundAhead = new IdentityHashMap<>(0);

    ConstraintChecker(Frame frame) {
        this.frame = frame;
        gone = new RemovedKeys(frame);
    }

    /// Announces a check and locks its tables. Checks are reached in the order of these calls.
    void expect(Pending check) {
        frame.context().onDemandLocks().lock(check);
        switch (check) {
            case Referring each -> upcoming.add(each);
            case Gone each -> gone.add(each);
            case Distinct each -> {
                // A constraint that cannot be deferred holds before any AFTER trigger fires.
                if (!each.deferral().isDeferrable()) {
                    distinct.add(each);
                }
            }
        }
    }

    /// Replaces the checks that are not reached yet by the same ones with newer plans.
    void expectInstead(List<Pending> checks) {
        upcoming.clear();
        foundAhead.clear();
        gone.clear();
        checks.stream().filter(check -> !(check instanceof Distinct)).forEach(this::expect);
    }

    /// Runs the next check, or adds it to the batch.
    void reach(Pending check) {
        switch (check) {
            case Referring each -> {
                upcoming.remove();
                if (!Boolean.TRUE.equals(foundAhead.remove(each))) {
                    referring.add(each);
                }
            }
            case Gone each -> {
                Cancellation.check();
                // The search may wait, so an earlier violation is reported first.
                boolean followsLookup = !referring.isEmpty() && each.action() == Action.NO_ACTION;
                if (followsLookup
                        || (!(referring.isEmpty() && distinct.isEmpty())
                                && Triggers.exist(each.dependent().table()))) {
                    flush();
                }
                handle(each, each.action());
                gone.removeFirst();
            }
            case Distinct each -> {
                if (each.deferral().isDeferrable()) {
                    distinct.add(each);
                }
            }
        }
    }

    /// Runs the batched checks.
    void flush() {
        // Keys that were inserted are locked as such first, or their locks would pass for these.
        frame.context().statement().checkWrites();
        if (!referring.isEmpty() || !distinct.isEmpty()) {
            checkReferences();
            Exclusions.check(distinct, frame);
            checkOutdatedKeys();
            lookForDuplicates();
            frame.context().statement().checkWrites();
        }
    }

    /// Also tries upcoming checks, so that triggers between the rows cost no round trips. One that passes stays valid: its
    /// lock keeps other transactions out, and if this one removes the key, it searches for the referring rows.
    private void checkReferences() {
        if (!referring.isEmpty()
                && !upcoming.isEmpty()
                && foundAhead.isEmpty()
                && frame.run().checks().mayLockAhead()) {
            upcoming.stream()
                    .limit(LOOKAHEAD_CHECKS)
                    .forEach(each -> {
                        foundAhead.put(each, true);
                        referring.add(each);
                    });
        }
        lookUp(
                referring,
                missing -> {
                    if (foundAhead.replace(missing, false) == null) {
                        refuse(missing);
                    }
                });
        referring.clear();
    }

    /// Runs the checks that later rows of the statement cannot affect, and returns those that passed. Where there are
    /// triggers, a missing row is no error yet, since they may still insert it.
    Set<Pending> checkEarly(List<Pending> checks) {
        boolean hasTriggers = frame.run().checks().hasTriggers();
        for (Pending check : checks) {
            if (check instanceof Referring row && !refersToItself(row)) {
                referring.add(row);
            } else if (check instanceof Distinct row
                    && row.index().isExclusion()
                    && !(hasTriggers && row.deferral().isDeferrable())) {
                distinct.add(row);
            }
        }
        Set<Pending> passed = Collections.newSetFromMap(new IdentityHashMap<>());
        passed.addAll(referring);
        passed.addAll(distinct);
        frame.context().statement().checkWrites();
        referring.forEach(frame.context().onDemandLocks()::lock);
        lookUp(referring, hasTriggers ? passed::remove : this::refuse);
        Exclusions.check(distinct, frame);
        return passed;
    }

    private static boolean refersToItself(Referring row) {
        long table = row.table().rows().table().oid();
        ReferencedPartitions partitions = row.reference().partitions();
        return row.reference().key().referencedTable() == table
                || (partitions != null && partitions.contains(table));
    }

    private void handle(Gone change, Action action) {
        boolean hasKeptKey;
        try (ActionRows rows = new ActionRows()) {
            ConstraintAccess constraints = frame.run().latest().constraints();
            while (!constraints.lockOrRenew(() -> lockReferring(change, action, rows))) {
                Cancellation.check();
                rows.clear();
                gone.forgetRows();
            }
            hasKeptKey = rows.targets != null && followAsOwner(change, action, rows.targets);
        }
        if (hasKeptKey) {
            handle(change, Action.NO_ACTION);
        }
    }

    /// The locked rows that a referential action has to change.
    private static final class ActionRows implements AutoCloseable {
        /// Null if there is nothing to do.
        @Nullable Iterable<@Nullable Object[]> targets;

        /// Holds `targets`, unless they were read and locked ahead.
        @Nullable TargetRows held;

        @Override
        public void close() {
            clear();
        }

        void clear() {
            if (held != null) {
                held.close();
            }
            held = null;
            targets = null;
        }
    }

    /// Locks a removed key and the rows that refer to it. Throws 23503 if there are any and the action allows none.
    private void lockReferring(Gone change, Action action, ActionRows result) {
        TableKeys.Dependent dependent = change.dependent();
        ReferringRows.Group found = gone.rowsOfFirst();
        StatementAccess statement = frame.context().statement();
        if (!dependent.index().primary()) {
            statement.lock(List.of(change.key()), RowLock.UPDATE, WaitPolicy.WAIT);
        }
        if (action == Action.NO_ACTION) {
            frame.context().countIndexScans(change.table().rows().table(), dependent.index(), 1);
            if (statement.get(change.key()) != null) {
                // Another row of the same statement has the key now.
                return;
            }
        }
        RowLock mode = change.lockFor(action);
        if (found != null
                && (statement.isOptimistic() || (found.lock != null && found.lock.covers(mode)))) {
            requireVisible(change, mode, found.rows.values());
            result.targets = targetsOf(change, action, found.rows.values(), found.rows.isEmpty());
            return;
        }
        HeldRows rows =
                found != null
                        ? frame.run().hold(TargetRows.operator(found.rows.values()))
                        : gone.runSearch(() -> search(change));
        requireVisible(change, mode, rows);
        TargetRows locked = TargetRows.lock(rows, dependent.table(), mode, frame);
        result.held = locked;
        result.targets = targetsOf(change, action, locked.rows(), locked.rows().isEmpty());
    }

    private HeldRows search(Gone change) {
        Frame invocation = frame.statement().invoke(change.values());
        return frame.run().hold(invocation.operator(change.dependent().rows()));
    }

    /// Throws 40001 for a referring row that the transaction's snapshot lacks, unless the row's lock will do that.
    private void requireVisible(Gone change, RowLock mode, Iterable<@Nullable Object[]> rows) {
        StatementAccess statement = frame.run().latest();
        if (!frame.context().onDemandLocks().mayLackLockRecords()
                || (mode != RowLock.KEY_SHARE && !statement.isOptimistic())) {
            return;
        }
        int keySlot = TargetRows.keySlotOf(change.dependent().table());
        for (@Nullable Object[] row : rows) {
            Cancellation.step();
            statement.constraints().requireVisible(TargetRows.keyAt(row, keySlot));
            if (mode == RowLock.KEY_SHARE) {
                // One row is enough for the violation.
                return;
            }
        }
    }

    /// Returns the referring rows if the action has to run, and otherwise null.
    private @Nullable Iterable<@Nullable Object[]> targetsOf(
            Gone change, Action action, Iterable<@Nullable Object[]> rows, boolean isEmpty) {
        return switch (action) {
            case NO_ACTION, RESTRICT -> {
                if (isEmpty) {
                    yield null;
                }
                requireStillReferring(change.dependent(), rows.iterator().next());
                throw stillReferenced(change, action == Action.RESTRICT && hasRestrictViolation());
            }
            // Statement triggers fire even without a row.
            case CASCADE, SET_NULL, SET_DEFAULT ->
                    !isEmpty || Triggers.exist(change.dependent().table()) ? rows : null;
        };
    }

    /// KEY SHARE ignores updates. If the first row has left its parent since the snapshot, a stronger lock reports that conflict.
    private void requireStillReferring(TableKeys.Dependent dependent, @Nullable Object[] row) {
        StatementAccess statement = frame.run().latest();
        ByteSlice key = TargetRows.keyAt(row, TargetRows.keySlotOf(dependent.table()));
        if (statement.isOptimistic()) {
            statement.constraints().requireUnchanged(key);
            return;
        }
        ByteSlice newest = statement.constraints().getNewest(key);
        if (newest == null
                || ConstraintChecks.differ(
                        dependent.table().rows().table(),
                        row,
                        TableWriter.ofAction(dependent.table(), frame).decode(key, newest),
                        dependent.positions())) {
            statement.lock(List.of(key), RowLock.SHARE, WaitPolicy.WAIT);
        }
    }

    /// The referring table's BEFORE triggers, defaults and checks need no privileges of the role that caused the action.
    private boolean followAsOwner(
            Gone change, Action action, Iterable<@Nullable Object[]> targets) {
        return frame.call() instanceof TriggerHost host
                ? host.runReferentialAction(
                        change.dependent().table().rows().table().oid(),
                        () -> follow(change, action, targets))
                : follow(change, action, targets);
    }

    /// Returns whether a row kept the old key: as its default, by rounding, in a generated column, or by a trigger.
    private boolean follow(Gone change, Action action, Iterable<@Nullable Object[]> targets) {
        boolean stillReferring = false;
        TableKeys.Dependent dependent = change.dependent();
        TableWriter shared = gone.writerOfFirst();
        TableWriter writer =
                shared != null ? shared : TableWriter.ofAction(dependent.table(), frame);
        writer.assigns(dependent.positions());
        int width = dependent.table().rows().table().columns().size();
        boolean deletes = action == Action.CASCADE && change.newRow() == null;
        Triggers triggers = Triggers.of(dependent.table(), frame);
        if (triggers != null) {
            triggers.assigns(dependent.positions());
            triggers.begin(deletes ? Event.DELETE : Event.UPDATE);
        }
        for (@Nullable Object[] target :
                shared != null ? targets : writer.expecting(targets, width)) {
            Cancellation.step();
            ByteSlice key = TargetRows.keyAt(target, width);
            @Nullable Object[] oldRow = java.util.Arrays.copyOf(target, width);
            if (deletes) {
                if (triggers == null) {
                    writer.delete(key, oldRow);
                } else {
                    stillReferring |= !triggers.delete(writer, key, oldRow);
                }
                continue;
            }
            @Nullable Object[] newRow = oldRow.clone();
            set(change, action, newRow);
            if (triggers != null) {
                Triggers.Updated updated = triggers.update(writer, key, oldRow, newRow);
                stillReferring |=
                        updated == null
                                || !ConstraintChecks.differ(
                                        dependent.table().rows().table(),
                                        oldRow,
                                        updated.row(),
                                        dependent.positions());
                continue;
            }
            ByteSlice newKey = writer.checkUpdate(key, oldRow, newRow);
            writer.removeOld(key, oldRow, newKey, newRow);
            writer.writeNew(key, oldRow, newKey, newRow);
            stillReferring |=
                    !ConstraintChecks.differ(
                            dependent.table().rows().table(),
                            oldRow,
                            newRow,
                            dependent.positions());
        }
        if (triggers != null) {
            triggers.end();
        }
        return stillReferring;
    }

    private void set(Gone change, Action action, @Nullable Object[] row) {
        TableKeys.Dependent dependent = change.dependent();
        @Nullable Object[] newParent = change.newRow();
        TableDescriptor table = dependent.table().rows().table();
        List<Integer> chosen = dependent.key().onDeleteColumnIds();
        for (int i = 0; i < dependent.positions().length; i++) {
            int position = dependent.positions()[i];
            boolean isSet =
                    newParent != null
                            || chosen.isEmpty()
                            || chosen.contains(table.columns().get(position).id());
            if (!isSet) {
                continue;
            }
            row[position] =
                    switch (action) {
                        case SET_DEFAULT ->
                                frame.evaluate(dependent.defaults().get(i), Evaluator.NO_ROW);
                        case CASCADE ->
                                newParent == null
                                        ? null
                                        : coerced(
                                                dependent.coercions().get(i),
                                                newParent[dependent.referenced()[i]]);
                        case SET_NULL, NO_ACTION, RESTRICT -> null;
                    };
            frame.evaluate(dependent.domainChecks().get(i), row);
        }
    }

    private @Nullable Object coerced(Coercion coercion, @Nullable Object value) {
        return value == null || coercion.isIdentity()
                ? value
                : coercion.apply(value, frame.context().call().format());
    }

    /// Finds and locks what the new rows refer to, many keys at once.
    private void lookUp(List<Referring> rows, Consumer<Referring> onMissing) {
        Map<ByteSlice, List<Referring>> wanted = new LinkedHashMap<>();
        for (Referring next : rows) {
            ByteSlice key = next.isPartlyNull() ? null : keyOf(next);
            if (key != null) {
                wanted.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(next);
            } else {
                onMissing.accept(next);
            }
            if (wanted.size() == LOCK_BATCH_KEYS) {
                frame.run().latest().constraints().runCheck(() -> lock(wanted, onMissing));
                wanted.clear();
            }
        }
        frame.run().latest().constraints().runCheck(() -> lock(wanted, onMissing));
    }

    /// Counts a lookup and returns its key. Null if a value is outside the range of the key's type, or of all partitions.
    private @Nullable ByteSlice keyOf(Referring row) {
        TableKeys.Reference reference = row.reference();
        @Nullable Object[] values = ConstraintChecks.values(row.row(), reference.positions());
        if (!reference.coerce(values, frame.context().call().format())) {
            return null;
        }
        UsageCounter counter = reference.counterOf(values);
        if (counter != null) {
            frame.context().usage().add(counter, 1);
        }
        return reference.keyOf(values);
    }

    private void lock(Map<ByteSlice, List<Referring>> wanted, Consumer<Referring> onMissing) {
        if (wanted.isEmpty()) {
            return;
        }
        lockInOrder(
                List.copyOf(wanted.keySet()),
                key -> wanted.getOrDefault(key, List.of()).forEach(onMissing));
    }

    /// Halves the keys until the one to wait for is alone, so that an earlier violation is reported without a wait.
    private void lockInOrder(List<ByteSlice> keys, Consumer<ByteSlice> onMissing) {
        Cancellation.check();
        if (keys.size() == 1) {
            lockAtOnce(keys, onMissing);
        } else if (!frame.run()
                .latest()
                .constraints()
                .withoutWaiting(() -> lockAtOnce(keys, onMissing))) {
            lockInOrder(keys.subList(0, keys.size() / 2), onMissing);
            lockInOrder(keys.subList(keys.size() / 2, keys.size()), onMissing);
        }
    }

    private void lockAtOnce(List<ByteSlice> keys, Consumer<ByteSlice> onMissing) {
        StatementAccess statement = frame.context().statement();
        List<LockedRow> locked = statement.lock(keys, RowLock.KEY_SHARE, WaitPolicy.WAIT);
        for (int i = 0; i < keys.size(); i++) {
            if (locked.get(i).value() == null) {
                frame.run().latest().constraints().requireUnchanged(keys.get(i));
                onMissing.accept(keys.get(i));
            }
        }
    }

    /// Throws 23503 for a row whose referenced row is missing, unless it no longer refers to that.
    private void refuse(Referring row) {
        if (isThere(row, frame.context().statement())) {
            throw notPresent(row);
        }
    }

    /// Throws 23505 where two rows have the same values. Transactions that write the same ones take turns by
    /// the lock of a key that is none: what the entries begin with.
    /// Runs the checks of unique indexes with [OutdatedKeys], by one scan for each index.
    private void checkOutdatedKeys() {
        Map<Long, List<Distinct>> byIndex = new TreeMap<>();
        for (Distinct each : distinct) {
            if (each.table().hasOutdatedKeys(each.index())) {
                byIndex.computeIfAbsent(each.constraintOid(), _ -> new ArrayList<>()).add(each);
            }
        }
        distinct.removeIf(each -> byIndex.containsKey(each.constraintOid()));
        ConstraintAccess constraints = frame.run().latest().constraints();
        for (List<Distinct> checks : byIndex.values()) {
            Distinct found =
                    constraints.<@Nullable Distinct>atLatest(
                            () -> findInTable(checks, constraints));
            if (found != null) {
                throw duplicate(found);
            }
        }
    }

    /// Returns the first check of one index whose key two rows have.
    private @Nullable Distinct findInTable(List<Distinct> checks, ConstraintAccess constraints) {
        Map<ByteSlice, Distinct> wanted = new LinkedHashMap<>();
        checks.forEach(each -> wanted.putIfAbsent(keyOf(each), each));
        Distinct last = checks.getLast();
        Map<ByteSlice, List<ByteSlice>> holders =
                OutdatedKeys.holdersOf(wanted.keySet(), last.table(), last.index(), frame);
        for (Map.Entry<ByteSlice, Distinct> each : wanted.entrySet()) {
            List<ByteSlice> rowKeys = holders.getOrDefault(each.getKey(), List.of());
            if (rowKeys.size() > 1) {
                // Waits for a transaction that changes one; if that commits, the check runs again.
                constraints.guard(rowKeys, RowLock.SHARE);
                return each.getValue();
            }
        }
        return null;
    }

    private static ByteSlice keyOf(Distinct check) {
        TableRows rows = check.table().rows();
        int[] positions = rows.table().positionsOf(check.index());
        return rows.prefix(check.index(), ConstraintChecks.values(check.row(), positions));
    }

    private void lookForDuplicates() {
        while (!distinct.isEmpty()) {
            Map<ByteSlice, Distinct> wanted = new LinkedHashMap<>();
            while (!distinct.isEmpty() && wanted.size() < LOCK_BATCH_KEYS) {
                Distinct next = distinct.remove();
                wanted.putIfAbsent(keyOf(next), next);
            }
            requireDistinct(wanted);
        }
    }

    /// Like an ordinary unique key, the check sees the rows that were committed since the snapshot.
    /// READ COMMITTED gets there by running the statement again.
    private void requireDistinct(Map<ByteSlice, Distinct> wanted) {
        StatementAccess statement = frame.context().statement();
        ConstraintAccess constraints = frame.run().latest().constraints();
        if (!constraints.keepsSnapshot()) {
            constraints.runCheck(() -> {
                Duplicate found =
                        findDuplicate(
                                wanted,
                                (keys, mode) -> statement.lock(keys, mode, WaitPolicy.WAIT));
                if (found != null) {
                    throw duplicate(found.check());
                }
            });
            return;
        }
        Duplicate found =
                constraints.<@Nullable Duplicate>atLatest(() ->
                        findDuplicate(
                                wanted,
                                (keys, mode) ->
                                        constraints.guard(keys.stream().sorted().toList(), mode)));
        if (found != null) {
            found.entries().forEach(constraints::noteDuplicate);
            throw duplicate(found.check());
        }
    }

    private record Duplicate(Distinct check, List<ByteSlice> entries) {}

    /// Returns the first value that has two entries. If there is none, locks the values.
    private @Nullable Duplicate findDuplicate(
            Map<ByteSlice, Distinct> wanted, BiConsumer<List<ByteSlice>, RowLock> lock) {
        StatementAccess statement = frame.context().statement();
        Cancellation.check();
        List<ByteSlice> sorted = wanted.keySet().stream().sorted().toList();
        List<List<KeyValue>> fronts =
                statement
                        .scan(
                                sorted.stream().map(KeyRange::prefix).toList(),
                                ScanOptions.first(2, false))
                        .stream()
                        .map(cursor -> RowCursors.take(cursor, 2))
                        .toList();
        for (Map.Entry<ByteSlice, Distinct> each : wanted.entrySet()) {
            List<KeyValue> front = fronts.get(Collections.binarySearch(sorted, each.getKey()));
            if (front.size() > 1) {
                List<ByteSlice> entries = front.stream().map(KeyValue::key).toList();
                // Waits for a transaction that removes one; if that commits, the check runs again.
                lock.accept(entries, RowLock.KEY_SHARE);
                return new Duplicate(each.getValue(), entries);
            }
        }
        // Last, because the transaction awaited above may check the same values.
        List<ByteSlice> values = new ArrayList<>(wanted.keySet());
        wanted.values().forEach(each -> addKeysInCopies(each, values));
        lock.accept(values, RowLock.UPDATE);
        return null;
    }

    /// Adds the value's key in the copy that REINDEX CONCURRENTLY is building. The copy may replace the index while this
    /// transaction is open, and later transactions then lock the value only there.
    private static void addKeysInCopies(Distinct check, List<ByteSlice> keys) {
        TableRows rows = check.table().rows();
        for (IndexDescriptor copy : rows.table().secondary()) {
            if (copy.isBeingBuilt()
                    && copy.deferral().isDeferrable()
                    && copy.columnIds().equals(check.index().columnIds())) {
                int[] positions = rows.table().positionsOf(copy);
                keys.add(rows.prefix(copy, ConstraintChecks.values(check.row(), positions)));
            }
        }
    }

    private QuorateException duplicate(Distinct row) {
        TableDescriptor table = row.table().rows().table();
        String name = row.index().name();
        return new QuorateException(
                        ErrorCode.UNIQUE_VIOLATION,
                        "duplicate key value violates unique constraint \"" + name + "\"")
                .withDetail(
                        keyText(table, table.positionsOf(row.index()), row.row())
                                + " already exists.")
                .withObject(ErrorObject.ofConstraint(table.schema(), table.name(), name));
    }

    /// Whether the row still refers to it: what came later in the statement may have changed that.
    private static boolean isThere(Referring row, StatementAccess statement) {
        TableRows rows = row.table().rows();
        ByteSlice value = statement.get(row.rowKey());
        return value != null
                && !ConstraintChecks.differ(
                        rows.table(),
                        rows.decodeLazily(row.rowKey(), value, LongValueReader.of(statement)),
                        row.row(),
                        row.reference().positions());
    }

    private QuorateException notPresent(Referring row) {
        if (row.isPartlyNull()) {
            return ConstraintChecks.violation(row.table(), row.reference())
                    .withDetail("MATCH FULL does not allow mixing of null and nonnull key values.");
        }
        TableDescriptor table = row.table().rows().table();
        int[] positions =
                row.reference().key().columnIds().stream().mapToInt(table::positionOf).toArray();
        return ConstraintChecks.violation(row.table(), row.reference())
                .withDetail(
                        keyText(table, positions, row.row())
                                + " is not present in table \""
                                + row.reference().referenced().table().name()
                                + "\".");
    }

    private boolean hasRestrictViolation() {
        SystemContext system = frame.context().system();
        return system != null && system.schema().has(Difference.RESTRICT_VIOLATION);
    }

    private QuorateException stillReferenced(Gone change, boolean namesRestrict) {
        TableDescriptor table = change.table().rows().table();
        TableDescriptor referring = change.dependent().table().rows().table();
        String name = change.dependent().key().name();
        return new QuorateException(
                        namesRestrict
                                ? ErrorCode.RESTRICT_VIOLATION
                                : ErrorCode.FOREIGN_KEY_VIOLATION,
                        "update or delete on table \""
                                + table.name()
                                + (namesRestrict
                                        ? "\" violates RESTRICT setting of "
                                        : "\" violates ")
                                + "foreign key constraint \""
                                + name
                                + "\" on table \""
                                + referring.name()
                                + "\"")
                .withDetail(
                        keyText(table, change.dependent().referenced(), change.oldRow())
                                + (namesRestrict ? " is" : " is still")
                                + " referenced from table \""
                                + referring.name()
                                + "\".")
                .withObject(ErrorObject.ofConstraint(referring.schema(), referring.name(), name));
    }

    private String keyText(TableDescriptor table, int[] positions, @Nullable Object[] row) {
        List<String> names = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (int position : positions) {
            Object value = row[position];
            names.add(table.columns().get(position).name());
            values.add(
                    value == null
                            ? "null"
                            : TypeText.encode(
                                    table.columns().get(position).type(),
                                    value,
                                    frame.context().call().format()));
        }
        return "Key (" + String.join(", ", names) + ")=(" + String.join(", ", values) + ")";
    }
}
