package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.function.AggregateFunction;
import io.quorate.sql.function.PortableAccumulator;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.ValueUses;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.vector.Column;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Groups rows and gives the states of the accumulators.
final class GroupSink implements FragmentRun.Sink {
    private static final @Nullable Object[] NO_ARGUMENTS = new Object[0];

    /// A page ends once its groups hold this much.
    private static final long KEPT_BYTES_MAX = 4L << 20;

    private final List<Kernel> keys;
    private final GroupKeys groups;
    private final List<Aggregation> aggregations = new ArrayList<>();
    private int[] groupOf = new int[0];

    /// Of the values that `min` and `max` keep.
    private long stateBytes;

    GroupSink(Fragment.Output.Groups output, Functions functions, Kernels kernels) {
        keys = output.keys().stream().map(kernels::of).toList();
        groups = new GroupKeys(output.keys().stream().map(Expr::type).toList());
        for (Fragment.Call call : output.calls()) {
            aggregations.add(new Aggregation(call, functions, kernels));
        }
    }

    @Override
    public boolean take(int[] rows, int count) {
        findGroups(rows, count);
        for (Aggregation aggregation : aggregations) {
            aggregation.take(rows, count);
        }
        return true;
    }

    @Override
    public boolean hasRoom() {
        return groups.valueBytes() + stateBytes < KEPT_BYTES_MAX;
    }

    private void findGroups(int[] rows, int count) {
        Column[] values = new Column[keys.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = keys.get(i).compute(rows, count);
        }
        if (groupOf.length < rows.length) {
            groupOf = new int[rows.length];
        }
        // Without keys, every row stays in group 0.
        int looked = values.length == 0 ? Math.min(count, 1) : count;
        for (int i = 0; i < looked; i++) {
            groupOf[rows[i]] = groups.of(values, rows[i]);
        }
    }

    /// One aggregate over all groups.
    private final class Aggregation {
        private final ResolvedAggregate aggregate;
        private final @Nullable Kernel argument;
        private final boolean onlyCounts;
        private final List<Kernel> filter;
        private final List<PortableAccumulator> states = new ArrayList<>();
        private int[] counted = new int[0];

        Aggregation(Fragment.Call call, Functions functions, Kernels kernels) {
            AggregateFunction function =
                    (AggregateFunction)
                            Check.present(
                                    functions.byOid(call.aggregate()),
                                    "a fragment's aggregates exist");
            aggregate = new ResolvedAggregate(function, call.argumentTypes(), call.resultType());
            Check.that(call.arguments().size() <= 1, "portable aggregates have one argument");
            argument = call.arguments().isEmpty() ? null : kernels.of(call.arguments().getFirst());
            onlyCounts = ValueUses.onlyCounts(call.aggregate());
            Expr condition = call.filter();
            filter = condition == null ? List.of() : List.of(kernels.of(condition));
        }

        void take(int[] all, int allCount) {
            while (states.size() < groups.size()) {
                states.add((PortableAccumulator) aggregate.newAccumulator(PureContext.INSTANCE));
            }
            int[] rows = all;
            int count = allCount;
            if (!filter.isEmpty()) {
                counted = all.clone();
                rows = counted;
                count = Kernels.select(filter, rows, allCount);
            }
            if (argument == null) {
                for (int i = 0; i < count; i++) {
                    states.get(groupOf[rows[i]]).add(NO_ARGUMENTS);
                }
                return;
            }
            Column values = argument.compute(rows, count);
            if (values.isNumber() && values.type().kind() != TypeKind.BOOL) {
                addNumbers(values, rows, count);
            } else {
                for (int i = 0; i < count; i++) {
                    PortableAccumulator state = states.get(groupOf[rows[i]]);
                    Object before = state.keptValue();
                    state.add(
                            new Object[] {
                                onlyCounts ? values.getUnread(rows[i]) : values.get(rows[i])
                            });
                    Object after = state.keptValue();
                    if (before != after) {
                        stateBytes += ValueSize.estimate(after) - ValueSize.estimate(before);
                    }
                }
            }
        }

        private void addNumbers(Column values, int[] rows, int count) {
            for (int i = 0; i < count; i++) {
                int row = rows[i];
                if (!values.isNull(row)) {
                    states.get(groupOf[row]).addNumber(values.number(row));
                }
            }
        }
    }

    @Override
    public ByteSlice result(long rowsRead) {
        ByteWriter out = FragmentResult.begin(rowsRead, groups.keys(), groups.size());
        for (int group = 0; group < groups.size(); group++) {
            for (Aggregation aggregation : aggregations) {
                aggregation.states.get(group).writeState(out);
            }
        }
        return out.toSlice();
    }
}
