package io.quorate.sql.exec.runtime;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.plan.LateGroupedPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.type.SqlType;
import java.util.Collections;
import org.jspecify.annotations.Nullable;

/// Runs the invocations of a correlated subquery that can have a [GroupedPlan].
///
/// How many arguments a subquery will see is often not known before the last one. So it runs for
/// single arguments until that has cost as much as all would, and then computes those. That is at
/// most twice the work of the better way (the ski rental problem). Planning is such a cost too.
///
/// One argument may have more matches than an index needs to read for it. So the matches are used
/// only while they have cost no more than single runs would have.
public final class GroupedRuns implements Frame.Resource {
    /// What making the plan for all rows costs, in rows read.
    private static final double PLANNING_COST = 1_000;

    /// The keys of each single run that do not count towards the switch. A run that finds its rows
    /// by an index reads about as many, with those that are prefetched.
    private static final long FREE_KEYS = 16;

    /// The matches of one invocation's keys, as a common table.
    public interface Matches {
        RowSource read();
    }

    /// The invocations that have run in one way, and the keys or matches that they have read.
    private static final class Work {
        private long runs;
        private long reads;
    }

    /// The result of the plan for all rows.
    private record Computed(GroupedPlan plan, SqlType[] types, MatchTable matches) {}

    private final PlanNode single;
    private final GroupedSubquery subquery;
    private final LateGroupedPlan late;
    private final Frame home;
    private final Work singly = new Work();
    private final Work fromMatches = new Work();
    private @Nullable Computed computed;

    /// Whether the plan for all rows has run, or never will.
    private boolean isDecided;

    /// @param home has the common tables that the subquery reads
    private GroupedRuns(PlanNode single, GroupedSubquery subquery, Frame home) {
        this.single = single;
        this.subquery = subquery;
        this.home = home;
        late = subquery.late();

        // SERIALIZABLE would conflict with every writer of the tables.
        isDecided = late.replacesSearch() && home.context().statement().validatesReads();
    }

    /// Returns the operator that computes the subquery for the arguments of an invocation.
    ///
    /// @param single the plan for one set of arguments
    /// @param late null if the subquery has no other plan
    public static Operator operator(
            PlanNode single, @Nullable LateGroupedPlan late, Frame invocation) {
        if (late == null) {
            return invocation.operator(single);
        }
        GroupedSubquery subquery = invocation.run().evaluators().of(late);
        Frame home = invocation.innermostWith(subquery.outerTables());
        return home.keptWhileValid(
                        subquery, invocation, () -> new GroupedRuns(single, subquery, home))
                .next(invocation);
    }

    private Operator next(Frame invocation) {
        if (!isDecided && hasSpent(PLANNING_COST, PLANNING_COST)) {
            trySwitch();
        }
        Computed all = computed;
        GroupKey key = all == null || !matchesPay() ? null : keyOf(all, invocation);
        if (all == null || key == null) {
            return new Counted(invocation.operator(single), singly);
        }
        Matches found =
                all.plan().calls().isEmpty()
                        ? () -> counted(all.matches().read(key))
                        : () -> aggregates(all.plan(), all.matches().read(key), invocation);
        invocation.put(new CommonTable.Key(GroupedPlan.MATCHES), found);
        return new Counted(invocation.operator(all.plan().rest()), fromMatches);
    }

    /// Whether the single runs have reached an estimated cost or a count of keys.
    private boolean hasSpent(double cost, double keys) {
        return (late.runCost() > 0 && singly.runs * late.runCost() >= cost)
                || singly.reads - singly.runs * FREE_KEYS >= keys;
    }

    /// Whether the runs from matches have read no more than single runs would have for all
    /// invocations so far.
    private boolean matchesPay() {
        double keysOfRun = Math.max(late.runKeys(), (double) singly.reads / singly.runs);
        return fromMatches.reads <= keysOfRun * (singly.runs + fromMatches.runs);
    }

