package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Demotion;
import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.memory.PageMemory;
import io.quorate.common.memory.StatementMemory;
import io.quorate.common.trace.TraceLevel;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionId;
import io.quorate.txn.internal.KeyDivision;
import io.quorate.txn.internal.Transaction.Effort;
import io.quorate.txn.internal.Transaction.Piece;
import io.quorate.txn.internal.Transaction.Program;
import io.quorate.txn.internal.Transaction.ProgramCursor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Runs a program over ranges at their regions and gives the results in the order of the keys.
///
/// The first two batches are small and fetched by the caller itself: mostly there is no more, or no more is
/// wanted. The rest is cut into parts, of which some are worked on at once, each by a thread that runs
/// ahead of the reader as far as [ScanWidth] allows. Only those threads read at the
/// scan replicas, so a scan that ends early involves no follower.
///
/// Each request reserves [its memory][PageMemory] first. While there is no room, no part runs ahead,
/// and the caller fetches narrow batches itself.
public final class ProgramBatches implements ProgramCursor {
    private static final int FIRST_KEYS = 1_024;
    private static final int SECOND_KEYS = 4_096;

    /// What a region does for one request. It takes some ten milliseconds, longer where a program computes
    /// much for each row.
    static final int KEYS_MAX = 32_768;

    /// The same where one result for all of a region is wanted: some tenths of a second.
    private static final int BRIEF_KEYS_MAX = 1 << 20;

    /// The heap that a request takes: its rows at the region, and then its encoded and decoded result.
    static final long REQUEST_BYTES = 3 << 20;

    private static final int PARTS = 8;

    private static final long WAIT_NANOS = 1_000_000_000L;

    private final Env env;
    private final SnapshotReader reader;
    private final PageMemory memory = StatementMemory.pages();
    private final NarrowRuns narrow;
    private volatile Program program;

    /// Ends what is under way.
    private final Cancellation closing = new Cancellation();

    /// What no part is made of yet. Used by the caller alone.
    private final Deque<KeyRange> ranges;

    private int calls;
    private final ReentrantLock lock = new ReentrantLock();

    /// In the order of keys; those in front are worked on. Guarded by `lock`, as all below.
    private final Deque<Part> parts = new ArrayDeque<>();

    private final Set<RegionId> regions = new TreeSet<>();
    private final ScanWidth width;
    private int requests;
    private long resultBytes;

    /// Completed when the first part has something new.
    private Promise<Boolean> news = new Promise<>();

    /// A range on its way. Guarded by the cursor's lock.
    private static final class Part {
        private final Deque<Piece> ready = new ArrayDeque<>();
        private @Nullable KeyRange rest;
        private long readyBytes;
        private boolean isRunning;

        /// Whether the reader waits for its next batch, which then does not count as read ahead.
        private boolean isAwaited;

        private @Nullable Throwable failure;

        /// Of the thread that works on it, or did last.
        private Trace trace = new Trace(TraceLevel.ROUND_TRIPS);

        Part(KeyRange range) {
            rest = range;
        }
    }

    /// @param ranges in order, without overlaps
    public ProgramBatches(Env env, SnapshotReader reader, List<KeyRange> ranges, Program program) {
        this.env = env;
        this.reader = reader;
        narrow = new NarrowRuns(reader, memory);
        width = new ScanWidth(env.tasks().processors());
        this.program = program;
        this.ranges = new ArrayDeque<>(ranges);
        this.ranges.removeIf(KeyRange::isEmpty);
    }

    @Override
    public @Nullable Piece next() {
        calls++;
        if (calls == 1 && !(program.isBrief() && divideByRegion())) {
            return fetch(FIRST_KEYS);
        }
        if (calls == 2 && ranges.size() == 1 && reader.byRegion(ranges.getFirst()).size() == 1) {
            return fetch(SECOND_KEYS);
        }
        if (!ranges.isEmpty()) {
            divide();
        }
        while (true) {
            Promise<Boolean> awaited;
            Part first;
            KeyRange unstarted;
            lock.lock();
            try {
                if (!parts.isEmpty() && isDone(parts.getFirst())) {
                    parts.removeFirst();
                    continue;
                }
                startParts();
                if (parts.isEmpty()) {
                    return null;
                }
                first = parts.getFirst();
                Piece batch = take(first);
                if (batch != null) {
                    StatementMemory.need(2L * batch.result().length());
                    // The part has room again, and reads on while the caller uses this batch.
                    startParts();
                    return batch;
                }
                first.isAwaited = first.isRunning;
                unstarted = first.isRunning ? null : first.rest;
                news = new Promise<>();
                awaited = news;
            } finally {
                lock.unlock();
            }
            if (unstarted != null) {
                return fetchNarrow(first, unstarted);
            }
            if (awaited.await(env, WAIT_NANOS) == null) {
                Cancellation.check();
            }
        }
    }

    @Override
    public void continueWith(ByteSlice code) {
        program = new Program(code, program.isBrief(), program.isLarge());
    }

    /// Makes a part of what lies in each region. False where all lies in one.
    private boolean divideByRegion() {
        List<KeyRange> divided = new ArrayList<>();
        ranges.forEach(range -> divided.addAll(reader.byRegion(range)));
        if (divided.size() < 2) {
            return false;
        }
        addParts(divided);
        return true;
    }

    private @Nullable Piece fetch(int keysMax) {
        KeyRange range = ranges.pollFirst();
        if (range == null) {
            return null;
        }
        SnapshotReader.Run run =
                memory.tryReserve(REQUEST_BYTES) ? runReserved(range, keysMax) : runNarrow(range);
        if (run.rest() != null) {
            ranges.addFirst(run.rest());
        }
        lock.lock();
        try {
            return noted(range, run);
        } finally {
            lock.unlock();
        }
    }

