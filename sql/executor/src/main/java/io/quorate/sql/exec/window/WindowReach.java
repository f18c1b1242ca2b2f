package io.quorate.sql.exec.window;

import io.quorate.sql.algebra.WindowFrame;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.function.WindowFunction;
import io.quorate.sql.plan.PlanNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How far behind a row the calls of a window look. Their values can be computed from the start of a partition that
/// reaches so far.
///
/// @param peers whether they need all of the row's peers
record WindowReach(int rows, boolean peers) {
    /// Null if a call may need the whole partition.
    static @Nullable WindowReach of(
            List<PlanNode.FramedCall> calls, List<WindowBounds.Offsets> offsets, Frame frame) {
        long rows = 0;
        boolean peers = false;
        for (int i = 0; i < calls.size(); i++) {
            PlanNode.FramedCall call = calls.get(i);
            if (!call.call().looksNearby()) {
                return null;
            }
            WindowFunction.Kind kind = call.call().kind();
            WindowFrame definition = call.call().frame();
            if (kind == WindowFunction.Kind.LAG || kind == WindowFunction.Kind.LEAD) {
                Object distance =
                        call.arguments().size() < 2
                                ? (Object) 1L
                                : frame.evaluate(call.arguments().get(1), Evaluator.NO_ROW);
                long ahead = distance == null ? 0 : (Long) distance;
                rows = Math.max(rows, kind == WindowFunction.Kind.LEAD ? ahead : -ahead);
            } else if (!call.call().isRanking()) {
                peers |= definition.unit() != WindowFrame.Unit.ROWS;
                if (definition.end().kind() == WindowFrame.BoundKind.FOLLOWING
                        && offsets.get(i).end() instanceof Long ahead) {
                    rows = Math.max(rows, ahead);
                }
            }
        }
        return rows < Integer.MAX_VALUE ? new WindowReach((int) rows, peers) : null;
    }

    /// How many rows it takes at least to compute so many.
    long rowsFor(long computed) {
        return computed + rows + (peers ? 1 : 0);
    }

    /// How many rows can be computed from the start of a partition.
    int computable(WindowPartition start) {
        return Math.min(
                start.size() - rows, peers ? start.peersStart(start.size() - 1) : start.size());
    }
}
