package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.algebra.TableTree.Member;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.dml.TableWriter.Arbiter;
import io.quorate.sql.exec.index.StoredRow;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Hands each row of a change to the partition or inheritor that has it or takes it.
final class TreeWriter implements TableWriter {
    private final TableTree tree;
    private final PlanNode.Members members;
    private final Frame frame;
    private final Consumer<ByteSlice> freedKeys;

    /// For what the root asks of all rows.
    private final RowWriter root;

    /// By the number of the member. Looked up by key only.
    private final Map<Integer, RowWriter> writers = new HashMap<>();

    /// The positions of the root's columns that an update sets.
    private final BitSet assigned = new BitSet(0);

    TreeWriter(
            PlanNode.ChangedTable table,
            PlanNode.Members members,
            Frame frame,
            Consumer<ByteSlice> freedKeys) {
        this.freedKeys = freedKeys;
        this.tree = members.tree();
        this.members = members;
        this.frame = frame;
        this.root = new RowWriter(table, frame);
    }

    @Override
    public @Nullable Object[] own(@Nullable Object[] row) {
        return row.clone();
    }

    @Override
    public void check(@Nullable Object[] row) {
        checkForTable(row);
        checkViews(row);
    }

    @Override
    public void checkForTable(@Nullable Object[] row) {
        checkIn(route(row), null, row, BoundCheck.Kind.INSERT_POLICY);
    }

    @Override
    public void checkViews(@Nullable Object[] row) {
        root.checkViews(row);
    }

    @Override
    public void assigns(int[] positions) {
        Arrays.stream(positions).forEach(assigned::set);
        writers.forEach((number, writer) -> noteAssigned(tree.members().get(number), writer));
    }

    private void noteAssigned(Member member, RowWriter writer) {
        writer.assigns(position -> {
            int slot = member.slots().get(position);
            return slot >= 0 && assigned.get(slot);
        });
    }

    @Override
    public ByteSlice checkUpdate(
            ByteSlice oldKey, @Nullable Object[] oldRow, @Nullable Object[] newRow) {
        Member from = tree.memberOf(oldKey);
        Member to = tree.isPartitioned() ? route(newRow) : from;
        @Nullable Object[] stored =
                checkIn(
                        to,
                        to.number() == from.number() ? oldRow : null,
                        newRow,
                        BoundCheck.Kind.UPDATE_POLICY);
        return to.number() == from.number() && to.table().hasHiddenRowId()
                ? oldKey
                : writerOf(to).newKey(stored);
    }

    /// Returns the member's row, and copies what it computes back.
    ///
    /// @param oldRow the row's former version; null if the row is new to the member
    private @Nullable Object[] checkIn(
            Member member,
            @Nullable Object @Nullable [] oldRow,
            @Nullable Object[] row,
            BoundCheck.Kind policies) {
        @Nullable Object[] stored = stored(member, row);
        if (oldRow == null) {
            writerOf(member).computeStored(stored);
        } else {
            writerOf(member).updateStored(stored(member, oldRow), stored);
        }
        copyBack(member, stored, row);
        root.checkPolicies(row, policies);
        writerOf(member).checkComputed(stored);
        root.checkPartition(row);
        return stored;
    }

    /// Computes the generated columns of an updated row, by the expressions of the partition that has its old key.
    void computeGenerated(ByteSlice oldKey, @Nullable Object[] row) {
        Member member = tree.memberOf(oldKey);
        @Nullable Object[] stored = stored(member, row);
        writerOf(member).computeStored(stored);
        copyBack(member, stored, row);
    }

    /// Whether the row belongs to that partition.
    boolean belongsTo(Member member, @Nullable Object[] row) {
        return tree.route(key -> frame.evaluate(members.keys().get(key), row))
                        instanceof Member found
                && found.number() == member.number();
    }

    /// Whether an update takes the row out of its partition.
    boolean moves(ByteSlice oldKey, @Nullable Object[] newRow) {
        return tree.isPartitioned() && !belongsTo(tree.memberOf(oldKey), newRow);
    }

