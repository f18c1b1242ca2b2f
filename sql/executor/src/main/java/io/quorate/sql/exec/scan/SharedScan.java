package io.quorate.sql.exec.scan;

import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs a scan once for many invocations of its plan. Their keys and ranges share requests, and one that several of them
/// need, such as the whole table, is read once.
public final class SharedScan {
    private SharedScan() {}

    /// Passes on the stored rows that any of the invocations would read, without applying the scan's filter.
    ///
    /// @param scan compares columns with its arguments for equality only, so that two ranges are the same or disjoint
    /// @param visitor returns false to stop
    /// @return whether all rows were read
    public static boolean read(
            PlanNode.Scan scan, List<Frame> invocations, Predicate<KeyValue> visitor) {
        return switch (scan) {
            case PlanNode.TableScan whole -> readTable(whole, invocations, visitor);
            case PlanNode.IndexScan indexed -> readIndex(indexed, invocations, visitor);
        };
    }

    private static boolean readTable(
            PlanNode.TableScan scan, List<Frame> invocations, Predicate<KeyValue> visitor) {
        if (invocations.stream().noneMatch(each -> each.admits(scan.guard(), Evaluator.NO_ROW))) {
            return true;
        }
        Frame frame = invocations.getFirst();
        ScanCounts.ofScan(scan, frame);
        try (RowCursor rows =
                frame.context().statement().scan(TableScanOperator.rangeOf(scan), false, 0)) {
            return drain(rows::next, visitor);
        }
    }

    private static boolean readIndex(
            PlanNode.IndexScan scan, List<Frame> invocations, Predicate<KeyValue> visitor) {
        IndexAccess access = scan.access();
        boolean isOrdered = access.isPoint() || access.kind() == IndexAccess.Kind.RANGES;
        // Searches of an inverted index cannot be combined.
        for (Frame frame : isOrdered ? invocations.subList(0, 1) : invocations) {
            IndexReader reader = new IndexReader(scan.table(), access, false, frame);
            try {
                if (isOrdered) {
                    reader.startAll(invocations);
                } else {
                    reader.start(Evaluator.NO_ROW, 0);
                }
                if (!drain(reader::next, visitor)) {
                    return false;
                }
            } finally {
                reader.close();
            }
        }
        return true;
    }

    private static boolean drain(Supplier<@Nullable KeyValue> rows, Predicate<KeyValue> visitor) {
        for (KeyValue row = rows.get(); row != null; row = rows.get()) {
            Cancellation.step();
            if (!visitor.test(row)) {
                return false;
            }
        }
        return true;
    }
}
