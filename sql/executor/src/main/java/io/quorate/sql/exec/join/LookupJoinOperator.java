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
import io.quorate.sql.exec.scan.KeyReader;
import io.quorate.sql.exec.scan.TableScanOperator;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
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

    /// Of the left rows of a batch, and of the keys that they lead to.
    private static final long BATCH_BYTES_MAX = 1 << 20;

    /// A batch keeps shorter rows decoded.
    private static final int DECODED_BYTES_MAX = 1 << 10;

    private final PlanNode.LookupJoin node;
    private final Operator left;
    private final Frame frame;
    private final TableRows table;
    private final IndexReader reader;
    private final boolean indexOnly;
    private final boolean batchesRanges;
    private final boolean dropsUnmatched;
    private final ArrayDeque<Lookup> pending = new ArrayDeque<>();
    private final RangeCache cache = new RangeCache();
    private @Nullable Lookup current;
    private boolean matched;
    private boolean leftDone;
    private int ranges = 8;
    private int points = BATCH_ROWS;

    /// How many of the expected rows are still to come; 0 if unknown.
    private int wantedRows;

    /// @param matches null where they come from the reader
    private record Lookup(@Nullable Object[] row, @Nullable Iterator<Match> matches) {}

    /// @param decoded null for a long row, which is decoded when it is used
    private record Match(KeyValue stored, @Nullable Object @Nullable [] decoded) {}

    public LookupJoinOperator(PlanNode.LookupJoin node, Frame frame) {
        this.node = node;
        this.left = frame.operator(node.input());
        this.frame = frame;
        this.dropsUnmatched = node.kind() == JoinKind.INNER || node.kind() == JoinKind.SEMI;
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
            IndexAccess.Recheck recheck = reader.recheck();
            if ((recheck == null
                            || frame.passes(
                                    recheck.condition(), RowArrays.joined(lookup.row(), match)))
                    && frame.passes(node.filter(), match)) {
                @Nullable Object[] both = RowArrays.joined(lookup.row(), match);
                if (frame.passes(node.residual(), both)) {
                    return both;
                }
            }
        }
        return null;
    }

    private @Nullable Object @Nullable [] nextMatch(Lookup lookup) {
        Iterator<Match> matches = lookup.matches();
        if (matches == null) {
            KeyValue found = reader.next();
            if (found == null) {
                return null;
            }
            IndexAccess.Recheck recheck = reader.recheck();
            return recheck == null
                    ? decode(found)
                    : TableScanOperator.decode(recheck.rows(), node.withKey(), found);
        }
        if (!matches.hasNext()) {
            return null;
        }
        Match match = matches.next();
        return match.decoded() != null ? match.decoded() : decode(match.stored());
    }

    private void fill() {
        List<@Nullable Object[]> batch = new ArrayList<>();
        int rowsMax = node.access().isPoint() ? points : batchesRanges ? ranges : 1;
        points = Math.min(BATCH_ROWS, 2 * points);
        for (long bytes = 0; batch.size() < rowsMax && bytes < BATCH_BYTES_MAX; ) {
            @Nullable Object[] row = left.next();
            if (row == null) {
                leftDone = true;
                break;
            }
            Cancellation.step();
            // Rows for other partitions would thin out the batch.
            if (dropsUnmatched && !frame.admits(node.access().guard(), row)) {
                continue;
            }
            batch.add(row);
            bytes += ValueSize.ofRow(row);
        }
        if (node.access().isPoint()) {
            joinByPoints(batch);
        } else if (batch.size() > 1) {
            joinByRanges(batch);
        } else {
            stream(batch);
            ranges = Math.max(ranges, 2);
        }
    }

    /// Leaves the rows to the reader, one at a time.
    private void stream(List<@Nullable Object[]> batch) {
        batch.forEach(row -> pending.add(new Lookup(row, null)));
    }

    private void joinByRanges(List<@Nullable Object[]> batch) {
        List<List<KeyRange>> rangesOf = new ArrayList<>(batch.size());
        SortedMap<ByteSlice, KeyRange> wanted = new TreeMap<>();
        for (@Nullable Object[] row : batch) {
            List<KeyRange> own =
                    KeyRanges.ranges(table, node.access(), node.access().index(), frame, row);
            rangesOf.add(own);
            own.forEach(range -> wanted.put(range.start(), range));
        }
        Map<ByteSlice, List<Match>> rows = cachedOrRead(wanted.values());
        ranges = rows.isEmpty() ? Math.max(1, ranges / 4) : Math.min(RANGES_MAX, 2 * ranges);
        for (int i = 0; i < batch.size(); i++) {
            List<Match> matches = new ArrayList<>();
            boolean areFew = true;
            for (KeyRange range : rangesOf.get(i)) {
                List<Match> some = rows.get(range.start());
                areFew &= some != null;
                matches.addAll(some == null ? List.of() : some);
            }
            pending.add(new Lookup(batch.get(i), areFew ? matches.iterator() : null));
        }
    }

    /// The rows of the table by the beginnings of the ranges that lead to them; nothing for a range of many or wide rows.
    private Map<ByteSlice, List<Match>> cachedOrRead(Collection<KeyRange> wanted) {
        Map<ByteSlice, List<Match>> rows = new HashMap<>();
        List<KeyRange> unread = new ArrayList<>(wanted.size());
        for (KeyRange range : wanted) {
            List<KeyValue> cached = cache.get(range.start());
            if (cached == null) {
                unread.add(range);
            } else {
                rows.put(range.start(), cached.stream().map(this::match).toList());
            }
        }
        if (!unread.isEmpty()) {
            read(unread, rows);
        }
        return rows;
    }

    private void read(List<KeyRange> unread, Map<ByteSlice, List<Match>> rows) {
        List<@Nullable List<KeyValue>> found =
                frame.context().transaction().scanEach(unread, RANGE_ROWS);
        List<KeyValue> all = new ArrayList<>();
        found.forEach(some -> all.addAll(some == null ? List.of() : some));
        Map<ByteSlice, Match> matches = matchesOf(all);
        for (int i = 0; matches != null && i < unread.size(); i++) {
            List<KeyValue> entries = found.get(i);
            if (entries != null) {
                ByteSlice start = unread.get(i).start();
                List<Match> own = pick(matches, entries.stream().map(KeyValue::key).toList());
                rows.put(start, own);
                if (!leftDone && !cache.isFull()) {
                    cache.put(start, own.stream().map(Match::stored).toList());
                }
            }
        }
    }

    private void joinByPoints(List<@Nullable Object[]> batch) {
        List<List<ByteSlice>> keysOf = new ArrayList<>(batch.size());
        Set<ByteSlice> wanted = new LinkedHashSet<>();
        for (long bytes = 0; keysOf.size() < batch.size() && bytes < BATCH_BYTES_MAX; ) {
            List<ByteSlice> keys =
                    KeyRanges.points(table, node.access(), frame, batch.get(keysOf.size()));
            keysOf.add(node.access().reverse() ? keys.reversed() : keys);
            for (ByteSlice key : keys) {
                wanted.add(key);
                bytes += key.length();
            }
        }
        Map<ByteSlice, Match> matches = lookUp(List.copyOf(wanted));
        int joined = matches == null ? 0 : keysOf.size();
        for (int i = 0; matches != null && i < joined; i++) {
            pending.add(new Lookup(batch.get(i), pick(matches, keysOf.get(i)).iterator()));
        }
        if (joined < batch.size()) {
            stream(batch.subList(joined, batch.size()));
            points = Math.max(1, batch.size() / 4);
        }
    }

    /// As [#matchesOf], for entries that are not read yet.
    private @Nullable Map<ByteSlice, Match> lookUp(List<ByteSlice> keys) {
        Map<ByteSlice, ByteSlice> values = KeyReader.tryRead(frame.context().transaction(), keys);
        if (values == null) {
            return null;
        }
        List<KeyValue> entries = new ArrayList<>(values.size());
        for (ByteSlice key : keys) {
            ByteSlice value = values.get(key);
            if (value != null) {
                entries.add(new KeyValue(key, value));
            }
        }
        return matchesOf(entries);
    }

    /// The rows behind entries of the index, by the entries' keys. Null if they are too large for one batch.
    private @Nullable Map<ByteSlice, Match> matchesOf(List<KeyValue> entries) {
        Map<ByteSlice, Match> matches = HashMap.newHashMap(entries.size());
        if (node.access().index().primary() || indexOnly) {
            entries.forEach(entry -> matches.put(entry.key(), match(entry)));
            return matches;
        }
        List<ByteSlice> rowKeys = new ArrayList<>(entries.size());
        entries.forEach(entry ->
                rowKeys.add(table.rowKeyOf(node.access().index(), entry.key(), entry.value())));
        Map<ByteSlice, ByteSlice> values =
                KeyReader.tryRead(frame.context().transaction(), rowKeys);
        if (values == null) {
            return null;
        }
        for (int i = 0; i < entries.size(); i++) {
            ByteSlice value = values.get(rowKeys.get(i));
            if (value != null) {
                matches.put(entries.get(i).key(), match(new KeyValue(rowKeys.get(i), value)));
            }
        }
        return matches;
    }

    private static List<Match> pick(Map<ByteSlice, Match> matches, List<ByteSlice> keys) {
        List<Match> picked = new ArrayList<>(keys.size());
        for (ByteSlice key : keys) {
            Match match = matches.get(key);
            if (match != null) {
                picked.add(match);
            }
        }
        return picked;
    }

    private Match match(KeyValue stored) {
        return new Match(
                stored, stored.value().length() <= DECODED_BYTES_MAX ? decode(stored) : null);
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
        cache.clear();
    }
}
