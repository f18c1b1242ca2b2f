package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Deletes the rows of its input, which are as in [UpdateOperator].
public final class DeleteOperator extends ChangeOperator {
    private final Operator input;
    private final PlanNode.Delete node;

    public DeleteOperator(Operator input, PlanNode.Delete node, Frame frame) {
        super(frame, node.returning());
        this.input = input;
        this.node = node;
    }

    @Override
    void change() {
        int width = node.table().rows().table().columns().size();
        Triggers triggers = triggersOf(node.table());
        if (triggers != null) {
            triggers.begin(Event.DELETE);
        }
        TableWriter writer = TableWriter.of(node.table(), frame());
        Consumer<@Nullable Object[]> delete =
                source -> {
                    Cancellation.step();
                    ByteSlice key = TargetRows.keyAt(source, width);
                    if (frame().run().isWritten(key)) {
                        // A subquery in RETURNING has made another part of the statement write it.
                        return;
                    }
                    @Nullable Object[] row = Arrays.copyOf(source, width);
                    if (triggers == null) {
                        writer.delete(key, row);
                    } else if (!triggers.delete(writer, key, row)) {
                        return;
                    }
                    changed(source);
                };
        if (triggers == null && TargetRows.canStream(node.input(), frame())) {
            ChangeInput.inBatches(
                    input, frame(), batch -> writer.expecting(batch, width).forEach(delete));
        } else {
            TargetRows.forEach(
                    node.input(),
                    input,
                    node.table(),
                    writer,
                    RowLock.UPDATE,
                    Rechecker.ofRun(node.recheck(), frame()),
                    frame(),
                    null,
                    delete);
        }
    }
}
