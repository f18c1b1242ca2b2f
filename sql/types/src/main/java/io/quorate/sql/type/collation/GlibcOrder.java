package io.quorate.sql.type.collation;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.text.Collator;
import com.ibm.icu.text.RuleBasedCollator;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;

/// Adapts an ICU collator to the GNU C library's order of spaces, punctuation and symbols. These *ignorable* characters
/// count only on a fourth level, between texts with the same letters, accents and case. There they sort by code point,
/// before letters and digits. ICU's own fourth level has another order.
///
/// Indexes and partition bounds depend on this order, so it must not change.
enum GlibcOrder {
    /// ICU's order is left as it is.
    NONE,
    IGNORES_PUNCTUATION,
    /// A space sorts before all letters, so texts are compared word by word.
    IGNORES_PUNCTUATION_IN_WORDS;

    /// ICU never ignores this character, and sorts it before all others.
    private static final char LOWEST = '\ufffe';

    private static final int LEVEL_SEPARATOR = 1;

    /// A run of letters takes the byte 255 for each part of this length, then the remaining length plus 1.
    private static final int RUN_PART = 254;

    static GlibcOrder of(String language) {
        return switch (language) {
            case "ja", "km", "ko" -> NONE;
            case "an", "ast", "ca", "es", "gl", "oc", "pl" -> IGNORES_PUNCTUATION_IN_WORDS;
            default -> IGNORES_PUNCTUATION;
        };
    }

    void configure(RuleBasedCollator collator) {
        if (this != NONE) {
            collator.setAlternateHandlingShifted(true);
            collator.setMaxVariable(Collator.ReorderCodes.SYMBOL);
        }
    }

    /// Returns the text to pass to the collator.
    String prepare(String text) {
        return this == IGNORES_PUNCTUATION_IN_WORDS ? text.replace(' ', LOWEST) : text;
    }

    /// Appends the fourth level: the ignorable characters, with the number of others before, between and after them.
    /// No byte is zero.
    void writeLastLevel(String text, ByteWriter out) {
        if (this == NONE) {
            return;
        }
        out.putByte(LEVEL_SEPARATOR);
        int run = 0;
        for (int at = 0; at < text.length(); ) {
            int point = text.codePointAt(at);
            at += Character.charCount(point);
            switch (UCharacter.getType(point)) {
                case UCharacter.NON_SPACING_MARK -> {
                    // An accent is part of its letter.
                }
                case UCharacter.UPPERCASE_LETTER,
                        UCharacter.LOWERCASE_LETTER,
                        UCharacter.TITLECASE_LETTER,
                        UCharacter.OTHER_LETTER,
                        UCharacter.COMBINING_SPACING_MARK,
                        UCharacter.DECIMAL_DIGIT_NUMBER,
                        UCharacter.LETTER_NUMBER,
                        UCharacter.OTHER_NUMBER,
                        UCharacter.CURRENCY_SYMBOL ->
                        run++;
                default -> {
                    writeRun(run, out);
                    writeIgnorable(point, out);
                    run = 0;
                }
            }
        }
        writeRun(run, out);
    }

    private static void writeRun(int length, ByteWriter out) {
        for (int part = 0; part < length / RUN_PART; part++) {
            out.putByte(RUN_PART + 1);
        }
        out.putByte(length % RUN_PART + 1);
    }

    private static void writeIgnorable(int point, ByteWriter out) {
        if (point < 0x80) {
            out.putByte(point);
        } else {
            out.putRaw(ByteSlice.utf8(Character.toString(point)));
        }
    }
}