    QuorateException outsideOf(Member member, @Nullable Object[] row) {
        return writerOf(member).outsidePartition(member.table().name(), stored(member, row));
    }

    /// A row that has left its partition arrives in no other.
    void noteDeleted(ByteSlice key, @Nullable Object[] row) {
        Member member = tree.memberOf(key);
        frame.run().checks().deleted(tableOf(member), stored(member, row));
    }

    Member route(@Nullable Object[] row) {
        root.checkConstraints(row);
        return switch (tree.route(key -> frame.evaluate(members.keys().get(key), row))) {
            case Member member -> member;
            case TableTree.Branch branch -> throw noPartition(branch, row);
        };
    }

    @Override
    public ByteSlice newKey(@Nullable Object[] row) {
        Member member = route(row);
        return writerOf(member).newKey(stored(member, row));
    }

    @Override
    public void insert(ByteSlice key, @Nullable Object[] row) {
        insert(key, row, List.of());
    }

    @Override
    public void insert(ByteSlice key, @Nullable Object[] row, List<IndexDescriptor> absent) {
        Member member = tree.memberOf(key);
        @Nullable Object[] stored = indexed(member, row);
        writerOf(member).insert(key, stored, absent);
        copyBack(member, stored, row);
    }

    @Override
    public boolean readsIndexes() {
        return members.tables().values().stream().anyMatch(RowWriter::hasComputedIndex);
    }

    @Override
    public void expect(List<StoredRow> rows) {
        Map<RowWriter, List<StoredRow>> byWriter = new LinkedHashMap<>();
        for (StoredRow row : rows) {
            Member member = tree.memberOf(row.key());
            byWriter.computeIfAbsent(writerOf(member), _ -> new ArrayList<>())
                    .add(new StoredRow(row.key(), stored(member, row.values())));
        }
        byWriter.forEach(RowWriter::expect);
    }

    @Override
    public void delete(ByteSlice key, @Nullable Object[] row) {
        Member member = tree.memberOf(key);
        writerOf(member).delete(key, stored(member, row));
    }

    @Override
    public void removeOld(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        Member from = tree.memberOf(oldKey);
        if (from.number() == tree.memberOf(newKey).number()) {
            @Nullable Object[] old = stored(from, oldRow);
            @Nullable Object[] stored = stored(from, newRow);
            writerOf(from).computeIndexed(oldKey, old, newKey, stored);
            writerOf(from).removeOld(oldKey, old, newKey, stored);
        } else {
            writerOf(from).remove(oldKey, stored(from, oldRow));
            frame.context().statement().noteLeaving(oldKey);
        }
    }

    @Override
    public void writeNew(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow) {
        Member from = tree.memberOf(oldKey);
        Member to = tree.memberOf(newKey);
        if (from.number() == to.number()) {
            @Nullable Object[] old = stored(to, oldRow);
            @Nullable Object[] stored = stored(to, newRow);
            writerOf(to).computeIndexed(oldKey, old, newKey, stored);
            writerOf(to).writeNew(oldKey, old, newKey, stored);
            copyBack(to, stored, newRow);
        } else {
            insert(newKey, newRow);
            frame.context().statement().noteMove(oldKey, newKey);
            frame.context().call().noteRowMove(oldKey, newKey);
            frame.run()
                    .checks()
                    .moved(tableOf(from), tableOf(to), stored(from, oldRow), stored(from, newRow));
        }
    }

    @Override
    public @Nullable Object[] decode(ByteSlice key, ByteSlice value) {
        Member member = tree.memberOf(key);
        @Nullable Object[] row = new Object[tree.root().columns().size()];
        copyBack(member, writerOf(member).decode(key, value), row);
        return row;
    }

