package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Demotion;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.Answer;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.internal.LargeReplies;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.Fanout;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.lock.LockResolver;
import io.quorate.txn.lock.Resolution;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the keys as of one timestamp, whatever commits meanwhile.
///
/// A lock on the way belongs to a transaction that may have committed before the snapshot: its primary
/// tells. One that goes on is pushed past the snapshot, once; from then on its locks are passed over.
public final class SnapshotReader {
    static final int PAGE_BYTES_MAX = 1 << 20;

    /// Keys that are read at once; more are read in parts, side by side.
    private static final int PART_KEYS_MAX = 256;

    /// Up to so many keys or ranges, regions that this node leads are read on the caller's thread.
    private static final int INLINE_KEYS_MAX = 1_024;

    /// How many lost answers in a row a read takes.
    private static final int UNANSWERED_MAX = 5;

    /// Each is looked for at each lock that a region meets.
    private static final int COMMITTED_MAX = 16;

    private static final long BACKOFF_FIRST_NANOS = 1_000_000;
    private static final long BACKOFF_MAX_NANOS = 100_000_000;

    /// A read waits for a lock that can neither be pushed nor resolved at most that long. Locks live for
    /// seconds, so it ends in an error only when a primary's region is out of reach, or a validation takes that long.
    private static final long LOCK_PATIENCE_NANOS = 30_000_000_000L;

    /// The approximate cost of reading and sending a row, and each of its bytes.
    private static final long ROW_NANOS = 1_000;

    private static final long BYTE_NANOS = 4;

    private final RegionCalls calls;
    private final LockResolver resolver;
    private final Supplier<Timestamp> snapshot;
    private final LongAdder keysRead;
    private final BooleanSupplier nearby;
    private final IndexCopy.Source copies;
    private final @Nullable ReadSet reads;
    private final ReentrantLock lock = new ReentrantLock();

    /// Replaced under `lock`: parts of one read run side by side.
    private volatile MetLocks learned = new MetLocks(List.of(), List.of());

    /// @param snapshot the timestamp to read at; always the same one, but where a fault is being shown
    /// @param nearby whether to read this node's replicas rather than the leaders
    /// @param copies are read in place of the regions
    /// @param reads records what is read, before it is returned; null if nothing is validated
    public SnapshotReader(
            RegionCalls calls,
            LockResolver resolver,
            Supplier<Timestamp> snapshot,
            LongAdder keysRead,
            BooleanSupplier nearby,
            IndexCopy.Source copies,
            @Nullable ReadSet reads) {
        this.copies = copies;
        this.reads = reads;
        this.keysRead = keysRead;
        this.nearby = nearby;
        this.calls = calls;
        this.resolver = resolver;
        this.snapshot = snapshot;
    }

    public @Nullable ByteSlice get(ByteSlice key) {
        IndexCopy copy = copies.find(key, snapshot.get());
        if (copy != null) {
            return getFrom(copy, key);
        }
        List<ByteSlice> alone = List.of(key);
        List<@Nullable ByteSlice> values = getBatch(alone, null);
        return (values == null ? valuesOf(alone, ValueBudget.unlimited()) : values).getFirst();
    }

    /// Returns the newest committed values of some keys of one region; null if a lock is in the way,
    /// or the region lacks a key.
    ///
    /// @param seen no commit at or below it appears afterwards
    public static @Nullable List<@Nullable ByteSlice> newest(
            RegionCalls calls, List<ByteSlice> keys, Timestamp seen) {
        ByteSlice key = keys.getFirst();
        Trace.current().addKeysRead(keys.size());
        SendResult sent =
                calls.call(
                        key,
                        RegionCalls.TIMEOUT_NANOS,
                        header ->
                                RegionCall.newest(
                                        new RegionRequest.Get(
                                                header,
                                                keys,
                                                Integer.MAX_VALUE,
                                                seen,
                                                List.of(),
                                                List.of())));
        return switch (sent) {
            case SendResult.Answered(Answer answer) ->
                    answer.error() == null
                            ? counted(RegionCalls.as(RegionReply.Values.class, answer).values())
                            : null;
            case SendResult.Unavailable(String why) -> throw RegionCalls.unavailable(key, why);
            case SendResult.Regroup _, SendResult.Unknown _ -> null;
        };
    }

