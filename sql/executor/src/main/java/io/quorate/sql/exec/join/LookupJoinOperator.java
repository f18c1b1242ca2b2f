package io.quorate.sql.exec.join;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.scan.IndexGroups;
import io.quorate.sql.exec.scan.IndexReader;
import io.quorate.sql.exec.scan.KeyRanges;
import io.quorate.sql.exec.scan.KeyReader;
import io.quorate.sql.exec.scan.RowDecoder;
import io.quorate.sql.exec.scan.ScanCounts;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.LongReference;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Looks rows of a table up by values of the left row. Left rows are taken in batches; where the
/// access leads to single keys or short ranges, those of a batch are read together. Long ranges are streamed.
/// The output keeps the order of the left input.
public final class LookupJoinOperator implements Operator {
    private static final int BATCH_ROWS = PlanNode.LookupJoin.BATCH_ROWS;

    /// So many ranges are read together, if each has fewer rows than this.
    private static final int RANGES_MAX = 256;

    private static final int FIRST_RANGES = 32;
    private static final int RANGE_ROWS = PlanNode.LookupJoin.RANGE_ROWS;

    /// Of the left rows of a batch, and of the keys that they lead to.
    private static final long BATCH_BYTES_MAX = 1 << 20;

    /// A batch keeps shorter rows decoded.
    private static final int DECODED_BYTES_MAX = 1 << 10;

    private final PlanNode.LookupJoin node;
    private final Operator left;
    private final Frame frame;
    private final TableRows table;
    private final IndexReader reader;
    private final RowDecoder decoder;
    private final boolean indexOnly;
    private final boolean batchesRanges;
    private final boolean dropsUnmatched;
    private final ArrayDeque<Lookup> pending = new ArrayDeque<>();
    private final RangeCache cache = new RangeCache();
    private final WholeIndex whole;

    /// Null unless the join searches a later column of its index.
    private final @Nullable IndexGroups groups;

    private @Nullable Lookup current;
    private boolean matched;

    /// Whether a left row has had no result, so that more of them than `wantedRows` may be needed.
    private boolean hasDropped;

    private boolean leftDone;

    /// Whether results are only counted. The left row then stands for a pair.
    private boolean isSkipping;

    private int ranges = FIRST_RANGES;
    private int points = BATCH_ROWS;

    /// Lowered once a batch was too large, since its rows are then looked up one by one.
    private int rangesMax = RANGES_MAX;

    /// How many of the expected rows are still to come; 0 if unknown.
    private int wantedRows;

    /// @param matches null where they come from the reader
    private record Lookup(@Nullable Object[] row, @Nullable Iterator<Match> matches) {}

    /// A row of the table, shared by the left rows of a batch that lead to it.
    private static final class Match {
        /// Null if there is no such row.
        private @Nullable KeyValue stored;

        /// Kept from the first use, unless the row is long or filtered.
        private @Nullable Object @Nullable [] decoded;

        Match(@Nullable KeyValue stored) {
            this.stored = stored;
        }
    }

    public LookupJoinOperator(PlanNode.LookupJoin node, Frame frame) {
        this.node = node;
        this.left = frame.operator(node.input());
        this.frame = frame;
        this.dropsUnmatched = node.kind() == JoinKind.INNER || node.kind() == JoinKind.SEMI;
        this.table = node.table();
        this.whole = new WholeIndex(node, frame);
        this.indexOnly = node.isIndexOnly();
        this.reader = new IndexReader(table, node.access(), indexOnly, frame);
        this.decoder =
                new RowDecoder(
                        frame.run().valueLoads().neededOfLookups(node),
                        table,
                        indexOnly ? node.access().index() : null,
                        node.withKey(),
                        node.filter(),
                        frame);
        this.batchesRanges = node.access().hasDiscretePrefix() && !node.access().reverse();
        IndexAccess.Span skipTo = node.access().skipTo();
        this.groups = skipTo == null ? null : new IndexGroups(table, node.access(), skipTo, frame);
    }

    @Override
    public void expect(int rows) {
        // Rounded down, because too low a hint costs round trips.
        int matchesPerRow = Math.max(1, (int) (node.rows() / node.input().rows()));
        left.expect(Math.ceilDiv(rows, matchesPerRow));
        wantedRows = rows;
        points = Math.min(rows, BATCH_ROWS);
        ranges = 1;
    }

