package io.quorate.common.text;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's character encodings, in the order of their numbers. Those without a charset are
/// known by name only: the JDK lacks them, or maps thousands of their codes differently.
///
/// A conversion fails with 22021 for bytes that are no character or are zero, and with 22P05 for a
/// character that the other side lacks.
public enum CharacterEncoding {
    /// No conversion: the bytes must be UTF-8.
    SQL_ASCII(CodeLayout.UTF8, "UTF-8", ""),
    EUC_JP(CodeLayout.EUC_JP, "x-eucJP-Open", ""),
    EUC_CN(CodeLayout.EUC, "GB2312", ""),
    EUC_KR(CodeLayout.EUC, "EUC-KR", ""),
    EUC_TW(CodeLayout.GB18030, null, ""),
    EUC_JIS_2004(CodeLayout.EUC_JP, null, ""),
    UTF8(CodeLayout.UTF8, "UTF-8", "UNICODE"),
    MULE_INTERNAL(CodeLayout.GB18030, null, ""),
    LATIN1("ISO-8859-1", "ISO88591"),
    LATIN2("ISO-8859-2", "ISO88592"),
    LATIN3("ISO-8859-3", "ISO88593"),
    LATIN4("ISO-8859-4", "ISO88594"),
    LATIN5("ISO-8859-9", "ISO88599"),
    LATIN6(null, "ISO885910"),
    LATIN7("ISO-8859-13", "ISO885913"),
    LATIN8(null, "ISO885914"),
    LATIN9("ISO-8859-15", "ISO885915"),
    LATIN10("ISO-8859-16", "ISO885916"),
    WIN1256("windows-1256", ""),
    WIN1258("windows-1258", "ABC TCVN TCVN5712 VSCII"),
    WIN866("IBM866", "ALT IBM866"),
    WIN874("x-windows-874", ""),
    KOI8R("KOI8-R", "KOI8"),
    WIN1251("windows-1251", "WIN"),
    WIN1252("windows-1252", ""),
    ISO_8859_5("ISO-8859-5", ""),
    ISO_8859_6("ISO-8859-6", ""),
    ISO_8859_7("ISO-8859-7", ""),
    ISO_8859_8("ISO-8859-8", ""),
    WIN1250("windows-1250", ""),
    WIN1253("windows-1253", ""),
    WIN1254("windows-1254", ""),
    WIN1255("windows-1255", ""),
    WIN1257("windows-1257", ""),
    KOI8U("KOI8-U", ""),
    SJIS(CodeLayout.SJIS, "windows-31j", "SHIFTJIS MSKANJI WIN932"),
    BIG5(CodeLayout.DOUBLE_BYTE, "Big5", "WIN950"),
    GBK(CodeLayout.DOUBLE_BYTE, "x-mswin-936", "WIN936"),
    UHC(CodeLayout.DOUBLE_BYTE, "x-windows-949", "WIN949"),
    GB18030(CodeLayout.GB18030, "GB18030", ""),
    JOHAB(CodeLayout.EUC, null, ""),
    SHIFT_JIS_2004(CodeLayout.SJIS, null, "");

    private static final List<CharacterEncoding> BY_NUMBER = List.of(values());

    private final CodeLayout layout;
    private final @Nullable String charset;

    /// The name without punctuation and its aliases, each between blanks.
    private final String keys;

    CharacterEncoding(@Nullable String charset, String aliases) {
        this(CodeLayout.SINGLE_BYTE, charset, aliases);
    }

    CharacterEncoding(CodeLayout layout, @Nullable String charset, String aliases) {
        this.layout = layout;
        this.charset = charset;
        keys = (" " + name().replace("_", "") + " " + aliases).stripTrailing() + " ";
    }

    /// Returns the encoding of a name or alias, or null. Ignores case and punctuation: asyncpg sends
    /// `'utf-8'`, quotes included.
    public static @Nullable CharacterEncoding find(String name) {
        StringBuilder letters = new StringBuilder();
        name.chars().filter(Character::isLetterOrDigit).forEach(letters::appendCodePoint);
        String key = letters.toString().toUpperCase(Locale.ROOT);
        String wanted = " " + (key.equals("WINDOWS") ? key : key.replace("WINDOWS", "WIN")) + " ";
        for (CharacterEncoding each : BY_NUMBER) {
            if (each.keys.contains(wanted)) {
                return each;
            }
        }
        return null;
    }

    public static @Nullable CharacterEncoding find(long number) {
        return number >= 0 && number < BY_NUMBER.size() ? BY_NUMBER.get((int) number) : null;
    }

    /// Returns the number that `pg_database.encoding` would have.
    public int number() {
        return BY_NUMBER.indexOf(this);
    }

    public int characterBytesMax() {
        return this == SQL_ASCII ? 1 : layout.bytesMax();
    }

    public boolean isUtf8() {
        return layout == CodeLayout.UTF8;
    }

    /// Returns whether the second byte of a character may be that of a backslash.
    public boolean embedsAscii() {
        return compareTo(SJIS) >= 0;
    }

    public boolean isSupported() {
        return charset != null && Charset.isSupported(charset);
    }

