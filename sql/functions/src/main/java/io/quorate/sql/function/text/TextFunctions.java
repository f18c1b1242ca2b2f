package io.quorate.sql.function.text;

import static io.quorate.sql.function.registry.Args.bytesAt;
import static io.quorate.sql.function.registry.Args.intAt;
import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.collation.CaseMapping;
import io.quorate.sql.type.collation.Normalization;
import io.quorate.sql.type.encoding.TypeText;
import java.text.Normalizer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The everyday functions of text. Characters are code points; positions count from 1.
public final class TextFunctions {
    private TextFunctions() {}

    public static void register(Registry registry) {
        lengths(registry);
        concatenation(registry);
        parts(registry);
        caseMapping(
                registry,
                "lower",
                CaseMapping::lower,
                StringTypes::foldCase,
                CaseMapping::asciiLower);
        caseMapping(
                registry,
                "upper",
                CaseMapping::upper,
                CaseMapping::simpleUpper,
                CaseMapping::asciiUpper);
        UnaryOperator<String> initcap = text -> capitalise(text, Character.MAX_CODE_POINT);
        caseMapping(registry, "initcap", initcap, initcap, text -> capitalise(text, 0x7f));
        unary(registry, "text_reverse", text -> new StringBuilder(text).reverse().toString());
        registry.function(
                "replace_text", (c, a) -> replace(textAt(a, 0), textAt(a, 1), textAt(a, 2)));
        registry.function(
                "translate", (c, a) -> translate(textAt(a, 0), textAt(a, 1), textAt(a, 2)));
        registry.function("repeat", (c, a) -> repeat(textAt(a, 0), longAt(a, 1)));
        registry.function(
                "ascii",
                (c, a) -> textAt(a, 0).isEmpty() ? 0L : (long) textAt(a, 0).codePointAt(0));
        registry.function("chr", (c, a) -> character(longAt(a, 0)));
        registry.function("text_starts_with", (c, a) -> textAt(a, 0).startsWith(textAt(a, 1)));
        registry.function(
                "unicode_normalize_func",
                (c, a) -> Normalization.normalize(textAt(a, 0), normalForm(a)));
        registry.function(
                "unicode_is_normalized",
                (c, a) -> Normalization.isNormalized(textAt(a, 0), normalForm(a)));
    }

    /// NFC where none is given.
    private static Normalizer.Form normalForm(@Nullable Object[] a) {
        if (a.length == 1) {
            return Normalizer.Form.NFC;
        }
        return switch (CaseMapping.upper(textAt(a, 1))) {
            case "NFC" -> Normalizer.Form.NFC;
            case "NFD" -> Normalizer.Form.NFD;
            case "NFKC" -> Normalizer.Form.NFKC;
            case "NFKD" -> Normalizer.Form.NFKD;
            default ->
                    throw new QuorateException(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "invalid normalization form: " + textAt(a, 1));
        };
    }

    private static void lengths(Registry registry) {
        registry.function("textlen", (c, a) -> (long) length(textAt(a, 0)));
        registry.function("bpcharlen", (c, a) -> (long) length(trimBlanks(textAt(a, 0))));
        registry.function("textoctetlen", (c, a) -> (long) octets(textAt(a, 0)));
        registry.function("bpcharoctetlen", (c, a) -> (long) octets(textAt(a, 0)));
        registry.function("bit_length(text)", (c, a) -> bits(octets(textAt(a, 0))));
        registry.function("bit_length(bytea)", (c, a) -> bits(bytesAt(a, 0).length()));
        registry.function("byteaoctetlen", (c, a) -> (long) bytesAt(a, 0).length());
    }

    private static long bits(long bytes) {
        if (bytes > Integer.MAX_VALUE / Byte.SIZE) {
            throw FunctionErrors.outOfRange(SqlType.INT4);
        }
        return bytes * Byte.SIZE;
    }

    private static void concatenation(Registry registry) {
        registry.function("textcat", (c, a) -> join(textAt(a, 0), textAt(a, 1)));
        registry.function("byteacat", (c, a) -> join(bytesAt(a, 0), bytesAt(a, 1)));
        registry.binding(
                "textanycat(text,anynonarray)",
                signature ->
                        (c, a) ->
                                join(
                                        textAt(a, 0),
                                        asText(c, signature.argumentTypes().get(1), a[1])));
        registry.binding(
                "anytextcat(anynonarray,text)",
                signature ->
                        (c, a) ->
                                join(
                                        asText(c, signature.argumentTypes().get(0), a[0]),
                                        textAt(a, 1)));
        registry.binding("text_concat", signature -> (c, a) -> concat(c, signature, a, 0, ""));
        registry.binding(
                "text_concat_ws",
                signature ->
                        (c, a) -> a[0] == null ? null : concat(c, signature, a, 1, textAt(a, 0)));
    }