    /// Counts the values of a [large reply][LargeReplies], before the thread can yield with them.
    private static List<@Nullable ByteSlice> counted(List<@Nullable ByteSlice> values) {
        for (ByteSlice value : values) {
            countIfLarge(value);
        }
        return values;
    }

    private static void countIfLarge(@Nullable ByteSlice value) {
        if (value != null && value.length() > LargeReplies.VALUE_BYTES_MAX) {
            StatementMemory.need(value.length());
        }
    }

    /// As [#valuesOf]: the keys that have a value, with it, in no order.
    public Map<ByteSlice, ByteSlice> getAll(List<ByteSlice> keys, ValueBudget budget) {
        List<@Nullable ByteSlice> values = valuesOf(keys, budget);
        Map<ByteSlice, ByteSlice> found = HashMap.newHashMap(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            ByteSlice value = values.get(i);
            if (value != null) {
                found.put(keys.get(i), value);
            }
        }
        return found;
    }

    /// The value of each key as the budget keeps it, or null. Incomplete if the budget [stops][ValueBudget#isStopped].
    ///
    /// @param keys in ascending order
    public List<@Nullable ByteSlice> valuesOf(List<ByteSlice> keys, ValueBudget budget) {
        List<@Nullable ByteSlice> found = new ArrayList<>(Collections.nCopies(keys.size(), null));
        List<Part> open = getFromCopies(keys, budget, found);
        Waiting waiting = new Waiting();
        for (int tries = 0; !open.isEmpty() && !budget.isStopped(); tries++) {
            if (tries > 0) {
                waiting.pause();
            }
            List<Part> parts = byRequest(open);
            List<Optional<List<@Nullable ByteSlice>>> answers =
                    readParts(
                            parts,
                            keys.size(),
                            part -> part.keys().getFirst(),
                            part -> Optional.ofNullable(getBatch(part.keys(), budget)));
            open = new ArrayList<>();
            for (int i = 0; i < parts.size(); i++) {
                List<@Nullable ByteSlice> values = answers.get(i).orElse(null);
                if (values == null) {
                    open.add(parts.get(i));
                } else {
                    for (int at = 0; at < values.size(); at++) {
                        found.set(parts.get(i).first() + at, values.get(at));
                    }
                }
            }
        }
        return found;
    }

    /// Sets the values of the keys that this node has copies of, and returns the other keys.
    private List<Part> getFromCopies(
            List<ByteSlice> keys, ValueBudget budget, List<@Nullable ByteSlice> values) {
        List<Part> others = new ArrayList<>(1);
        Timestamp read = snapshot.get();
        int from = 0;
        for (int i = 0; i < keys.size(); i++) {
            IndexCopy copy = copies.find(keys.get(i), read);
            if (copy != null) {
                values.set(i, budget.keep(getFrom(copy, keys.get(i))));
                if (from < i) {
                    others.add(new Part(from, keys.subList(from, i)));
                }
                from = i + 1;
            }
        }
        if (from < keys.size()) {
            others.add(new Part(from, keys.subList(from, keys.size())));
        }
        return others;
    }

    private @Nullable ByteSlice getFrom(IndexCopy copy, ByteSlice key) {
        if (reads != null) {
            reads.add(key);
        }
        countKeys(1);
        Demotion.charge(ROW_NANOS);
        return copy.get(key);
    }

    /// Whether this node has a copy of all the ranges, given in order.
    public boolean hasCopyOf(List<KeyRange> ranges) {
        return copyOf(ranges) != null;
    }

    private @Nullable IndexCopy copyOf(List<KeyRange> ranges) {
        IndexCopy copy =
                ranges.isEmpty() ? null : copies.find(ranges.getFirst().start(), snapshot.get());
        return copy != null && copy.encloses(ranges.getLast()) ? copy : null;
    }

    /// Reads the parts side by side, unless starting threads would cost more than the reads.
    private <P, T> List<T> readParts(
            List<P> parts, int keys, Function<P, ByteSlice> firstKey, Function<P, T> read) {
        boolean isInline =
                parts.size() <= 1
                        || (keys <= INLINE_KEYS_MAX
                                && !calls.readsSlowly()
                                && parts.stream().map(firstKey).allMatch(calls::isLedHere));
        if (!isInline) {
            return Fanout.all(
                    calls.env(),
                    "read",
                    parts.stream().<Supplier<T>>map(part -> () -> read.apply(part)).toList());
        }
        List<T> results = new ArrayList<>(parts.size());
        for (P part : parts) {
            results.add(read.apply(part));
        }
        return results;
    }

