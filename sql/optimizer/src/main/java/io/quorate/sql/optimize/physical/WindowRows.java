package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.WindowCall;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.nearest.LateRows;
import io.quorate.sql.optimize.physical.operator.Accuracy;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Window functions. The rows leave by partition and order.
record WindowRows(RelNode node, Rel.Window window, Mode mode) implements PhysicalOperator {
    enum Mode {
        /// It sorts its input, and promises no order.
        UNORDERED,
        /// It sorts its input, which may save a sort above.
        SORTING,
        /// It requires the order of its input.
        PRESORTED
    }

    /// @param usesOrder whether it may take or deliver an order
    static List<PhysicalOperator> all(RelNode node, Rel.Window window, boolean usesOrder) {
        return usesOrder && hasPlainKeys(window)
                ? List.of(
                        new WindowRows(node, window, Mode.SORTING),
                        new WindowRows(node, window, Mode.PRESORTED))
                : List.of(new WindowRows(node, window, Mode.UNORDERED));
    }

    /// Whether it has keys, and they may be computed by an index or a second time.
    static boolean hasPlainKeys(Rel.Window window) {
        List<Order> order = ownOrder(window);
        return !order.isEmpty()
                && order.stream().noneMatch(each -> Exprs.hasSideEffects(each.key()));
    }

    private static List<Order> ownOrder(Rel.Window window) {
        List<Order> order = new ArrayList<>();
        window.partition().forEach(key -> order.add(new Order(key, false, false)));
        order.addAll(window.order());
        return order;
    }

    @Override
    public List<RelNode> inputs() {
        return node.getInputs();
    }

    @Override
    public @Nullable List<Requirement> requirements(Requirement required) {
        if (mode == Mode.PRESORTED) {
            List<Order> order = inputOrder(required);
            return order == null
                    ? null
                    : List.of(new Requirement(order, fraction(required), accuracy(required)));
        }
        List<Order> own = mode == Mode.SORTING ? ownOrder(window) : List.of();
        return Collections.indexOfSubList(own, required.order()) == 0
                ? List.of(Requirement.NONE)
                : null;
    }

    /// The calls need their rows in order. A vector index can supply those only for a known page,
    /// which is then sorted below the window.
    private Accuracy accuracy(Requirement required) {
        return mode == Mode.PRESORTED && required.accuracy().page() != null && looksNearby()
                ? required.accuracy()
                : Accuracy.EXACT;
    }

    /// An order that both the window and the requirement accept; null if there is none.
    private @Nullable List<Order> inputOrder(Requirement required) {
        Requirement grouped =
                required.isWithin(window.input().types().size())
                        ? required.groupedBy(window.partition())
                        : null;
        if (grouped == null) {
            return null;
        }
        List<Order> order = new ArrayList<>(grouped.order());
        int next = 0;
        while (next < order.size() && window.partition().contains(order.get(next).key())) {
            next++;
        }
        for (Order key : window.order()) {
            if (next == order.size()) {
                order.add(key);
            }
            if (!withoutModifiers(order.get(next++)).equals(withoutModifiers(key))) {
                return null;
            }
        }
        return order;
    }

    /// The window's own keys have the type modifiers of their columns, as in `vector(3)`, and those from above have none.
    private Order withoutModifiers(Order order) {
        Expr key = Exprs.replaceColumns(order.key(), Nodes.columns(node, 0));
        return new Order(key, order.descending(), order.nullsFirst());
    }

    /// Of the input: the wanted rows, and the rest of their partition if a call needs it.
    private double fraction(Requirement required) {
        return required.fraction() == 1 || looksNearby()
                ? required.fraction()
                : Math.min(1, required.fraction() + 1 / Metadata.groups(node, window.partition()));
    }

    private boolean looksNearby() {
        return window.calls().stream().allMatch(WindowCall::looksNearby);
    }

    @Override
    public Cost cost(Requirement required) {
        double rows = Metadata.rows(node);
        return mode == Mode.PRESORTED
                ? CostModel.accumulating(rows * fraction(required))
                : CostModel.sort(rows);
    }

    @Override
    public PlanOutput build(Requirement required, List<PlanOutput> inputs, PlanBuilder builder) {
        return build(required, inputs.getFirst(), null, builder);
    }

    PlanOutput build(
            Requirement required,
            PlanOutput rows,
            PlanNode.@Nullable RunCondition runCondition,
            PlanBuilder builder) {
        List<Order> order = inputOrder(required);
        PlanNode input =
                builder.inOrder(
                        order == null
                                ? rows
                                : LateRows.sorted(rows, order, accuracy(required), builder));
        List<PlanNode.FramedCall> calls = new ArrayList<>();
        for (WindowCall call : window.calls()) {
            calls.add(
                    new PlanNode.FramedCall(
                            call,
                            builder.compileAll(call.arguments()),
                            builder.compileOptional(call.filter()),
                            builder.compileOptional(call.frame().start().offset()),
                            builder.compileOptional(call.frame().end().offset())));
        }
        return PlanOutput.of(
                new PlanNode.Window(
                        input,
                        builder.compileAll(window.partition()),
                        builder.compileAll(window.order().stream().map(Order::key).toList()),
                        window.order(),
                        calls,
                        window.input().types().size(),
                        mode == Mode.PRESORTED,
                        runCondition,
                        input.rows()));
    }
}
