package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RowLock;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.constraint.DuplicateKey;
import io.quorate.sql.exec.dml.TableWriter.Arbiter;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.NestedChanges;
import io.quorate.sql.feed.log.TableCapture;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.IndexTerms;
import io.quorate.sql.row.RowVersions;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.TableRows.IndexEntry;
import io.quorate.sql.row.VectorEntries;
import io.quorate.sql.row.VectorKeys;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.Types;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Transaction.LockedRow;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes rows with their index entries, and judges them first by the table's constraints.
final class RowWriter implements TableWriter {
    private static final int SHOWN_VALUE_MAX = 64;

    /// In one request.
    private static final int LOCKED_ENTRIES_MAX = 1_024;

    private final TableRows rows;
    private final TableDescriptor table;
    private final List<PlanNode.NamedCheck> checks;
    private final PlanNode.ChangedTable changed;
    private final List<PlanNode.NamedCheck> statementChecks;
    private final ConstraintChecks pending;
    private final Frame frame;
    private final StatementAccess statement;

    /// Null unless the table is published.
    private final @Nullable TableCapture capture;

    RowWriter(PlanNode.ChangedTable changed, Frame frame) {
        this(changed, changed.viewChecks(), frame);
    }

    /// @param statementChecks what views and policies ask of new rows
    RowWriter(
            PlanNode.ChangedTable changed, List<PlanNode.NamedCheck> statementChecks, Frame frame) {
        this.statementChecks = statementChecks;
        this.rows = changed.rows();
        this.table = rows.table();
        this.checks = changed.checks();
        this.changed = changed;
        this.pending = frame.run().checks();
        this.frame = frame;
        this.statement = frame.context().statement();
        this.capture = frame.context().captureOf(table);
    }

    @Override
    public @Nullable Object[] own(@Nullable Object[] row) {
        return changed.generated().isEmpty() && !rows.readsSystemColumns() ? row : row.clone();
    }

    @Override
    public void check(@Nullable Object[] row) {
        checkForTable(row);
        checkViews(row);
    }

    @Override
    public void checkViews(@Nullable Object[] row) {
        checkStatement(row, BoundCheck.Kind.VIEW);
    }

    /// Refuses a row outside the partition that the statement names (23514).
    void checkPartition(@Nullable Object[] row) {
        checkStatement(row, BoundCheck.Kind.PARTITION);
    }

    /// Refuses a row that row-level security does not let the statement write (42501).
    void checkPolicies(@Nullable Object[] row, BoundCheck.Kind kind) {
        checkStatement(row, kind);
    }

    private void checkStatement(@Nullable Object[] row, BoundCheck.Kind kind) {
        for (PlanNode.NamedCheck check : statementChecks) {
            if (check.kind() == kind
                    && !statement.beforeStatement(() -> frame.passes(check.condition(), row))) {
                throw violated(check, row);
            }
        }
    }

    @Override
    public ByteSlice checkUpdate(ByteSlice oldKey, @Nullable Object[] newRow) {
        checkForTable(newRow, BoundCheck.Kind.UPDATE_POLICY);
        return table.hasHiddenRowId() ? oldKey : newKey(newRow);
    }

    @Override
    public void checkForTable(@Nullable Object[] row) {
        checkForTable(row, BoundCheck.Kind.INSERT_POLICY);
    }

    private void checkForTable(@Nullable Object[] row, BoundCheck.Kind policies) {
        compute(row, false);
        checkPolicies(row, policies);
        checkComputed(row);
        checkPartition(row);
    }

    /// The table's constraints, for a row that has its generated columns.
    void checkComputed(@Nullable Object[] row) {
        if (table.partitioning() != null) {
            check(row, true);
        }
        for (int i = 0; i < row.length; i++) {
            ColumnDescriptor column = table.columns().get(i);
            if (row[i] == null && column.notNull()) {
                throw new QuorateException(
                                ErrorCode.NOT_NULL_VIOLATION,
                                "null value in column \""
                                        + column.name()
                                        + "\" of relation \""
                                        + table.name()
                                        + "\" violates not-null constraint")
                        .withDetail(failingRow(row))
                        .withObject(
                                ErrorObject.ofColumn(table.schema(), table.name(), column.name()));
            }
        }
        checkConstraints(row);
    }

    /// Only the CHECK constraints and partition bounds.
    void checkConstraints(@Nullable Object[] row) {
        check(row, false);
    }

