package io.quorate.sql.trigram;

import com.ibm.icu.lang.UCharacter;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.ValueSize;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;

/// The trigrams of a text, in its order. A word is a run of letters and digits, in lower case, with two spaces before it and
/// one after it. A trigram is three bytes in an `int`: its characters if they are ASCII, otherwise a hash.
///
/// Indexes store trigrams, so nothing here may change its result.
public final class Trigrams {
    /// Characters that later versions of Unicode added separate words, whatever the JDK knows of them.
    private static final int UNICODE_VERSION = 14;

    private static final int[] CRC_TABLE = IntStream.range(0, 256).map(Trigrams::crc).toArray();

    /// The memory for one character, here and in [Similarity].
    private static final int CHARACTER_BYTES = 32;

    private static final int UNKNOWN = -1;

    private final int[] trigrams;
    private final BitSet wordStarts = new BitSet();
    private int size;

    /// @param before the character before the text: a space, or [#UNKNOWN]
    private Trigrams(String text, int before) {
        ValueSize.count((long) CHARACTER_BYTES * text.length());
        trigrams = new int[text.length() + 1];
        int first = before;
        int second = before;
        for (int at = 0; at < text.length(); ) {
            Cancellation.step();
            int written = text.codePointAt(at);
            at += Character.charCount(written);
            int third = normalize(written);
            if (first != UNKNOWN && (second != ' ' || third != ' ')) {
                add(first, second, third);
            }
            first = third == ' ' ? ' ' : second;
            second = third;
        }
        if (before != UNKNOWN && second != ' ') {
            add(first, second, ' ');
        }
    }

    public static Trigrams of(String text) {
        return new Trigrams(text, ' ');
    }

    /// Those that every text has which contains this part.
    public static Trigrams ofPart(String part) {
        return new Trigrams(part, UNKNOWN);
    }

    /// A character of a word in lower case; a space for any other. Equal for characters that ILIKE takes as equal.
    public static int normalize(int character) {
        int lower = Character.toLowerCase(character);
        return isInWord(lower) ? lower : ' ';
    }

    /// Sorted.
    public int[] distinct() {
        int[] sorted = Arrays.copyOf(trigrams, size);
        Arrays.sort(sorted);
        int count = 0;
        for (int trigram : sorted) {
            if (count == 0 || sorted[count - 1] != trigram) {
                sorted[count++] = trigram;
            }
        }
        return Arrays.copyOf(sorted, count);
    }

    int size() {
        return size;
    }

    int get(int index) {
        return trigrams[index];
    }

    boolean startsWord(int index) {
        return wordStarts.get(index);
    }

    boolean endsWord(int index) {
        return index + 1 == size || startsWord(index + 1);
    }

    private void add(int first, int second, int third) {
        wordStarts.set(size, second == ' ');
        trigrams[size++] =
                (first | second | third) < 0x80
                        ? first << 16 | second << 8 | third
                        : hash(new String(new int[] {first, second, third}, 0, 3));
    }

    private static boolean isInWord(int c) {
        if (c < 0x80) {
            return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
        }
        return (Character.isAlphabetic(c) || Character.isDigit(c))
                && UCharacter.getAge(c).getMajor() <= UNICODE_VERSION
                && !becameAlphabeticLater(c);
    }

    private static boolean becameAlphabeticLater(int c) {
        return (c >= 0x363 && c <= 0x36f)
                || c == 0xc04
                || (c >= 0xf82 && c <= 0xf83)
                || (c >= 0x1dd3 && c <= 0x1de6)
                || (c >= 0x11080 && c <= 0x11081);
    }

    /// The low three bytes of PostgreSQL's legacy CRC-32, lowest first. It shifts left through the table of the reflected
    /// algorithm, so `java.util.zip.CRC32` gives other values.
    private static int hash(String characters) {
        int crc = -1;
        for (byte each : characters.getBytes(StandardCharsets.UTF_8)) {
            crc = CRC_TABLE[((crc >>> 24) ^ each) & 0xff] ^ (crc << 8);
        }
        return Integer.reverseBytes(~crc) >>> 8;
    }

    private static int crc(int index) {
        int crc = index;
        for (int bit = 0; bit < Byte.SIZE; bit++) {
            crc = (crc >>> 1) ^ ((crc & 1) * 0xedb8_8320);
        }
        return crc;
    }
}