    /// Returns this encoding, or throws 0A000 if it cannot be converted.
    public CharacterEncoding requireSupported() {
        if (!isSupported()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "encoding \"" + this + "\" is not supported")
                    .withHint(
                            charset == null
                                    ? "Convert the text to UTF8 first, with iconv or pg_dump --encoding."
                                    : "Run the node on a Java runtime with the module jdk.charsets.");
        }
        return this;
    }

    public String decode(ByteSlice bytes) {
        if (!isUtf8()) {
            ByteWriter utf8 = new ByteWriter(bytes.length());
            int converted = toUtf8(bytes, utf8);
            if (converted < bytes.length()) {
                throw refusal(bytes.slice(converted));
            }
            return utf8.toUtf8();
        }
        // Lenient decoding is much faster, and leaves U+FFFD in place of invalid bytes.
        String text = bytes.toUtf8();
        if (text.indexOf(0xfffd) >= 0) {
            requireUtf8(bytes);
        }
        if (text.indexOf('\0') >= 0) {
            throw refusal(ByteSlice.of(0));
        }
        return text;
    }

    private void requireUtf8(ByteSlice bytes) {
        ByteBuffer in = bytes.asByteBuffer();
        int start = in.position();
        CharBuffer out = CharBuffer.allocate(bytes.length());
        if (StandardCharsets.UTF_8.newDecoder().decode(in, out, true).isError()) {
            throw refusal(bytes.slice(in.position() - start));
        }
    }

    /// Appends text in an encoding other than UTF-8 as UTF-8, and returns how many bytes it has
    /// read. It stops at a character that is [incomplete][#isIncomplete] or [refused][#refusal].
    public int toUtf8(ByteSlice bytes, ByteWriter out) {
        CodeMapper mapper = null;
        int at = 0;
        while (at < bytes.length()) {
            if (bytes.get(at) > 0) {
                out.putByte(bytes.get(at++));
                continue;
            }
            int end = at + layout.lengthAt(bytes, at);
            if (bytes.get(at) == 0 || end > bytes.length()) {
                break;
            }
            mapper = mapper == null ? newMapper() : mapper;
            int character = mapper.characterOf(CodeMapper.codeOf(bytes.slice(at, end)));
            if (character == CodeMapper.UNMAPPED) {
                break;
            }
            out.putUtf8(Character.toString(character));
            at = end;
        }
        return at;
    }

    /// Returns whether the first character needs more bytes than there are.
    public boolean isIncomplete(ByteSlice bytes) {
        return layout.lengthAt(bytes, 0) > bytes.length();
    }

    /// Returns the error for bytes whose first character cannot be decoded.
    public QuorateException refusal(ByteSlice bytes) {
        ByteSlice code = bytes.slice(0, Math.min(bytes.length(), layout.lengthAt(bytes, 0)));
        if (!isIncomplete(bytes) && layout.isWellFormed(code)) {
            return untranslatable(code, this, UTF8);
        }
        return new QuorateException(
                ErrorCode.CHARACTER_NOT_IN_REPERTOIRE,
                "invalid byte sequence for encoding \"%s\": %s"
                        .formatted(isUtf8() ? UTF8 : this, hex(code)));
    }

    public ByteSlice encode(String text) {
        if (isUtf8()) {
            return ByteSlice.utf8(text);
        }
        ByteWriter out = new ByteWriter(text.length());
        write(text, out, false);
        return out.intoSlice();
    }

    /// Appends text in this encoding.
    public void write(String text, ByteWriter out) {
        write(text, out, false);
    }

    /// Appends text in this encoding, with `?` for each character that it lacks.
    public void writeLeniently(String text, ByteWriter out) {
        write(text, out, true);
    }

    /// Converts the end of a buffer from UTF-8 to this encoding.
    public void convertTail(ByteWriter out, int start) {
        if (isUtf8()) {
            return;
        }
        ByteSlice tail = ByteSlice.wrap(out.backingArray(), start, out.length() - start);
        if (!tail.isAscii()) {
            String text = tail.toUtf8();
            out.truncate(start);
            write(text, out);
        }
    }

    private void write(String text, ByteWriter out, boolean isLenient) {
        if (isUtf8()) {
            out.putUtf8(text);
            return;
        }
        CodeMapper mapper = null;
        for (int at = 0; at < text.length(); ) {
            int character = text.codePointAt(at);
            at += Character.charCount(character);
            if (character < 0x80) {
                out.putByte(character);
                continue;
            }
            mapper = mapper == null ? newMapper() : mapper;
            int code = mapper.codeOf(character);
            if (code == CodeMapper.UNMAPPED && !isLenient) {
                throw untranslatable(ByteSlice.utf8(Character.toString(character)), UTF8, this);
            }
            code = code == CodeMapper.UNMAPPED ? '?' : code;
            for (int left = CodeMapper.lengthOf(code); left > 0; left--) {
                out.putByte((code >>> (Byte.SIZE * (left - 1))) & 0xff);
            }
        }
    }

    private CodeMapper newMapper() {
        return new CodeMapper(
                Charset.forName(Check.present(charset, "only a supported encoding is used")),
                switch (this) {
                    case EUC_JP -> Corrections.EUC_JP;
                    case SJIS -> Corrections.SJIS;
                    case BIG5 -> Corrections.BIG5;
                    case GBK -> Corrections.GBK;
                    case UHC -> Corrections.UHC;
                    case GB18030 -> Corrections.GB18030;
                    default -> Corrections.NONE;
                },
                this == UHC || this == GB18030);
    }

    private static QuorateException untranslatable(
            ByteSlice code, CharacterEncoding from, CharacterEncoding to) {
        return new QuorateException(
                ErrorCode.UNTRANSLATABLE_CHARACTER,
                "character with byte sequence %s in encoding \"%s\" has no equivalent in encoding \"%s\""
                        .formatted(hex(code), from, to));
    }

    private static String hex(ByteSlice code) {
        return HexFormat.ofDelimiter(" ").withPrefix("0x").formatHex(code.toByteArray());
    }
}
