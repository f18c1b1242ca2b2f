package io.quorate.sql.exec.scan;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.TermCondition;
import io.quorate.sql.row.TableRows;

/// Counts scans as PostgreSQL does: one for each key or range that is looked up, however many requests that takes.
public final class ScanCounts {
    private ScanCounts() {}

    /// Counts a scan of a whole table, or of one range of an index.
    public static void ofScan(PlanNode.Scan scan, Frame frame) {
        TableDescriptor table = scan.table().table();
        switch (scan) {
            case PlanNode.TableScan _ ->
                    frame.context().count(table, UsageCounter.Kind.SEQUENTIAL_SCANS);
            case PlanNode.IndexScan indexed ->
                    frame.context().countIndexScans(table, indexed.access().index(), 1);
        }
    }

    /// Counts ranges of an index. A range that is read in all buckets of a hash-sharded index counts once.
    public static void ofRanges(
            TableRows rows, IndexAccess access, IndexDescriptor index, int ranges, Frame frame) {
        int buckets = 1;
        for (IndexAccess.Span span : access.spans()) {
            if (span.index().oid() == index.oid()) {
                buckets = Math.max(buckets, span.buckets());
            }
        }
        frame.context().countIndexScans(rows.table(), index, Math.ceilDiv(ranges, buckets));
    }

    /// Counts a search of inverted indexes, once for each.
    static void ofSearch(TableRows rows, TermCondition<Scalar> search, Frame frame) {
        search.matches()
                .map(TermCondition.Match::index)
                .distinct()
                .forEach(index -> frame.context().countIndexScans(rows.table(), index, 1));
    }
}
