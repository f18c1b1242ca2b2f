package io.quorate.sql.exec.spill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Entries with strictly ascending keys in a temporary file, whose blocks are found by key. Written by one thread, and
/// after [#finish] read by any.
public final class SortedRun implements AutoCloseable {
    /// The quota that gives a workspace blocks of 32 KiB.
    private static final long QUOTA_BYTES = 64 << 20;

    /// What the index of a block takes besides its separator's bytes.
    private static final int INDEX_BYTES = 80;

    private final Account account;
    private final RowFile file;

    /// For each block, the shortest prefix of its first key that lies after the keys of the block before.
    private final List<ByteSlice> separators = new ArrayList<>();

    private final ReentrantLock lock = new ReentrantLock();
    private ByteSlice last = ByteSlice.EMPTY;
    private int widestBytes;

    /// Guarded by `lock`, as is all reading.
    private boolean isClosed;

    /// @param blocks for [KeyMerge]; the first and the last may hold keys outside the range
    /// @param next where the rest of the range begins; null if nothing is left
    public record Batch(List<ByteSlice> blocks, @Nullable ByteSlice next) {}

    public SortedRun(NodeMemory memory, TemporaryFiles files, FileQuota quota) {
        account = new Workspace(memory, files, QUOTA_BYTES, quota).spillable();
        file = account.newFile();
    }

    public void add(ByteSlice key, ByteSlice value) {
        if (separators.size() == file.blocks()) {
            int shared = 0;
            while (shared < last.length() && last.get(shared) == key.get(shared)) {
                shared++;
            }
            account.take((long) INDEX_BYTES + shared);
            separators.add(ByteSlice.wrap(key.slice(0, shared + 1).toByteArray()));
        }
        file.addEntry(key, value, ByteSlice.EMPTY);
        widestBytes = Math.max(widestBytes, key.length() + value.length());
        last = key;
    }

    /// Returns the last key.
    public ByteSlice finish() {
        file.finish();
        ByteSlice key = last;
        last = ByteSlice.EMPTY;
        return key;
    }

    public long bytes() {
        return account.writtenBytes();
    }

    /// About the size of its largest block.
    public int blockBytesMax() {
        return account.workspace().blockBytes() + widestBytes;
    }

    /// The first blocks of a range, up to the one that reaches `bytesMax`. Null once the run is closed.
    public @Nullable Batch read(KeyRange range, int bytesMax) {
        lock.lock();
        try {
            if (isClosed) {
                return null;
            }
            int found = Collections.binarySearch(separators, range.start());
            int number = found >= 0 ? found : Math.max(0, -found - 2);
            List<ByteSlice> blocks = new ArrayList<>();
            long bytes = 0;
            boolean hasMore;
            do {
                blocks.add(file.block(number++));
                bytes += blocks.getLast().length();
                hasMore = number < separators.size() && range.contains(separators.get(number));
            } while (hasMore && bytes < bytesMax);
            file.rest();
            return new Batch(blocks, hasMore ? separators.get(number) : null);
        } finally {
            lock.unlock();
        }
    }

    /// Deletes the file.
    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            account.close();
        } finally {
            lock.unlock();
        }
    }
}
