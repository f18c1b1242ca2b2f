package io.quorate.sql.session.copy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.Option;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.StringJoiner;

/// The character encoding of COPY data. All of them agree with ASCII, so lines can be cut before decoding.
public enum CopyEncoding {
    UTF8(StandardCharsets.UTF_8),
    LATIN1(StandardCharsets.ISO_8859_1),
    WIN1252(Charset.forName("windows-1252"));

    private final Charset charset;

    CopyEncoding(Charset charset) {
        this.charset = charset;
    }

    static CopyEncoding of(Option option) {
        return switch (option.text().replaceAll("[^A-Za-z0-9]", "").toUpperCase(Locale.ROOT)) {
            case "UTF8", "UNICODE" -> UTF8;
            case "LATIN1", "ISO88591" -> LATIN1;
            case "WIN1252", "WINDOWS1252" -> WIN1252;
            default ->
                    throw new QuorateException(
                                    ErrorCode.FEATURE_NOT_SUPPORTED,
                                    "COPY in encoding \"" + option.text() + "\" is not supported")
                            .withHint("The encodings are UTF8, LATIN1 and WIN1252.")
                            .withPosition(option.position());
        };
    }

    String decode(ByteSlice bytes) {
        // Lenient decoding is much faster, and leaves U+FFFD in place of invalid bytes.
        String text = bytes.toUtf8();
        if (this == UTF8 ? text.indexOf(0xfffd) >= 0 : !bytes.isAscii()) {
            text = decodeStrictly(bytes);
        }
        if (text.indexOf('\0') >= 0) {
            throw invalid(0);
        }
        return text;
    }

    /// Converts a buffer from UTF-8 to this encoding, in place.
    void transcode(ByteWriter utf8) {
        if (this == UTF8) {
            return;
        }
        String text = utf8.toUtf8();
        CharBuffer in = CharBuffer.wrap(text);
        ByteBuffer out = ByteBuffer.allocate(text.length());
        if (charset.newEncoder().encode(in, out, true).isError()) {
            StringJoiner bytes = new StringJoiner(" ");
            String character = Character.toString(text.codePointAt(in.position()));
            for (byte each : character.getBytes(StandardCharsets.UTF_8)) {
                bytes.add(hex(each));
            }
            throw untranslatable(bytes.toString(), UTF8, this);
        }
        utf8.clear();
        utf8.putRaw(out.array(), 0, out.position());
    }

    private String decodeStrictly(ByteSlice bytes) {
        ByteBuffer in = bytes.asByteBuffer();
        CharBuffer out = CharBuffer.allocate(bytes.length());
        if (charset.newDecoder().decode(in, out, true).isError()) {
            throw this == UTF8 ? invalid(in.get()) : untranslatable(hex(in.get()), this, UTF8);
        }
        return out.flip().toString();
    }

    private QuorateException invalid(int first) {
        return new QuorateException(
                ErrorCode.CHARACTER_NOT_IN_REPERTOIRE,
                "invalid byte sequence for encoding \"" + this + "\": " + hex(first));
    }

    private static QuorateException untranslatable(
            String bytes, CopyEncoding from, CopyEncoding to) {
        return new QuorateException(
                ErrorCode.UNTRANSLATABLE_CHARACTER,
                "character with byte sequence %s in encoding \"%s\" has no equivalent in encoding \"%s\""
                        .formatted(bytes, from, to));
    }

    private static String hex(int value) {
        return "0x%02x".formatted(value & 0xff);
    }
}
