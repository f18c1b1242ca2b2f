package io.quorate.sql.exec.scan;

import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Invocations;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the rows an index leads to.
public final class IndexScanOperator implements Operator {
    private final PlanNode.IndexScan node;
    private final Frame frame;
    private final RowDecoder decoder;
    private final LongValuePrefetch<KeyValue> prefetch;
    private int expectedRows;
    private final IndexReader reader;

    public IndexScanOperator(PlanNode.IndexScan node, Frame frame) {
        this.node = node;
        this.frame = frame;
        boolean indexOnly = node.isIndexOnly();
        this.decoder =
                new RowDecoder(
                        frame.run().valueLoads().neededOf(node),
                        node.table(),
                        indexOnly ? node.access().index() : null,
                        node.withKey(),
                        node.filter(),
                        frame);
        this.reader = new IndexReader(node.table(), node.access(), indexOnly, frame);
        prefetch = new LongValuePrefetch<>(decoder, frame.run().longValues());
    }

    @Override
    public void expect(int rows) {
        expectedRows = rows;
    }

    @Override
    public void cutOff(int slot, Predicate<@Nullable Object> isWanted) {
        decoder.cutOff(slot, isWanted);
    }

    @Override
    public void open() {
        Invocations series = frame.series();
        if (series != null) {
            series.stateOf(node, () -> new ScanPrefetcher(node, expectedRows > 0))
                    .beforeScan(frame, series, expectedRows);
        }
        if (node.access().kind() == IndexAccess.Kind.RANGES && reader.needsRows()) {
            reader.fetchOnly(decoder.entryTest(node.access().index()));
        }
        reader.start(Evaluator.NO_ROW, expectedRows);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        Supplier<@Nullable KeyValue> rows = reader::next;
        for (KeyValue found = prefetch.next(rows); found != null; found = prefetch.next(rows)) {
            IndexAccess.Recheck recheck = reader.recheck();
            @Nullable Object[] row =
                    recheck == null
                            ? decoder.decode(found)
                            : decoder.decode(found, recheck, Evaluator.NO_ROW);
            if (row != null) {
                return row;
            }
        }
        return null;
    }

    @Override
    public long skip(long rows) {
        if (node.access().recheck() != null || prefetch.hasReadAhead()) {
            return Operator.super.skip(rows);
        }
        if (node.filter() == null && node.access().kind() == IndexAccess.Kind.RANGES) {
            return reader.skipEntries(rows);
        }
        long skipped = 0;
        while (skipped < rows) {
            KeyValue found = reader.next();
            if (found == null) {
                break;
            }
            skipped += decoder.accepts(found) ? 1 : 0;
        }
        return skipped;
    }

    @Override
    public void close() {
        prefetch.clear();
        reader.close();
    }
}