    private List<Part> byRequest(List<Part> open) {
        List<Part> parts = new ArrayList<>();
        for (Part whole : open) {
            int first = whole.first();
            for (List<ByteSlice> batch : calls.batches(whole.keys())) {
                for (int from = 0; from < batch.size(); from += PART_KEYS_MAX) {
                    int to = Math.min(from + PART_KEYS_MAX, batch.size());
                    parts.add(new Part(first + from, batch.subList(from, to)));
                }
                first += batch.size();
            }
        }
        return parts;
    }

    /// The rows of each range, or null where there are `rowsMax` or more. All are null if they are too large together.
    ///
    /// @param ranges in order, without overlaps
    public List<@Nullable List<KeyValue>> scanEach(List<KeyRange> ranges, int rowsMax) {
        Check.that(reads == null, "prefetched rows count as read when they are used");
        ValueBudget budget = ValueBudget.stopping(Transaction.SCAN_EACH_BYTES_MAX);
        List<List<KeyValue>> fronts = frontOfEach(ranges, rowsMax, PART_KEYS_MAX, budget);
        if (budget.isStopped()) {
            return Collections.nCopies(ranges.size(), null);
        }
        List<@Nullable List<KeyValue>> rows = new ArrayList<>(ranges.size());
        fronts.forEach(front -> rows.add(front.size() < rowsMax ? front : null));
        return rows;
    }

    /// The first rows of each range: `rows`, or all that it has. Only that part counts as read. Empty if the budget
    /// stops.
    ///
    /// @param ranges in order, without overlaps
    public List<List<KeyValue>> scanFronts(
            List<KeyRange> ranges, int rows, int rangesPerRequest, ValueBudget budget) {
        List<List<KeyValue>> fronts =
                frontOfEach(ranges, rows, Math.min(rangesPerRequest, PART_KEYS_MAX), budget);
        StatementMemory.need(fronts.isEmpty() ? 0 : budget.bytes());
        for (int i = 0; reads != null && i < fronts.size(); i++) {
            KeyRange range = ranges.get(i);
            List<KeyValue> front = fronts.get(i);
            reads.add(
                    front.size() < rows
                            ? range
                            : new KeyRange(range.start(), front.getLast().key().successor()));
        }
        return fronts;
    }

    /// The last rows of each range, backwards: `rows`, or all that it has. Fewer once the budget has stopped.
    public List<Page> lastPages(List<KeyRange> ranges, int rows, ValueBudget budget) {
        List<Page> pages =
                readParts(
                        ranges,
                        ranges.size(),
                        KeyRange::start,
                        range -> lastPage(range, rows, budget));
        StatementMemory.need(budget.bytes());
        return pages;
    }

    private Page lastPage(KeyRange range, int rows, ValueBudget budget) {
        List<KeyValue> found = new ArrayList<>();
        KeyRange rest = range;
        while (rest != null && found.size() < rows && !budget.isStopped()) {
            Page page = page(rest, true, rows - found.size());
            page.rows().forEach(row -> budget.count(row.key().length() + row.value().length()));
            found.addAll(page.rows());
            rest = page.rest();
        }
        return new Page(found, rest);
    }

