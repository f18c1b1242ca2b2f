package io.quorate.sql.exec.scan;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.exec.expression.ExpressionCompiler;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.plan.PlanNode;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The computed rows of a system view during one scan: a copy that the node's sessions share, or else the rows that pass the scan's
/// conditions on single columns. Those are query memory, and can spill.
final class ViewRows implements SystemView.Scan {
    private final PlanNode.ViewScan node;
    private final Frame frame;
    private final Workspace workspace;
    private Iterable<@Nullable Object[]> rows = List.of();
    private @Nullable HeldRows held;
    private @Nullable Runnable releaseShared;
    private final Runnable closer = this::close;

    /// Compiled when first needed, since a shared copy needs none.
    private @Nullable List<Condition> conditions;

    private record Condition(int column, Evaluator test) {}

    ViewRows(PlanNode.ViewScan node, Frame frame) {
        this.node = node;
        this.frame = frame;
        workspace = frame.context().workspace();
    }

    /// The caller still has to apply the whole filter.
    Iterator<@Nullable Object[]> open() {
        node.view()
                .rows()
                .produce(Check.present(frame.context().system(), "a session reads the view"), this);
        return rows.iterator();
    }

    @Override
    public void add(@Nullable Object[] row) {
        for (Condition condition : conditions()) {
            if (excludes(condition, row)) {
                return;
            }
        }
        if (held == null) {
            held = workspace.holdRows();
            rows = held;
        }
        held.add(row);
    }

    @Override
    public void share(Iterable<@Nullable Object[]> shared, Runnable release) {
        rows = shared;
        releaseShared = release;
        workspace.onClose(closer);
    }

    @Override
    public boolean hasConditions() {
        return !conditions().isEmpty();
    }

    @Override
    public boolean admits(int column, @Nullable Object value) {
        @Nullable Object[] row = new Object[column + 1];
        row[column] = value;
        return conditions().stream()
                .noneMatch(each -> each.column() == column && excludes(each, row));
    }

    private boolean excludes(Condition condition, @Nullable Object[] row) {
        try {
            return !Boolean.TRUE.equals(condition.test().evaluate(frame, row));
        } catch (QuorateException _) {
            Cancellation.check();
            // The whole filter raises the error again if it reaches this row and condition.
            return false;
        }
    }

    private List<Condition> conditions() {
        if (conditions == null) {
            List<Expr> conjuncts =
                    node.filter() == null ? List.of() : Exprs.conjuncts(node.filter().expr());
            conditions =
                    conjuncts.stream()
                            .takeWhile(each -> !Exprs.isVolatile(each))
                            .filter(each ->
                                    !Exprs.containsSubquery(each)
                                            && !Exprs.callsRoutine(each)
                                            && Exprs.slots(each).cardinality() == 1)
                            .map(each ->
                                    new Condition(
                                            Exprs.slots(each).nextSetBit(0),
                                            ExpressionCompiler.evaluatorOf(each)))
                            .toList();
        }
        return conditions;
    }

    /// May be called again.
    void close() {
        rows = List.of();
        if (held != null) {
            held.close();
            held = null;
        }
        if (releaseShared != null) {
            releaseShared.run();
            releaseShared = null;
            workspace.cancelOnClose(closer);
        }
    }
}