    @Override
    public void open() {
        left.open();
    }

    @Override
    public void cutOff(int slot, Predicate<@Nullable Object> isWanted) {
        if (isPure()) {
            left.cutOff(slot, isWanted);
        }
    }

    /// A LEFT join by a unique key has one result for each left row, so skipped rows need no lookup. An inner join needs it even
    /// under a foreign key, which may be deferred or disabled.
    @Override
    public long skip(long rows) {
        if (node.kind() == JoinKind.LEFT && node.access().isSingleLookup() && isPure()) {
            long skipped = left.skip(rows);
            wantedRows = (int) Math.max(0, wantedRows - skipped);
            return skipped;
        }
        isSkipping = true;
        long skipped = Operator.super.skip(rows);
        isSkipping = false;
        return skipped;
    }

    private boolean isPure() {
        return Stream.concat(node.access().operands(), Stream.of(node.filter(), node.residual()))
                .noneMatch(each -> each != null && Exprs.hasSideEffects(each.expr()));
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
                    reader.start(current.row(), testsExistence() ? 1 : wantedRows);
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
        if (both == null || testsExistence()) {
            current = null;
            hasDropped |= matched ? node.kind() == JoinKind.ANTI : dropsUnmatched;
        }
        return switch (node.kind()) {
            case INNER -> both;
            case LEFT ->
                    both != null || hadMatch
                            ? both
                            : Arrays.copyOf(row, row.length + decoder.width());
            case SEMI -> matched ? row : null;
            case ANTI -> matched ? null : row;
            case RIGHT, FULL ->
                    throw Check.unreachable("a lookup join keeps no rows of its right side");
        };
    }

    private @Nullable Object @Nullable [] nextPair(Lookup lookup) {
        boolean readsMatch = node.residual() != null || !(isSkipping || testsExistence());
        for (Match match = nextMatch(lookup); match != null; match = nextMatch(lookup)) {
            KeyValue stored = match.stored;
            if (stored == null) {
                continue;
            }
            IndexAccess.Recheck recheck = reader.recheck();
            if (recheck == null && !readsMatch) {
                if (decoder.accepts(stored)) {
                    return lookup.row();
                }
                continue;
            }
            @Nullable Object[] right =
                    recheck == null
                            ? decode(match, stored)
                            : decoder.decode(stored, recheck, lookup.row());
            if (right != null) {
                @Nullable Object[] both = RowArrays.joined(lookup.row(), right);
                if (frame.passes(node.residual(), both)) {
                    return both;
                }
            }
        }
        return null;
    }

    private @Nullable Match nextMatch(Lookup lookup) {
        Iterator<Match> matches = lookup.matches();
        if (matches != null) {
            return matches.hasNext() ? matches.next() : null;
        }
        KeyValue found = reader.next();
        return found == null ? null : new Match(found);
    }

    private @Nullable Object @Nullable [] decode(Match match, KeyValue stored) {
        @Nullable Object[] row = match.decoded != null ? match.decoded : decoder.decode(stored);
        if (node.filter() == null
                && stored.value().length() <= DECODED_BYTES_MAX
                && !LongReference.areIn(stored.value())) {
            match.decoded = row;
        }
        return row;
    }

    private void fill() {
        int rowsMax = node.access().isPoint() ? points : batchesRanges ? ranges : 1;
        if (groups != null) {
            rowsMax = Math.min(ranges, groups.rowsFor(RANGES_MAX));
        }
        if (wantedRows > 0 && !hasDropped) {
            rowsMax = Math.min(rowsMax, wantedRows);
        }
        points = Math.min(BATCH_ROWS, 2 * points);
        int rows = rowsMax;
        List<@Nullable Object[]> batch =
                StatementMemory.pages()
                        .read(rows, BATCH_BYTES_MAX, bytesMax -> takeLeft(rows, bytesMax));
        if (node.access().isPoint()) {
            joinByPoints(batch);
        } else if (groups == null ? batch.size() > 1 : groups.serves(batch)) {
            joinByRanges(batch);
        } else {
            stream(batch);
            ranges = Math.max(ranges, 2);
        }
    }

