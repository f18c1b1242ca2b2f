package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.index.vector.CandidateSearch;
import io.quorate.sql.index.vector.SearchEffort;
import io.quorate.sql.plan.DistanceBound;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.ValueUses;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.NeededValues;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.VectorEntries;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.embedding.Distance;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Returns the rows that pass a filter, in the order of their exact distances from a vector, except
/// for the rows that the index finds too late.
///
/// It searches in rounds of growing depth. A round reads the rows of the index's candidates, and
/// takes the distance of the one at its depth as its *frontier*. The rows up to there are
/// *settled*: their order is final. A row that a deeper round finds nearer than a settled one is
/// *late*. The late rows follow all other rows that have a distance, and the plan sorts them into
/// the result. The rounds do not depend on how many rows are wanted, so all pages of a query are
/// cut from one sequence.
///
/// Once the frontier is beyond the filter's bound on the distance, the rounds rank all partitions,
/// and the scan ends when such a round's frontier is beyond it too. If the index
/// cannot search deeper, or the memory is full, it scans the table for the other rows. Without a
/// bound it also does that after the index's last row, for the rows that have no distance.
public final class VectorScanOperator implements Operator {
    /// A round settles this many times its depth. Sorts and windows read a row beyond their LIMIT,
    /// which should not need another round.
    private static final double SETTLED_PER_DEPTH = 1.2;

    /// Below this depth rounds grow fourfold, to save round trips. From here on they double, to save rows.
    private static final int LARGE_DEPTH = 160;

    private static final int SEEN_KEY_BYTES = 120;

    /// The parts of the sequence, in their order.
    private static final long IN_ORDER = 0;

    private static final long LATE = 1;
    private static final long WITHOUT_DISTANCE = 2;

    private enum State {
        SEARCHING,
        /// The rows that are not yet found need a scan of the table.
        NEEDS_TABLE,
        /// No further row can pass the bound.
        FOUND_ALL
    }

    private record Found(@Nullable Object[] row, double distance) {}

    private final PlanNode.IndexScan node;
    private final IndexAccess.Nearest nearest;
    private final Frame frame;
    private final RowDecoder decoder;
    private final Distance distance;
    private final Account memory;

    private final Deque<Found> settled = new ArrayDeque<>();
    private final List<Found> unsettled = new ArrayList<>();
    private final List<Found> late = new ArrayList<>();
    private final Set<ByteSlice> seen = new HashSet<>();

    /// The distances of all candidates so far, whether or not they pass the filter.
    private final List<Double> distances = new ArrayList<>();

    private State state = State.NEEDS_TABLE;
    private double depth = SearchEffort.DEPTH_MIN;
    private double settledDistanceMax = Double.NEGATIVE_INFINITY;
    private @Nullable Object query;
    private @Nullable Scalar bound;
    private @Nullable CandidateSearch search;

    /// Decodes the vectors of the candidates that the filter rejects.
    private @Nullable RowDecoder rejectedDecoder;

    private @Nullable Sorter sorter;

    /// The rows after the last round, each followed by its part of the sequence and its distance.
    private @Nullable RowSource remaining;

    private boolean isPruned;

    public VectorScanOperator(PlanNode.IndexScan node, Frame frame) {
        this.node = node;
        this.frame = frame;
        nearest = Check.present(node.access().nearest(), "the scan is of a vector index");
        NeededValues needed =
                frame.run()
                        .valueLoads()
                        .neededOfLookups(node)
                        .plus(ValueUses.of(nearest.indexed()));
        decoder = new RowDecoder(needed, node.table(), null, node.withKey(), node.filter(), frame);
        distance = VectorEntries.orderingOf(node.access().index()).distance();
        memory = frame.run().workspace().spillable();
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
        query = frame.evaluate(nearest.query(), Evaluator.NO_ROW);
        if (query != null) {
            bound = boundOfRun();
        }
        if (query != null && !frame.requiresExactSearches()) {
            search =
                    CandidateSearch.start(
                            context.statement(),
                            node.table().table(),
                            index,
                            query,
                            SearchEffort.of(index, frame.call()),
                            frame.run().workspace().vectorCache());
        }
        state = search == null ? State.NEEDS_TABLE : State.SEARCHING;
    }

