package io.quorate.sql.exec.runtime;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/// Runs the invocations of a correlated subquery that has a [GroupedPlan].
///
/// How many arguments a subquery will see is often not known before the last one. So it runs for
/// single arguments until that has cost as much as all would, and then computes those. That is at
/// most twice the work of the better way (the ski rental problem).
public final class GroupedRuns implements Frame.Resource {
    /// The matches of one invocation's keys, as a common table.
    public interface Matches {
        RowSource read();
    }

    private final PlanNode single;
    private final GroupedPlan grouped;
    private final Frame home;
    private final SqlType[] types;
    private @Nullable MatchTable matches;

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
        return home.keptWhileValid(
                        new Key(grouped), invocation, () -> new GroupedRuns(single, grouped, home))
                .next(invocation);
    }

    private Operator next(Frame invocation) {
        if (!isDecided
                && (runs++ >= grouped.worthwhileRuns() || keysRead >= grouped.worthwhileKeys())
                && tryCompleteOuterTables()) {
            isDecided = true;
            matches = tryCompute();
        }
        MatchTable table = matches;
        GroupKey key = table == null ? null : keyOf(invocation);
        if (table == null || key == null) {
            Operator operator = invocation.operator(single);
            return isDecided ? operator : new Counted(operator);
        }
        Matches found =
                grouped.calls().isEmpty()
                        ? () -> table.read(key)
                        : () -> aggregates(table.read(key), invocation);
        invocation.put(new CommonTable.Key(GroupedPlan.MATCHES), found);
        return invocation.operator(grouped.rest());
    }

    /// Completes the WITH queries around the subquery, which the plan for all rows reads whole.
    /// Returns false if one stays incomplete.
    private boolean tryCompleteOuterTables() {
        try {
            return grouped.outerTables().stream()
                    .map(id -> home.find(new CommonTable.Key(id)))
                    .noneMatch(found -> found instanceof CommonTable table && !table.tryComplete());
        } catch (QuorateException failure) {
            // The table raises the error again if a single run reads that far.
            requireErrorOfValues(failure);
            isDecided = true;
            return false;
        }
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

    /// Returns the one match of a key, or else the aggregates of no rows.
    private RowSource aggregates(RowSource found, Frame invocation) {
        try (found) {
            @Nullable Object[] row = found.next();
            return new HeldRows.ListSource(
                    Collections.singletonList(row != null ? row : withoutRows(invocation)));
        }
    }

    private @Nullable Object[] withoutRows(Frame invocation) {
        return grouped.calls().stream()
                .map(call -> call.resolved().newAccumulator(invocation.call()).result())
                .toArray();
    }

    /// Returns null if one of the matches cannot be computed, which the subquery may never ask for, or
    /// if they find no room.
    private @Nullable MatchTable tryCompute() {
        MatchTable all = new MatchTable(types, home.run().workspace());
        try {
            fill(all);
            all.finish();
            return all;
        } catch (QuorateException failure) {
            all.close();
            requireErrorOfValues(failure);
            return null;
        }
    }

    private void fill(MatchTable all) {
        Frame frame = home.invoke(Evaluator.NO_ROW);
        Operator operator = frame.operator(grouped.plan());
        try {
            operator.open();
            for (@Nullable Object[] row = operator.next(); row != null; row = operator.next()) {
                Cancellation.step();
                all.add(row);
            }
        } finally {
            operator.close();
            frame.close();
        }
    }

    private static void requireErrorOfValues(QuorateException failure) {
        if (!failure.code().mayDependOnRows()) {
            throw failure;
        }
    }

    @Override
    public void close() {
        if (matches != null) {
            matches.close();
        }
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