    @Override
    public List<Arbiter> arbiters(
            PlanNode.OnConflict conflict, ByteSlice key, @Nullable Object[] row) {
        Member member = tree.memberOf(key);
        List<IndexDescriptor> indexes =
                conflict.inferred()
                        ? conflict.arbiters().stream()
                                .map(index ->
                                        Check.present(
                                                member.indexes().get(index.oid()),
                                                "an arbiter is complete"))
                                .toList()
                        : member.table().validIndexes().stream()
                                .filter(index ->
                                        index.isExclusion()
                                                || index.deferral().isDeferrable()
                                                || (index.unique() && !index.columnIds().isEmpty()))
                                .toList();
        return writerOf(member).arbiters(indexes, key, indexed(member, row));
    }

    @Override
    public List<Arbiter> arbitersOfUpdated(
            PlanNode.OnConflict conflict, ByteSlice key, @Nullable Object[] row) {
        return arbiters(conflict, key, row);
    }

    /// The row with the member's columns.
    static @Nullable Object[] stored(Member member, @Nullable Object[] row) {
        @Nullable Object[] stored = new Object[member.slots().size()];
        for (int i = 0; i < stored.length; i++) {
            int slot = member.slots().get(i);
            stored[i] = slot < 0 ? null : row[slot];
        }
        return stored;
    }

    /// The member's row with its hidden columns.
    private @Nullable Object[] indexed(Member member, @Nullable Object[] row) {
        @Nullable Object[] stored = stored(member, row);
        writerOf(member).compute(stored, true);
        return stored;
    }

    static void copyBack(Member member, @Nullable Object[] stored, @Nullable Object[] row) {
        for (int i = 0; i < stored.length; i++) {
            int slot = member.slots().get(i);
            if (slot >= 0) {
                row[slot] = stored[i];
            }
        }
    }

    private RowWriter writerOf(Member member) {
        RowWriter writer = writers.get(member.number());
        if (writer == null) {
            PlanNode.ChangedTable table = tableOf(member);
            writer = new RowWriter(table, table.viewChecks(), frame, freedKeys);
            noteAssigned(member, writer);
            writers.put(member.number(), writer);
        }
        return writer;
    }

    private PlanNode.ChangedTable tableOf(Member member) {
        return tableOf(members, member, frame);
    }

    /// The plan has the partitions for the values that its keys had before it ran. A setting may have changed them since.
    static PlanNode.ChangedTable tableOf(PlanNode.Members members, Member member, Frame frame) {
        PlanNode.ChangedTable table = members.tables().get(member.number());
        if (table == null) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the partition key of a row changed while the statement ran")
                    .withHint("Do not change the time zone or date style inside the statement.");
        }
        if (members.onDemand().contains(member.number())) {
            frame.context().onDemandLocks().lock(members, member.number());
        }
        return table;
    }

    private QuorateException noPartition(TableTree.Branch branch, @Nullable Object[] row) {
        TableDescriptor table = branch.table();
        SessionFormat format = frame.context().call().format();
        Schema schema =
                Check.present(frame.context().system(), "rows are written on the gateway").schema();
        List<String> names = new ArrayList<>();
        List<String> values = new ArrayList<>();
        for (int key : branch.keys()) {
            SqlType type = tree.keys().get(key).type();
            Object value = frame.evaluate(members.keys().get(key), row);
            ColumnDescriptor computed =
                    new ColumnDescriptor(
                                    0, "", type, false, null, ColumnDescriptor.Identity.NONE, null)
                            .generated(
                                    ColumnDescriptor.Generation.HIDDEN,
                                    table.inheritance().keys().get(names.size()));
            names.add(Deparser.label(computed, table, schema, List.of(Schema.PUBLIC), format));
            values.add(value == null ? "null" : TypeText.encode(type, value, format));
        }
        return new QuorateException(
                        ErrorCode.CHECK_VIOLATION,
                        "no partition of relation \"" + table.name() + "\" found for row")
                .withDetail(
                        "Partition key of the failing row contains (%s) = (%s)."
                                .formatted(String.join(", ", names), String.join(", ", values)))
                .withObject(new ErrorObject(table.schema(), table.name(), null, null, null));
    }
}