    private Piece fetchNarrow(Part part, KeyRange range) {
        SnapshotReader.Run run = runNarrow(range);
        lock.lock();
        try {
            part.rest = run.rest();
            return noted(range, run);
        } finally {
            lock.unlock();
        }
    }

    /// Runs a request on the caller's thread, and replaces its reservation by the size of its result.
    private SnapshotReader.Run runReserved(KeyRange range, int keysMax) {
        try {
            return counted(reader.run(range, program.code(), keysMax, false));
        } finally {
            memory.release(REQUEST_BYTES);
        }
    }

    private SnapshotReader.Run runNarrow(KeyRange range) {
        return counted(narrow.run(range, program.code()));
    }

    private static SnapshotReader.Run counted(SnapshotReader.Run run) {
        StatementMemory.need(2L * run.result().length());
        return run;
    }

    /// Makes parts of what is left, each within one region.
    private void divide() {
        List<KeyRange> divided = new ArrayList<>();
        int each = Math.max(1, PARTS / ranges.size());
        for (KeyRange range : ranges) {
            if (each == 1) {
                divided.addAll(reader.byRegion(range));
                continue;
            }
            ByteSlice last = lastKey(range);
            if (last != null) {
                KeyDivision.divide(range, last, each)
                        .forEach(part -> divided.addAll(reader.byRegion(part)));
            }
        }
        addParts(divided);
    }

    /// Null if the range has no row. A page ends at a region's border, so an empty one does not mean that.
    private @Nullable ByteSlice lastKey(KeyRange range) {
        KeyRange rest = range;
        while (rest != null) {
            SnapshotReader.Page page = reader.page(rest, true, 1);
            if (!page.rows().isEmpty()) {
                return page.rows().getFirst().key();
            }
            rest = page.rest();
        }
        return null;
    }

    /// In place of the ranges that there were.
    private void addParts(List<KeyRange> divided) {
        ranges.clear();
        lock.lock();
        try {
            divided.forEach(range -> parts.add(new Part(range)));
        } finally {
            lock.unlock();
        }
    }

    private static boolean isDone(Part part) {
        return part.failure == null && part.ready.isEmpty() && part.rest == null;
    }

    private void startParts() {
        int running = 0;
        for (Part part : parts) {
            if (++running > width.parts()) {
                return;
            }
            boolean hasRoom = part.readyBytes < width.aheadBytes();
            if (!part.isRunning && part.rest != null && part.failure == null && hasRoom) {
                if (!memory.tryReserve(REQUEST_BYTES)) {
                    return;
                }
                part.isRunning = true;
                Trace fork = Trace.current().fork();
                part.trace = fork;
                Runnable working = () -> fork.run(() -> closing.run(env, () -> work(part)));
                env.tasks().start("run-program", Priority.shared(working));
            }
        }
    }

    private @Nullable Piece take(Part part) {
        Piece batch = part.ready.pollFirst();
        if (batch != null) {
            part.trace.join();
            part.readyBytes -= batch.result().length();
            memory.addBuffered(-batch.result().length());
            return batch;
        }
        switch (part.failure) {
            case null -> {
                return null;
            }
            case RuntimeException failure -> throw failure;
            case Error failure -> throw failure;
            case Throwable failure -> throw new IllegalStateException(failure);
        }
    }

    /// Works on a part until it is done or enough waits for the reader. Its first request is reserved.
    private void work(Part part) {
        KeyRange range = part.rest;
        int keysMax = program.isBrief() ? BRIEF_KEYS_MAX : KEYS_MAX;
        try {
            while (range != null) {
                long beganNanos = env.clock().nanos();
                SnapshotReader.Run run =
                        reader.run(range, program.code(), keysMax, program.isLarge());
                Demotion.charge(env.clock().nanos() - beganNanos);
                range = finished(part, range, run);
            }
        } catch (RuntimeException | Error failure) {
            memory.release(REQUEST_BYTES);
            lock.lock();
            try {
                part.failure = failure;
                part.isRunning = false;
                news.complete(true);
            } finally {
                lock.unlock();
            }
            InternalErrors.rethrowIfFatal(failure);
        }
    }

    /// What to go on with; null to stop.
    private @Nullable KeyRange finished(Part part, KeyRange range, SnapshotReader.Run run) {
        lock.lock();
        try {
            Piece batch = noted(range, run);
            part.ready.addLast(batch);
            part.readyBytes += batch.result().length();
            if (!closing.isCancelled()) {
                memory.addBuffered(batch.result().length());
            }
            memory.release(REQUEST_BYTES);
            part.rest = run.rest();
            boolean goesOn =
                    run.rest() != null
                            && !closing.isCancelled()
                            && (part.isAwaited || part.readyBytes < width.aheadBytes())
                            && memory.tryReserve(REQUEST_BYTES);
            part.isAwaited = false;
            part.isRunning = goesOn;
            news.complete(true);
            return goesOn ? run.rest() : null;
        } finally {
            lock.unlock();
        }
    }

    private Piece noted(KeyRange range, SnapshotReader.Run run) {
        regions.add(run.region().id());
        width.addResult(run.region().replicas(), run.result().length());
        requests++;
        resultBytes += run.result().length();
        KeyRange rest = run.rest();
        return new Piece(
                rest == null ? range : new KeyRange(range.start(), rest.start()), run.result());
    }

    @Override
    public Effort effort() {
        lock.lock();
        try {
            return new Effort(regions.size(), requests, resultBytes);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closing.cancel("no more rows are wanted");
            parts.forEach(part -> memory.addBuffered(-part.readyBytes));
            parts.clear();
            ranges.clear();
        } finally {
            lock.unlock();
        }
    }
}
