package io.quorate.sql.type.textsearch;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.type.TypeErrors;

/// A lexeme in binary forms and keys: UTF-8 that ends with a zero.
final class LexemeBytes {
    private LexemeBytes() {}

    static void write(ByteSlice lexeme, ByteWriter out) {
        out.putRaw(lexeme);
        out.putByte(0);
    }

    /// Writes a lexeme for a client.
    static void write(ByteSlice lexeme, ByteWriter out, CharacterEncoding encoding) {
        write(encoding.isUtf8() ? lexeme : encoding.encode(lexeme.toUtf8()), out);
    }

    static ByteSlice read(ByteReader in) {
        ByteWriter bytes = new ByteWriter(16);
        for (int next = in.getByte(); next != 0; next = in.getByte()) {
            bytes.putByte(next);
        }
        return bytes.toSlice();
    }

    /// Reads what a client sent.
    static String readText(ByteReader in, CharacterEncoding encoding) {
        ByteSlice bytes = read(in);
        if (bytes.isEmpty()) {
            throw TypeErrors.invalidBinary("a lexeme must not be empty");
        }
        return encoding.decode(bytes);
    }
}