    /// @param routes whether to look for a partition, or at the constraints
    private void check(@Nullable Object[] row, boolean routes) {
        for (PlanNode.NamedCheck check : checks) {
            if ((check.kind() == BoundCheck.Kind.ROUTE) == routes
                    && Boolean.FALSE.equals(frame.evaluate(check.condition(), row))) {
                throw violated(check, row);
            }
        }
    }

    private QuorateException violated(PlanNode.NamedCheck check, @Nullable Object[] row) {
        String name = "\"" + check.name() + "\"";
        return switch (check.kind()) {
            case INSERT_POLICY, UPDATE_POLICY ->
                    new QuorateException(
                            ErrorCode.INSUFFICIENT_PRIVILEGE, "new row violates " + check.name());
            case VIEW ->
                    new QuorateException(
                                    ErrorCode.WITH_CHECK_OPTION_VIOLATION,
                                    "new row violates check option for view " + name)
                            .withDetail(failingRow(row));
            case PARTITION -> outsidePartition(check.name(), row);
            case ROUTE ->
                    new QuorateException(
                                    ErrorCode.CHECK_VIOLATION,
                                    "no partition of relation " + name + " found for row")
                            .withDetail(failingRow(row));
            case CONSTRAINT ->
                    new QuorateException(
                                    ErrorCode.CHECK_VIOLATION,
                                    "new row for relation \""
                                            + table.name()
                                            + "\" violates check constraint "
                                            + name)
                            .withDetail(failingRow(row))
                            .withObject(
                                    ErrorObject.ofConstraint(
                                            table.schema(), table.name(), check.name()));
        };
    }

    QuorateException outsidePartition(String partition, @Nullable Object[] row) {
        return new QuorateException(
                        ErrorCode.CHECK_VIOLATION,
                        "new row for relation \"" + partition + "\" violates partition constraint")
                .withDetail(failingRow(row))
                .withObject(new ErrorObject(table.schema(), table.name(), null, null, null));
    }

    /// What indexes look at is not stored: it is computed anew for the rows that are there.
    void compute(@Nullable Object[] row, boolean hiddenOnly) {
        for (PlanNode.GeneratedColumn column : changed.generated()) {
            if (column.hidden() || !hiddenOnly) {
                row[column.position()] = frame.evaluate(column.value(), row);
            }
        }
    }

    /// The hidden columns of an update's old row. Those whose inputs the update left alone are the new row's.
    private void computeOld(@Nullable Object[] oldRow, @Nullable Object[] newRow) {
        for (PlanNode.GeneratedColumn column : changed.generated()) {
            if (!column.hidden()) {
                continue;
            }
            boolean isSame = true;
            for (int input : column.inputs()) {
                isSame &= oldRow[input] == newRow[input];
            }
            oldRow[column.position()] =
                    isSame ? newRow[column.position()] : frame.evaluate(column.value(), oldRow);
        }
    }

    @Override
    public @Nullable Object[] decode(ByteSlice key, ByteSlice value) {
        return rows.decode(key, value);
    }

    @Override
    public List<Arbiter> arbiters(
            PlanNode.OnConflict conflict, ByteSlice key, @Nullable Object[] row) {
        return arbiters(conflict.arbiters(), key, row);
    }

    List<Arbiter> arbiters(List<IndexDescriptor> indexes, ByteSlice key, @Nullable Object[] row) {
        List<Arbiter> arbiters = new ArrayList<>(indexes.size());
        for (IndexDescriptor index : indexes) {
            IndexEntry entry =
                    index.primary() || !rows.isIn(index, row) ? null : rows.entry(index, row, key);
            arbiters.add(
                    new Arbiter(
                            rows,
                            index,
                            index.primary()
                                    ? key
                                    : entry != null && entry.mustBeUnique() ? entry.key() : null,
                            entry != null && index.isExclusion() ? row : null));
        }
        return arbiters;
    }

    @Override
    public ByteSlice newKey(@Nullable Object[] row) {
        return table.hasHiddenRowId()
                ? rows.newHiddenKey(
                        statement.transaction().start(),
                        frame.context().hiddenRowNumbers().getAsInt())
                : rows.rowKey(row);
    }

    @Override
    public void insert(ByteSlice key, @Nullable Object[] row) {
        insert(key, row, List.of());
    }