    /// Computes the matches of all arguments, if the single runs have cost as much. After an error
    /// that other rows could have avoided, all runs stay single. They raise it again if they reach
    /// it.
    private void trySwitch() {
        try {
            GroupedPlan plan = subquery.planFor(home);
            // Within half a run, the next single run would exceed the cost.
            if (hasSpent(plan.cost() - late.runCost() / 2, plan.keysRead() / 2)
                    && tryCompleteOuterTables()) {
                isDecided = true;
                computed = compute(plan);
            }
        } catch (QuorateException failure) {
            requireErrorOfValues(failure);
            isDecided = true;
        }
    }

    /// Completes the WITH queries around the subquery, which the plan for all rows reads whole.
    /// Returns false if one stays incomplete.
    private boolean tryCompleteOuterTables() {
        return subquery.outerTables().stream()
                .map(home::find)
                .noneMatch(found -> found instanceof CommonTable table && !table.tryComplete());
    }

    /// Returns null if a key cannot be computed. Another condition may protect it in a single run.
    private static @Nullable GroupKey keyOf(Computed all, Frame invocation) {
        try {
            Evaluator[] keys = invocation.evaluators(all.plan().keys());
            return new GroupKey(all.types(), Evaluator.all(keys, invocation, Evaluator.NO_ROW));
        } catch (QuorateException failure) {
            requireErrorOfValues(failure);
            return null;
        }
    }

    /// Counts the matches that a run reads in place of a search. A scan would read them all too.
    private RowSource counted(RowSource found) {
        if (!late.replacesSearch()) {
            return found;
        }
        return new RowSource() {
            @Override
            public @Nullable Object @Nullable [] next() {
                fromMatches.reads++;
                return found.next();
            }

            @Override
            public void close() {
                found.close();
            }
        };
    }

    /// Returns the one match of a key, or else the aggregates of no rows.
    private static RowSource aggregates(GroupedPlan plan, RowSource found, Frame invocation) {
        try (found) {
            @Nullable Object[] row = found.next();
            return new HeldRows.ListSource(
                    Collections.singletonList(row != null ? row : withoutRows(plan, invocation)));
        }
    }

    private static @Nullable Object[] withoutRows(GroupedPlan plan, Frame invocation) {
        return plan.calls().stream()
                .map(call -> call.resolved().newAccumulator(invocation.call()).result())
                .toArray();
    }

    private Computed compute(GroupedPlan plan) {
        Meter meter = home.context().meter();
        if (meter != null) {
            meter.switched(late, plan);
        }
        SqlType[] types = GroupKey.types(plan.keyTypes());
        MatchTable all = new MatchTable(types, home.run().workspace());
        try {
            fill(all, plan);
            all.finish();
            return new Computed(plan, types, all);
        } catch (QuorateException failure) {
            all.close();
            throw failure;
        }
    }

    private void fill(MatchTable all, GroupedPlan plan) {
        Frame frame = home.invoke(Evaluator.NO_ROW);
        Operator operator = frame.operator(plan.plan());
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
        if (computed != null) {
            computed.matches().close();
        }
    }

    /// Counts a run and its keys, without those that its caller reads between two rows.
    private static final class Counted implements Operator {
        private final Operator run;
        private final Work work;

        Counted(Operator run, Work work) {
            this.run = run;
            this.work = work;
            work.runs++;
        }

        @Override
        public void expect(int rows) {
            run.expect(rows);
        }

        @Override
        public void open() {
            long before = keysRead();
            run.open();
            work.reads += keysRead() - before;
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            long before = keysRead();
            @Nullable Object[] row = run.next();
            work.reads += keysRead() - before;
            return row;
        }

        @Override
        public void close() {
            long before = keysRead();
            run.close();
            work.reads += keysRead() - before;
        }

        private static long keysRead() {
            return Trace.current().keysRead();
        }
    }
}