    /// Up to `rowsMax` rows of each range. Empty if the budget stops.
    private List<List<KeyValue>> frontOfEach(
            List<KeyRange> ranges, int rowsMax, int rangesPerRequest, ValueBudget budget) {
        IndexCopy copy = copyOf(ranges);
        if (copy != null) {
            return frontsFrom(copy, ranges, rowsMax, budget);
        }
        List<List<KeyRange>> parts = new ArrayList<>();
        List<KeyRange> some = new ArrayList<>(ranges);
        some.removeIf(KeyRange::isEmpty);
        for (List<KeyRange> batch :
                calls.batches(some, KeyRange::start, range -> range.start().length())) {
            // A request scans its ranges in turn, so each would wait for the disk alone.
            int size =
                    calls.readsSlowly() && calls.isLedHere(batch.getFirst().start())
                            ? Math.min(rangesPerRequest, Math.ceilDiv(some.size(), Fanout.WIDTH))
                            : rangesPerRequest;
            for (int from = 0; from < batch.size(); from += size) {
                int to = Math.min(from + size, batch.size());
                parts.add(batch.subList(from, to));
            }
        }
        List<KeyValue> found = new ArrayList<>();
        readParts(
                        parts,
                        some.size(),
                        part -> part.getFirst().start(),
                        part -> fronts(part, rowsMax, budget))
                .forEach(found::addAll);
        if (budget.isStopped()) {
            return List.of();
        }
        List<List<KeyValue>> rows = new ArrayList<>(ranges.size());
        int at = 0;
        for (KeyRange range : ranges) {
            int from = at;
            while (at < found.size() && range.contains(found.get(at).key())) {
                at++;
            }
            rows.add(found.subList(from, from + Math.min(at - from, rowsMax)));
        }
        Check.that(at == found.size(), "every row lies in a range that was asked for");
        return rows;
    }

    private List<List<KeyValue>> frontsFrom(
            IndexCopy copy, List<KeyRange> ranges, int rowsMax, ValueBudget budget) {
        List<List<KeyValue>> fronts = new ArrayList<>(ranges.size());
        for (KeyRange range : ranges) {
            List<KeyValue> front = new ArrayList<>();
            for (KeyRange rest = range; rest != null && front.size() < rowsMax; ) {
                Page page = copy.page(rest, false, rowsMax - front.size(), PAGE_BYTES_MAX);
                countRows(page.rows());
                page.rows().forEach(row -> budget.count(row.key().length() + row.value().length()));
                if (budget.isStopped()) {
                    return List.of();
                }
                front.addAll(page.rows());
                rest = page.rest();
            }
            fronts.add(front);
        }
        return fronts;
    }

    /// The rows of all ranges one after the other, `limit` of each at least if it has so many.
    private List<KeyValue> fronts(List<KeyRange> ranges, int limit, ValueBudget budget) {
        List<KeyValue> rows = new ArrayList<>();
        Deque<KeyRange> open = new ArrayDeque<>(ranges);
        Waiting waiting = new Waiting();
        while (!open.isEmpty() && !budget.isStopped()) {
            List<KeyRange> asked = List.copyOf(open);
            RegionReply.Rows page =
                    tryOnce(
                            RegionReply.Rows.class,
                            asked.getFirst().start(),
                            (header, read, metLocks) ->
                                    new RegionRequest.ScanEach(
                                            header,
                                            asked,
                                            limit,
                                            PAGE_BYTES_MAX,
                                            read,
                                            metLocks.passedOver()),
                            false,
                            false,
                            waiting);
            if (page == null) {
                continue;
            }
            countRows(page.rows());
            long bytes = 0;
            for (KeyValue row : page.rows()) {
                bytes += row.key().length() + row.value().length();
            }
            budget.count(bytes);
            if (budget.isStopped()) {
                return List.of();
            }
            rows.addAll(page.rows());
            ByteSlice resumeAt = page.resumeAt();
            if (resumeAt == null) {
                return rows;
            }
            while (!open.getFirst().contains(resumeAt)) {
                open.removeFirst();
            }
            open.addFirst(new KeyRange(resumeAt, open.removeFirst().end()));
        }
        return rows;
    }

    /// Rows from the front of a range (backwards: from its end), up to `limit`.
    public Page page(KeyRange range, boolean reverse, int limit) {
        return page(range, reverse, limit, PAGE_BYTES_MAX);
    }

    /// Reads a page that exceeds `bytesMax` by at most one row.
    Page page(KeyRange range, boolean reverse, int limit, int bytesMax) {
        Check.that(limit > 0, "a page has at least one row");
        IndexCopy copy = copyOf(List.of(range));
        if (copy != null) {
            Page page = copy.page(range, reverse, limit, bytesMax);
            countRows(page.rows());
            recordScan(range, page.rest(), reverse);
            return page;
        }
        Waiting waiting = new Waiting();
        while (true) {
            KeyRange region = calls.firstRegion(range, reverse).range();
            KeyRange part = region.intersect(range);
            RegionReply.Rows rows =
                    tryOnce(
                            RegionReply.Rows.class,
                            part.start(),
                            (header, read, metLocks) ->
                                    new RegionRequest.Scan(
                                            header,
                                            part,
                                            reverse,
                                            limit,
                                            bytesMax,
                                            read,
                                            metLocks.passedOver(),
                                            metLocks.committed()),
                            !reverse,
                            false,
                            waiting);
            if (rows != null) {
                countRows(rows.rows());
                KeyRange rest = rest(range, part, rows.resumeAt(), reverse);
                recordScan(range, rest, reverse);
                return new Page(rows.rows(), rest);
            }
        }
    }

