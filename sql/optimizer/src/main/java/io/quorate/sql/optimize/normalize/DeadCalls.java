package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.algebra.WindowCall;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Finds the aggregates and window calls that a query block no longer reads after folding, and replaces their volatile
/// operands by NULL. Column pruning, which keeps every call with a side effect, then removes them.
final class DeadCalls {
    private DeadCalls() {}

    static Rel withoutSideEffects(Rel.Project outputs) {
        return below(outputs, new BitSet());
    }

    /// @param read the columns that operators above it read; gets those that it reads itself
    private static Rel below(Rel rel, BitSet read) {
        Rel input = rel.inputs().getFirst();
        if (!(input instanceof Rel.Filter
                || input instanceof Rel.Window
                || input instanceof Rel.Aggregate)) {
            return rel;
        }
        Rels.expressions(rel).forEach(expr -> read.or(Exprs.slots(expr)));
        return rel.withInputs(
                List.of(
                        switch (input) {
                            case Rel.Aggregate aggregate -> cleared(aggregate, read);
                            case Rel.Window window -> below(cleared(window, read), read);
                            default -> below(input, read);
                        }));
    }

    private static Rel cleared(Rel.Aggregate aggregate, BitSet read) {
        List<AggregateCall> calls = new ArrayList<>();
        for (AggregateCall call : aggregate.calls()) {
            calls.add(
                    read.get(aggregate.groups().size() + calls.size())
                            ? call
                            : call.withChildren(cleared(call.children())));
        }
        return new Rel.Aggregate(aggregate.input(), aggregate.groups(), calls, aggregate.sets());
    }

    private static Rel cleared(Rel.Window window, BitSet read) {
        if (Rels.expressions(window).stream().noneMatch(Exprs::hasSideEffects)) {
            return window;
        }
        int width = window.input().types().size();
        List<WindowCall> calls = new ArrayList<>();
        for (WindowCall call : window.calls()) {
            calls.add(
                    read.get(width + calls.size())
                            ? call
                            : call.withChildren(cleared(call.children())));
        }
        return new Rel.Window(window.input(), window.partition(), window.order(), calls);
    }

    private static List<Expr> cleared(List<Expr> operands) {
        return operands.stream().map(DeadCalls::cleared).toList();
    }

    private static Expr cleared(Expr operand) {
        return Exprs.hasSideEffects(operand) ? Expr.Constant.nullOf(operand.type()) : operand;
    }
}
