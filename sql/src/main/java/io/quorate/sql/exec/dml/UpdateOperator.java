package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RowLock;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.plan.PlanNode;
import java.util.Arrays;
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
        TargetRows targets =
                TargetRows.of(node.input(), input, width, RowLock.NO_KEY_UPDATE, frame());
        TableWriter writer = TableWriter.of(node.table(), frame());
        // Each the source row, the new row and the new key.
        HeldRows changes = frame().run().workspace().holdRows();
        Operator sources = frame().lookingAhead(node, targets.operator());
        sources.open();
        for (@Nullable Object[] source = sources.next(); source != null; source = sources.next()) {
            Cancellation.step();
            changes.add(prepare(writer, source, targets.keyOf(source), width));
        }
        sources.close();
        targets.close();
        for (@Nullable Object[] change : changes) {
            Change each = changeOf(change, width);
            Cancellation.step();
            writer.removeOld(each.oldKey(), each.oldRow(), each.newKey(), each.newRow());
        }
        for (@Nullable Object[] change : changes) {
            Change each = changeOf(change, width);
            Cancellation.step();
            writer.writeNew(each.oldKey(), each.oldRow(), each.newKey(), each.newRow());
            @Nullable Object[] row = each.sourceRow();
            System.arraycopy(each.newRow(), 0, row, 0, width);
            changed(row);
        }
        changes.close();
    }

    private @Nullable Object[] prepare(
            TableWriter writer, @Nullable Object[] source, ByteSlice key, int width) {
        @Nullable Object[] newRow = Arrays.copyOf(source, width);
        for (int i = 0; i < node.positions().length; i++) {
            newRow[node.positions()[i]] = frame().evaluate(node.values().get(i), source);
        }
        ByteSlice newKey = writer.checkUpdate(key, newRow);
        writer.checkViews(newRow);
        return RowArrays.joined(source, RowArrays.joined(newRow, new Object[] {newKey}));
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
