package io.quorate.sql.exec.dml;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.catalog.part.TriggerDescriptor.Timing;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change of a view: hands each row to the view's INSTEAD OF triggers, and counts those that they accept. It locks nothing.
public final class InsteadOperator extends ChangeOperator {
    private final PlanNode source;
    private final PlanNode.ChangedTable view;
    private final Event event;

    /// Null unless the change is one.
    private final PlanNode.@Nullable Update update;

    private InsteadOperator(
            PlanNode source,
            PlanNode.ChangedTable view,
            Event event,
            PlanNode.@Nullable Update update,
            @Nullable List<Scalar> returning,
            Frame frame) {
        super(frame, returning);
        this.source = source;
        this.view = view;
        this.event = event;
        this.update = update;
    }

    public static Operator of(PlanNode.Insert node, Frame frame) {
        return new InsteadOperator(
                node.input(), node.table(), Event.INSERT, null, node.returning(), frame);
    }

    public static Operator of(PlanNode.Update node, Frame frame) {
        return new InsteadOperator(
                node.input(), node.table(), Event.UPDATE, node, node.returning(), frame);
    }

    public static Operator of(PlanNode.Delete node, Frame frame) {
        return new InsteadOperator(
                node.input(), node.table(), Event.DELETE, null, node.returning(), frame);
    }

    public static boolean serves(PlanNode.ChangedTable table) {
        return table.rows().table().hasInsteadTriggers();
    }

    @Override
    void change() {
        Triggers triggers = Check.present(triggersOf(view), "no schema change writes to a view");
        if (update != null) {
            triggers.assigns(update.positions());
        }
        triggers.begin(event);
        TableWriter checks = TableWriter.of(view, frame());
        ChangeInput.forEach(
                source,
                frame().operator(source),
                frame(),
                row -> change(row, triggers.own(), checks));
    }

    /// @param given the view's columns, and for UPDATE and DELETE what FROM adds
    private void change(@Nullable Object[] given, RowTriggers triggers, TableWriter checks) {
        Cancellation.step();
        int width = view.rows().table().columns().size();
        @Nullable Object[] row = Arrays.copyOf(given, width);
        if (event == Event.DELETE) {
            if (triggers.allowDelete(Timing.INSTEAD_OF, row)) {
                changed(given);
            }
            return;
        }
        PlanNode.Update node = update;
        @Nullable Object[] result =
                node == null
                        ? triggers.rewrite(Timing.INSTEAD_OF, null, row, (_, _) -> {})
                        : triggers.rewrite(
                                Timing.INSTEAD_OF,
                                row,
                                frame().context()
                                        .statement()
                                        .beforeStatement(() ->
                                                UpdateOperator.assigned(
                                                        node, given, width, frame())),
                                (_, _) -> {});
        if (result != null) {
            checks.checkViews(result);
            if (node == null) {
                changed(result);
            } else {
                updated(given, result);
            }
        }
    }
}
