package io.quorate.sql.type;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.BlockCompression;
import io.quorate.common.env.Cancellation;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Decides which stored values are compressed. A long value is cut into pieces, each compressed alone.
public final class ValueCompression {
    /// A shorter value stays in its row, where reading it costs no second request.
    public static final int LONG_BYTES_MIN = 16 << 10;

    public static final int PIECE_BYTES = 256 << 10;

    /// A piece is stored compressed if that saves at least one part in this many.
    private static final int SAVED_PARTS = 8;

    private ValueCompression() {}

    /// Whether a row stores any part of a value's encoding compressed.
    public static boolean appliesTo(ByteSlice encoded) {
        return encoded.length() >= LONG_BYTES_MIN
                && IntStream.range(0, Math.ceilDiv(encoded.length(), PIECE_BYTES))
                        .anyMatch(number -> compressed(piece(encoded, number)) != null);
    }

    public static ByteSlice piece(ByteSlice encoded, int number) {
        int from = number * PIECE_BYTES;
        return encoded.slice(from, Math.min(encoded.length(), from + PIECE_BYTES));
    }

    /// Returns the Zstandard frame of a piece, or null if it saves too little.
    public static @Nullable ByteSlice compressed(ByteSlice piece) {
        Cancellation.step();
        ByteSlice frame = BlockCompression.compress(piece);
        return frame.length() <= piece.length() - piece.length() / SAVED_PARTS ? frame : null;
    }
}
