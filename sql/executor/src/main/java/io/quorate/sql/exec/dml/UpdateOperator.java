package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RowLock;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.plan.PlanNode;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Updates the rows of its input: the table's columns, the key, then what FROM adds.
public final class UpdateOperator extends ChangeOperator {
    private record Change(
            ByteSlice oldKey,
            @Nullable Object[] oldRow,
            ByteSlice newKey,
            @Nullable Object[] newRow,
            @Nullable Object[] sourceRow) {}

    private final Operator input;
    private final PlanNode.Update node;

    public UpdateOperator(Operator input, PlanNode.Update node, Frame frame) {
        super(frame, node.returning());
        this.input = input;
        this.node = node;
    }

    @Override
    void change() {
        int width = node.table().rows().table().columns().size();
        Triggers triggers = triggersOf(node.table());

        if (triggers != null) {
            triggers.assigns(node.positions());
            triggers.begin(Event.UPDATE);
        }
        TableWriter writer = TableWriter.of(node.table(), frame());
        writer.assigns(node.positions());
        if (frame().run().goesRowByRow(node)) {
            changeRowByRow(width, writer, triggers);
            return;
        }
        if (triggers == null
                && TargetRows.canStream(node.input(), frame())
                && areRowsIndependent()) {
            changeInBatches(input, writer, width);
            return;
        }
        TargetRows targets =
                TargetRows.of(
                        node.input(),
                        input,
                        node.table(),
                        RowLock.NO_KEY_UPDATE,
                        Rechecker.ofRun(node.recheck(), frame()),
                        frame());
        if (triggers == null
                && targets.rows().size() > ChangeInput.BATCH_ROWS
                && areRowsIndependent()) {
            changeInBatches(TargetRows.operator(targets.rows()), writer, width);
            targets.close();
            return;
        }
        // With triggers a row is checked when they are done with it.
        HeldRows changes = changesOf(targets.rows(), triggers == null ? writer : null, width);
        targets.close();
        if (triggers == null) {
            write(changes, writer, width);
        } else {
            for (@Nullable Object[] change : writer.expecting(changes, width)) {
                Change each = changeOf(change, width);
                writeOne(each.sourceRow(), each.newRow(), writer, triggers);
            }
        }
        changes.close();
    }

    /// Whether some rows may be written before the others are computed: none can take another's key. Subqueries would lose their
    /// batched reads of a table with own writes.
    private boolean areRowsIndependent() {
        TableDescriptor table = node.table().rows().table();
        BitSet changing = new BitSet();
        Arrays.stream(node.positions()).forEach(changing::set);
        node.table().generated().forEach(column -> changing.set(column.position()));
        return node.table().members() == null
                && !frame().run().hasSeveralChanges()
                && !frame().run().callsVolatileRoutine()
                && !frame().run().batching().looksAhead(node)
                && node.values().stream().noneMatch(value -> Exprs.containsSubquery(value.expr()))
                && Stream.concat(
                                table.hasHiddenRowId()
                                        ? Stream.empty()
                                        : Stream.of(table.primary()),
                                table.secondary().stream()
                                        .filter(index ->
                                                index.unique()
                                                        || index.isDistinct()
                                                        || index.isExclusion()))
                        .noneMatch(index ->
                                index.isPartial()
                                        || Arrays.stream(table.positionsOf(index))
                                                .anyMatch(changing::get));
    }

    private void changeInBatches(Operator sources, TableWriter writer, int width) {
        ChangeInput.inBatches(
                sources,
                frame(),
                batch -> {
                    try (HeldRows changes =
                            frame().context()
                                    .statement()
                                    .beforeStatement(() -> changesOf(batch, writer, width))) {
                        write(changes, writer, width);
                    }
                });
    }

    /// For each target its source row, its new row and its new key.
    ///
    /// @param checker null to leave the rows unchecked, under their old keys
    private HeldRows changesOf(HeldRows targets, @Nullable TableWriter checker, int width) {
        HeldRows changes = frame().run().workspace().holdRows();
        Operator sources = frame().lookingAhead(node, TargetRows.operator(targets));
        sources.open();
        for (@Nullable Object[] source = sources.next(); source != null; source = sources.next()) {
            Cancellation.step();
            ByteSlice key = key(source[width]);
            @Nullable Object[] newRow = assigned(node, source, width, frame());
            ByteSlice newKey = checker == null ? key : check(checker, key, source, newRow);
            changes.add(RowArrays.joined(source, RowArrays.joined(newRow, new Object[] {newKey})));
        }
        sources.close();
        return changes;
    }

