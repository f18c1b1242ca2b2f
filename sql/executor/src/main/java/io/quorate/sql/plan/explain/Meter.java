package io.quorate.sql.plan.explain;

import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.plan.LateGroupedPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.txn.internal.Transaction.Effort;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Measures the steps of a plan for EXPLAIN ANALYZE: how often each was run, for how long, and what it
/// gave. Times contain those of the steps below.
public final class Meter {
    public static final class Count {
        private long runs;
        private long rows;
        private long nanosToFirstRow;
        private long nanos;
        private @Nullable Footprint footprint;

        public void addRun() {
            runs++;
        }

        public void addRow() {
            rows++;
        }

        public void addNanos(long more) {
            nanos += more;
        }

        public void addNanosToFirstRow(long more) {
            nanosToFirstRow += more;
        }

        /// Of several runs the most is kept.
        public void note(Footprint more) {
            footprint = footprint == null ? more : footprint.atLeast(more);
        }

        @Nullable Footprint footprint() {
            return footprint;
        }

        private @Nullable Effort effort;

        private List<String> restrictedBy = List.of();

        /// The columns by which joins left out rows.
        List<String> restrictedBy() {
            return restrictedBy;
        }

        private @Nullable StageEffort stages;

        /// What it took to spread it over the nodes; null for a step that was not.
        @Nullable StageEffort stages() {
            return stages;
        }

        /// Whether regions did it, whose clocks are not asked.
        private boolean isElsewhere;

        boolean isElsewhere() {
            return isElsewhere;
        }

        long runs() {
            return runs;
        }

        /// What regions were asked; null for a step that asked them nothing.
        @Nullable Effort effort() {
            return effort;
        }

        /// In each run, as all of these.
        double rows() {
            return (double) rows / Math.max(1, runs);
        }

        double millisToFirstRow() {
            return nanosToFirstRow / 1e6 / Math.max(1, runs);
        }

        double millis() {
            return nanos / 1e6 / Math.max(1, runs);
        }
    }

    /// What one run in stages took.
    ///
    /// @param attempts how often a task was begun: more than `tasks` where nodes were lost
    /// @param bytes that the tasks left for each other
    /// @param failure why it was done at the gateway after all; null where it was not
    public record StageEffort(
            int stages, int tasks, long attempts, long bytes, @Nullable String failure) {}

    private final LongSupplier clock;
    private final Map<PlanNode, Count> counts = new IdentityHashMap<>();
    private final Map<LateGroupedPlan, GroupedPlan> groupedPlans = new IdentityHashMap<>(0);
    private long keysRead;
    private boolean hasStages;

    /// @param clock in nanoseconds
    public Meter(LongSupplier clock) {
        this.clock = clock;
    }

    /// Rows and index entries that the regions read for the statement, except for its stages.
    public long keysRead() {
        return keysRead;
    }

    public long nowNanos() {
        return clock.getAsLong();
    }

    public boolean hasStages() {
        return hasStages;
    }

    public void addKeysRead(long keys) {
        keysRead += keys;
    }

    /// Of a step that never ran: all zero.
    public Count of(PlanNode node) {
        return counts.computeIfAbsent(node, _ -> new Count());
    }

    /// Notes that a subquery has switched to its plan for all rows.
    public void switched(LateGroupedPlan subquery, GroupedPlan plan) {
        groupedPlans.put(subquery, plan);
    }

    /// Returns the plan for all rows to which a subquery has switched; null if it has not.
    @Nullable GroupedPlan groupedPlanOf(LateGroupedPlan subquery) {
        return groupedPlans.get(subquery);
    }

    /// A step was carried out by regions.
    public void gathered(PlanNode.Gather gather, long rowsRead, long rowsGiven, Effort effort) {
        Count whole = of(gather);
        Effort before = whole.effort;
        whole.effort =
                before == null
                        ? effort
                        : new Effort(
                                Math.max(before.regions(), effort.regions()),
                                before.requests() + effort.requests(),
                                before.resultBytes() + effort.resultBytes());
        noteElsewhere(gather.scan(), rowsRead);
        if (gather.part() != gather.scan()) {
            noteElsewhere(gather.part(), rowsGiven);
        }
        if (gather.part() instanceof PlanNode.PartialAggregate) {
            // Is read by the step above without an operator between them.
            noteElsewhere(gather, rowsGiven);
        }
    }

    /// The gateway read the first rows of a pushed-down scan itself.
    ///
    /// @param continued whether the rest of the scan was counted as a run already
    public void probed(PlanNode.Gather gather, long rows, boolean continued) {
        for (PlanNode node = gather; !node.inputs().isEmpty(); ) {
            node = node.inputs().getFirst();
            Count count = of(node);
            count.isElsewhere = true;
            count.runs += continued ? 0 : 1;
            count.rows += rows;
        }
    }

    /// Regions left out rows that joins found no use for, by these columns.
    public void restricted(PlanNode.Gather gather, List<String> columns) {
        of(gather).restrictedBy = columns;
    }

    /// A part of the plan was spread over the nodes, or that was tried.
    public void staged(PlanNode.Staged part, StageEffort effort) {
        of(part).stages = effort;
        if (effort.failure() == null) {
            markElsewhere(part.input());
            hasStages = true;
        }
    }

    private void markElsewhere(PlanNode node) {
        of(node).isElsewhere = true;
        node.inputs().forEach(this::markElsewhere);
    }

    /// A step gave rows on other nodes.
    public void noteElsewhere(PlanNode node, long rows) {
        Count count = of(node);
        count.isElsewhere = true;
        count.runs++;
        count.rows += rows;
    }
}
