package io.quorate.sql.type.encoding;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;

/// Counts, as statement memory, what a [RowTextReader] needs for the values of one row or change.
///
/// A subscriber counts while it reads. A publisher counts the same [beforehand][#expect], before it
/// logs the change, so it commits nothing that a subscriber with its heap could not read.
public final class RowTextSize {
    /// As for a client's message: the bytes, and their text in UTF-16.
    static final int TEXT_COPIES = 3;

    /// Decoding other text than ASCII takes a second array of UTF-16.
    private static final int WIDE_TEXT_COPIES = 5;

    /// What a publisher leaves for the subscriber's own connections and plans.
    private static final int MARGIN_BYTES = 2 << 20;

    /// The text of a value with a smaller estimate is not measured.
    private static final int MEASURED_BYTES_MIN = 256 << 10;

    /// The values so far, which stay alive until their row is written.
    private long heldBytes;

    /// Counts what reading and writing a value will need. Throws 53200 or 54000.
    ///
    /// @param storedBytes the length of the value's stored form
    public void expect(SqlType type, Object value, int storedBytes) {
        if (TextPieces.isPlain(type)) {
            expectPlain(storedBytes);
            return;
        }
        long[] textBytes = {0};
        boolean[] isAscii = {true};
        if (Math.max(storedBytes, ValueSize.estimate(value)) >= MEASURED_BYTES_MIN) {
            TextPieces.print(
                    type,
                    value,
                    SessionFormat.DEFAULT,
                    piece -> {
                        textBytes[0] += piece.length();
                        isAscii[0] &= piece.isAscii();
                    });
        }
        expectText(value, textBytes[0], isAscii[0]);
    }

    /// As [#expect], for a value that is parsed from a text of this length.
    public void expectText(Object value, long textBytes, boolean isAscii) {
        if (textBytes >= MEASURED_BYTES_MIN) {
            long elements = value instanceof SqlArray array ? array.size() : 0;
            beside(MARGIN_BYTES, () -> countText(textBytes, isAscii));
            beside(MARGIN_BYTES + heldBytes, () -> ValueSize.checkElements(elements));
        }
        hold(value);
    }

    /// As [#expect], for a string or `bytea` of this length.
    public void expectPlain(int length) {
        if (length >= MEASURED_BYTES_MIN) {
            beside(MARGIN_BYTES, () -> countPlain(length));
        }
        heldBytes += 2L * length;
    }

    private static void beside(long pinnedBytes, Runnable counting) {
        StatementMemory.pin(pinnedBytes);
        try {
            counting.run();
        } finally {
            StatementMemory.unpin(pinnedBytes);
        }
    }

    /// Counts the bytes that have arrived of the next value, a string or `bytea`.
    void countPlain(long length) {
        countText(length, true);
    }

    /// Counts the bytes that have arrived of the next value's text. That text has the limit of a
    /// string value, because an input function and its error may copy it.
    void countText(long bytes, boolean isAscii) {
        ValueSize.check(bytes);
        StatementMemory.need(heldBytes + (isAscii ? TEXT_COPIES : WIDE_TEXT_COPIES) * bytes);
    }

    /// Counts a value until the end of its row. Strings and bytes count double, for their stored
    /// forms. The estimates of other values are far above their stored forms.
    void hold(Object value) {
        boolean isPlain = value instanceof String || value instanceof ByteSlice;
        heldBytes += (isPlain ? 2 : 1) * ValueSize.estimate(value);
        StatementMemory.need(heldBytes);
    }

    long heldBytes() {
        return heldBytes;
    }
}
