package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/// Compresses the [records][IndexRecords] that might not fit the 16 MiB of a stored row. The
/// expression of an inverted index can give more than that for a row that fits.
final class LargeRecords {
    /// The first byte of a compressed record, in place of a row's version.
    private static final int COMPRESSED = 2;

    /// Leaves room for the key.
    private static final int PLAIN_BYTES_MAX = 15 << 20;

    private static final int CHUNK_BYTES = 16 << 10;

    private LargeRecords() {}

    /// Returns the stored form of a record that has the form of a row.
    static ByteSlice compressIfLarge(ByteSlice plain) {
        if (plain.length() <= PLAIN_BYTES_MAX) {
            return plain;
        }
        ByteWriter out = new ByteWriter();
        out.putByte(COMPRESSED);
        out.putVarInt(plain.length());
        try (Deflater deflater = new Deflater(Deflater.BEST_SPEED)) {
            deflater.setInput(plain.asByteBuffer());
            deflater.finish();
            byte[] chunk = new byte[CHUNK_BYTES];
            while (!deflater.finished()) {
                Cancellation.step();
                out.putRaw(chunk, 0, deflater.deflate(chunk));
            }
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
        byte[] plain = new byte[length];
        try (Inflater inflater = new Inflater()) {
            inflater.setInput(in.getRaw(in.remaining()).asByteBuffer());
            if (inflater.inflate(plain) != length) {
                throw new CorruptBytes("a compressed index record ends early");
            }
        } catch (DataFormatException damaged) {
            throw new CorruptBytes("a compressed index record is damaged: " + damaged.getMessage());
        }
        return ByteSlice.wrap(plain);
    }
}