    private void countKeys(int count) {
        keysRead.add(count);
        Trace.current().addKeysRead(count);
    }

    private void countRows(List<KeyValue> rows) {
        countKeys(rows.size());
        long nanos = 0;
        for (KeyValue row : rows) {
            countIfLarge(row.value());
            nanos += ROW_NANOS + BYTE_NANOS * row.value().length();
        }
        Demotion.charge(nanos);
    }

    /// As [#page], on a thread of its own. If nobody waits for it, it ends by itself.
    Promise<Fetched> pageAhead(KeyRange range, boolean reverse, int limit, int bytesMax) {
        Promise<Fetched> fetched = new Promise<>();
        Trace fork = Trace.current().fork();
        Runnable fetching =
                () -> {
                    Page page = null;
                    QuorateException failure = null;
                    try {
                        page = fork.call(() -> page(range, reverse, limit, bytesMax));
                    } catch (RuntimeException | Error thrown) {
                        failure = InternalErrors.ofStatement(thrown);
                    } finally {
                        fetched.complete(new Fetched(page, failure, fork));
                    }
                };
        calls.env().tasks().start("read-ahead", Priority.shared(fetching));
        return fetched;
    }

    /// What came of a page that was fetched ahead: one of both.
    record Fetched(@Nullable Page got, @Nullable QuorateException failure, Trace trace) {
        /// Throws what went wrong.
        Page page() {
            trace.join();
            if (failure != null) {
                throw failure;
            }
            return Check.present(got, "a page that was fetched is there");
        }
    }

    /// What of a range lies in each region, as far as known now.
    List<KeyRange> byRegion(KeyRange range) {
        return calls.regionsOf(range).stream()
                .map(region -> region.range().intersect(range))
                .toList();
    }

    /// Has a program run over the rows at the front of a range, up to `keysMax` keys.
    ///
    /// @param isLarge whether this is part of a large scan, which the regions' scan replicas serve
    public Run run(KeyRange range, ByteSlice program, int keysMax, boolean isLarge) {
        Check.that(keysMax > 0, "a run looks at one key at least");
        boolean isSpread = isLarge || !calls.env().allows(Shortcut.LEADER_SCAN);
        Waiting waiting = new Waiting();
        while (true) {
            RegionDescriptor region = calls.firstRegion(range, false);
            KeyRange part = region.range().intersect(range);
            RegionReply.ProgramResult made =
                    tryOnce(
                            RegionReply.ProgramResult.class,
                            part.start(),
                            (header, read, metLocks) ->
                                    new RegionRequest.RunProgram(
                                            header,
                                            part,
                                            keysMax,
                                            read,
                                            metLocks.passedOver(),
                                            program,
                                            metLocks.committed()),
                            true,
                            isSpread && !waiting.needsLeader,
                            waiting);
            if (made != null) {
                KeyRange rest = rest(range, part, made.resumeAt(), false);
                recordScan(range, rest, false);
                return new Run(region, made.result(), rest);
            }
        }
    }

    /// What a program made of some rows, and the range that is left; null when all is read.
    public record Run(RegionDescriptor region, ByteSlice result, @Nullable KeyRange rest) {}

    /// Some rows, and the range that is left to read; null when all is read.
    public record Page(List<KeyValue> rows, @Nullable KeyRange rest) {}

    /// Consecutive keys of a read, from the one at the index `first` on.
    private record Part(int first, List<ByteSlice> keys) {}

    /// Records what of a range was scanned, which is all but the rest.
    private void recordScan(KeyRange range, @Nullable KeyRange rest, boolean reverse) {
        if (reads == null) {
            return;
        }
        if (rest == null) {
            reads.add(range);
        } else if (reverse) {
            reads.add(new KeyRange(Check.present(rest.end(), "the rest lies below"), range.end()));
        } else {
            reads.add(new KeyRange(range.start(), rest.start()));
        }
    }

