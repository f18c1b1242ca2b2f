package io.quorate.sql.exec.row;

import io.quorate.common.check.Check;
import io.quorate.sql.exec.runtime.CommonTable;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupedRuns;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/// Common tables: computed when first read, then read as often as need be.
public final class CommonOperators {
    private CommonOperators() {}

    public static final class WithOperator implements Operator {
        private final PlanNode.With node;
        private final Frame frame;
        private final Operator body;

        public WithOperator(PlanNode.With node, Frame frame) {
            this.node = node;
            this.frame = frame;
            this.body = frame.operator(node.body());
        }

        public Operator body() {
            return body;
        }

        @Override
        public void open() {
            for (PlanNode.CommonPlan table : node.tables()) {
                CommonTable.Key key = new CommonTable.Key(table.id());
                if (table.once()) {
                    frame.statement().kept(key, () -> new CommonTable(table, frame.statement()));
                } else {
                    frame.put(key, new CommonTable(table, frame));
                }
            }
            body.open();
        }

        /// Carries out the changes that nobody has read, the last first, as PostgreSQL does.
        public void finish() {
            for (PlanNode.CommonPlan table : node.tables().reversed()) {
                if (table.changes()
                        && frame.find(new CommonTable.Key(table.id()))
                                instanceof CommonTable common) {
                    common.complete();
                }
            }
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            return body.next();
        }

        @Override
        public void close() {
            body.close();
            for (PlanNode.CommonPlan table : node.tables()) {
                if (table.once()) {
                    continue;
                }
                CommonTable common = (CommonTable) frame.find(new CommonTable.Key(table.id()));
                if (common != null) {
                    common.close();
                }
                frame.remove(new CommonTable.Key(table.id()));
            }
        }
    }

    public static final class ScanOperator implements Operator {
        private final PlanNode.CommonScan node;
        private final Frame frame;
        private @Nullable RowSource rows;

        public ScanOperator(PlanNode.CommonScan node, Frame frame) {
            this.node = node;
            this.frame = frame;
        }

        @Override
        public void open() {
            rows =
                    switch (frame.find(new CommonTable.Key(node.id()))) {
                        case CommonTable table -> table.read();
                        case HeldRows workingTable -> workingTable.read();
                        case GroupedRuns.Matches matches -> matches.read();
                        case null, default ->
                                throw Check.unreachable("a common table is read inside its WITH");
                    };
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            return rows == null ? null : rows.next();
        }

        @Override
        public void close() {
            if (rows != null) {
                rows.close();
            }
            rows = null;
        }
    }
}
