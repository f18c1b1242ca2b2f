package io.quorate.sql.exec.runtime;

import io.quorate.sql.plan.PlanNode;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A series of invocations of one plan: that of a correlated subquery or lateral join, for each row.
/// It tells the plan's scans which arguments will probably come next, so that they can fetch for many at once.
public final class Invocations {
    private final IntFunction<List<@Nullable Object[]>> upcoming;
    private final IdentityHashMap<PlanNode, Object> states = new IdentityHashMap<>(2);

    /// @param upcoming as [#upcoming]; has no visible effect
    public Invocations(IntFunction<List<@Nullable Object[]>> upcoming) {
        this.upcoming = upcoming;
    }

    /// The arguments of at most so many invocations after the running one.
    public List<@Nullable Object[]> upcoming(int count) {
        return upcoming.apply(count);
    }

    /// What a node keeps from one invocation to the next.
    @SuppressWarnings("unchecked") // A node's operator always keeps the same type.
    public <T> T stateOf(PlanNode node, Supplier<T> maker) {
        return (T) states.computeIfAbsent(node, _ -> maker.get());
    }
}