    @Override
    public void insert(ByteSlice key, @Nullable Object[] row, List<IndexDescriptor> absent) {
        ByteSlice value = newVersion(key, row);
        if (table.hasHiddenRowId()) {
            // The key has the start timestamp in it, so nobody else has written it.
            statement.overwrite(key, value, statement.transaction().start());
        } else if (isKnownAbsent(table.primary(), key, absent)) {
            statement.put(key, value);
        } else {
            statement.insert(key, value, duplicate(table.primary(), row));
        }
        for (IndexDescriptor index : table.secondary()) {
            List<IndexEntry> entries =
                    takesEntries(index) ? rows.entries(index, row, key) : List.of();
            for (int i = 0; i < entries.size(); i++) {
                IndexEntry entry = entries.get(i);
                if (isKnownAbsent(index, entry.key(), absent) && !index.isExclusion()) {
                    statement.put(entry.key(), entry.value());
                } else {
                    writeEntry(index, entry, key, row);
                }
            }
        }
        pending.inserted(changed, key, row);
        noteInserted(key, row);
    }

    /// Encodes a row that is being written, and sets its system columns for RETURNING.
    private ByteSlice newVersion(ByteSlice key, @Nullable Object[] row) {
        ByteSlice value = rows.rowValue(row, writerId(rows.readsSystemColumns()));
        rows.setSystemColumns(key, value, row);
        return value;
    }

    /// The `xid` to store in a new version.
    ///
    /// @param isFinal see [io.quorate.sql.function.CallContext#writerId]
    long writerId(boolean isFinal) {
        if (statement.transaction().startedAt() == null) {
            // The write needs a snapshot too. In this order, one timestamp serves as both.
            statement.readTimestamp();
        }
        return Types.xid(frame.context().call().writerId(rows.rowPrefix(), isFinal));
    }

    /// A function of the statement may have taken the key since it was found absent.
    private boolean isKnownAbsent(
            IndexDescriptor index, ByteSlice key, List<IndexDescriptor> absent) {
        return absent.contains(index) && !statement.isWrittenByNested(key);
    }

    /// Counts a new row, and logs it if the table is published.
    void noteInserted(ByteSlice key, @Nullable Object[] row) {
        frame.context().count(table, UsageCounter.Kind.INSERTS);
        if (capture != null) {
            if (capture.hasFreedKeys()) {
                capture.taking(uniqueKeys(key, row));
            }
            capture.inserted(row);
        }
    }

    /// The keys by which a consumer's copy of the table could refuse the row.
    private List<ByteSlice> uniqueKeys(ByteSlice key, @Nullable Object[] row) {
        List<ByteSlice> keys = new ArrayList<>(List.of(key));
        for (IndexDescriptor index : table.secondary()) {
            if (index.unique() && index.isValid()) {
                rows.entries(index, row, key).stream()
                        .filter(IndexEntry::mustBeUnique)
                        .forEach(entry -> keys.add(entry.key()));
            }
        }
        return keys;
    }

    /// The unique keys that the first row has and the second has not, if the log needs them.
    private List<ByteSlice> keysOnlyOf(
            ByteSlice key, @Nullable Object[] row, ByteSlice otherKey, @Nullable Object[] other) {
        if (capture == null
                || !capture.ordersKeys()
                || (key.equals(otherKey)
                        && table.secondary().stream()
                                .noneMatch(index ->
                                        index.unique() && !rows.sharesValues(index, row, other)))) {
            return List.of();
        }
        List<ByteSlice> keys = uniqueKeys(key, row);
        keys.removeAll(uniqueKeys(otherKey, other));
        return keys;
    }

    @Override
    public void delete(ByteSlice key, @Nullable Object[] row) {
        remove(key, row);
        pending.deleted(changed, row);
    }

    /// Takes away a row and its index entries, without regard to what refers to it.
    void remove(ByteSlice key, @Nullable Object[] row) {
        requireCurrent(key, row, "deleted");
        compute(row, true);
        for (IndexDescriptor index : table.secondary()) {
            removeEntries(index, oldEntries(index, row, key), key);
        }
        statement.delete(key);
        frame.context().call().noteRowMove(key, null);
        frame.context().count(table, UsageCounter.Kind.DELETES);
        if (capture != null) {
            capture.deleted(row);
        }
    }

