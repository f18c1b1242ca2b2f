package io.quorate.sql.subscription;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.exec.replica.SentValue;

/// Reads the fields of a message of `pgoutput` in order, and passes over the texts of values. Throws
/// [CorruptBytes] at the message's end.
final class MessageCursor {
    /// Far more than any identifier has.
    private static final int NAME_BYTES_MAX = 4 << 10;

    private final SentValue.Message message;
    private final int length;
    private int position;

    /// The part of the message that was fetched last, and its position.
    private ByteSlice window = ByteSlice.EMPTY;

    private int windowPosition;

    MessageCursor(SentValue.Message message, int length) {
        this.message = message;
        this.length = length;
    }

    int length() {
        return length;
    }

    int getByte() {
        int next = peek();
        position++;
        return next;
    }

    int getShort() {
        return getByte() << 8 | getByte();
    }

    int getInt() {
        return getShort() << 16 | getShort();
    }

    long getLong() {
        return (long) getInt() << 32 | Integer.toUnsignedLong(getInt());
    }

    /// Reads a string that ends with a zero byte.
    String getName() {
        ByteWriter name = new ByteWriter();
        for (int next = getByte(); next != 0; next = getByte()) {
            name.putByte(next);
            if (name.length() > NAME_BYTES_MAX) {
                throw new CorruptBytes("a name has no end");
            }
        }
        return name.toUtf8();
    }

    /// Reads the length of a value, and passes over its text.
    SentValue getValue() {
        int bytes = getInt();
        skip(bytes);
        return new SentValue(message, position - bytes, position);
    }

    /// Reads the next byte if it is the expected one.
    boolean skipIf(int expected) {
        boolean isNext = position < length && peek() == expected;
        position += isNext ? 1 : 0;
        return isNext;
    }

    void skip(int bytes) {
        require(bytes);
        position += bytes;
    }

    void expectEnd() {
        if (position != length) {
            throw new CorruptBytes((length - position) + " bytes follow its last field");
        }
    }

    private int peek() {
        require(1);
        if (position - windowPosition >= window.length()) {
            window = message.from(position);
            windowPosition = position;
        }
        return window.get(position - windowPosition) & 0xff;
    }

    private void require(int bytes) {
        if (bytes < 0 || bytes > length - position) {
            throw new CorruptBytes("it ends within a field");
        }
    }
}
