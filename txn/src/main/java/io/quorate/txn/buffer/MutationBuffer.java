package io.quorate.txn.buffer;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.MemoryClaim;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.KeyRange;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.region.internal.SizeLimits;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.WriteMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The writes of one transaction until it commits: all of them in a log, so that a statement or everything
/// since a savepoint can be taken back, and the newest of each key in the order of the keys. Used by one
/// thread.
///
/// A mark is a position in that log. Keys stay in memory; the values of a large transaction spill to a file.
public final class MutationBuffer {
    /// What a write takes besides its key and value: here, for the error if the row exists, for its lock,
    /// and among the keys to be committed. About 50 bytes, and as many and the key again for a lock.
    private static final int MEMORY_BYTES = 120;

    /// What a write adds to the request that commits it, besides its key and value.
    private static final int REQUEST_BYTES = 96;

    /// So much memory is taken at a time.
    private static final long STEP_BYTES = 64 << 10;

    private final WriteLog log;
    private final KeyOrder order;
    private final WriteMemory memory;

    /// Ascending, at most one per mark.
    private final List<WriteHorizon> horizons = new ArrayList<>(0);

    /// Of keys and values in the log.
    private long bytes;

    /// Of these, in memory.
    private long residentBytes;

    private long takenBytes;

    /// Counts `claimedBytes` of them. It is kept because another thread may release the buffer.
    private MemoryClaim claim = MemoryClaim.NONE;

    private long claimedBytes;

    private long lockBytes;
    private Timestamp latestFloor = Timestamp.ZERO;

    /// Told of every key and range whose writes matter to a caller.
    private @Nullable Consumer<KeyRange> lookups;

    /// @param files null to keep everything in memory
    public MutationBuffer(WriteMemory memory, @Nullable Supplier<SpillFile> files) {
        this.log = new WriteLog(files);
        this.order = new KeyOrder(log);
        this.memory = memory;
    }

    /// A key's newest write.
    ///
    /// @param value null deletes the key
    /// @param duplicate the error if the key exists at commit; null where it may
    /// @param floor the read timestamp of the statement that wrote
    /// @param isNew whether it is the transaction's first write of a key that has no value, provided that the transaction commits
    public record Write(
            ByteSlice key,
            @Nullable ByteSlice value,
            @Nullable DuplicateError duplicate,
            Timestamp floor,
            boolean isNew) {
        public boolean mustNotExist() {
            return duplicate != null;
        }
    }

    /// Throws if it is too large (54000), or there is no memory for it; then the buffer is as it was.
    public void put(
            ByteSlice key,
            @Nullable ByteSlice value,
            @Nullable DuplicateError duplicate,
            Timestamp floor) {
        put(key, value, duplicate, floor, false);
    }

