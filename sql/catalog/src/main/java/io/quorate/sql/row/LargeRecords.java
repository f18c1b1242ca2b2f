package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.BlockCompression;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.internal.SizeLimits;

/// Compresses the [records][IndexRecords] that might not fit the 16 MiB of a stored row. The
/// expression of an inverted index can give more than that for a row that fits.
final class LargeRecords {
    /// The first byte of a compressed record, in place of a row's version.
    private static final int COMPRESSED = 2;

    /// Leaves room for the key.
    private static final int PLAIN_BYTES_MAX = SizeLimits.ROW_BYTES_MAX - (1 << 20);

    private static final int BLOCK_BYTES = 1 << 20;

    private LargeRecords() {}

    /// Returns the stored form of a record that has the form of a row.
    static ByteSlice compressIfLarge(ByteSlice plain) {
        if (plain.length() <= PLAIN_BYTES_MAX) {
            return plain;
        }
        ByteWriter out = new ByteWriter();
        out.putByte(COMPRESSED);
        out.putVarInt(plain.length());
        ByteReader in = new ByteReader(plain);
        while (in.remaining() > 0) {
            Cancellation.step();
            out.putBytes(
                    BlockCompression.compress(in.getRaw(Math.min(in.remaining(), BLOCK_BYTES))));
        }
        return out.length() < plain.length() ? out.intoSlice() : plain;
    }

    /// Returns a stored record in the form of a row.
    static ByteSlice expandIfCompressed(ByteSlice stored) {
        if (stored.isEmpty() || stored.get(0) != COMPRESSED) {
            return stored;
        }
        ByteReader in = new ByteReader(stored.slice(1));
        int length = in.getVarInt();
        StatementMemory.need(length);
        ByteWriter plain = new ByteWriter(length);
        while (plain.length() < length) {
            plain.putRaw(BlockCompression.decompress(in.getBytes(), length - plain.length()));
        }
        in.expectEnd();
        return plain.intoSlice();
    }
}
