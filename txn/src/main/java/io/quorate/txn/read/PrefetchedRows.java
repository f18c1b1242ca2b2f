package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.tso.api.Timestamp;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The committed rows of key ranges at one snapshot, fetched ahead of their reads. A snapshot never changes, and the
/// transaction's own writes are laid over these rows as over any others, so nothing needs invalidation. When it is full,
/// the oldest ranges are dropped.
public final class PrefetchedRows {
    public static final long BYTES_MAX = 4 << 20;

    /// What a range or a row takes besides its keys and value.
    private static final long ENTRY_BYTES = 128;

    private final Timestamp snapshot;
    private final SequencedMap<KeyRange, List<KeyValue>> ranges = new LinkedHashMap<>();
    private long bytes;

    public PrefetchedRows(Timestamp snapshot) {
        this.snapshot = snapshot;
    }

    public Timestamp snapshot() {
        return snapshot;
    }

    /// @param rows all that the range has, in key order
    public void put(KeyRange range, List<KeyValue> rows) {
        if (!ranges.containsKey(range)) {
            ranges.put(range, rows.stream().map(PrefetchedRows::copyOf).toList());
            bytes += bytesOf(range, rows);
        }
        while (bytes > BYTES_MAX) {
            KeyRange oldest = ranges.firstEntry().getKey();
            bytes -= bytesOf(oldest, ranges.pollFirstEntry().getValue());
        }
        StatementMemory.need(bytes);
    }

    /// Null unless exactly this range was fetched.
    public @Nullable List<KeyValue> get(KeyRange range) {
        return ranges.get(range);
    }

    /// A row is a view of a whole reply, which also has the rows of ranges that are neither kept nor counted.
    private static KeyValue copyOf(KeyValue row) {
        return new KeyValue(
                ByteSlice.wrap(row.key().toByteArray()), ByteSlice.wrap(row.value().toByteArray()));
    }

    private static long bytesOf(KeyRange range, List<KeyValue> rows) {
        long sum = ENTRY_BYTES + 2L * range.start().length();
        for (KeyValue row : rows) {
            sum += ENTRY_BYTES + row.key().length() + row.value().length();
        }
        return sum;
    }
}
