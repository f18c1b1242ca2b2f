package io.quorate.sql.exec.join;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.scan.IndexReader;
import io.quorate.sql.exec.scan.KeyRanges;
import io.quorate.sql.exec.scan.TableScanOperator;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.TableRows;
import io.quorate.txn.api.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Looks rows of a table up by values of the left row. Left rows are taken in batches; where the
/// access leads to single keys or short ranges, those of a batch are read together. Long ranges are streamed.
/// The output keeps the order of the left input.
public final class LookupJoinOperator implements Operator {
    private static final int BATCH_ROWS = 256;

    /// So many ranges are read together, if each has fewer rows than this.
    private static final int RANGES_MAX = 64;

    private static final int RANGE_ROWS = 64;

    /// About what rows of a batch should hold: after a larger one, the next has fewer ranges.
    private static final long BATCH_BYTES_MAX = 4 << 20;

    private final PlanNode.LookupJoin node;
    private final Operator left;
    private final Frame frame;
    private final TableRows table;
    private final IndexReader reader;
    private final boolean indexOnly;
    private final boolean batchesRanges;
    private final ArrayDeque<Lookup> pending = new ArrayDeque<>();
    private @Nullable Lookup current;
    private boolean matched;
    private boolean leftDone;
    private int ranges = 8;
    private int points = BATCH_ROWS;

    /// How many of the expected rows are still to come; 0 if unknown.
    private int wantedRows;

    /// @param matches null where they come from the reader
    private record Lookup(@Nullable Object[] row, @Nullable Iterator<@Nullable Object[]> matches) {}

    public LookupJoinOperator(PlanNode.LookupJoin node, Frame frame) {
        this.node = node;
        this.left = frame.operator(node.input());
        this.frame = frame;
        this.table = node.table();
        this.indexOnly = node.isIndexOnly();
        this.reader = new IndexReader(table, node.access(), indexOnly, frame);
        this.batchesRanges = node.access().isPrefixLookup() && !node.access().reverse();
    }

    @Override
    public void expect(int rows) {
        left.expect(rows);
        wantedRows = rows;
        points = Math.min(rows, BATCH_ROWS);
        ranges = 1;
    }

