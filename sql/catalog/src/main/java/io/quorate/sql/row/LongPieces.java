package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.BlockCompression;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.sql.type.ValueCompression;
import java.util.AbstractList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The keys and stored form of a long value's pieces. Each holds 256 KiB of the value, or its rest.
///
/// ```
/// name  := hash (16 bytes), number (2 bytes)
/// piece := 00 and the bytes, or 01 and a Zstandard frame
/// ```
public final class LongPieces {
    static final int PIECE_BYTES = ValueCompression.PIECE_BYTES;

    private static final int PLAIN = 0;
    private static final int COMPRESSED = 1;

    private LongPieces() {}

    /// Returns the keys of a value's pieces, in order.
    public static List<ByteSlice> keysOf(ByteSlice rowKey, LongReference reference) {
        return keysOf(rowKey, List.of(reference));
    }

    /// Returns the keys of the pieces of several values, in order and each once. Each key repeats
    /// the row's key, which may be long, so the list makes a key only when it is asked for one.
    public static List<ByteSlice> keysOf(ByteSlice rowKey, List<LongReference> references) {
        SortedSet<ByteSlice> sorted = new TreeSet<>();
        for (LongReference reference : references) {
            for (int number = 0; number < countOf(reference); number++) {
                sorted.add(reference.hash().concat(ByteSlice.of(number >> 8, number & 0xff)));
            }
        }
        List<ByteSlice> names = List.copyOf(sorted);
        return new AbstractList<>() {
            @Override
            public ByteSlice get(int index) {
                return AttachedKeys.of(rowKey, names.get(index));
            }

            @Override
            public int size() {
                return names.size();
            }
        };
    }

    /// Returns about how many bytes a read of all pieces of a value holds, with their keys.
    static long fetchedBytes(ByteSlice rowKey, LongReference reference) {
        return reference.length() + (long) countOf(reference) * rowKey.length();
    }

    private static int countOf(LongReference reference) {
        return Math.ceilDiv(reference.length(), PIECE_BYTES);
    }

    /// Returns the stored form of one piece of a value's encoding.
    static ByteSlice pack(ByteSlice encoded, int number) {
        ByteSlice plain = ValueCompression.piece(encoded, number);
        ByteSlice frame = ValueCompression.compressed(plain);
        return frame != null
                ? ByteSlice.of(COMPRESSED).concat(frame)
                : ByteSlice.of(PLAIN).concat(plain);
    }

    /// Returns the bytes of a stored piece. Throws [CorruptBytes] if it is malformed.
    static ByteSlice unpack(ByteSlice piece) {
        return switch (new ByteReader(piece).getByte()) {
            case PLAIN -> piece.slice(1);
            case COMPRESSED -> BlockCompression.decompress(piece.slice(1), PIECE_BYTES);
            default -> throw new CorruptBytes("a piece of a long value has an unknown form");
        };
    }
}
