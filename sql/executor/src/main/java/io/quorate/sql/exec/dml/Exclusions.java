package io.quorate.sql.exec.dml;

import io.quorate.common.check.Check;
import io.quorate.sql.exclusion.Conflict;
import io.quorate.sql.exclusion.ExclusionChecker;
import io.quorate.sql.exclusion.ExclusionIndex;
import io.quorate.sql.exec.constraint.ConstraintChecks.Distinct;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.PlanNode;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Runs the queued checks of exclusion constraints.
final class Exclusions {
    private Exclusions() {}

    /// Removes them from the queue. Constraints go by oid, so that all writers lock in one order.
    static void check(Collection<Distinct> queued, Frame frame) {
        SortedMap<Long, List<Distinct>> byConstraint = new TreeMap<>();
        for (Distinct each : queued) {
            if (each.index().isExclusion()) {
                byConstraint
                        .computeIfAbsent(each.constraintOid(), _ -> new ArrayList<>())
                        .add(each);
            }
        }
        queued.removeIf(each -> each.index().isExclusion());
        byConstraint.values().forEach(checks -> checkConstraint(checks, frame));
    }

    private static void checkConstraint(List<Distinct> checks, Frame frame) {
        Distinct last = checks.getLast();
        PlanNode.ChangedTable table = last.table();
        List<@Nullable Object[]> rows = checks.stream().map(each -> rowOf(each, last)).toList();
        StatementAccess statement = frame.run().latest();
        frame.context().countIndexScans(table.rows().table(), last.index(), rows.size());
        new ExclusionChecker(statement)
                .check(
                        new ExclusionIndex(table.rows(), last.index()),
                        rows,
                        new Conflict.Display(
                                statement,
                                row -> new RowWriter(table, frame).compute(row, true),
                                Check.present(frame.context().system(), "a writer has a schema")
                                        .schema(),
                                frame.context().call().format()));
    }

    /// The row with the columns of another check's table. An index on an expression may have moved them since.
    private static @Nullable Object[] rowOf(Distinct check, Distinct like) {
        int[] from = check.table().rows().table().positionsOf(check.index());
        int[] to = like.table().rows().table().positionsOf(like.index());
        if (Arrays.equals(from, to)) {
            return check.row();
        }
        @Nullable Object[] row = new Object[like.row().length];
        for (int i = 0; i < from.length; i++) {
            row[to[i]] = check.row()[from[i]];
        }
        return row;
    }
}