    /// Returns the condition of the plan's bound; null if there is none for this run's values.
    private @Nullable Scalar boundOfRun() {
        DistanceBound planned = nearest.bound();
        if (planned == null) {
            return null;
        }
        for (Scalar factor : planned.factors()) {
            if (DistanceBound.signOf(evaluateAhead(factor, Evaluator.NO_ROW, 0L)) <= 0) {
                return null;
            }
        }
        // The index lacks the rows without a vector, so a bound must reject them.
        Object ofNull = evaluateAhead(planned.condition(), new Object[1], false);
        return Boolean.TRUE.equals(ofNull) ? null : planned.condition();
    }

    /// Evaluates a part of the filter by itself. Another condition may protect that part from an
    /// error. If none does, the filter raises the error.
    private @Nullable Object evaluateAhead(Scalar part, @Nullable Object[] row, Object ifFailed) {
        try {
            return frame.evaluate(part, row);
        } catch (QuorateException failure) {
            Cancellation.check();
            if (!part.subplans().isEmpty() || Exprs.callsRoutine(part.expr())) {
                throw failure;
            }
            return ifFailed;
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (isPruned) {
            return null;
        }
        while (remaining == null && settled.isEmpty()) {
            if (state == State.SEARCHING) {
                state = searchDeeper(Check.present(search, "the search has started"));
            } else {
                remaining = sortRemaining();
            }
        }
        if (remaining == null) {
            return settled.remove().row();
        }
        @Nullable Object[] row = remaining.next();
        return row == null ? null : Arrays.copyOf(row, decoder.width());
    }

    /// Runs one round.
    private State searchDeeper(CandidateSearch index) {
        CandidateSearch.Candidates candidates = index.find(depth);
        if (candidates == null || !read(index, candidates)) {
            return State.NEEDS_TABLE;
        }
        int rank = (int) Math.round(SETTLED_PER_DEPTH * depth);
        double searched = depth;
        depth *= depth < LARGE_DEPTH ? 4 : 2;
        if (candidates.isAll()) {
            settle(Double.POSITIVE_INFINITY);
            return bound == null ? State.NEEDS_TABLE : State.FOUND_ALL;
        }
        if (distances.size() < rank) {
            return State.SEARCHING;
        }
        distances.sort(null);
        double frontier = distances.get(rank - 1);
        settle(frontier);
        if (bound == null
                || Boolean.TRUE.equals(evaluateAhead(bound, new Object[] {frontier}, true))) {
            return State.SEARCHING;
        }
        // The next round runs only if the result is short. Any partition may have the missing rows.
        depth = searched;
        return index.widenToAllPartitions() ? State.SEARCHING : State.FOUND_ALL;
    }

    /// Reads the rows of the new candidates. Returns false if the memory is full. Returned rows
    /// stay counted, so that this does not depend on the LIMIT.
    private boolean read(CandidateSearch index, CandidateSearch.Candidates candidates) {
        Map<ByteSlice, ByteSlice> references = new TreeMap<>();
        candidates.references().forEach(each -> references.put(node.table().rowKeyOf(each), each));
        KeyReader reader = new KeyReader(frame.context().statement());
        reader.start(references.keySet().stream().filter(key -> !seen.contains(key)).toList());
        for (KeyValue stored = reader.next(); stored != null; stored = reader.next()) {
            @Nullable Object[] row = decoder.decode(stored);
            Object vector =
                    row == null ? vectorOfRejected(stored) : frame.evaluate(nearest.indexed(), row);
            ByteSlice reference = Check.present(references.get(stored.key()), "it was asked for");
            if (vector != null && hasDistance(vector)) {
                if (index.isOutdated(candidates, reference, vector)) {
                    // A deeper round or the table scan finds the row in its new place.
                    continue;
                }
                double exact = distanceOf(vector);
                distances.add(exact);
                if (row != null) {
                    (isLate(exact) ? late : unsettled).add(new Found(row, exact));
                }
            } else if (row != null) {
                continue;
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

    /// Returns the vector of a row that fails the filter; null if it has none, or must not be computed.
    private @Nullable Object vectorOfRejected(KeyValue stored) {
        if (rejectedDecoder == null) {
            Scalar condition = nearest.measurable();
            BitSet columns = Exprs.slots(nearest.indexed().expr());
            if (condition != null) {
                columns.or(Exprs.slots(condition.expr()));
            }
            TableRows rows = new TableRows(node.table().table(), columns);
            rejectedDecoder =
                    new RowDecoder(NeededValues.ALL, rows, null, node.withKey(), condition, frame);
        }
        @Nullable Object[] row = rejectedDecoder.decode(stored);
        return row == null ? null : frame.evaluate(nearest.indexed(), row);
    }

    private void settle(double frontier) {
        unsettled.sort(Comparator.comparingDouble(Found::distance));
        int count = 0;
        while (count < unsettled.size() && unsettled.get(count).distance() <= frontier) {
            settledDistanceMax = unsettled.get(count++).distance();
        }
        List<Found> nearer = unsettled.subList(0, count);
        settled.addAll(nearer);
        nearer.clear();
    }

    /// Sorts all rows that are still to be returned. Equal distances keep the order in which they were found.
    private RowSource sortRemaining() {
        List<SortKey> keys =
                List.of(
                        new SortKey(decoder.width(), SqlType.INT8, false, false),
                        new SortKey(decoder.width() + 1, SqlType.FLOAT8, false, false));
        Sorter rows = new Sorter(frame.run().workspace(), new RowOrder(keys));
        sorter = rows;
        memory.release(memory.heldBytes());
        unsettled.forEach(each -> rows.add(extended(each.row(), each.distance())));
        late.forEach(each -> rows.add(extended(each.row(), each.distance())));
        forgetRows();
        if (state == State.NEEDS_TABLE) {
            addUnseenRows(rows);
        }
        return rows.sorted();
    }

    /// Scans the table for the rows that no round has read.
    private void addUnseenRows(Sorter rows) {
        TableDescriptor table = node.table().table();
        try (RowCursor cursor =
                frame.context().statement().scan(Keys.ofIndex(table, table.primary()), false, 0)) {
            for (KeyValue stored = cursor.next(); stored != null; stored = cursor.next()) {
                Cancellation.step();
                @Nullable Object[] row = seen.remove(stored.key()) ? null : decoder.decode(stored);
                if (row == null) {
                    continue;
                }
                Object vector = frame.evaluate(nearest.indexed(), row);
                // NaN is greater than all numbers, so a zero vector passes any least similarity.
                if (bound == null || (vector != null && hasDistance(vector))) {
                    Double exact = vector == null || query == null ? null : distanceOf(vector);
                    rows.add(extended(row, exact));
                }
            }
        }
    }

    private boolean hasDistance(Object vector) {
        return VectorEntries.hasDistance(distance, vector);
    }

    /// Adding zero turns -0 into 0, which SQL takes as equal.
    private double distanceOf(Object vector) {
        return distance.between(vector, Check.present(query, "there is a query vector")) + 0.0;
    }

    private boolean isLate(double exact) {
        return exact < settledDistanceMax;
    }

    private @Nullable Object[] extended(@Nullable Object[] row, @Nullable Double exact) {
        @Nullable Object[] extended = Arrays.copyOf(row, row.length + 2);
        extended[row.length] =
                exact == null || exact.isNaN() ? WITHOUT_DISTANCE : isLate(exact) ? LATE : IN_ORDER;
        extended[row.length + 1] = exact;
        return extended;
    }

    private void forgetRows() {
        settled.clear();
        unsettled.clear();
        late.clear();
        distances.clear();
    }

    @Override
    public void close() {
        forgetRows();
        memory.close();
        if (sorter != null) {
            sorter.close();
        }
    }
}
