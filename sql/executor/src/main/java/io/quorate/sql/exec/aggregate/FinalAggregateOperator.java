package io.quorate.sql.exec.aggregate;

import io.quorate.region.api.KeyRange;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.exec.coprocessor.FragmentResult;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.scan.Gathering;
import io.quorate.sql.exec.scan.RuntimeFilters;
import io.quorate.sql.exec.scan.ScanCounts;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.function.PortableAccumulator;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.Footprint;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Puts the groups of regions together, in the order in which a scan would have met them.
///
/// Where a region gives up, finds a group for nearly each row, or there is no memory for all groups, rows are
/// asked for instead, and the whole is computed here from its beginning, by a step that can go on from disk.
public final class FinalAggregateOperator implements Operator {
    private static final int GROUP_BYTES = 64;
    private static final int ACCUMULATOR_BYTES = 64;

    /// After so many rows it shows whether grouping them elsewhere is of use.
    private static final long TRIAL_ROWS = 50_000;

    private final PlanNode.FinalAggregate node;
    private final Frame frame;
    private final SqlType[] types;
    private final Map<GroupKey, PortableAccumulator[]> groups = new LinkedHashMap<>();
    private Iterator<Map.Entry<GroupKey, PortableAccumulator[]>> results =
            List.<Map.Entry<GroupKey, PortableAccumulator[]>>of().iterator();

    private final Account memory;
    private final List<Restriction> restrictions = new ArrayList<>();
    private final List<PlanNode.Scan> scanned = new ArrayList<>();
    private long rowsRead;
    private long groupsGiven;
    private @Nullable Operator instead;

    /// What [#restrict] was told.
    private record Restriction(int slot, JoinKeys keys) {}

    public FinalAggregateOperator(PlanNode.FinalAggregate node, Frame frame) {
        this.node = node;
        this.frame = frame;

        memory = frame.run().workspace().spillable();
        types =
                node.aggregate().groups().stream()
                        .map(group -> group.expr().type())
                        .toArray(SqlType[]::new);
    }

    @Override
    public void restrict(int slot, JoinKeys keys) {
        restrictions.add(new Restriction(slot, keys));
    }

    private RuntimeFilters keyFilters(PlanNode.Gather part) {
        RuntimeFilters filters = new RuntimeFilters(part);
        for (Restriction each : restrictions) {
            if (each.slot() < types.length
                    && part.fragment().output() instanceof Fragment.Output.Groups output
                    && output.keys().get(each.slot()) instanceof Expr.ColumnRef column) {
                filters.add(column.slot(), each.keys());
            }
        }
        return filters;
    }

    @Override
    public void open() {
        if (types.length == 0) {
            // There is one, whatever the rows.
            groupOf(new Object[0]);
        }

        scanned.clear();
        if (node.parts().stream().allMatch(this::gather)) {
            scanned.forEach(scan -> ScanCounts.ofScan(scan, frame));

            results = groups.entrySet().iterator();
        } else {
            groups.clear();
            memory.close();
            Operator whole = frame.operator(node.aggregate());
            restrictions.forEach(each -> whole.restrict(each.slot(), each.keys()));
            instead = whole;
            whole.open();
        }
    }

    /// Whether the regions did it.
    private boolean gather(PlanNode.Gather part) {
        if (!frame.admits(part.scan().guard(), Evaluator.NO_ROW)) {
            return true;
        }
        scanned.add(part.scan());
        List<KeyRange> ranges = Gathering.rangesOf(part.scan(), frame);
        try (Gathering gathering =
                ranges == null ? null : Gathering.start(part, ranges, keyFilters(part), frame)) {
            if (gathering == null) {
                return false;
            }
            for (Gathering.Answer answer = gathering.next();
                    answer != null;
                    answer = gathering.next()) {
                FragmentResult result = answer.result();
                if (result == null || !isOfUse(result) || !merge(result)) {
                    return false;
                }
            }
            return true;
        }
    }

    private boolean isOfUse(FragmentResult result) {
        rowsRead += result.rowsRead();
        groupsGiven += result.count();
        return rowsRead < TRIAL_ROWS || groupsGiven < rowsRead / 2;
    }

    /// Whether there was room for all groups.
    private boolean merge(FragmentResult result) {
        for (int group = 0; group < result.count(); group++) {
            @Nullable Object[] values = new Object[types.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = result.columns()[i].get(group);
            }
            PortableAccumulator[] states = groupOf(values);
            if (states == null) {
                return false;
            }
            for (PortableAccumulator state : states) {
                Object before = state.keptValue();
                state.mergeState(result.states());
                Object after = state.keptValue();
                if (before != after) {
                    memory.take(HeapSize.of(after));
                    memory.release(HeapSize.of(before));
                }
            }
        }
        return true;
    }

    /// Null where there is no room for another group.
    private PortableAccumulator @Nullable [] groupOf(@Nullable Object[] values) {
        GroupKey key = new GroupKey(types, values);
        PortableAccumulator[] states = groups.get(key);
        if (states == null) {
            List<PlanNode.GroupedCall> calls = node.aggregate().calls();
            long bytes =
                    HeapSize.MAP_ENTRY
                            + GROUP_BYTES
                            + key.heapBytes()
                            + (long) ACCUMULATOR_BYTES * calls.size();
            if (groups.isEmpty()) {
                memory.take(bytes);
            } else if (!memory.tryTake(bytes)) {
                return null;
            }
            states =
                    calls.stream()
                            .map(call -> call.call().resolved().newAccumulator(frame.call()))
                            .toArray(PortableAccumulator[]::new);
            groups.put(key, states);
        }
        return states;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (instead != null) {
            return instead.next();
        }
        if (!results.hasNext()) {
            return null;
        }
        Map.Entry<GroupKey, PortableAccumulator[]> group = results.next();
        @Nullable Object[] values = group.getKey().values();
        PortableAccumulator[] states = group.getValue();
        @Nullable Object[] row = Arrays.copyOf(values, values.length + states.length);
        for (int i = 0; i < states.length; i++) {
            row[values.length + i] = states[i].result();
        }
        return row;
    }

    @Override
    public void close() {
        if (instead != null) {
            instead.close();
            instead = null;
        } else if (types.length > 0) {
            frame.run().note(node, Footprint.Kind.GROUPS, memory);
        }
        groups.clear();
        memory.close();
    }
}