    /// The values of keys in order; null when they have to be asked for again.
    ///
    /// @param budget null for a single key
    private @Nullable List<@Nullable ByteSlice> getBatch(
            List<ByteSlice> keys, @Nullable ValueBudget budget) {
        if (reads != null) {
            keys.forEach(reads::add);
        }
        Waiting waiting = new Waiting();
        List<@Nullable ByteSlice> found = List.of();
        while (true) {
            if (budget != null && budget.isStopped()) {
                return null;
            }
            List<ByteSlice> open = found.isEmpty() ? keys : keys.subList(found.size(), keys.size());
            int bytesMax =
                    open.size() == 1 || budget == null
                            ? Integer.MAX_VALUE
                            : budget.replyBytes(PAGE_BYTES_MAX);
            Timestamp read = snapshot.get();
            MetLocks metLocks = learned;
            Answer answer =
                    ask(
                            open.getFirst(),
                            false,
                            header ->
                                    new RegionRequest.Get(
                                            header,
                                            open,
                                            bytesMax,
                                            read,
                                            metLocks.passedOver(),
                                            metLocks.committed()));
            if (answer == null) {
                return null;
            }
            RegionReply.Values values = RegionCalls.as(RegionReply.Values.class, answer);
            if (values.error() != null) {
                resolve(values.error(), read, metLocks::mayLearn, waiting);
                continue;
            }
            int count = counted(values.values()).size();
            countKeys(count);
            Demotion.charge(count * ROW_NANOS);
            Check.that(
                    count > 0 && count <= open.size(),
                    "one answer for each key that was read, %d of %d",
                    count,
                    open.size());
            List<@Nullable ByteSlice> kept =
                    budget == null ? values.values() : budget.keepAll(values.values());
            if (count == keys.size()) {
                return kept;
            }
            found = joined(found, kept);
            if (found.size() == keys.size()) {
                return found;
            }
        }
    }

    private static List<@Nullable ByteSlice> joined(
            List<@Nullable ByteSlice> first, List<@Nullable ByteSlice> second) {
        List<@Nullable ByteSlice> joined = new ArrayList<>(first);
        joined.addAll(second);
        return joined;
    }

    /// What is known of transactions whose locks were met.
    ///
    /// @param passedOver start timestamps of those that commit after the snapshot, or never
    /// @param committed those whose locks are read as what they will become
    private record MetLocks(List<Timestamp> passedOver, List<CommittedTxn> committed) {
        /// Not what it was told before: a region that still tells of the lock cannot see through it.
        boolean mayLearn(Timestamp start) {
            return committed.size() < COMMITTED_MAX
                    && committed.stream().noneMatch(txn -> txn.start().equals(start));
        }
    }

    private interface Question {
        RegionRequest at(RegionHeader header, Timestamp read, MetLocks metLocks);
    }

    /// Null where it has to be asked again: borders moved, or a lock was in the way, of which more is known now.
    ///
    /// @param readsThrough whether the question tells which transactions are committed
    /// @param isSpread whether it goes to the region's scan replica instead of the leader
    private <A extends Answer> @Nullable A tryOnce(
            Class<A> kind,
            ByteSlice key,
            Question question,
            boolean readsThrough,
            boolean isSpread,
            Waiting waiting) {
        Timestamp read = snapshot.get();
        MetLocks metLocks = learned;
        Answer answer = ask(key, isSpread, header -> question.at(header, read, metLocks));
        if (answer == null) {
            waiting.pause();
            return null;
        }
        A found = RegionCalls.as(kind, answer);
        if (found.error() == null) {
            return found;
        }
        resolve(found.error(), read, start -> readsThrough && metLocks.mayLearn(start), waiting);
        return null;
    }