    /// As in PostgreSQL, a volatile routine in SET takes its locks before the first row is locked. The other order could deadlock.
    private void changeRowByRow(int width, TableWriter writer, @Nullable Triggers triggers) {
        Map<ByteSlice, @Nullable Object[]> computed = new HashMap<>();
        Rechecker rechecker = Rechecker.ofRun(node.recheck(), frame());
        TargetRows.forEach(
                node.input(),
                input,
                node.table(),
                writer,
                RowLock.NO_KEY_UPDATE,
                rechecker,
                frame(),
                frame().run().callsVolatileRoutine()
                        ? source -> computed.put(key(source[width]), compute(source, width))
                        : null,
                source -> {
                    ByteSlice key = key(source[width]);
                    @Nullable Object[] newRow = computed.remove(key);
                    if (rechecker != null && rechecker.hasChanged(key)) {
                        newRow = null;
                    }
                    writeOne(
                            source,
                            newRow != null ? newRow : compute(source, width),
                            writer,
                            triggers);
                });
    }

    private @Nullable Object[] compute(@Nullable Object[] source, int width) {
        return frame().context()
                .statement()
                .beforeStatement(() -> assigned(node, source, width, frame()));
    }

    /// Checks and writes a row before the next is looked at, so rows cannot exchange their keys.
    private void writeOne(
            @Nullable Object[] source,
            @Nullable Object[] newRow,
            TableWriter writer,
            @Nullable Triggers triggers) {
        Cancellation.step();
        int width = newRow.length;
        ByteSlice key = key(source[width]);
        @Nullable Object[] oldRow = Arrays.copyOf(source, width);
        if (frame().run().isWritten(key)) {
            return;
        }
        @Nullable Object[] written = newRow;
        if (triggers == null) {
            ByteSlice newKey = check(writer, key, oldRow, newRow);
            writer.removeOld(key, oldRow, newKey, newRow);
            writer.writeNew(key, oldRow, newKey, newRow);
        } else {
            Triggers.Updated updated = triggers.update(writer, key, oldRow, newRow);
            if (updated == null) {
                return;
            }
            written = updated.row();
        }
        updated(source, written);
    }

    private void write(HeldRows changes, TableWriter writer, int width) {
        // A subquery in SET may have made another part of the statement write a row first.
        BitSet taken = new BitSet(0);
        int index = 0;
        for (@Nullable Object[] change : writer.expecting(changes, width)) {
            Change each = changeOf(change, width);
            Cancellation.step();
            if (frame().run().isWritten(each.oldKey())) {
                taken.set(index);
            } else {
                writer.removeOld(each.oldKey(), each.oldRow(), each.newKey(), each.newRow());
            }
            index++;
        }
        index = 0;
        for (@Nullable Object[] change : changes) {
            if (taken.get(index++)) {
                continue;
            }
            Change each = changeOf(change, width);
            Cancellation.step();
            writer.writeNew(each.oldKey(), each.oldRow(), each.newKey(), each.newRow());
            updated(each.sourceRow(), each.newRow());
        }
    }

    static @Nullable Object[] assigned(
            PlanNode.Update node, @Nullable Object[] source, int width, Frame frame) {
        @Nullable Object[] newRow = Arrays.copyOf(source, width);
        Assignments.apply(node.positions(), node.values(), source, newRow, frame);
        return newRow;
    }

    /// Returns the key that the row will have.
    ///
    /// @param oldRow begins with the table's columns
    private ByteSlice check(
            TableWriter writer,
            ByteSlice key,
            @Nullable Object[] oldRow,
            @Nullable Object[] newRow) {
        ByteSlice newKey = writer.checkUpdate(key, oldRow, newRow);
        writer.checkViews(newRow);
        return newKey;
    }

    private static Change changeOf(@Nullable Object[] held, int width) {
        int sourceWidth = held.length - width - 1;
        return new Change(
                key(held[width]),
                Arrays.copyOf(held, width),
                key(held[held.length - 1]),
                Arrays.copyOfRange(held, sourceWidth, held.length - 1),
                Arrays.copyOf(held, sourceWidth));
    }

    private static ByteSlice key(@Nullable Object value) {
        return (ByteSlice) Check.present(value, "a changed row has a key");
    }
}