    private List<@Nullable Object[]> takeLeft(int rowsMax, long bytesMax) {
        List<@Nullable Object[]> batch = new ArrayList<>();
        long bytes = 0;
        while (batch.size() < rowsMax && bytes < bytesMax) {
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
        StatementMemory.need(bytes);
        return batch;
    }

    /// Leaves the rows to the reader, one at a time.
    private void stream(List<@Nullable Object[]> batch) {
        batch.forEach(row -> pending.add(new Lookup(row, null)));
    }

    private void joinByRanges(List<@Nullable Object[]> batch) {
        List<List<KeyRange>> rangesOf = new ArrayList<>(batch.size());
        NavigableMap<ByteSlice, KeyRange> wanted = new TreeMap<>();
        for (@Nullable Object[] row : batch) {
            List<KeyRange> own =
                    groups != null
                            ? groups.rangesOf(row)
                            : KeyRanges.ranges(
                                    table, node.access(), node.access().index(), frame, row);
            rangesOf.add(own);
            own.forEach(range -> KeyRanges.addIfDisjoint(range, wanted));
        }
        Map<KeyRange, List<Match>> rows = cachedOrRead(wanted.values());
        if (rows.isEmpty() && !wanted.isEmpty()) {
            rangesMax = Math.max(FIRST_RANGES, ranges / 2);
        }
        ranges = rows.isEmpty() ? Math.max(1, ranges / 4) : Math.min(rangesMax, 2 * ranges);
        for (int i = 0; i < batch.size(); i++) {
            List<Match> matches = new ArrayList<>();
            boolean areFew = true;
            for (KeyRange range : rangesOf.get(i)) {
                List<Match> some = rows.get(range);
                areFew &= some != null;
                matches.addAll(some == null ? List.of() : some);
            }
            if (areFew) {
                ScanCounts.ofRanges(
                        table, node.access(), node.access().index(), rangesOf.get(i).size(), frame);
            }
            pending.add(new Lookup(batch.get(i), areFew ? onePerRow(matches) : null));
        }
    }

    /// Leaves out the matches of stale entries that repeat a row. The recheck rejects other stale
    /// ones. The rows may be fetched between this call and the iteration.
    private Iterator<Match> onePerRow(List<Match> matches) {
        if (!node.access().checksEntries()) {
            return matches.iterator();
        }
        Set<ByteSlice> seen = new HashSet<>();
        return matches.stream()
                .filter(match -> match.stored != null && seen.add(match.stored.key()))
                .iterator();
    }

    /// The rows of the table by the ranges that lead to them; nothing for a range of many or wide rows.
    private Map<KeyRange, List<Match>> cachedOrRead(Collection<KeyRange> wanted) {
        Map<KeyRange, List<Match>> rows = new HashMap<>();
        List<KeyRange> unread = new ArrayList<>(wanted.size());
        for (KeyRange range : wanted) {
            List<KeyValue> cached = cache.get(range);
            if (cached == null) {
                unread.add(range);
            } else {
                rows.put(range, matchesOf(cached));
            }
        }
        if (!unread.isEmpty()) {
            read(unread, rows);
        }
        return rows;
    }

    private void read(List<KeyRange> unread, Map<KeyRange, List<Match>> rows) {
        List<@Nullable List<KeyValue>> found = entriesOf(unread);
        List<Match> all = new ArrayList<>();
        found.forEach(some -> all.addAll(some == null ? List.of() : matchesOf(some)));
        if (!fetchRows(all)) {
            return;
        }
        int from = 0;
        for (int i = 0; i < unread.size(); i++) {
            List<KeyValue> entries = found.get(i);
            if (entries != null) {

                List<Match> own = all.subList(from, from + entries.size());
                from += entries.size();
                rows.put(unread.get(i), own);
                if (!leftDone && !cache.isFull()) {
                    cache.put(unread.get(i), storedOf(own));
                }
            }
        }
    }

    /// The entries that the join needs of each range; null where they are too many.
    private List<@Nullable List<KeyValue>> entriesOf(List<KeyRange> unread) {
        boolean needsOne =
                testsExistence()
                        && reader.recheck() == null
                        && node.filter() == null
                        && node.residual() == null;
        int rows = needsOne ? 1 : RANGE_ROWS;
        List<List<KeyValue>> found =
                whole.serves(unread.size())
                        ? unread.stream().map(range -> whole.in(range, rows)).toList()
                        : StatementMemory.pages()
                                .<@Nullable List<List<KeyValue>>>read(
                                        rows * unread.size(),
                                        KeyReader.BATCH_BYTES_MAX,
                                        bytesMax ->
                                                frame.context()
                                                        .statement()
                                                        .scan(unread, rows, bytesMax));
        return found == null
                ? Collections.nCopies(unread.size(), null)
                : found.stream()
                        .<@Nullable List<KeyValue>>map(
                                entries -> entries.size() < RANGE_ROWS ? entries : null)
                        .toList();
    }

    private boolean testsExistence() {
        return node.kind() == JoinKind.SEMI || node.kind() == JoinKind.ANTI;
    }

    private void joinByPoints(List<@Nullable Object[]> batch) {
        Map<ByteSlice, Match> byKey = HashMap.newHashMap(batch.size());
        List<ByteSlice> wanted = new ArrayList<>(batch.size());
        List<Match> matches = new ArrayList<>(batch.size());
        long lookups = 0;
        for (long bytes = 0; pending.size() < batch.size() && bytes < BATCH_BYTES_MAX; ) {
            @Nullable Object[] row = batch.get(pending.size());
            List<ByteSlice> keys = KeyRanges.points(table, node.access(), frame, row);
            List<Match> own = new ArrayList<>(keys.size());
            for (ByteSlice key : node.access().reverse() ? keys.reversed() : keys) {
                Match fresh = new Match(null);
                Match earlier = byKey.putIfAbsent(key, fresh);
                if (earlier == null) {
                    wanted.add(key);
                    matches.add(fresh);
                }
                own.add(earlier == null ? fresh : earlier);
                bytes += key.length();
            }
            pending.add(new Lookup(row, onePerRow(own)));
            lookups += keys.size();
        }
        if (!findEntries(wanted, matches) || !fetchRows(matches)) {
            pending.clear();
        } else {
            frame.context().countIndexScans(table.table(), node.access().index(), lookups);
        }
        if (pending.size() < batch.size()) {
            stream(batch.subList(pending.size(), batch.size()));
            points = Math.max(1, batch.size() / 4);
        }
    }

    /// As [#fetch], for keys of the join's index.
    private boolean findEntries(List<ByteSlice> keys, List<Match> matches) {
        if (!whole.serves(keys.size())) {
            return fetch(keys, matches);
        }
        for (int i = 0; i < keys.size(); i++) {
            ByteSlice value = whole.get(keys.get(i));
            matches.get(i).stored = value == null ? null : new KeyValue(keys.get(i), value);
        }
        return true;
    }

    /// Replaces the entries of a secondary index by their rows. False if those are too large for one batch.
    private boolean fetchRows(List<Match> entries) {
        if (node.access().index().primary() || indexOnly) {
            return true;
        }
        List<ByteSlice> rowKeys = new ArrayList<>(entries.size());
        List<Match> present = new ArrayList<>(entries.size());
        for (Match match : entries) {
            KeyValue entry = match.stored;
            if (entry != null) {
                rowKeys.add(table.rowKeyOf(node.access().index(), entry.key(), entry.value()));
                present.add(match);
            }
        }
        return fetch(rowKeys, present);
    }

    /// Reads each key into the match at its position. False if the values are too large for one batch.
    private boolean fetch(List<ByteSlice> keys, List<Match> matches) {
        List<@Nullable ByteSlice> values = KeyReader.tryRead(frame.context().statement(), keys);
        for (int i = 0; values != null && i < keys.size(); i++) {
            ByteSlice value = values.get(i);
            matches.get(i).stored = value == null ? null : new KeyValue(keys.get(i), value);
        }
        return values != null;
    }

    private static List<Match> matchesOf(List<KeyValue> stored) {
        List<Match> matches = new ArrayList<>(stored.size());
        for (KeyValue each : stored) {
            matches.add(new Match(each));
        }
        return matches;
    }

    private static List<KeyValue> storedOf(List<Match> matches) {
        List<KeyValue> stored = new ArrayList<>(matches.size());
        for (Match match : matches) {
            if (match.stored != null) {
                stored.add(match.stored);
            }
        }
        return stored;
    }

    @Override
    public void close() {
        reader.close();
        left.close();
        pending.clear();
        cache.clear();
        whole.close();
    }
}