    @Override
    public void removeOld(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        requireCurrent(oldKey, oldRow, "updated");
        computeOld(oldRow, newRow);
        if (capture != null) {
            capture.updating(oldKey, oldRow, keysOnlyOf(oldKey, oldRow, newKey, newRow));
        }
        for (IndexDescriptor index : table.secondary()) {
            if (oldKey.equals(newKey) && rows.sharesValues(index, oldRow, newRow)) {
                continue;
            }
            List<IndexEntry> newEntries = rows.entries(index, newRow, newKey);
            List<IndexEntry> outdated = new ArrayList<>();
            for (IndexEntry oldEntry : oldEntries(index, oldRow, oldKey)) {
                IndexEntry newEntry = oldEntry.withSameKeyIn(newEntries);
                if (newEntry == null || isReplaced(index, oldEntry, newEntry)) {
                    outdated.add(oldEntry);
                }
            }
            removeEntries(index, outdated, oldKey);
        }
        if (!oldKey.equals(newKey)) {
            statement.delete(oldKey);
            frame.context().call().noteRowMove(oldKey, null);
        } else if (changesKeyColumn(oldRow, newRow)) {
            statement.changesKeyOf(oldKey);
        }
    }

    /// Whether a column changes that a foreign key could refer to, besides those of the row's key.
    private boolean changesKeyColumn(@Nullable Object[] oldRow, @Nullable Object[] newRow) {
        for (IndexDescriptor index : table.secondary()) {
            if ((index.unique() || index.isDistinct()) && !index.isPartial()) {
                int[] positions = table.positionsOf(index);
                if (ConstraintChecks.differ(table, oldRow, newRow, positions)
                        && Arrays.stream(positions)
                                .allMatch(position -> position < table.visibleColumns().size())) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public void writeNew(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        if (oldKey.equals(newKey)) {
            requireCurrent(oldKey, oldRow, "updated");
        }
        // The old row was buffered between the halves without its hidden generated columns.
        computeOld(oldRow, newRow);
        ByteSlice newValue = newVersion(newKey, newRow);
        if (oldKey.equals(newKey)) {
            statement.put(newKey, newValue);
        } else {
            statement.insert(newKey, newValue, duplicate(table.primary(), newRow));
            frame.context().call().noteRowMove(oldKey, newKey);
        }
        boolean isHot = oldKey.equals(newKey);
        for (IndexDescriptor index : table.secondary()) {
            if (!takesEntries(index)
                    || (oldKey.equals(newKey) && rows.sharesValues(index, oldRow, newRow))) {
                continue;
            }

            List<IndexEntry> oldEntries = oldEntries(index, oldRow, oldKey);
            List<IndexEntry> newEntries = rows.entries(index, newRow, newKey);
            isHot = isHot && oldEntries.equals(newEntries);
            for (IndexEntry newEntry : newEntries) {
                IndexEntry oldEntry = newEntry.withSameKeyIn(oldEntries);
                if (oldEntry == null || isReplaced(index, oldEntry, newEntry)) {
                    writeEntry(index, newEntry, newKey, newRow);
                } else if (!oldEntry.value().equals(newEntry.value())) {
                    statement.writeWithRow(newEntry.key(), newEntry.value(), newKey);
                    enqueue(index, newEntry.value(), newKey);
                }
            }
        }
        frame.context().count(table, UsageCounter.Kind.UPDATES);
        if (isHot) {
            frame.context().count(table, UsageCounter.Kind.HOT_UPDATES);
        }
        pending.updated(changed, oldKey, newKey, oldRow, newRow);
        if (capture != null) {
            if (capture.hasFreedKeys()) {
                capture.taking(keysOnlyOf(newKey, newRow, oldKey, oldRow));
            }
            capture.updated(oldKey, oldRow, keysOnlyOf(oldKey, oldRow, newKey, newRow), newRow);
        }
    }

    /// Throws if a function has changed the row since the statement read it.
    private void requireCurrent(ByteSlice key, @Nullable Object[] row, String verb) {
        if (statement.isWrittenByNested(key)) {
            statement.showNestedWrites();
            ByteSlice latest = frame.run().latest().get(key);
            if (latest == null || !rows.rowValue(row).equals(RowVersions.withoutWriter(latest))) {
                throw NestedChanges.alreadyModified(verb);
            }
        }
    }

    private static boolean takesEntries(IndexDescriptor index) {
        return index.state() != IndexDescriptor.State.DELETE_ONLY;
    }

    /// The entries that a stored row may have. A row that is beyond the limits of an unfinished index has none: it
    /// fails the build, and must stay open to the change that corrects it.
    private List<IndexEntry> oldEntries(
            IndexDescriptor index, @Nullable Object[] row, ByteSlice key) {
        try {
            return rows.entries(index, row, key);
        } catch (QuorateException error) {
            if (index.isBeingBuilt() && IndexTerms.isBeyondLimits(error, index)) {
                return List.of();
            }
            throw error;
        }
    }

    /// Whether an update removes the old entry and adds the new one of the same key, rather than overwriting or
    /// keeping it.
    private static boolean isReplaced(IndexDescriptor index, IndexEntry old, IndexEntry next) {
        return index.isBeingBuilt() && !old.value().equals(next.value());
    }

    /// In an index that is being built the entries are locked first, so that the backfill, not this
    /// transaction, loses a conflict over one. It is deleted even if absent, which stops a backfill
    /// that has read the old row. A unique key may belong to another row, which keeps it.
    private void removeEntries(IndexDescriptor index, List<IndexEntry> entries, ByteSlice rowKey) {
        if (!index.isBeingBuilt()) {
            for (int i = 0; i < entries.size(); i++) {
                removeEntry(index, entries.get(i), rowKey);
            }
            return;
        }
        for (int from = 0; from < entries.size(); from += LOCKED_ENTRIES_MAX) {
            List<IndexEntry> batch =
                    entries.subList(from, Math.min(entries.size(), from + LOCKED_ENTRIES_MAX));
            List<ByteSlice> keys = batch.stream().map(IndexEntry::key).toList();
            List<LockedRow> locked =
                    frame.run().latest().lock(keys, RowLock.UPDATE, WaitPolicy.WAIT);
            // The result must be used before the next write.
            List<IndexEntry> own = new ArrayList<>();
            for (int i = 0; i < keys.size(); i++) {
                ByteSlice stored = locked.get(i).value();
                if (stored == null || rows.rowKeyOf(index, keys.get(i), stored).equals(rowKey)) {
                    own.add(batch.get(i));
                }
            }
            own.forEach(entry -> removeEntry(index, entry, rowKey));
        }
    }

    private void removeEntry(IndexDescriptor index, IndexEntry entry, ByteSlice rowKey) {
        Cancellation.step();
        boolean isDeferrable = index.isDistinct() && !index.unique();
        statement.writeWithRow(entry.key(), null, rowKey);
        enqueue(index, VectorEntries.DELETED, rowKey);
        if ((entry.mustBeUnique() || index.isExclusion() || isDeferrable)
                && !statement.isOptimistic()) {
            // An insert of a conflicting value must wait to learn whether the entry goes.
            statement.changesKeyOf(entry.key());
        }
    }

    private void writeEntry(
            IndexDescriptor index, IndexEntry entry, ByteSlice rowKey, @Nullable Object[] row) {
        Cancellation.step();
        if (entry.mustBeUnique()) {
            statement.insert(entry.key(), entry.value(), duplicate(index, row));
        } else {
            statement.writeWithRow(entry.key(), entry.value(), rowKey);
            enqueue(index, entry.value(), rowKey);
            if (index.isDistinct() || index.isExclusion()) {
                pending.entered(changed, index, row);
            }
        }
    }

    /// Records a changed entry in the queue of a vector index. The key has this transaction's start, so it conflicts with nothing.
    /// The index of a temporary table is never partitioned, and needs no queue.
    private void enqueue(IndexDescriptor index, ByteSlice value, ByteSlice rowKey) {
        if (index.offers(Capability.NEAREST_SEARCH) && !Schema.isTemporary(table.schema())) {
            ByteSlice key =
                    new VectorKeys(table, index)
                            .key(
                                    VectorKeys.Section.QUEUE,
                                    statement.transaction().start().value(),
                                    rows.referenceOf(rowKey));
            statement.writeWithRow(key, value, rowKey);
        }
    }

    /// The error if a new row's key exists in an index. It is kept until the commit, and rows may be long: it
    /// holds no more of them than it tells.
    private DuplicateError duplicate(IndexDescriptor index, @Nullable Object[] row) {
        SessionFormat format = frame.context().call().format();
        Schema schema =
                Check.present(frame.context().system(), "rows are written on the gateway").schema();
        if (index.equals(table.primary()) || rows.tellsColumnsOf(index)) {
            return new DuplicateKey(rows, index, format, schema);
        }
        return new DuplicateKey.OfColumns(table, index, rows.columnsOf(index, row), format, schema);
    }

    private String failingRow(@Nullable Object[] row) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < table.visibleColumns().size(); i++) {
            String text = shown(i, row);
            values.add(
                    text.length() > SHOWN_VALUE_MAX
                            ? text.substring(0, SHOWN_VALUE_MAX) + "..."
                            : text);
        }
        return "Failing row contains (" + String.join(", ", values) + ").";
    }

    private String shown(int position, @Nullable Object[] row) {
        return DuplicateKey.shown(table, position, row, frame.context().call().format());
    }
}
