package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.nearest.CandidateSearch;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.SearchEffort;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.VectorEntries;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.embedding.Distance;
import io.quorate.txn.api.Transaction.RowCursor;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Returns all rows of a table that pass a filter, in approximate order of their distance from a
/// vector.
///
/// It reads the rows of the index's candidates, and returns them by their exact distances.
/// Whenever too few are left, it searches deeper. Once the index or the memory is exhausted, it
/// scans the table and sorts the remaining rows, which includes those without a distance.
public final class VectorScanOperator implements Operator {
    /// The n-th row is returned once this many times n have passed the filter, so that exact distances can correct the estimates.
    private static final double RERANKED_PER_ROW = 1.5;

    private static final int DEPTH_GROWTH = 4;
    private static final int SEEN_KEY_BYTES = 96;

    private final PlanNode.IndexScan node;
    private final IndexAccess.Nearest nearest;
    private final Frame frame;
    private final RowDecoder decoder;
    private final Distance distance;

    /// Orders rows by the distance that is appended to them.
    private final RowOrder order;

    private final PriorityQueue<@Nullable Object[]> ranked;
    private final Set<ByteSlice> seen = new HashSet<>();
    private final Account memory;
    private @Nullable Object query;
    private @Nullable CandidateSearch search;
    private @Nullable Sorter sorter;
    private @Nullable RowSource remaining;
    private boolean isPruned;
    private boolean hasAllCandidates;
    private int expectedRows = 1;
    private long returnedRows;
    private double depth;

    public VectorScanOperator(PlanNode.IndexScan node, Frame frame) {
        this.node = node;
        this.frame = frame;
        nearest = Check.present(node.access().nearest(), "the scan is of a vector index");
        decoder = new RowDecoder(node.table(), null, node.withKey(), node.filter(), frame);
        distance = VectorEntries.orderingOf(node.access().index()).distance();
        order = new RowOrder(List.of(new SortKey(decoder.width(), SqlType.FLOAT8, false, false)));
        ranked = new PriorityQueue<>(order);
        memory = frame.run().workspace().spillable();
    }

    @Override
    public void expect(int rows) {
        expectedRows = rows;
    }

    @Override
    public void open() {
        isPruned = !frame.admits(node.guard(), Evaluator.NO_ROW);
        if (isPruned) {
            return;
        }
        ExecutionContext context = frame.context();
        IndexDescriptor index = node.access().index();
        context.countIndexScans(node.table().table(), index, 1);
        depth = Math.max(SearchEffort.DEPTH_MIN, expectedRows / nearest.selectivity());
        query = frame.evaluate(nearest.query(), Evaluator.NO_ROW);
        if (query != null) {
            search =
                    CandidateSearch.start(
                            context.statement(),
                            node.table().table(),
                            index,
                            query,
                            SearchEffort.of(index, frame.call()),
                            frame.run().workspace().vectorCache());
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (isPruned) {
            return null;
        }
        while (remaining == null && !hasEnoughRows()) {
            if (!searchDeeper()) {
                remaining = sortRemaining();
            }
        }
        returnedRows++;
        @Nullable Object[] row = remaining == null ? ranked.remove() : remaining.next();
        return row == null ? null : Arrays.copyOf(row, decoder.width());
    }

    private boolean hasEnoughRows() {
        return hasAllCandidates
                ? !ranked.isEmpty()
                : returnedRows + ranked.size()
                        >= RERANKED_PER_ROW * Math.max(expectedRows, returnedRows + 1);
    }

    /// Reads the rows of further candidates. Returns false if the table must be scanned instead.
    private boolean searchDeeper() {
        if (search == null || hasAllCandidates) {
            return false;
        }
        CandidateSearch.Candidates found = search.find(depth);
        if (found == null || (found.isAll() && found.references().size() < expectedRows)) {
            return false;
        }
        depth *= DEPTH_GROWTH;
        hasAllCandidates = found.isAll();
        Map<ByteSlice, ByteSlice> references = new TreeMap<>();
        found.references().forEach(each -> references.put(node.table().rowKeyOf(each), each));
        KeyReader reader = new KeyReader(frame.context().statement());
        reader.start(references.keySet().stream().filter(key -> !seen.contains(key)).toList());
        for (KeyValue stored = reader.next(); stored != null; stored = reader.next()) {
            @Nullable Object[] row = decoder.decode(stored);
            if (row != null) {
                Object vector = frame.evaluate(nearest.indexed(), row);
                ByteSlice reference =
                        Check.present(references.get(stored.key()), "it was asked for");
                if (search.isOutdated(found, reference, vector)) {
                    // A deeper search or the table scan finds the row in its new place.
                    continue;
                }
                ranked.add(withDistance(row, vector));
            }
            seen.add(stored.key());
            if (!memory.tryTake(
                    SEEN_KEY_BYTES
                            + (long) stored.key().length()
                            + (row == null ? 0 : ValueSize.ofRow(row)))) {
                return false;
            }
        }
        return true;
    }

    private RowSource sortRemaining() {
        Sorter rows = new Sorter(frame.run().workspace(), order);
        sorter = rows;
        memory.release(memory.heldBytes());
        while (!ranked.isEmpty()) {
            rows.add(ranked.remove());
        }
        TableDescriptor table = node.table().table();
        try (RowCursor cursor =
                frame.context().statement().scan(Keys.ofIndex(table, table.primary()), false, 0)) {
            for (KeyValue stored = cursor.next(); stored != null; stored = cursor.next()) {
                Cancellation.step();
                @Nullable Object[] row = seen.remove(stored.key()) ? null : decoder.decode(stored);
                if (row != null) {
                    rows.add(withDistance(row, frame.evaluate(nearest.indexed(), row)));
                }
            }
        }
        return rows.sorted();
    }

    private @Nullable Object[] withDistance(@Nullable Object[] row, @Nullable Object vector) {
        @Nullable Object[] extended = Arrays.copyOf(row, row.length + 1);
        extended[row.length] =
                vector == null || query == null ? null : distance.between(vector, query);
        return extended;
    }

    @Override
    public void close() {
        ranked.clear();
        memory.close();
        if (sorter != null) {
            sorter.close();
        }
    }
}
