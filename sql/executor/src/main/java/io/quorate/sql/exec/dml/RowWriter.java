package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.changelog.TableCapture;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.constraint.DuplicateKey;
import io.quorate.sql.exec.dml.OrderedCapture.KeyChange;
import io.quorate.sql.exec.dml.TableWriter.Arbiter;
import io.quorate.sql.exec.index.EntryWriter;
import io.quorate.sql.exec.index.SecondaryIndexWriter;
import io.quorate.sql.exec.index.StoredRow;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.NestedChanges;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.LongReference;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.TableRows.IndexEntry;
import io.quorate.sql.type.Types;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Writes rows with their index entries, and judges them first by the table's constraints.
final class RowWriter implements TableWriter {
    private static final int SHOWN_VALUE_MAX = 64;

    /// The buffers of a longer row are not kept, since no memory limit counts them.
    private static final int BUFFER_BYTES_MAX = 4 << 10;

    private final TableRows rows;
    private final TableDescriptor table;
    private final List<PlanNode.NamedCheck> checks;
    private final PlanNode.ChangedTable changed;
    private final List<PlanNode.NamedCheck> statementChecks;
    private final ConstraintChecks pending;
    private final Frame frame;
    private final StatementAccess statement;
    private final EntryWriter entries;
    private final SecondaryIndexWriter[] indexes;
    private final Consumer<ByteSlice> freedKeys;
    private final PieceWriter pieces;

    /// The positions of the generated columns that an update computes.
    private final BitSet recomputed = new BitSet(0);

    /// Whether the table's indexes have been found to admit new rows.
    private boolean isWritable;

    // The buffers in which each new row, and each of its columns, is encoded.
    private final ByteWriter encodedRow = new ByteWriter(64);
    private final ByteWriter encodedColumn = new ByteWriter(32);

    /// Null unless the table is published.
    private final @Nullable OrderedCapture capture;

    RowWriter(PlanNode.ChangedTable changed, Frame frame) {
        this(changed, changed.viewChecks(), frame, _ -> {});
    }

    /// @param statementChecks what views and policies ask of new rows
    /// @param freedKeys as in [TableWriter#of(PlanNode.ChangedTable, Frame, Consumer)]
    RowWriter(
            PlanNode.ChangedTable changed,
            List<PlanNode.NamedCheck> statementChecks,
            Frame frame,
            Consumer<ByteSlice> freedKeys) {
        this.statementChecks = statementChecks;
        this.rows = changed.rows();
        this.table = rows.table();
        this.checks = changed.checks();
        this.changed = changed;
        this.pending = frame.run().checks();
        this.frame = frame;
        this.statement = frame.context().statement();
        TableCapture published = frame.context().captureOf(table);
        this.capture =
                published == null ? null : new OrderedCapture(published, frame.run().workspace());
        this.freedKeys = freedKeys;
        pieces = new PieceWriter(table.columns().size(), frame);
        entries = new EntryWriter(changed, frame, freedKeys);
        indexes = new SecondaryIndexWriter[table.secondary().size()];
        for (int i = 0; i < indexes.length; i++) {
            indexes[i] = SecondaryIndexWriter.of(changed, table.secondary().get(i), entries, frame);
        }
    }

    @Override
    public boolean readsIndexes() {
        return hasComputedIndex(changed);
    }

    static boolean hasComputedIndex(PlanNode.ChangedTable table) {
        return !table.generated().isEmpty()
                && table.generated().stream().anyMatch(PlanNode.GeneratedColumn::hidden);
    }

    @Override
    public void expect(List<StoredRow> next) {
        for (SecondaryIndexWriter index : indexes) {
            index.expect(next);
        }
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
        for (int i = 0; i < statementChecks.size(); i++) {
            PlanNode.NamedCheck check = statementChecks.get(i);
            if (check.kind() == kind
                    && !statement.beforeStatement(() -> frame.passes(check.condition(), row))) {
                throw violated(check, row);
            }
        }
    }

    @Override
    public void assigns(int[] positions) {
        if (!changed.generated().isEmpty()) {
            assigns(position -> Arrays.stream(positions).anyMatch(each -> each == position));
        }
    }