    /// Null where borders moved. A lost answer means nothing for a read: it is asked again.
    private @Nullable Answer ask(
            ByteSlice key, boolean isSpread, Function<RegionHeader, RegionRequest> request) {
        Backoff backoff = new Backoff(calls.env(), BACKOFF_FIRST_NANOS, BACKOFF_MAX_NANOS);
        for (int tries = 1; true; tries++) {
            SendResult sent =
                    nearby.getAsBoolean()
                            ? calls.readNearby(key, request)
                            : isSpread
                                    ? calls.readSpread(key, request)
                                    : calls.send(key, RegionCalls.TIMEOUT_NANOS, request);
            switch (sent) {
                case SendResult.Answered(Answer answer) -> {
                    return answer;
                }
                case SendResult.Regroup() -> {
                    return null;
                }
                case SendResult.Unavailable(String why) -> throw RegionCalls.unavailable(key, why);
                case SendResult.Unknown(String why) -> {
                    if (tries == UNANSWERED_MAX) {
                        throw RegionCalls.unavailable(key, why);
                    }
                    backoff.pause();
                }
            }
        }
    }

    private void resolve(
            KeyError error, Timestamp read, Predicate<Timestamp> mayLearn, Waiting waiting) {
        if (!(error instanceof KeyError.Locked(LockInfo met))) {
            throw Check.unreachable("a read is never answered by " + error);
        }
        if (resolver.isValidating(met) && waiting.spare()) {
            return;
        }
        switch (resolver.resolveForRead(met, read, mayLearn.test(met.start()))) {
            case Resolution.Cleared() -> waiting.noteCleared(met);
            case Resolution.PassOver() -> passOver(met.start());
            case Resolution.ReadThrough(Timestamp commit) ->
                    learn(new CommittedTxn(met.start(), commit));
            case Resolution.Held() -> waiting.forLock(met, "it is still committing");
            case Resolution.Unreachable(String why) -> waiting.forLock(met, why);
        }
    }

    private void passOver(Timestamp start) {
        lock.lock();
        try {
            SortedSet<Timestamp> passedOver = new TreeSet<>(learned.passedOver());
            passedOver.add(start);
            learned = new MetLocks(List.copyOf(passedOver), learned.committed());
        } finally {
            lock.unlock();
        }
    }

    private void learn(CommittedTxn txn) {
        lock.lock();
        try {
            SortedSet<CommittedTxn> committed =
                    new TreeSet<>(Comparator.comparing(CommittedTxn::start));
            committed.addAll(learned.committed());
            committed.add(txn);
            learned = new MetLocks(learned.passedOver(), List.copyOf(committed));
        } finally {
            lock.unlock();
        }
    }

    private static @Nullable KeyRange rest(
            KeyRange range, KeyRange part, @Nullable ByteSlice resumeAt, boolean reverse) {
        KeyRange rest;
        if (reverse) {
            rest = new KeyRange(range.start(), resumeAt == null ? part.start() : resumeAt);
        } else {
            ByteSlice from = resumeAt == null ? part.end() : resumeAt;
            if (from == null) {
                return null;
            }
            rest = new KeyRange(from, range.end());
        }
        return rest.isEmpty() ? null : rest;
    }

    /// The pauses of one read, by one thread.
    private final class Waiting {
        private final Backoff backoff =
                new Backoff(calls.env(), BACKOFF_FIRST_NANOS, BACKOFF_MAX_NANOS);
        private final long began = calls.env().clock().nanos();
        private @Nullable LockInfo lastCleared;

        /// Whether the same lock had to be cleared twice. A follower reads a closed timestamp without
        /// catching up, so it would report that lock for as long as it lags.
        private boolean needsLeader;

        void noteCleared(LockInfo met) {
            needsLeader |= met.equals(lastCleared);
            lastCleared = met;
        }

        void pause() {
            backoff.pause();
        }

        /// Gives a validating transaction time to commit: a push would make it start over. False once that is used up.
        boolean spare() {
            long leftNanos =
                    began + LockResolver.VALIDATION_GRACE_NANOS - calls.env().clock().nanos();
            if (leftNanos > 0) {
                backoff.pause(leftNanos);
            }
            return leftNanos > 0;
        }

        void forLock(LockInfo met, String why) {
            if (calls.env().clock().nanos() - began
                    >= Slack.stretch(calls.env(), LOCK_PATIENCE_NANOS)) {
                throw new QuorateException(
                                ErrorCode.CANNOT_CONNECT_NOW,
                                "a row lock cannot be resolved: " + why)
                        .withDetail("Transaction " + met.start() + " holds it.");
            }
            pause();
        }
    }
}
