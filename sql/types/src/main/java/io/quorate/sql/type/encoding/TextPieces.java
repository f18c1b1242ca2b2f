package io.quorate.sql.type.encoding;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.function.Consumer;

/// Prints a large value in pieces of UTF-8, which together are the text of [TypeText#encode]. A string
/// or a `bytea` needs memory for one piece. The text of any other type is made whole, and counted.
public final class TextPieces {
    /// The bytes or characters of a value that make one piece.
    private static final int PIECE_LENGTH = 32 << 10;

    private TextPieces() {}

    /// Returns whether the text of a type's values is their [stored form][ValueEncoding].
    public static boolean isStoredAsText(SqlType type) {
        return switch (type.kind()) {
            case TEXT, VARCHAR, BPCHAR, CITEXT, JSON -> true;
            default -> false;
        };
    }

    /// Returns whether a type's values are strings or bytes, which are stored as they are.
    public static boolean isPlain(SqlType type) {
        return isStoredAsText(type) || type.kind() == SqlType.BYTEA.kind();
    }

    public static void print(
            SqlType type, Object value, SessionFormat format, Consumer<ByteSlice> sink) {
        if (isPlain(type) && value instanceof ByteSlice bytes) {
            printBytea(bytes, format.byteaHex(), sink);
            return;
        }
        String text = TypeText.encode(type, value, format);
        if (!isPlain(type)) {
            StatementMemory.need((long) RowTextSize.TEXT_COPIES * text.length());
        }
        for (int from = 0, to; from < text.length(); from = to) {
            Cancellation.step();
            to = Math.min(text.length(), from + PIECE_LENGTH);
            if (to < text.length() && Character.isHighSurrogate(text.charAt(to - 1))) {
                to++;
            }
            sink.accept(ByteSlice.utf8(text.substring(from, to)));
        }
    }

    private static void printBytea(ByteSlice bytes, boolean hex, Consumer<ByteSlice> sink) {
        ByteSlice prefix = ByteSlice.utf8(ByteaText.format(ByteSlice.EMPTY, hex));
        sink.accept(prefix);
        for (int from = 0; from < bytes.length(); from += PIECE_LENGTH) {
            Cancellation.step();
            ByteSlice piece = bytes.slice(from, Math.min(bytes.length(), from + PIECE_LENGTH));
            sink.accept(ByteSlice.utf8(ByteaText.format(piece, hex)).slice(prefix.length()));
        }
    }
}