    @Override
    public void open() {
        left.open();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            if (current != null) {
                @Nullable Object[] row = nextOf(current);
                if (row != null) {
                    wantedRows = Math.max(0, wantedRows - 1);
                    return row;
                }
            } else if (!pending.isEmpty()) {
                current = pending.remove();
                matched = false;
                if (current.matches() == null) {
                    boolean needsOne = node.kind() == JoinKind.SEMI || node.kind() == JoinKind.ANTI;
                    reader.start(current.row(), needsOne ? 1 : wantedRows);
                }
            } else if (leftDone) {
                return null;
            } else {
                fill();
            }
        }
    }

    /// The next result for a left row. Clears `current` when the row has no more.
    private @Nullable Object @Nullable [] nextOf(Lookup lookup) {
        @Nullable Object[] row = lookup.row();
        @Nullable Object[] both = nextPair(lookup);
        boolean hadMatch = matched;
        matched |= both != null;
        if (both == null || node.kind() == JoinKind.SEMI || node.kind() == JoinKind.ANTI) {
            current = null;
        }
        return switch (node.kind()) {
            case INNER -> both;
            case LEFT ->
                    both != null || hadMatch
                            ? both
                            : Arrays.copyOf(
                                    row,
                                    row.length
                                            + table.table().columns().size()
                                            + (node.withKey() ? 1 : 0));
            case SEMI -> matched ? row : null;
            case ANTI -> matched ? null : row;
            case RIGHT, FULL ->
                    throw Check.unreachable("a lookup join keeps no rows of its right side");
        };
    }

    private @Nullable Object @Nullable [] nextPair(Lookup lookup) {
        for (@Nullable Object[] match = nextMatch(lookup);
                match != null;
                match = nextMatch(lookup)) {
            if (frame.passes(node.filter(), match)) {
                @Nullable Object[] both = RowArrays.joined(lookup.row(), match);
                if (frame.passes(node.residual(), both)) {
                    return both;
                }
            }
        }
        return null;
    }

    private @Nullable Object @Nullable [] nextMatch(Lookup lookup) {
        Iterator<@Nullable Object[]> matches = lookup.matches();
        if (matches != null) {
            return matches.hasNext() ? matches.next() : null;
        }
        KeyValue found = reader.next();
        return found == null ? null : decode(found);
    }

    private void fill() {
        List<@Nullable Object[]> batch = new ArrayList<>();
        int rowsMax = node.access().isPoint() ? points : batchesRanges ? ranges : 1;
        points = Math.min(BATCH_ROWS, 2 * points);
        while (batch.size() < rowsMax) {
            @Nullable Object[] row = left.next();
            if (row == null) {
                leftDone = true;
                break;
            }
            Cancellation.step();
            batch.add(row);
        }
        if (node.access().isPoint()) {
            joinByPoints(batch);
        } else if (batch.size() > 1) {
            joinByRanges(batch);
        } else {
            batch.forEach(row -> pending.add(new Lookup(row, null)));
            ranges = Math.max(ranges, 2);
        }
    }

    private void joinByRanges(List<@Nullable Object[]> batch) {
        Transaction transaction = frame.context().transaction();
        List<List<KeyRange>> rangesOf = new ArrayList<>(batch.size());
        SortedMap<ByteSlice, KeyRange> wanted = new TreeMap<>();
        for (@Nullable Object[] row : batch) {
            List<KeyRange> own =
                    KeyRanges.ranges(table, node.access(), node.access().index(), frame, row);
            rangesOf.add(own);
            own.forEach(range -> wanted.put(range.start(), range));
        }
        List<@Nullable List<KeyValue>> found =
                transaction.scanEach(List.copyOf(wanted.values()), RANGE_ROWS);
        Map<ByteSlice, List<@Nullable Object[]>> rows = rows(List.copyOf(wanted.keySet()), found);
        for (int i = 0; i < batch.size(); i++) {
            List<@Nullable Object[]> matches = new ArrayList<>();
            boolean areFew = true;
            for (KeyRange range : rangesOf.get(i)) {
                List<@Nullable Object[]> some = rows.get(range.start());
                areFew &= some != null;
                matches.addAll(some == null ? List.of() : some);
            }
            pending.add(new Lookup(batch.get(i), areFew ? matches.iterator() : null));
        }
    }

    /// The rows of the table by the beginnings of the ranges that led to them; nothing for a range of many.
    private Map<ByteSlice, List<@Nullable Object[]>> rows(
            List<ByteSlice> starts, List<@Nullable List<KeyValue>> found) {
        boolean areRows = node.access().index().primary() || indexOnly;
        Map<ByteSlice, ByteSlice> values =
                areRows ? Map.of() : frame.context().transaction().getAll(rowKeys(found));
        Map<ByteSlice, List<@Nullable Object[]>> rows = new HashMap<>();
        long bytes = 0;
        for (int i = 0; i < starts.size(); i++) {
            List<KeyValue> entries = found.get(i);
            if (entries == null) {
                continue;
            }
            List<@Nullable Object[]> decoded = new ArrayList<>(entries.size());
            for (KeyValue entry : entries) {
                KeyValue row = areRows ? entry : rowBehind(entry, values);
                if (row != null) {
                    decoded.add(decode(row));
                    bytes += row.value().length();
                }
            }
            rows.put(starts.get(i), decoded);
        }
        ranges =
                bytes > BATCH_BYTES_MAX
                        ? Math.max(1, ranges / 4)
                        : Math.min(RANGES_MAX, 2 * ranges);
        return rows;
    }

    private List<ByteSlice> rowKeys(List<@Nullable List<KeyValue>> found) {
        List<KeyValue> entries = new ArrayList<>();
        found.forEach(some -> entries.addAll(some == null ? List.of() : some));
        return IndexReader.rowKeys(table, node.access().index(), entries);
    }

    private @Nullable KeyValue rowBehind(KeyValue entry, Map<ByteSlice, ByteSlice> values) {
        ByteSlice key = table.rowKeyOf(node.access().index(), entry.key(), entry.value());
        ByteSlice value = values.get(key);
        return value == null ? null : new KeyValue(key, value);
    }

    private void joinByPoints(List<@Nullable Object[]> batch) {
        Transaction transaction = frame.context().transaction();
        List<List<ByteSlice>> keysOf = new ArrayList<>(batch.size());
        Set<ByteSlice> wanted = new LinkedHashSet<>();
        for (@Nullable Object[] row : batch) {
            List<ByteSlice> keys = KeyRanges.points(table, node.access(), frame, row);
            keysOf.add(keys);
            wanted.addAll(keys);
        }
        Map<ByteSlice, @Nullable Object[]> rows = new HashMap<>();
        List<KeyValue> found = IndexReader.fetch(transaction, List.copyOf(wanted));
        if (node.access().index().primary() || indexOnly) {
            found.forEach(each -> rows.put(each.key(), decode(each)));
        } else {
            Map<ByteSlice, ByteSlice> entryOfRow = new HashMap<>();
            for (KeyValue entry : found) {
                entryOfRow.put(
                        table.rowKeyOf(node.access().index(), entry.key(), entry.value()),
                        entry.key());
            }
            List<ByteSlice> rowKeys = IndexReader.rowKeys(table, node.access().index(), found);
            for (KeyValue each : IndexReader.fetch(transaction, rowKeys)) {
                ByteSlice entryKey = entryOfRow.get(each.key());
                if (entryKey != null) {
                    rows.put(entryKey, decode(each));
                }
            }
        }
        for (int i = 0; i < batch.size(); i++) {
            List<@Nullable Object[]> matches = new ArrayList<>();
            for (ByteSlice key : keysOf.get(i)) {
                @Nullable Object[] match = rows.get(key);
                if (match != null) {
                    matches.add(match);
                }
            }
            pending.add(
                    new Lookup(
                            batch.get(i),
                            (node.access().reverse() ? matches.reversed() : matches).iterator()));
        }
    }

    private @Nullable Object[] decode(KeyValue found) {
        return indexOnly
                ? table.decodeEntry(node.access().index(), found.key(), found.value())
                : TableScanOperator.decode(table, node.withKey(), found);
    }

    @Override
    public void close() {
        reader.close();
        left.close();
        pending.clear();
    }
}
