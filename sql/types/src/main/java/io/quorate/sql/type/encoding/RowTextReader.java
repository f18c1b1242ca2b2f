package io.quorate.sql.type.encoding;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// Reads the values of one row or change from their texts, which arrive in pieces, one value after the
/// other. Only one value exists as text at a time, and a `bytea` is decoded as it arrives. The methods
/// throw 53200 or 54000 if the row does not fit the [statement's memory][RowTextSize].
public final class RowTextReader {
    /// A `bytea` is decoded whenever this much of its text has arrived.
    private static final int BYTEA_TEXT_BYTES = 32 << 10;

    private static final ByteSlice HEX_PREFIX = ByteSlice.utf8("\\x");

    private final SessionFormat format;
    private final RowTextSize size = new RowTextSize();

    /// The current value so far: its text, or the decoded bytes of a `bytea`.
    private final List<ByteSlice> parts = new ArrayList<>(1);

    private long partBytes;
    private boolean isAscii = true;

    /// The text of the current `bytea` that is not decoded yet.
    private ByteSlice undecoded = ByteSlice.EMPTY;

    /// The form of the current `bytea`; known once it has `parts`.
    private boolean isHex;

    public RowTextReader(SessionFormat format) {
        this.format = format;
    }

    /// Takes the next piece of a value's text, cut anywhere. The piece must not change afterwards.
    public void add(SqlType type, ByteSlice piece) {
        if (!isBytea(type)) {
            isAscii &= piece.isAscii();
            addPart(type, piece);
            return;
        }
        undecoded = undecoded.isEmpty() ? piece : undecoded.concat(piece);
        if (undecoded.length() >= BYTEA_TEXT_BYTES) {
            Cancellation.step();
            decodeBytea(type, false);
        }
    }

    /// Returns the value whose pieces were added since the last call.
    public Object finish(SqlType type) {
        Object value;
        if (isBytea(type)) {
            decodeBytea(type, true);
            value = takeParts();
        } else {
            value = parse(type, CharacterEncoding.UTF8.decode(takeParts()));
        }
        size.hold(value);
        return value;
    }

    private Object parse(SqlType type, String text) {
        long pinnedBytes = size.heldBytes();
        if (pinnedBytes < StatementMemory.LARGE_BYTES) {
            return TypeText.decode(type, text, format);
        }
        StatementMemory.pin(pinnedBytes);
        try {
            return TypeText.decode(type, text, format);
        } finally {
            StatementMemory.unpin(pinnedBytes);
        }
    }

    private void decodeBytea(SqlType type, boolean isLast) {
        if (parts.isEmpty()) {
            isHex = undecoded.startsWith(HEX_PREFIX);
            undecoded = undecoded.slice(isHex ? HEX_PREFIX.length() : 0);
        }
        int length = isLast ? undecoded.length() : ByteaText.parsableLength(undecoded, isHex);
        String text = CharacterEncoding.UTF8.decode(undecoded.slice(0, length));
        undecoded = undecoded.slice(length);
        addPart(type, isHex ? ByteaText.parseHex(text, 0) : ByteaText.parseEscaped(text));
    }

    private void addPart(SqlType type, ByteSlice part) {
        parts.add(part);
        partBytes += part.length();
        if (TextPieces.isPlain(type)) {
            size.countPlain(partBytes);
        } else {
            size.countText(partBytes, isAscii);
        }
    }

    private ByteSlice takeParts() {
        ByteSlice whole;
        if (parts.size() == 1) {
            whole = parts.getFirst();
        } else {
            ByteWriter joined = new ByteWriter((int) partBytes);
            parts.forEach(joined::putRaw);
            whole = joined.intoSlice();
        }
        parts.clear();
        partBytes = 0;
        isAscii = true;
        return whole;
    }

    private static boolean isBytea(SqlType type) {
        return type.kind() == SqlType.BYTEA.kind();
    }
}
