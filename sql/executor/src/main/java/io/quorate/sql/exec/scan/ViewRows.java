package io.quorate.sql.exec.scan;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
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

    private SystemView.@Nullable Search search;

    /// Null unless the scan searches for values, as opposed to patterns.
    private @Nullable ViewIndex index;

    ViewRows(PlanNode.ViewScan node, Frame frame) {
        this.node = node;
        this.frame = frame;
        workspace = frame.context().workspace();
    }

    /// The caller still has to apply [#hasWantedKey] and the whole filter.
    Iterator<@Nullable Object[]> open() {
        search = node.search() == null ? null : ViewSearches.evaluate(node.search(), frame);
        SystemView.SystemContext context =
                Check.present(frame.context().system(), "a session reads the view");
        index = null;
        if (search != null && node.search() != null && !node.search().form().isPattern()) {
            index = ViewIndex.of(node.view(), search, frame);
            Iterable<@Nullable Object[]> found = index.find(node.view(), search, context);
            if (found != null) {
                return found.iterator();
            }
        }
        node.view().rows().produce(context, this);
        return rows.iterator();
    }

    @Override
    public SystemView.@Nullable Search search() {
        return search;
    }

    /// False if the scan searches for some values of a key, and the row has none of them. Counts the row as visited.
    boolean hasWantedKey(@Nullable Object[] row) {
        if (search == null || index == null) {
            return true;
        }
        index.noteVisit();
        return search.values().contains(row[search.key().column()]);
    }

    @Override
    public void add(@Nullable Object[] row) {
        if (!hasWantedKey(row)) {
            return;
        }
        for (Scalar condition : node.columnConditions()) {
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
        return !node.columnConditions().isEmpty();
    }

    @Override
    public boolean admits(int column, @Nullable Object value) {
        @Nullable Object[] row = new Object[column + 1];
        row[column] = value;
        return node.columnConditions().stream()
                .noneMatch(each -> Exprs.slots(each.expr()).get(column) && excludes(each, row));
    }

    private boolean excludes(Scalar condition, @Nullable Object[] row) {
        try {
            return !frame.passes(condition, row);
        } catch (QuorateException _) {
            Cancellation.check();
            // The whole filter raises the error again if it reaches this row and condition.
            return false;
        }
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
