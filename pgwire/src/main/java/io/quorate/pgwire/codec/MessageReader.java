package io.quorate.pgwire.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.common.text.CharacterEncoding;
import org.jspecify.annotations.Nullable;

/// Reads the fields of one message's body.
final class MessageReader {
    private final ByteSlice body;
    private final CharacterEncoding encoding;
    private int position;
    private boolean isAscii = true;

    MessageReader(ByteSlice body, CharacterEncoding encoding) {
        this.body = body;
        this.encoding = encoding;
    }

    /// Whether all strings so far were ASCII, and so mean the same in every encoding.
    boolean isAscii() {
        return isAscii;
    }

    int readByte() throws MalformedMessage {
        return body.get(advance(1));
    }

    int int16() throws MalformedMessage {
        int at = advance(2);
        return (body.get(at) << 8) | (body.get(at + 1) & 0xff);
    }

    int int32() throws MalformedMessage {
        return (int16() << 16) | (int16() & 0xffff);
    }

    String string() throws MalformedMessage {
        int bits = 0;
        for (int end = position; end < body.length(); end++) {
            byte next = body.get(end);
            if (next == 0) {
                isAscii &= bits >= 0;
                ByteSlice bytes = body.slice(position, end);
                position = end + 1;
                return bytes.isEmpty() ? "" : bits >= 0 ? bytes.toUtf8() : decode(bytes);
            }
            bits |= next;
        }
        throw new MalformedMessage("invalid string in message", "08P01");
    }

    String decode(ByteSlice bytes) throws MalformedMessage {
        try {
            return encoding.decode(bytes);
        } catch (QuorateException invalid) {
            throw new MalformedMessage(invalid.message(), invalid.sqlState());
        }
    }

    ByteSlice bytes(int count) throws MalformedMessage {
        int start = advance(count);
        return body.slice(start, position);
    }

    ByteSlice rest() throws MalformedMessage {
        return bytes(body.length() - position);
    }

    /// Consumes this many bytes, and returns the position of the first.
    private int advance(int count) throws MalformedMessage {
        if (count < 0 || count > body.length() - position) {
            throw new MalformedMessage("insufficient data left in message", "08P01");
        }
        position += count;
        return position - count;
    }

    /// A length and so many bytes; null for length -1.
    @Nullable ByteSlice value() throws MalformedMessage {
        int length = int32();
        return length == -1 ? null : bytes(length);
    }

    int[] int16s() throws MalformedMessage {
        int[] values = new int[count()];
        for (int i = 0; i < values.length; i++) {
            values[i] = int16();
        }
        return values;
    }

    int count() throws MalformedMessage {
        return int16() & 0xffff;
    }

    void end() throws MalformedMessage {
        if (position != body.length()) {
            throw new MalformedMessage("invalid message format", "08P01");
        }
    }
}
