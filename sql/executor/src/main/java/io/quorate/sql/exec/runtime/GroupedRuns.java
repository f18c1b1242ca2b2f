package io.quorate.sql.exec.runtime;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs the invocations of a correlated subquery that has a [GroupedPlan].
///
/// How many arguments a subquery will see is often not known before the last one. So it runs for
/// single arguments until that has cost as much as all would, and then computes those. That is at
/// most twice the work of the better way (the ski rental problem).
public final class GroupedRuns implements Frame.Resource {
    /// The matches of one invocation's keys, as a common table.
    public record Matches(List<@Nullable Object[]> rows) {}

    private static final long LIST_BYTES = 48;

    /// The SQLSTATE classes of errors that a row's values can cause: besides data exceptions, those
    /// of domains, of names that are looked up, and of routines.
    private static final Set<String> VALUE_ERROR_CLASSES =
            Set.of("0A", "20", "21", "22", "23", "2F", "39", "3D", "3F", "42", "54", "P0");

    private final PlanNode single;
    private final GroupedPlan grouped;
    private final Frame home;
    private final SqlType[] types;
    private final Account account;
    private @Nullable Map<GroupKey, List<@Nullable Object[]>> matches;

    /// Whether all further invocations run in the same way.
    private boolean isDecided;

    private long runs;
    private long keysRead;

    /// Identifies the runs in a frame without hashing the plan.
    private record Key(GroupedPlan grouped) {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(@Nullable Object other) {
            return other instanceof Key that && grouped == that.grouped;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(grouped);
        }
    }

    /// @param home has the common tables that the subquery reads
    private GroupedRuns(PlanNode single, GroupedPlan grouped, Frame home) {
        this.single = single;
        this.grouped = grouped;
        this.home = home;
        types = GroupKey.types(grouped.keyTypes());
        account = home.run().workspace().spillable();
        // SERIALIZABLE would conflict with every writer of the tables.
        isDecided = grouped.replacesSearch() && home.context().statement().validatesReads();
    }

    /// Returns the operator that computes the subquery for the arguments of an invocation.
    ///
    /// @param single the plan for one set of arguments
    /// @param grouped null if the subquery has no other plan
    public static Operator operator(
            PlanNode single, @Nullable GroupedPlan grouped, Frame invocation) {
        if (grouped == null) {
            return invocation.operator(single);
        }
        Frame home =
                invocation.innermostWith(
                        grouped.outerTables().stream().map(CommonTable.Key::new).toList());
        return home.kept(new Key(grouped), () -> new GroupedRuns(single, grouped, home))
                .next(invocation);
    }

    private Operator next(Frame invocation) {
        if (!isDecided
                && (runs++ >= grouped.worthwhileRuns() || keysRead >= grouped.worthwhileKeys())
                && mayDrainOuterTables()) {
            isDecided = true;
            matches = tryCompute();
        }
        GroupKey key = matches == null ? null : keyOf(invocation);
        if (matches == null || key == null) {
            Operator operator = invocation.operator(single);
            return isDecided ? operator : new Counted(operator);
        }
        List<@Nullable Object[]> found = matches.get(key);
        invocation.put(
                new CommonTable.Key(GroupedPlan.MATCHES),
                new Matches(found == null ? withoutRows(invocation) : found));
        return invocation.operator(grouped.rest());
    }

    /// Whether the WITH queries around the subquery may be read further than single runs read them.
    private boolean mayDrainOuterTables() {
        return grouped.outerTables().stream()
                .map(id -> home.find(new CommonTable.Key(id)))
                .noneMatch(found -> found instanceof CommonTable table && !table.mayBeDrained());
    }

    /// Returns null if a key cannot be computed. Another condition may protect it in a single run.
    private @Nullable GroupKey keyOf(Frame invocation) {
        try {
            Evaluator[] keys = invocation.evaluators(grouped.keys());
            return new GroupKey(types, Evaluator.all(keys, invocation, Evaluator.NO_ROW));
        } catch (QuorateException failure) {
            requireErrorOfValues(failure);
            return null;
        }
    }

    private List<@Nullable Object[]> withoutRows(Frame invocation) {
        if (grouped.calls().isEmpty()) {
            return List.of();
        }
        return Collections.singletonList(
                grouped.calls().stream()
                        .map(call -> call.resolved().newAccumulator(invocation.call()).result())
                        .toArray());
    }

    /// Returns null if the matches do not fit in memory, or if one of them cannot be computed, which
    /// the subquery may never ask for.
    private @Nullable Map<GroupKey, List<@Nullable Object[]>> tryCompute() {
        Map<GroupKey, List<@Nullable Object[]>> all = new HashMap<>();
        Frame frame = home.invoke(Evaluator.NO_ROW);
        Operator operator = frame.operator(grouped.plan());
        try {
            operator.open();
            @Nullable Object[] row = operator.next();
            while (row != null && tryAdd(row, all)) {
                Cancellation.step();
                row = operator.next();
            }
            if (row == null) {
                return all;
            }
        } catch (QuorateException failure) {
            requireErrorOfValues(failure);
        } finally {
            operator.close();
            frame.close();
        }
        account.close();
        return null;
    }

    private boolean tryAdd(@Nullable Object[] row, Map<GroupKey, List<@Nullable Object[]>> all) {
        GroupKey key = new GroupKey(types, Arrays.copyOf(row, types.length));
        if (GroupKey.hasNull(key.values())) {
            return true; // NULL equals nothing
        }
        @Nullable Object[] columns = Arrays.copyOfRange(row, types.length, row.length);
        List<@Nullable Object[]> rows = all.computeIfAbsent(key, _ -> new ArrayList<>(1));
        long keyBytes = rows.isEmpty() ? HeapSize.MAP_ENTRY + key.heapBytes() + LIST_BYTES : 0;
        rows.add(columns);
        return account.tryTake(keyBytes + HeapSize.REFERENCE + HeapSize.of(columns));
    }

    private static void requireErrorOfValues(QuorateException failure) {
        if (!VALUE_ERROR_CLASSES.contains(failure.code().sqlState().substring(0, 2))) {
            throw failure;
        }
    }

    @Override
    public void close() {
        account.close();
    }

    /// Counts the keys that a single run reads.
    private final class Counted implements Operator {
        private final Operator run;
        private final Trace trace = Trace.current();
        private final long keysBefore = trace.keysRead();

        Counted(Operator run) {
            this.run = run;
        }

        @Override
        public void expect(int rows) {
            run.expect(rows);
        }

        @Override
        public void open() {
            run.open();
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            return run.next();
        }

        @Override
        public void close() {
            run.close();
            keysRead += trace.keysRead() - keysBefore;
        }
    }
}