    /// As above.
    ///
    /// @param isNew whether the key has no value in the writer's view. It counts only for the key's first write, since a later one may follow a deletion
    public void put(
            ByteSlice key,
            @Nullable ByteSlice value,
            @Nullable DuplicateError duplicate,
            Timestamp floor,
            boolean isNew) {
        long newBytes = sizeOf(key, value);
        if (value == null) {
            SizeLimits.checkKey(newBytes);
        } else {
            SizeLimits.checkRow(newBytes);
        }
        if (bytes + newBytes > memory.transactionBytesMax()) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                            "the transaction writes more than "
                                    + (memory.transactionBytesMax() >> 20)
                                    + " MiB")
                    .withDetail("Rows and index entries count against the transaction size limit.")
                    .withHint("Split it into smaller transactions.");
        }
        boolean spills =
                value != null
                        && value.length() > WriteLog.SPILLED_BYTES
                        && log.canSpill()
                        && residentBytes + newBytes > memory.residentBytesMax();
        ByteSlice resident = value != null && spills ? log.spill(value) : value;
        reserve(residentBytes + sizeOf(key, resident) + (long) MEMORY_BYTES * (log.size() + 1));
        bytes += newBytes;
        residentBytes += sizeOf(key, resident);
        report(key);
        synchronized (this) {
            int replaced = order.put(key, log.size());
            log.add(key, resident, duplicate, floor, replaced);
            if (isNew && value != null && replaced == WriteLog.NONE) {
                log.markNew();
            }
        }
        if (spills) {
            log.markSpilled();
        }
        if (floor.isBefore(Timestamp.MAX)) {
            latestFloor = Timestamp.max(latestFloor, floor);
        }
    }

    /// The latest floor that a write has had, even if it was rolled back.
    public Timestamp latestFloor() {
        return latestFloor;
    }

    /// See [io.quorate.txn.internal.Transaction#mapWrittenValues].
    public void mapValues(BinaryOperator<ByteSlice> mapping) {
        log.mapValues(mapping);
    }

    /// Counts a key that is about to be locked; throws as [#put]. The charge of a write includes its lock, so the
    /// transaction holds the larger of the two sums.
    public void countLock(ByteSlice key) {
        SizeLimits.checkKey(key.length());
        long sum = lockBytes + MEMORY_BYTES + key.length();
        reserve(sum);
        lockBytes = sum;
    }

    /// What [#countLock] has counted.
    public long lockBytes() {
        return lockBytes;
    }

    /// The locks counted since [#lockBytes] had that value are released.
    public void uncountLocks(long before) {
        lockBytes = before;
    }

    private void reserve(long memoryBytes) {
        if (memoryBytes > takenBytes) {
            long more = Math.max(STEP_BYTES, memoryBytes - takenBytes);
            // A first step needs no claim, so a session's small internal transactions never wait.
            long claimed = takenBytes == 0 ? more - STEP_BYTES : more;
            if (claimed > 0) {
                MemoryClaim current = StatementMemory.claim();
                current.awaitRoom(claimed);
                claim = claimedBytes == 0 ? current : claim;
            }
            memory.take(more, takenBytes);
            takenBytes += more;
            claim.add(claimed);
            claimedBytes += claimed;
        }
    }

    /// Gives the memory and the file back. The keys may be looked at still.
    public void release() {
        log.deleteFile();
        memory.giveBack(takenBytes);
        takenBytes = 0;
        claim.add(-claimedBytes);
        claimedBytes = 0;
    }

    /// The newest write of the same key before a mark.
    private int shown(int write, int mark) {
        int newest = write;
        while (newest >= mark) {
            newest = log.replaced(newest);
        }
        return newest;
    }

    /// For a buffer that has only a part of its transaction's writes.
    public void reportLookupsTo(Consumer<KeyRange> observer) {
        lookups = observer;
    }

    private void report(ByteSlice key) {
        if (lookups != null) {
            lookups.accept(new KeyRange(key, key.successor()));
        }
    }

    /// The position of a key's newest write, or [WriteLog#NONE].
    int find(ByteSlice key) {
        report(key);
        return order.get(key);
    }

    /// The same among the writes before a mark.
    int findBefore(ByteSlice key, int mark) {
        return shown(find(key), mark);
    }

    public @Nullable Write get(ByteSlice key) {
        int write = find(key);
        return write == WriteLog.NONE ? null : log.get(write);
    }

    /// Returns the newest value that was put under a key, even if it was deleted afterwards; null if
    /// there is none.
    public @Nullable ByteSlice lastValueOf(ByteSlice key) {
        for (int write = find(key); write != WriteLog.NONE; write = log.replaced(write)) {
            ByteSlice value = log.value(write);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    public boolean has(ByteSlice key) {
        return find(key) != WriteLog.NONE;
    }

    /// As [#has], for any thread.
    public synchronized boolean hasConcurrently(ByteSlice key) {
        return order.get(key) != WriteLog.NONE;
    }

    public boolean mustNotExist(ByteSlice key) {
        int write = find(key);
        return write != WriteLog.NONE && log.duplicate(write) != null;
    }

    /// The error for a key that must not exist and does; null if it may.
    public @Nullable QuorateException duplicateOf(ByteSlice key) {
        int inserted = order.get(key);
        DuplicateError duplicate = inserted == WriteLog.NONE ? null : log.duplicate(inserted);
        if (duplicate == null) {
            return null;
        }
        // It may have been deleted again since it was inserted.
        ByteSlice value = log.value(inserted);
        while (value == null) {
            inserted = log.replaced(inserted);
            value = log.value(inserted);
        }
        return duplicate.of(key, value);
    }

    public boolean isEmpty() {
        return order.size() == 0;
    }

    /// About how much the requests carry that commit the writes.
    public long requestBytes() {
        return bytes + (long) REQUEST_BYTES * order.size();
    }

    /// The newest write of each key as they are now, in the order of the keys. Made anew whenever one is asked
    /// for.
    public List<Write> all() {
        return log.view(order.writes(0, order.size()));
    }

    /// The keys of [#all], which need no file.
    public List<ByteSlice> keys() {
        return log.keys(order.writes(0, order.size()));
    }

    /// The positions in [#all] of the writes that are [new][Write#isNew].
    public BitSet newKeys() {
        int[] writes = order.writes(0, order.size());
        BitSet positions = new BitSet(writes.length);
        for (int i = 0; i < writes.length; i++) {
            positions.set(i, log.isNew(writes[i]));
        }
        return positions;
    }

    public boolean hasWritesIn(KeyRange range) {
        if (lookups != null) {
            lookups.accept(range);
        }
        int first = order.ceiling(range.start());
        return first != WriteLog.NONE && range.contains(log.key(first));
    }

    /// Returns the last key in a range that has a write; null if none has.
    public @Nullable ByteSlice lastKeyIn(KeyRange range) {
        OwnRow last = scan(range, true, mark()).get();
        return last == null ? null : last.key();
    }

    /// The writes within a range as they are now, in key order or backwards, whatever is written meanwhile. Gives
    /// null after the last.
    ///
    /// @param hiddenFrom the writes from this mark on are left out
    Supplier<@Nullable OwnRow> scan(KeyRange range, boolean reverse, int hiddenFrom) {
        return hasWritesIn(range) ? new Scan(range, reverse, hiddenFrom)::next : () -> null;
    }

    /// Reads in growing pages, so that a scan that stops early does not pay for all writes.
    private final class Scan {
        private static final int PAGE_ROWS_MAX = 4_096;
        private static final int PAGE_BYTES_MAX = 1 << 20;

        private final WriteHorizon horizon = horizon();
        private final int hiddenFrom;
        private final boolean reverse;
        private final ArrayDeque<OwnRow> page = new ArrayDeque<>();
        private @Nullable KeyRange rest;
        private int pageRows = 16;

        Scan(KeyRange range, boolean reverse, int hiddenFrom) {
            this.hiddenFrom = hiddenFrom;
            this.rest = range;
            this.reverse = reverse;
        }

        @Nullable OwnRow next() {
            while (page.isEmpty() && rest != null) {
                rest = fill(rest);
            }
            return page.pollFirst();
        }

        /// Returns what is left of the range.
        private @Nullable KeyRange fill(KeyRange range) {
            ByteSlice end = range.end();
            int from = order.countBelow(range.start());
            int to = end == null ? order.size() : order.countBelow(end);
            int count = Math.min(pageRows, to - from);
            pageRows = Math.min(PAGE_ROWS_MAX, 2 * pageRows);
            int[] writes =
                    reverse ? order.writes(to - count, to) : order.writes(from, from + count);
            int mark = Math.min(hiddenFrom, horizon.mark());
            int taken = 0;
            int last = WriteLog.NONE;
            for (long bytes = 0; taken < count && bytes < PAGE_BYTES_MAX; taken++) {
                Cancellation.step();
                last = writes[reverse ? count - 1 - taken : taken];
                int write = shown(last, mark);
                if (write != WriteLog.NONE && !AttachedKeys.isAttached(log.key(write))) {
                    ByteSlice value = log.value(write);
                    page.add(new OwnRow(log.key(write), value));
                    bytes += value == null ? 0 : value.length();
                }
            }
            if (taken == to - from) {
                return null;
            }
            return reverse
                    ? new KeyRange(range.start(), log.key(last))
                    : new KeyRange(log.key(last).successor(), end);
        }
    }

    /// A key that this transaction wrote; a null value means that it deleted it.
    public record OwnRow(ByteSlice key, @Nullable ByteSlice value) {}

    /// Marks the writes so far, for [#rollbackTo].
    public int mark() {
        return log.size();
    }

    /// The end of the writes so far.
    public WriteHorizon horizon() {
        if (horizons.isEmpty() || horizons.getLast().mark() < mark()) {
            horizons.add(new WriteHorizon(mark()));
        }
        return horizons.getLast();
    }

    public boolean isWrittenSince(ByteSlice key, int mark) {
        return find(key) >= mark;
    }

    /// Whether the newest write of every key in a range lies between two marks.
    public boolean isWrittenOnlyBetween(KeyRange range, int fromMark, int toMark) {
        for (int write = order.ceiling(range.start());
                write != WriteLog.NONE && range.contains(log.key(write));
                write = order.ceiling(log.key(write).successor())) {
            if (write < fromMark || write >= toMark) {
                return false;
            }
        }
        return true;
    }

    /// The write at a position before the [mark][#mark].
    public Write writeAt(int position) {
        return log.get(position);
    }

    /// As [#writeAt], but reads no spilled value.
    public ByteSlice keyAt(int position) {
        return log.key(position);
    }

    /// Of the key and value at a position.
    public long bytesAt(int position) {
        return (long) log.key(position).length() + log.valueLength(position);
    }

    /// Takes back everything written since the mark, which stays valid. Later marks are void.
    public synchronized void rollbackTo(int mark) {
        Check.that(mark >= 0 && mark <= log.size(), "a mark lies within the log: %s", mark);
        for (int write = log.size() - 1; write >= mark; write--) {
            int keyBytes = log.key(write).length();
            bytes -= (long) keyBytes + log.valueLength(write);
            residentBytes -= (long) keyBytes + log.residentLength(write);
            order.takeBack(write);
        }

        log.cut(mark);
        List<WriteHorizon> passed = new ArrayList<>();
        while (!horizons.isEmpty() && horizons.getLast().mark() > mark) {
            passed.add(horizons.removeLast());
        }
        passed.forEach(each -> each.moveTo(horizon()));
        Check.that(bytes >= 0 && (bytes > 0 || mark == 0), "the size follows the writes");
    }

    private static long sizeOf(ByteSlice key, @Nullable ByteSlice value) {
        return (long) key.length() + (value == null ? 0 : value.length());
    }
}
