package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.txn.internal.StatementAccess;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the values of keys in batches that are bounded in bytes. The width of rows is not known beforehand, so a batch
/// that turns out too large is dropped and read again in smaller ones.
public final class KeyReader {
    /// Of the values that are read together. A single value may be larger.
    public static final long BATCH_BYTES_MAX = 4 << 20;

    private static final int BATCH_KEYS_MAX = 4_096;

    private final StatementAccess statement;
    private List<ByteSlice> keys = List.of();
    private int position;

    /// The values of the keys before `batchEnd`.
    private List<@Nullable ByteSlice> batch = List.of();

    private int batchEnd;

    /// Follows the width of the rows, also from one list of keys to the next.
    private int batchKeys = BATCH_KEYS_MAX;

    public KeyReader(StatementAccess statement) {
        this.statement = statement;
    }

    /// Drops what is left of earlier keys.
    public void start(List<ByteSlice> wanted) {
        keys = wanted;
        position = 0;
        batch = List.of();
        batchEnd = 0;
    }

    /// The next key that has a value, in the order given; null after the last.
    public @Nullable KeyValue next() {
        while (position < keys.size()) {
            Cancellation.step();
            if (position == batchEnd) {
                batch = List.of();
                int count = Math.min(batchKeys, keys.size() - position);
                batch = StatementMemory.pages().read(count, BATCH_BYTES_MAX, this::nextBatch);
                batchEnd = position + batch.size();
            }
            ByteSlice value = batch.get(position - (batchEnd - batch.size()));
            ByteSlice key = keys.get(position++);
            if (value != null) {
                return new KeyValue(key, value);
            }
        }
        return null;
    }

    private List<@Nullable ByteSlice> nextBatch(long bytesMax) {
        while (true) {
            int count = Math.min(batchKeys, keys.size() - position);
            List<@Nullable ByteSlice> values =
                    tryRead(statement, keys.subList(position, position + count), bytesMax);
            if (values != null) {
                if (count == batchKeys && bytesOf(values) < bytesMax / 2) {
                    batchKeys = Math.min(BATCH_KEYS_MAX, 2 * batchKeys);
                }
                return values;
            }
            batchKeys = Math.max(1, count / 8);
        }
    }

    /// The value of each key, or null. No list if there are several, and their values are too large for one batch.
    public static @Nullable List<@Nullable ByteSlice> tryRead(
            StatementAccess statement, List<ByteSlice> keys) {
        return StatementMemory.pages()
                .<@Nullable List<@Nullable ByteSlice>>read(
                        keys.size(),
                        BATCH_BYTES_MAX,
                        bytesMax -> tryRead(statement, keys, bytesMax));
    }

    private static @Nullable List<@Nullable ByteSlice> tryRead(
            StatementAccess statement, List<ByteSlice> keys, long bytesMax) {
        if (keys.size() > 1) {
            List<@Nullable ByteSlice> values = statement.get(keys, bytesMax);
            StatementMemory.need(values == null ? 0 : bytesOf(values));
            return values;
        }
        return keys.isEmpty()
                ? List.of()
                : Collections.<@Nullable ByteSlice>singletonList(statement.get(keys.getFirst()));
    }

    private static long bytesOf(List<@Nullable ByteSlice> values) {
        long bytes = 0;
        for (ByteSlice value : values) {
            bytes += value == null ? 0 : value.length();
        }
        return bytes;
    }
}
