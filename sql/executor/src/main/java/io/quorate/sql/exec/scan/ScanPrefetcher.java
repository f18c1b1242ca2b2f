package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Invocations;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Has the transaction prefetch what an index scan will read in its next [Invocations]. The scans
/// still run one by one, so results and errors are the same without it.
///
/// Batches grow while most of what they fetch is used. Otherwise they shrink and become rare: the ranges may be long, or
/// the subquery seldom evaluated.
final class ScanPrefetcher {
    private static final int INVOCATIONS_MIN = 4;
    private static final int INVOCATIONS_FIRST = 32;
    private static final int INVOCATIONS_MAX = 256;
    private static final int RANGES_MAX = 1_024;
    private static final long KEY_BYTES_MAX = 1 << 20;

    /// A range with so many rows is left to its scan.
    private static final int RANGE_ROWS = 64;

    /// The same for a scan that expects to stop early, beyond the rows that it expects.
    private static final int SPARE_ROWS = 8;

    private final PlanNode.IndexScan node;
    private final IndexAccess access;
    private final boolean isPredictable;

    /// The ranges of the last batch by their starts; a point is the range of its key.
    private NavigableMap<ByteSlice, KeyRange> asked = new TreeMap<>();

    /// Those of them that were fetched and that no scan has read yet.
    private final Set<KeyRange> unused = new HashSet<>();

    private int usedRanges;
    private int invocations;

    /// How many scans go without a batch now, and after the next one that is wasted.
    private long pause;

    private long nextPause = INVOCATIONS_MIN;

    /// @param stopsEarly whether the scan wants only its first rows: its ranges may well be long then
    ScanPrefetcher(PlanNode.IndexScan node, boolean stopsEarly) {
        invocations = stopsEarly && !node.access().isPoint() ? INVOCATIONS_MIN : INVOCATIONS_FIRST;
        this.node = node;
        access = node.access();
        isPredictable =
                (access.isPoint() || access.kind() == IndexAccess.Kind.RANGES)
                        && access.operands()
                                .noneMatch(operand ->
                                        Exprs.isVolatile(operand.expr())
                                                || !operand.subplans().isEmpty()
                                                || passesArgumentsToRoutine(operand.expr()));
    }

    /// A condition may keep the arguments of a later invocation from the routine.
    private static boolean passesArgumentsToRoutine(Expr operand) {
        return Exprs.callsRoutine(operand) && Exprs.any(operand, Expr.Correlated.class::isInstance);
    }

    /// @param expectedRows 0 if unknown
    void beforeScan(Frame frame, Invocations series, int expectedRows) {
        if (!isPredictable) {
            return;
        }
        List<KeyRange> own = rangesOf(frame);
        if (own.isEmpty()) {
            return;
        }
        if (!own.getFirst().equals(asked.get(own.getFirst().start()))) {
            adapt();
            if (pause > 0) {
                pause--;
                return;
            }
            fetch(frame, collect(own, frame, series), expectedRows);
        }
        for (KeyRange range : own) {
            usedRanges += unused.remove(range) ? 1 : 0;
        }
    }

    /// Ends the last batch, if there is one.
    private void adapt() {
        if (asked.isEmpty()) {
            return;
        }
        if (2 * usedRanges >= asked.size()) {
            invocations = Math.min(INVOCATIONS_MAX, 2 * invocations);
            nextPause = INVOCATIONS_MIN;
        } else {
            invocations = Math.max(INVOCATIONS_MIN, invocations / 4);
            pause = nextPause;
            nextPause *= 2;
        }
        asked = new TreeMap<>();
        unused.clear();
        usedRanges = 0;
    }

    /// Disjoint ranges of this invocation and the next ones; none if the next ones add nothing.
    private NavigableMap<ByteSlice, KeyRange> collect(
            List<KeyRange> own, Frame frame, Invocations series) {
        NavigableMap<ByteSlice, KeyRange> wanted = new TreeMap<>();
        long bytes = addDisjoint(own, wanted, 0);
        int ownRanges = wanted.size();
        for (@Nullable Object[] arguments : series.upcoming(invocations - 1)) {
            if (isFull(wanted, bytes)) {
                break;
            }
            try {
                bytes = addDisjoint(rangesOf(frame.withArguments(arguments)), wanted, bytes);
            } catch (QuorateException _) {
                // It is raised again if the scan runs with these arguments.
                break;
            }
        }
        if (wanted.size() == ownRanges) {
            wanted.clear();
            pause = nextPause;
            nextPause *= 2;
        }
        return wanted;
    }

    /// Returns the bytes of all keys so far.
    private static long addDisjoint(
            List<KeyRange> ranges, NavigableMap<ByteSlice, KeyRange> wanted, long bytesBefore) {
        long bytes = bytesBefore;
        for (KeyRange range : ranges) {
            if (isFull(wanted, bytes)) {
                break;
            }
            if (KeyRanges.addIfDisjoint(range, wanted)) {
                bytes += range.start().length();
            }
        }
        return bytes;
    }

    private static boolean isFull(Map<ByteSlice, KeyRange> wanted, long bytes) {
        return wanted.size() >= RANGES_MAX || bytes >= KEY_BYTES_MAX;
    }

    private List<KeyRange> rangesOf(Frame frame) {
        return access.isPoint()
                ? KeyRanges.points(node.table(), access, frame, Evaluator.NO_ROW).stream()
                        .map(key -> new KeyRange(key, key.successor()))
                        .toList()
                : KeyRanges.ranges(node.table(), access, access.index(), frame, Evaluator.NO_ROW);
    }

    private void fetch(Frame frame, NavigableMap<ByteSlice, KeyRange> wanted, int expectedRows) {
        asked = wanted;
        if (wanted.isEmpty()) {
            return;
        }
        StatementAccess statement = frame.context().statement();
        frame.statement()
                .<Frame.Resource>kept(ScanPrefetcher.class, () -> statement::dropPrefetched);
        List<KeyValue> entries = new ArrayList<>();
        if (access.isPoint()) {
            List<KeyValue> found = statement.prefetch(List.copyOf(wanted.keySet()));
            if (found != null) {
                unused.addAll(wanted.values());
                entries.addAll(found);
            }
        } else {
            List<KeyRange> ranges = List.copyOf(wanted.values());
            int rowsMax =
                    expectedRows == 0 || expectedRows > RANGE_ROWS
                            ? RANGE_ROWS
                            : expectedRows + SPARE_ROWS;
            List<@Nullable List<KeyValue>> found = statement.prefetch(ranges, rowsMax);
            for (int i = 0; i < ranges.size(); i++) {
                List<KeyValue> rows = found.get(i);
                if (rows != null) {
                    unused.add(ranges.get(i));
                    entries.addAll(firstOf(rows, expectedRows));
                }
            }
        }
        if (!access.index().primary() && !node.isIndexOnly() && !fetchRows(entries, statement)) {
            unused.clear();
        }
    }

    private List<KeyValue> firstOf(List<KeyValue> entries, int expectedRows) {
        return expectedRows == 0 || expectedRows >= entries.size()
                ? entries
                : (access.reverse() ? entries.reversed() : entries).subList(0, expectedRows);
    }

    /// False if the rows are too large for one batch.
    private boolean fetchRows(List<KeyValue> entries, StatementAccess statement) {
        List<ByteSlice> keys = new ArrayList<>(entries.size());
        entries.forEach(entry ->
                keys.add(node.table().rowKeyOf(access.index(), entry.key(), entry.value())));
        return keys.isEmpty() || statement.prefetch(keys) != null;
    }
}
