package io.quorate.sql.exec.scan;

import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Invocations;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import org.jspecify.annotations.Nullable;

/// Reads the rows an index leads to.
public final class IndexScanOperator implements Operator {
    private final PlanNode.IndexScan node;
    private final Frame frame;
    private final @Nullable Evaluator filter;
    private int expectedRows;
    private final IndexReader reader;
    private final boolean indexOnly;

    public IndexScanOperator(PlanNode.IndexScan node, Frame frame) {
        this.node = node;
        this.frame = frame;
        this.filter = frame.optionalEvaluator(node.filter());
        this.indexOnly = node.isIndexOnly();
        this.reader = new IndexReader(node.table(), node.access(), indexOnly, frame);
    }

    @Override
    public void expect(int rows) {
        expectedRows = rows;
    }

    @Override
    public void open() {
        Invocations series = frame.series();
        if (series != null) {
            series.stateOf(node, () -> new ScanPrefetcher(node, expectedRows > 0))
                    .beforeScan(frame, series, expectedRows);
        }
        reader.start(Evaluator.NO_ROW, expectedRows);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        for (KeyValue found = reader.next(); found != null; found = reader.next()) {
            IndexAccess.Recheck recheck = reader.recheck();
            @Nullable Object[] row =
                    recheck == null
                            ? decode(found)
                            : TableScanOperator.decode(recheck.rows(), node.withKey(), found);
            if ((recheck == null || frame.passes(recheck.condition(), row))
                    && (filter == null || filter.holds(frame, row))) {
                return row;
            }
        }
        return null;
    }

    private @Nullable Object[] decode(KeyValue found) {
        return indexOnly
                ? node.table().decodeEntry(node.access().index(), found.key(), found.value())
                : TableScanOperator.decode(node.table(), node.withKey(), found);
    }

    @Override
    public void close() {
        reader.close();
    }
}
