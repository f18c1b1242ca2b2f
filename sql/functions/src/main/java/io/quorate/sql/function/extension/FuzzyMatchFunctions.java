package io.quorate.sql.function.extension;

import static io.quorate.sql.function.registry.Args.intAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.ValueSize;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.apache.commons.codec.language.DoubleMetaphone;
import org.jspecify.annotations.Nullable;

/// The functions of `fuzzystrmatch`. As in PostgreSQL, the phonetic codes know only ASCII letters.
public final class FuzzyMatchFunctions {
    private static final int LENGTH_MAX = 255;

    /// The Soundex digit of each letter from A to Z; 0 for one that has none.
    private static final String SOUNDEX_DIGITS = "01230120022455012623010202";

    private static final int SOUNDEX_LENGTH = 4;

    /// A character that has no sound in Double Metaphone.
    private static final String SILENT = "?";

    private FuzzyMatchFunctions() {}

    public static void register(Registry registry) {
        registry.function("levenshtein", (_, a) -> (long) distance(a));
        registry.function(
                "levenshtein_less_equal", (_, a) -> distanceUpTo(intAt(a, a.length - 1), a));
        registry.function("soundex", (_, a) -> soundex(textAt(a, 0)));
        registry.function(
                "soundex_difference",
                (_, a) -> likeness(soundex(textAt(a, 0)), soundex(textAt(a, 1))));
        registry.function("metaphone", (_, a) -> metaphone(textAt(a, 0), intAt(a, 1)));
        registry.function("dmetaphone", (_, a) -> doubleMetaphone(textAt(a, 0), false));
        registry.function("dmetaphone_alt", (_, a) -> doubleMetaphone(textAt(a, 0), true));
    }

    /// Any distance above the limit may be returned for another such distance.
    private static long distanceUpTo(int limit, @Nullable Object[] arguments) {
        boolean isExact =
                limit < 0 || textAt(arguments, 0).isEmpty() || textAt(arguments, 1).isEmpty();
        return isExact ? distance(arguments) : Math.min(distance(arguments), limit + 1L);
    }

    /// The arguments are two strings and, optionally, the costs of an insertion, a deletion and a substitution.
    private static int distance(@Nullable Object[] arguments) {
        boolean hasCosts = arguments.length >= 5;
        long insertion = hasCosts ? intAt(arguments, 2) : 1;
        long deletion = hasCosts ? intAt(arguments, 3) : 1;
        long substitution = hasCosts ? intAt(arguments, 4) : 1;
        int sourceLength = characters(textAt(arguments, 0));
        int targetLength = characters(textAt(arguments, 1));
        if (sourceLength == 0 || targetLength == 0) {
            return checked(targetLength * insertion + sourceLength * deletion);
        }
        if (Math.max(sourceLength, targetLength) > LENGTH_MAX) {
            throw FunctionErrors.invalidParameter(
                    "levenshtein argument exceeds maximum length of " + LENGTH_MAX + " characters");
        }

        int[] target = textAt(arguments, 1).codePoints().toArray();
        // The cost of turning the source so far into each prefix of the target.
        long[] costs = new long[target.length + 1];
        Arrays.setAll(costs, length -> length * insertion);
        for (int character : textAt(arguments, 0).codePoints().toArray()) {
            long diagonal = costs[0];
            costs[0] += deletion;
            for (int i = 1; i < costs.length; i++) {
                long replaced = diagonal + (character == target[i - 1] ? 0 : substitution);
                diagonal = costs[i];
                costs[i] =
                        Math.min(replaced, Math.min(costs[i] + deletion, costs[i - 1] + insertion));
            }
        }
        return checked(costs[target.length]);
    }

    private static int characters(String text) {
        return text.codePointCount(0, text.length());
    }

    private static int checked(long distance) {
        if (distance != (int) distance) {
            throw new QuorateException(
                    ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE, "levenshtein distance out of range");
        }
        return (int) distance;
    }

    /// Unlike in the usual Soundex, any character between two equal sounds makes both count.
    private static String soundex(String text) {
        StringBuilder code = new StringBuilder();
        char previous = 0;
        for (int i = 0; i < text.length() && code.length() < SOUNDEX_LENGTH; i++) {
            char letter = upper(text.charAt(i));
            boolean isLetter = letter >= 'A' && letter <= 'Z';
            char digit = isLetter ? SOUNDEX_DIGITS.charAt(letter - 'A') : letter;
            if (isLetter && code.isEmpty()) {
                code.append(letter);
            } else if (isLetter && digit != previous && digit != '0') {
                code.append(digit);
            }
            previous = digit;
        }
        return code.isEmpty() ? "" : code + "0".repeat(SOUNDEX_LENGTH - code.length());
    }

    /// Counts the positions at which two Soundex codes agree.
    private static long likeness(String left, String right) {
        if (left.isEmpty() || right.isEmpty()) {
            return left.equals(right) ? SOUNDEX_LENGTH : 0;
        }
        return IntStream.range(0, SOUNDEX_LENGTH)
                .filter(i -> left.charAt(i) == right.charAt(i))
                .count();
    }

    private static String metaphone(String text, int codeLength) {
        String word = upperBytes(text);
        if (word.isEmpty()) {
            return "";
        }
        if (word.length() > LENGTH_MAX || codeLength > LENGTH_MAX) {
            throw FunctionErrors.invalidParameter(
                    "%s exceeds the maximum length of %d bytes"
                            .formatted(
                                    word.length() > LENGTH_MAX ? "argument" : "output",
                                    LENGTH_MAX));
        }
        if (codeLength <= 0) {
            throw new QuorateException(
                    ErrorCode.ZERO_LENGTH_CHARACTER_STRING, "output cannot be empty string");
        }
        return Metaphone.of(word, codeLength);
    }

    private static String doubleMetaphone(String text, boolean isAlternate) {
        // The library would trim the word, and take more bytes for letters of Latin-1.
        String word =
                upperBytes(text)
                        .replaceAll("^[\\x00-\\x20]|[^\\x00-\\x7f\\xc7\\xd1]", SILENT)
                        .replaceFirst("[\\x00-\\x20]\\z", "$0" + SILENT);
        if (word.isEmpty()) {
            return "";
        }
        DoubleMetaphone encoder = new DoubleMetaphone();
        if (word.startsWith("WICZ") || word.startsWith("WITZ")) {
            // PostgreSQL applies the rule for an initial W, and then that for these letters too.
            encoder.setMaxCodeLen(encoder.getMaxCodeLen() - 1);
            return (isAlternate ? "F" : "A")
                    + encoder.doubleMetaphone(SILENT + word, isAlternate).strip();
        }
        // The library has a blank for a final J.
        return encoder.doubleMetaphone(word, isAlternate).strip();
    }

    /// Returns a character for each byte of the text's UTF-8, with ASCII letters in upper case.
    private static String upperBytes(String text) {
        ValueSize.check(text.length());
        StringBuilder bytes = new StringBuilder();
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            bytes.append(upper((char) Byte.toUnsignedInt(each)));
        }
        return bytes.toString();
    }

    private static char upper(char letter) {
        return letter >= 'a' && letter <= 'z' ? Character.toUpperCase(letter) : letter;
    }
}
