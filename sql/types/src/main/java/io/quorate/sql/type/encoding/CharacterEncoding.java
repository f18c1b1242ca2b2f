package io.quorate.sql.type.encoding;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// The character encodings of COPY and `convert`: UTF-8, and those with one byte for a character. All of them agree
/// with ASCII, so lines can be cut before decoding.
public enum CharacterEncoding {
    /// No conversion: the bytes must be UTF-8.
    SQL_ASCII(0, "UTF-8"),
    UTF8(6, "UTF-8"),
    LATIN1(8, "ISO-8859-1"),
    LATIN2(9, "ISO-8859-2"),
    LATIN4(11, "ISO-8859-4"),
    LATIN5(12, "ISO-8859-9"),
    LATIN7(14, "ISO-8859-13"),
    LATIN9(16, "ISO-8859-15"),
    LATIN10(17, "ISO-8859-16"),
    WIN866(20, "IBM866"),
    KOI8R(22, "KOI8-R"),
    WIN1251(23, "windows-1251"),
    WIN1252(24, "windows-1252"),
    ISO_8859_5(25, "ISO-8859-5"),
    ISO_8859_7(27, "ISO-8859-7"),
    WIN1250(29, "windows-1250"),
    WIN1253(30, "windows-1253"),
    WIN1254(31, "windows-1254"),
    WIN1257(33, "windows-1257"),
    KOI8U(34, "KOI8-U");

    /// PostgreSQL's other encodings, which `java.base` lacks or maps differently.
    private static final Set<String> UNSUPPORTED =
            Set.of(
                    ("BIG5 EUCCN EUCJP EUCJIS2004 EUCKR EUCTW GB18030 GBK ISO88596 ISO88598 JOHAB LATIN3 LATIN6 LATIN8"
                                    + " MULEINTERNAL SJIS SHIFTJIS SHIFTJIS2004 UHC WIN874 WIN1255 WIN1256 WIN1258")
                            .split(" "));

    private final int number;
    private final Charset charset;
    private final String key;
    private final String charsetKey;

    CharacterEncoding(int number, String charset) {
        this.number = number;
        this.charset = Charset.forName(charset);
        key = keyOf(name());
        charsetKey = isUtf8() ? key : keyOf(charset);
    }

    /// Ignores case and punctuation. Null for a name that is unknown or not supported.
    public static @Nullable CharacterEncoding find(String name) {
        String wanted = keyOf(name);
        for (CharacterEncoding each : values()) {
            if (wanted.equals(each.key) || wanted.equals(each.charsetKey)) {
                return each;
            }
        }
        return wanted.equals("UNICODE") ? UTF8 : null;
    }

    public static @Nullable CharacterEncoding find(long number) {
        for (CharacterEncoding each : values()) {
            if (each.number == number) {
                return each;
            }
        }
        return null;
    }

    /// Whether only PostgreSQL has an encoding of this name.
    public static boolean isUnsupported(String name) {
        return UNSUPPORTED.contains(keyOf(name));
    }

    public static QuorateException unsupported(String name) {
        StringJoiner names = new StringJoiner(", ", "The encodings are ", ".");
        for (CharacterEncoding each : values()) {
            names.add(each.name());
        }
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "encoding \"" + name + "\" is not supported")
                .withHint(names.toString());
    }

    private static String keyOf(String name) {
        StringBuilder key = new StringBuilder();
        name.chars().filter(Character::isLetterOrDigit).forEach(key::appendCodePoint);
        return key.toString().toUpperCase(Locale.ROOT);
    }

    /// As in `pg_database.encoding`.
    public int number() {
        return number;
    }

    public boolean isUtf8() {
        return charset.equals(StandardCharsets.UTF_8);
    }

    public String decode(ByteSlice bytes) {
        // Lenient decoding is much faster, and leaves U+FFFD in place of invalid bytes.
        String text = bytes.toUtf8();
        if (isUtf8() ? text.indexOf(0xfffd) >= 0 : !bytes.isAscii()) {
            text = decodeStrictly(bytes);
        }
        if (text.indexOf('\0') >= 0) {
            throw invalid(0);
        }
        return text;
    }

    public ByteSlice encode(String text) {
        if (isUtf8()) {
            return ByteSlice.utf8(text);
        }
        CharBuffer in = CharBuffer.wrap(text);
        byte[] out = new byte[text.length()];
        if (charset.newEncoder().encode(in, ByteBuffer.wrap(out), true).isError()) {
            StringJoiner bytes = new StringJoiner(" ");
            String character = Character.toString(text.codePointAt(in.position()));
            for (byte each : character.getBytes(StandardCharsets.UTF_8)) {
                bytes.add(hex(each));
            }
            throw untranslatable(bytes.toString(), UTF8, this);
        }
        return ByteSlice.wrap(out);
    }

    private String decodeStrictly(ByteSlice bytes) {
        ByteBuffer in = bytes.asByteBuffer();
        CharBuffer out = CharBuffer.allocate(bytes.length());
        if (charset.newDecoder().decode(in, out, true).isError()) {
            throw isUtf8() ? invalid(in.get()) : untranslatable(hex(in.get()), this, UTF8);
        }
        return out.flip().toString();
    }

    private QuorateException invalid(int first) {
        return new QuorateException(
                ErrorCode.CHARACTER_NOT_IN_REPERTOIRE,
                "invalid byte sequence for encoding \""
                        + (isUtf8() ? UTF8 : this)
                        + "\": "
                        + hex(first));
    }

    private static QuorateException untranslatable(
            String bytes, CharacterEncoding from, CharacterEncoding to) {
        return new QuorateException(
                ErrorCode.UNTRANSLATABLE_CHARACTER,
                "character with byte sequence %s in encoding \"%s\" has no equivalent in encoding \"%s\""
                        .formatted(bytes, from, to));
    }

    private static String hex(int value) {
        return "0x%02x".formatted(value & 0xff);
    }
}
