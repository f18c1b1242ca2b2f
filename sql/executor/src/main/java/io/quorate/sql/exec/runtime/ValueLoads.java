package io.quorate.sql.exec.runtime;

import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.NeededValues;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/// Says which long values the rows of each plan node have loaded, and which nodes need an operator
/// behind them to load those. A node that is not listed returns all its values loaded. Filled in
/// when the plan is compiled, and shared by all its runs.
public final class ValueLoads {
    /// @param needed the values that are loaded in the node's rows
    /// @param isLoadedBehind whether the node's own operator may leave some of those unread
    private record Load(NeededValues needed, boolean isLoadedBehind) {
        Load plus(Load other) {
            return new Load(needed.plus(other.needed), isLoadedBehind || other.isLoadedBehind);
        }
    }

    /// Looked up by key, or merged in any order.
    private final IdentityHashMap<PlanNode, Load> loads = new IdentityHashMap<>(4);

    /// Adds what one consumer needs of a node. A shared node serves all its consumers.
    public void add(PlanNode node, NeededValues needed, boolean isLoadedBehind) {
        loads.merge(node, new Load(needed, isLoadedBehind), Load::plus);
    }

    /// Returns the values that are loaded in the rows of a node.
    public NeededValues neededOf(PlanNode node) {
        Load load = loads.get(node);
        return load == null ? NeededValues.ALL : load.needed;
    }

    /// Returns the values to load in the rows that a join or a vector scan looks up, before it
    /// drops some of them.
    public NeededValues neededOfLookups(PlanNode node) {
        Load load = loads.get(node);
        return load == null || (load.needed.isAll() && !load.isLoadedBehind)
                ? NeededValues.ALL
                : NeededValues.NONE;
    }

    /// Returns the values to load behind a node's operator; null if there are none.
    public @Nullable NeededValues loadedBehind(PlanNode node) {
        Load load = loads.get(node);
        // A common table is filled by a plan that may not know of this reader.
        if (!(node instanceof PlanNode.CommonScan) && (load == null || !load.isLoadedBehind)) {
            return null;
        }
        NeededValues needed = load == null ? NeededValues.ALL : load.needed;
        return needed.isNone() ? null : needed;
    }

    /// Returns a copy that also has the nodes of another plan.
    ValueLoads with(ValueLoads other) {
        ValueLoads both = new ValueLoads();
        both.loads.putAll(loads);
        other.loads.forEach((node, load) -> both.loads.merge(node, load, Load::plus));
        return both;
    }
}