    void assigns(IntPredicate isAssigned) {
        for (PlanNode.GeneratedColumn column : changed.generated()) {
            if (column.isComputedBy(isAssigned, table)) {
                recomputed.set(column.position());
            }
        }
    }

    /// Gives a row's next version its generated columns, without the hidden ones.
    void updateStored(@Nullable Object[] oldRow, @Nullable Object[] newRow) {
        for (PlanNode.GeneratedColumn column : changed.generated()) {
            if (!column.hidden()) {
                newRow[column.position()] =
                        recomputed.get(column.position())
                                ? frame.evaluate(column.value(), newRow)
                                : oldRow[column.position()];
            }
        }
    }

    @Override
    public ByteSlice checkUpdate(
            ByteSlice oldKey, @Nullable Object[] oldRow, @Nullable Object[] newRow) {
        updateStored(oldRow, newRow);
        checkRow(newRow, BoundCheck.Kind.UPDATE_POLICY);
        ByteSlice newKey = table.hasHiddenRowId() ? oldKey : rows.newRowKey(newRow, oldKey);
        computeIndexed(oldKey, oldRow, newKey, newRow);
        return newKey;
    }

    @Override
    public void checkForTable(@Nullable Object[] row) {
        compute(row, false);
        checkRow(row, BoundCheck.Kind.INSERT_POLICY);
    }

    private void checkRow(@Nullable Object[] row, BoundCheck.Kind policies) {
        checkPolicies(row, policies);
        checkComputed(row);
        checkPartition(row);
    }

    /// The table's constraints, for a row that has its generated columns.
    void checkComputed(@Nullable Object[] row) {
        if (!isWritable) {
            requireUpgraded();
            OutdatedKeys.requireWritable(changed, frame);
            isWritable = true;
        }
        ColumnDescriptor column = table.violatedNotNull(row);
        if (column != null) {
            throw new QuorateException(
                            ErrorCode.NOT_NULL_VIOLATION,
                            "null value in column \""
                                    + column.name()
                                    + "\" of relation \""
                                    + table.name()
                                    + "\" violates not-null constraint")
                    .withDetail(failingRow(row))
                    .withObject(ErrorObject.ofColumn(table.schema(), table.name(), column.name()));
        }
        checkConstraints(row);
    }

