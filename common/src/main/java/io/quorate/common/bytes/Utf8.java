package io.quorate.common.bytes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/// Converts between strings and UTF-8, with the same results as the JDK, also for malformed input.
///
/// The JDK converts one character at a time as soon as a text has any outside ASCII, and allocates for the worst case. Most long
/// texts have only a few, such as dashes and curly quotes. This class copies their ASCII *runs* in bulk, and passes only the *spans*
/// between those to the JDK.
public final class Utf8 {
    /// A text from this length on is divided into runs and spans.
    public static final int LONG_LENGTH = 4 << 10;

    /// A text beyond this length is not divided, because its parts would need more memory than callers reserve.
    private static final int DIVIDED_LENGTH_MAX = 4 << 20;

    /// The shortest span. It bounds the number of parts.
    private static final int SPAN_MIN = 128;

    /// Spans double up to this length while the runs between them are short.
    private static final int SPAN_MAX = 64 << 10;

    private static final int SAMPLES = 16;

    private static final long LOW_BITS = 0x0101010101010101L;
    private static final long HIGH_BITS = 0x8080808080808080L;
    private static final VarHandle LONGS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private Utf8() {}

    static String decode(byte[] bytes, int offset, int length) {
        if (length < LONG_LENGTH || !isWorthDividing(length, i -> bytes[offset + i] >= 0)) {
            return new String(bytes, offset, length, UTF_8);
        }
        List<String> parts = new ArrayList<>();
        int end = offset + length;
        int span = 0;
        for (int at = offset; at < end; ) {
            int runEnd = endOfAscii(bytes, at, end);
            parts.add(new String(bytes, at, runEnd - at, ISO_8859_1));
            if (runEnd == end) {
                break;
            }
            span = nextSpan(span, runEnd - at);
            at = runEnd + Math.min(span, end - runEnd);
            // A span ends with an ASCII byte, so that it cuts no sequence, not even a malformed
            // one.
            while (at < end && bytes[at - 1] < 0) {
                at++;
            }
            parts.add(new String(bytes, runEnd, at - runEnd, UTF_8));
        }
        return parts.size() == 1 ? parts.getFirst() : String.join("", parts);
    }

    /// Returns the consecutive parts of a text's encoding.
    public static List<ByteSlice> encode(String text) {
        if (text.length() < LONG_LENGTH
                || !isWorthDividing(text.length(), i -> text.charAt(i) < 0x80)) {
            return List.of(ByteSlice.utf8(text));
        }
        // This has one byte for each code point, and a question mark for those beyond Latin-1.
        byte[] latin = text.getBytes(ISO_8859_1);
        List<ByteSlice> parts = new ArrayList<>();
        int span = 0;
        for (int at = 0, atChar = 0; at < latin.length; ) {
            int run = endOfExactAscii(latin, at) - at;
            while (at + run < latin.length && text.charAt(atChar + run) == '?') {
                run = endOfExactAscii(latin, at + run + 1) - at;
            }
            parts.add(ByteSlice.wrap(latin, at, run));
            span = nextSpan(span, run);
            int from = atChar + run;
            atChar = from + Math.min(span, text.length() - from);
            if (atChar < text.length()
                    && Character.isSurrogatePair(text.charAt(atChar - 1), text.charAt(atChar))) {
                atChar++;
            }
            parts.add(ByteSlice.utf8(text.substring(from, atChar)));
            at += run + text.codePointCount(from, atChar);
        }
        return parts;
    }

    private static int nextSpan(int lastSpan, int run) {
        return run < SPAN_MIN ? Math.clamp(2L * lastSpan, SPAN_MIN, SPAN_MAX) : SPAN_MIN;
    }

    /// Samples a text, because dividing only adds work if it is in another script.
    private static boolean isWorthDividing(int length, IntPredicate isAsciiAt) {
        for (int i = 0; i < SAMPLES; i++) {
            if (!isAsciiAt.test(i * (length / SAMPLES))) {
                return false;
            }
        }
        return length <= DIVIDED_LENGTH_MAX;
    }

    /// Returns the position of the first byte outside ASCII, or `end`.
    private static int endOfAscii(byte[] bytes, int from, int end) {
        int at = from;
        while (at <= end - Long.BYTES && ((long) LONGS.get(bytes, at) & HIGH_BITS) == 0) {
            at += Long.BYTES;
        }
        while (at < end && bytes[at] >= 0) {
            at++;
        }
        return at;
    }

    /// Returns the position of the first question mark or byte outside ASCII, or the length.
    private static int endOfExactAscii(byte[] bytes, int from) {
        int at = from;
        for (; at <= bytes.length - Long.BYTES; at += Long.BYTES) {
            long word = (long) LONGS.get(bytes, at);
            // A question mark becomes zero, and the subtraction then sets its high bit.
            if (((word | ((word ^ (LOW_BITS * '?')) - LOW_BITS)) & HIGH_BITS) != 0) {
                break;
            }
        }
        while (at < bytes.length && bytes[at] >= 0 && bytes[at] != '?') {
            at++;
        }
        return at;
    }
}
