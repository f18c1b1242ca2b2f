package io.quorate.region.cache;

import io.quorate.common.bytes.ByteSlice;

/// A key of a cached span and its head, in one array.
public final class SpanRow {
    /// This object, the array's header and the reference to it.
    private static final int OVERHEAD_BYTES = 48;

    private final byte[] bytes;
    private final int keyLength;

    public SpanRow(ByteSlice key, ByteSlice head) {
        keyLength = key.length();
        bytes = new byte[keyLength + head.length()];
        key.copyTo(bytes, 0);
        head.copyTo(bytes, keyLength);
    }

    public ByteSlice key() {
        return ByteSlice.wrap(bytes, 0, keyLength);
    }

    public ByteSlice head() {
        return ByteSlice.wrap(bytes, keyLength, bytes.length - keyLength);
    }

    int heapBytes() {
        return OVERHEAD_BYTES + bytes.length;
    }

    /// The position of the first of the sorted rows whose key is not below `key`.
    public static int firstFrom(SpanRow[] rows, ByteSlice key) {
        int low = 0;
        int high = rows.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (rows[middle].key().compareTo(key) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
