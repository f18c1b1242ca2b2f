package io.quorate.sql.exec.scan;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.Stages;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.Fragment;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.NeededValues;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives the rows that other nodes made of a part of the plan. Where they cannot, it is carried out here
/// from its beginning, and meets the right error, if there is one.
public final class StagedOperator implements Operator {
    private final PlanNode.Staged node;
    private final Frame frame;
    private @Nullable RowSource rows;
    private @Nullable Operator instead;

    public StagedOperator(PlanNode.Staged node, Frame frame) {
        this.node = node;
        this.frame = frame;
    }

    @Override
    public void open() {
        ExecutionContext context = frame.context();
        Stages stages = context.stages();
        // The other nodes do not know what the transaction wrote.
        if (stages != null
                && !context.transaction().hasWrites()
                && !readsOnlyReferenceTables(node.input())) {
            Gateway gateway = new Gateway();
            rows = stages.run(node, gateway, context);
            if (rows != null) {
                gateway.scans.forEach(scan -> ScanCounts.ofScan(scan, frame));
            }
        }
        if (rows == null) {
            instead = frame.operator(node.input());
            instead.open();
        }
    }

    private static boolean readsOnlyReferenceTables(PlanNode step) {
        return switch (step) {
            case PlanNode.Gather gather -> readsOnlyReferenceTables(gather.scan());
            case PlanNode.Scan scan -> scan.table().table().isReference();
            default -> step.inputs().stream().allMatch(StagedOperator::readsOnlyReferenceTables);
        };
    }

    private final class Gateway implements Stages.Gateway {
        /// Those that tasks perform.
        private final List<PlanNode.Scan> scans = new ArrayList<>();

        @Override
        public @Nullable Fragment fragment(PlanNode.Gather gather) {
            scans.add(gather.scan());
            Fragment fragment = Gathering.fragment(gather, frame);
            return fragment == null ? null : Gathering.withNeeded(fragment, gather, frame);
        }

        @Override
        public LongValueReader longValues() {
            return frame.run().longValues();
        }

        @Override
        public boolean isPruned(PlanNode.Gather gather) {
            return !frame.admits(gather.scan().guard(), Evaluator.NO_ROW);
        }

        @Override
        public RowSource rows(PlanNode step) {
            Operator own = frame.operator(step);
            Operator operator =
                    Gathering.sendsReferences(frame)
                            ? own
                            : new ValueLoadOperator(own, step, NeededValues.ALL, frame);
            operator.open();
            return new RowSource() {
                @Override
                public @Nullable Object @Nullable [] next() {
                    return operator.next();
                }

                @Override
                public void close() {
                    operator.close();
                }
            };
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        Cancellation.step();
        return instead != null ? instead.next() : rows == null ? null : rows.next();
    }

    @Override
    public void close() {
        if (instead != null) {
            instead.close();
            instead = null;
        }
        if (rows != null) {
            rows.close();
            rows = null;
        }
    }
}