    private static void parts(Registry registry) {
        registry.function(
                "text_substr",
                (c, a) -> substring(textAt(a, 0), longAt(a, 1), (Long) longAt(a, 2)));
        registry.function(
                "text_substr_no_len", (c, a) -> substring(textAt(a, 0), longAt(a, 1), null));
        registry.function("textpos", (c, a) -> position(textAt(a, 0), textAt(a, 1)));
        registry.function(
                "text_left",
                (c, a) -> {
                    String text = textAt(a, 0);
                    long count = longAt(a, 1);
                    return substring(
                            text, 1, count < 0 ? Math.max(0, length(text) + count) : count);
                });
        registry.function(
                "text_right",
                (c, a) -> {
                    String text = textAt(a, 0);
                    long count = longAt(a, 1);
                    long start = count < 0 ? 1 - count : length(text) - count + 1;
                    return substring(text, Math.max(1, start), null);
                });
        registry.function(
                "textoverlay",
                (c, a) -> overlay(textAt(a, 0), textAt(a, 1), longAt(a, 2), longAt(a, 3)));
        registry.function(
                "textoverlay_no_len",
                (c, a) -> overlay(textAt(a, 0), textAt(a, 1), longAt(a, 2), length(textAt(a, 1))));
        registry.function(
                "split_part", (c, a) -> splitPart(textAt(a, 0), textAt(a, 1), intAt(a, 2)));
    }

    /// In characters.
    public static int length(String text) {
        return text.codePointCount(0, text.length());
    }

