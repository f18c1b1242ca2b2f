package io.quorate.sql.exec.dml;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Inserts the rows of its input. They are all read first where reading could meet what was written:
/// the transaction's reads see its writes.
public final class InsertOperator extends ChangeOperator {
    private final Operator input;
    private final PlanNode.Insert node;
    private @Nullable Triggers triggers;

    public InsertOperator(Operator input, PlanNode.Insert node, Frame frame) {
        super(frame, node.returning());
        this.input = input;
        this.node = node;
    }

    @Override
    void change() {
        TableWriter writer = TableWriter.of(node.table(), frame());
        triggers = triggersOf(node.table());
        if (triggers != null) {
            triggers.begin(Event.INSERT);
        }
        if (triggers == null
                && (node.input() instanceof PlanNode.Limit padded ? padded.input() : node.input())
                        instanceof PlanNode.Values values
                && !hasSubquery(values)
                && !frame().run().goesRowByRow(node.input())) {
            input.open();
            try {
                for (@Nullable Object[] row = input.next(); row != null; row = input.next()) {
                    insert(writer, row);
                }
            } finally {
                input.close();
            }
            return;
        }
        ChangeInput.forEach(node.input(), input, frame(), row -> insert(writer, row));
    }

    private static boolean hasSubquery(PlanNode.Values values) {
        for (List<Scalar> tuple : values.tuples()) {
            for (Scalar cell : tuple) {
                if (!cell.subplans().isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    private void insert(TableWriter writer, @Nullable Object[] given) {
        Cancellation.step();
        if (triggers != null) {
            @Nullable Object[] written = triggers.insert(writer, given);
            if (written != null) {
                changed(written);
            }
            return;
        }
        @Nullable Object[] row = writer.own(given);
        writer.checkForTable(row);
        writer.insert(writer.newKey(row), row);
        writer.checkViews(row);
        changed(row);
    }
}