    /// Refuses a table that awaits its upgrade, since nothing here checks its partitions' bounds.
    private void requireUpgraded() {
        if (table.partitioning() != null) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "table \"" + table.name() + "\" has not been upgraded yet")
                    .withHint("A new connection to the database upgrades it.");
        }
    }

    /// Only the CHECK constraints and partition bounds.
    void checkConstraints(@Nullable Object[] row) {
        for (PlanNode.NamedCheck check : checks) {
            if (Boolean.FALSE.equals(frame.evaluate(check.condition(), row))) {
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

    /// Computes the hidden columns of a row, and unless `hiddenOnly` its generated columns.
    void compute(@Nullable Object[] row, boolean hiddenOnly) {
        for (PlanNode.GeneratedColumn column : changed.generated()) {
            if (column.hidden() || !hiddenOnly) {
                row[column.position()] = frame.evaluate(column.value(), row);
            }
        }
    }

    /// Computes the generated columns of a row, without the hidden ones.
    void computeStored(@Nullable Object[] row) {
        for (PlanNode.GeneratedColumn column : changed.generated()) {
            if (!column.hidden()) {
                row[column.position()] = frame.evaluate(column.value(), row);
            }
        }
    }

    /// Computes the hidden columns of a row's next version, for the indexes that the update changes.
    void computeIndexed(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        for (SecondaryIndexWriter index : indexes) {
            index.prepareUpdate(oldKey, oldRow, newKey, newRow);
        }
    }

    @Override
    public @Nullable Object[] decode(ByteSlice key, ByteSlice value) {
        frame.run().wideTargets().note(key, value);
        return rows.decodeLazily(key, value, frame.run().longValues());
    }

    @Override
    public List<Arbiter> arbiters(
            PlanNode.OnConflict conflict, ByteSlice key, @Nullable Object[] row) {
        return arbiters(conflict.arbiters(), key, row);
    }

    @Override
    public List<Arbiter> arbitersOfUpdated(
            PlanNode.OnConflict conflict, ByteSlice key, @Nullable Object[] row) {
        @Nullable Object[] computed = own(row);
        if (readsIndexes()) {
            for (IndexDescriptor index : conflict.arbiters()) {
                for (PlanNode.GeneratedColumn column : changed.expressionsOf(index)) {
                    computed[column.position()] = frame.evaluate(column.value(), computed);
                }
            }
        }
        return arbiters(conflict, key, computed);
    }

    List<Arbiter> arbiters(List<IndexDescriptor> deciding, ByteSlice key, @Nullable Object[] row) {
        List<Arbiter> arbiters = new ArrayList<>(deciding.size());
        for (IndexDescriptor index : deciding) {
            IndexEntry entry =
                    index.primary() || !rows.isIn(index, row)
                            ? null
                            : rows.entries(index, row, key).getFirst();
            arbiters.add(
                    new Arbiter(
                            rows,
                            index,
                            index.primary()
                                    ? key
                                    : entry != null && entry.mustBeUnique() ? entry.key() : null,
                            entry != null && index.isExclusion() ? row : null,
                            changed.hasOutdatedKeys(index) ? changed : null));
        }
        return arbiters;
    }

    @Override
    public ByteSlice newKey(@Nullable Object[] row) {
        return table.hasHiddenRowId()
                ? rows.newHiddenKey(
                        statement.transaction().start(),
                        frame.context().hiddenRowNumbers().getAsInt())
                : rows.newRowKey(row, null);
    }

    @Override
    public void insert(ByteSlice key, @Nullable Object[] row) {
        insert(key, row, List.of());
    }

    @Override
    public void insert(ByteSlice key, @Nullable Object[] row, List<IndexDescriptor> absent) {
        atLockedVersion(null, () -> store(key, row, absent));
    }

    private void store(ByteSlice key, @Nullable Object[] row, List<IndexDescriptor> absent) {
        ByteSlice value = newVersion(key, row);
        if (table.hasHiddenRowId()) {
            // The key has the start timestamp in it, so nobody else has written it.
            statement.overwrite(key, value, statement.transaction().start());
        } else if (isKnownAbsent(table.primary(), key, absent)) {
            statement.put(key, value);
        } else {
            statement.insert(key, value, entries.duplicate(table.primary(), row));
        }
        pieces.replace(key, List.of());
        for (SecondaryIndexWriter index : indexes) {
            index.insert(key, row, absent);
        }
        pending.inserted(changed, key, row);
        noteInserted(row);
    }

    /// Writes at a snapshot that has the index entries of a rechecked row. See [StatementAccess#atLockedVersion].
    private void atLockedVersion(@Nullable ByteSlice oldKey, Runnable write) {
        statement.<@Nullable Void>atLockedVersion(
                oldKey,
                () -> {
                    write.run();
                    return null;
                });
    }

    /// Encodes a row that is being written, and sets its system columns for RETURNING.
    private ByteSlice newVersion(ByteSlice key, @Nullable Object[] row) {
        long writer = writerId(rows.readsSystemColumns());
        ByteSlice value = rows.rowValue(row, writer, pieces.collector(), encodedRow, encodedColumn);
        if (value.length() > BUFFER_BYTES_MAX) {
            encodedRow.reset(64);
            encodedColumn.reset(32);
        }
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
    void noteInserted(@Nullable Object[] row) {
        frame.context().count(table, UsageCounter.Kind.INSERTS);
        if (capture != null) {

            capture.inserted(row);
        }
    }

    /// Compares a row's unique keys between the halves of its update, if the change feed needs
    /// them.
    private KeyChange keyChange(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        if (capture == null || !capture.ordersKeys()) {
            return KeyChange.NONE;
        }
        List<ByteSlice> before = new ArrayList<>(List.of(oldKey));
        List<ByteSlice> after = new ArrayList<>(List.of(newKey));
        for (SecondaryIndexWriter index : indexes) {
            index.addUniqueKeys(oldKey, oldRow, newKey, newRow, before, after);
        }
        List<ByteSlice> freed = new ArrayList<>(before);
        freed.removeAll(after);
        after.removeAll(before);
        return new KeyChange(freed, after);
    }

    @Override
    public void delete(ByteSlice key, @Nullable Object[] row) {
        remove(key, row);
        pending.deleted(changed, row);
    }

    /// Takes away a row and its index entries, without regard to what refers to it.
    void remove(ByteSlice key, @Nullable Object[] row) {
        atLockedVersion(key, () -> removeWithEntries(key, row));
    }

    private void removeWithEntries(ByteSlice key, @Nullable Object[] row) {
        requireCurrent(key, row, "deleted");
        for (SecondaryIndexWriter index : indexes) {
            index.delete(key, row);
        }
        pieces.delete(key, row);
        statement.delete(key);
        freedKeys.accept(key);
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
        atLockedVersion(oldKey, () -> freeOldKeys(oldKey, oldRow, newKey, newRow));
    }

    private void freeOldKeys(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        requireCurrent(oldKey, oldRow, "updated");
        for (SecondaryIndexWriter index : indexes) {
            index.removeOld(oldKey, oldRow, newKey, newRow);
        }
        if (capture != null) {
            capture.updating(oldRow, keyChange(oldKey, oldRow, newKey, newRow));
        }
        if (!oldKey.equals(newKey)) {
            pieces.delete(oldKey, oldRow);
            statement.delete(oldKey);
            statement.noteLeaving(oldKey);
            freedKeys.accept(oldKey);
            frame.context().call().noteRowMove(oldKey, null);
        } else if (changesKeyColumn(oldRow, newRow)) {
            statement.changesKeyOf(oldKey);
        }
    }

    /// Whether a column changes that a foreign key could refer to, besides those of the row's key.
    private boolean changesKeyColumn(@Nullable Object[] oldRow, @Nullable Object[] newRow) {
        for (IndexDescriptor index : table.secondary()) {
            if ((index.unique() || index.isDistinct()) && !IndexRecords.isComputed(table, index)) {
                if (ConstraintChecks.differ(table, oldRow, newRow, table.positionsOf(index))) {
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
        atLockedVersion(oldKey, () -> writeNewKeys(oldKey, oldRow, newKey, newRow));
    }

    private void writeNewKeys(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        if (oldKey.equals(newKey)) {
            requireCurrent(oldKey, oldRow, "updated");
        }

        ByteSlice newValue = newVersion(newKey, newRow);
        if (oldKey.equals(newKey)) {
            List<LongReference> stored = pieces.storedIn(oldKey, oldRow);
            statement.put(newKey, newValue);
            pieces.replace(newKey, stored);
        } else {
            statement.insert(newKey, newValue, entries.duplicate(table.primary(), newRow));
            pieces.replace(newKey, List.of());
            statement.noteMove(oldKey, newKey);
            frame.context().call().noteRowMove(oldKey, newKey);
        }
        boolean isHot = oldKey.equals(newKey);
        for (SecondaryIndexWriter index : indexes) {
            isHot &= !index.writeNew(oldKey, oldRow, newKey, newRow);
        }
        frame.context().count(table, UsageCounter.Kind.UPDATES);
        if (isHot) {
            frame.context().count(table, UsageCounter.Kind.HOT_UPDATES);
        }
        pending.updated(changed, oldKey, newKey, oldRow, newRow);
        if (capture != null) {
            capture.updated(oldRow, newRow);
        }
    }

    /// Throws if a function has changed the row since the statement read it.
    private void requireCurrent(ByteSlice key, @Nullable Object[] row, String verb) {
        if (statement.isWrittenByNested(key)) {
            statement.showNestedWrites();
            ByteSlice latest = frame.run().latest().get(key);
            if (latest == null
                    || !rows.fingerprint(row).equals(rows.fingerprint(decode(key, latest)))) {
                throw NestedChanges.alreadyModified(verb);
            }
        }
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