    static int octets(String text) {
        int octets = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            // Each half of a pair stands for two of its four bytes.
            octets += c < 0x80 ? 1 : c < 0x800 || Character.isSurrogate(c) ? 2 : 3;
        }
        return octets;
    }

    static String trimBlanks(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == ' ') {
            end--;
        }
        return text.substring(0, end);
    }

    /// The text form of a value that is not null; the array of an unknown literal is its text.
    static String show(CallContext context, SqlType type, @Nullable Object value) {
        return value == null ? "" : TypeText.encode(type, value, context.format());
    }

    private static String concat(
            CallContext context,
            Signature signature,
            @Nullable Object[] arguments,
            int first,
            String delimiter) {
        StringBuilder out = new StringBuilder();
        boolean any = false;
        for (int i = first; i < arguments.length; i++) {
            if (arguments[i] != null) {
                out.append(any ? delimiter : "");
                out.append(show(context, signature.argumentTypes().get(i), arguments[i]));
                ValueSize.check(out.length());
                any = true;
            }
        }
        return out.toString();
    }

    /// From a position that may lie before the text; a null length goes to its end.
    static String substring(String text, long start, @Nullable Long length) {
        long end;
        if (length == null) {
            end = Long.MAX_VALUE;
        } else if (length < 0) {
            throw new QuorateException(
                    ErrorCode.SUBSTRING_ERROR, "negative substring length not allowed");
        } else {
            end = start + length;
        }
        int available = length(text);
        int from = Math.clamp(start - 1, 0, available);
        int to = Math.clamp(end - 1, from, available);
        int fromIndex = text.offsetByCodePoints(0, from);
        return text.substring(fromIndex, text.offsetByCodePoints(fromIndex, to - from));
    }

    /// As a cast has it: `true`, where output says `t`.
    private static String asText(CallContext context, SqlType type, @Nullable Object value) {
        return value instanceof Boolean truth ? truth.toString() : show(context, type, value);
    }

    private static long position(String text, String part) {
        int index = TextSearch.indexOf(text, part, 0);
        return index < 0 ? 0 : text.codePointCount(0, index) + 1;
    }

    private static String overlay(String text, String replacement, long start, long count) {
        if (start <= 0) {
            throw new QuorateException(
                    ErrorCode.SUBSTRING_ERROR, "negative substring length not allowed");
        }
        if (start + count > Integer.MAX_VALUE) {
            throw FunctionErrors.outOfRange(SqlType.INT4);
        }
        return substring(text, 1, start - 1)
                + replacement
                + substring(text, Math.max(1, start + count), null);
    }

    /// A negative position counts from the end.
    private static String splitPart(String text, String delimiter, int position) {
        if (position == 0) {
            throw FunctionErrors.invalidParameter("field position must not be zero");
        }
        if (delimiter.isEmpty()) {
            return position == 1 || position == -1 ? text : "";
        }
        int wanted = position;
        if (position < 0) {
            int fields = 1;
            for (int at = TextSearch.indexOf(text, delimiter, 0); at >= 0; fields++) {
                at = TextSearch.indexOf(text, delimiter, at + delimiter.length());
            }
            wanted = fields + position + 1;
            if (wanted < 1) {
                return "";
            }
        }
        int start = 0;
        for (int field = 1; ; field++) {
            int end = TextSearch.indexOf(text, delimiter, start);
            if (field == wanted) {
                return end < 0 ? text.substring(start) : text.substring(start, end);
            }
            if (end < 0) {
                return "";
            }
            start = end + delimiter.length();
        }
    }

    /// @param letterMax the last code point that can be a letter
    private static String capitalise(String text, int letterMax) {
        StringBuilder out = new StringBuilder(text.length());
        boolean inWord = false;
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            int mapped = inWord ? Character.toLowerCase(c) : Character.toUpperCase(c);
            out.appendCodePoint(c <= letterMax ? mapped : c);
            inWord = c <= letterMax && Character.isLetterOrDigit(c);
            i += Character.charCount(c);
        }
        return out.toString();
    }

    /// Each character of `from` becomes the one at its place in `to`, or goes where `to` is shorter.
    private static String translate(String text, String from, String to) {
        int[] source = from.codePoints().toArray();
        int[] target = to.codePoints().toArray();
        StringBuilder out = new StringBuilder(text.length());
        text.codePoints()
                .forEach(c -> {
                    TextSearch.beforeWalk(from);
                    int at = 0;
                    while (at < source.length && source[at] != c) {
                        at++;
                    }
                    if (at == source.length) {
                        out.appendCodePoint(c);
                    } else if (at < target.length) {
                        out.appendCodePoint(target[at]);
                    }
                });
        return out.toString();
    }

    private static String join(String first, String second) {
        ValueSize.check((long) first.length() + second.length());
        return first + second;
    }

    private static ByteSlice join(ByteSlice first, ByteSlice second) {
        ValueSize.check((long) first.length() + second.length());
        return first.concat(second);
    }

    private static String replace(String text, String old, String replacement) {
        int found = old.isEmpty() ? -1 : TextSearch.indexOf(text, old, 0);
        if (found < 0) {
            return text;
        }
        StringBuilder out = new StringBuilder();
        int end = 0;
        for (; found >= 0; found = TextSearch.indexOf(text, old, end)) {
            out.append(text, end, found).append(replacement);
            ValueSize.check(out.length());
            end = found + old.length();
        }
        return out.append(text, end, text.length()).toString();
    }

    private static String repeat(String text, long count) {
        if (count <= 0) {
            return "";
        }
        ValueSize.check(count * octets(text));
        return text.repeat((int) count);
    }

    private static String character(long code) {
        if (code < 0) {
            throw FunctionErrors.invalidParameter("character number must be positive");
        }
        if (code == 0) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED, "null character not permitted");
        }
        if (code > Character.MAX_CODE_POINT || code >= 0xd800 && code <= 0xdfff) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    code > Character.MAX_CODE_POINT
                            ? "requested character too large for encoding: " + code
                            : "requested character not valid for encoding: " + code);
        }
        return Character.toString((int) code);
    }

    /// Registers a function whose variants map each character by itself, or only those of ASCII.
    private static void caseMapping(
            Registry registry,
            String name,
            UnaryOperator<String> full,
            UnaryOperator<String> simple,
            UnaryOperator<String> ascii) {
        registry.binding(
                name,
                signature -> {
                    UnaryOperator<String> mapping =
                            switch (signature.classes()) {
                                case DEFAULT, UNICODE, UNICODE_FAST -> full;
                                case GLIBC, C_UTF8 -> simple;
                                case ASCII -> ascii;
                            };
                    return (c, a) -> mapping.apply(textAt(a, 0));
                });
    }

    private static void unary(Registry registry, String name, UnaryOperator<String> function) {
        registry.function(name, (c, a) -> function.apply(textAt(a, 0)));
    }
}
