package io.quorate.sql.unaccent;

import com.ibm.icu.text.Normalizer2;
import com.ibm.icu.text.Transliterator;
import com.ibm.icu.text.UnicodeSet;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.ValueSize;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Removes accents character by character, with the results of PostgreSQL 15's standard rules. A precomposed letter becomes
/// its plain Latin or Greek base, combining marks go, and ligatures and symbols follow CLDR's `Latin-ASCII`.
///
/// Indexes on expressions may store the results, so they must stay the same when ICU is upgraded.
public final class Unaccent {
    private static final Normalizer2 CANONICAL = Normalizer2.getNFCInstance();
    private static final Normalizer2 COMPATIBLE = Normalizer2.getNFKCInstance();

    /// Computed on first use, since ICU takes a moment to compile the transform.
    private static final class Transliterated {
        /// PostgreSQL 15 leaves spaces and arrows alone.
        static final String CANDIDATES =
                "[[\\u00a1-\\u33ff\\ua720-\\ua7ff\\ufb00-\\uffef\\U0001f100-\\U0001f129]-[:Z:]-[\\u2190-\\u2194]]";

        static final Map<Integer, String> ALL = derive();

        private static Map<Integer, String> derive() {
            Transliterator toAscii = Transliterator.getInstance("Latin-ASCII");
            Map<Integer, String> all = new HashMap<>();
            for (String character : new UnicodeSet(CANDIDATES)) {
                String ascii = toAscii.transliterate(character).strip();
                if (!ascii.equals(character)) {
                    all.put(character.codePointAt(0), ascii);
                }
            }
            return Map.copyOf(all);
        }
    }

    private Unaccent() {}

    /// @param hasNewerRules whether the results are those of PostgreSQL 18
    public static String strip(String text, boolean hasNewerRules) {
        StringBuilder out = new StringBuilder();
        for (int at = 0; at < text.length(); ) {
            Cancellation.step();
            int character = text.codePointAt(at);
            at += Character.charCount(character);
            String replacement =
                    character < 0x80
                            ? null
                            : hasNewerRules ? newerReplacement(character) : replacement(character);
            if (replacement == null) {
                out.appendCodePoint(character);
            } else {
                ValueSize.check(out.append(replacement).length());
            }
        }
        return out.toString();
    }

    /// The newer rules put a space before a fraction, and also replace a letter that is a styled or
    /// raised form of one other letter.
    private static @Nullable String newerReplacement(int c) {
        String older = c == 'ℌ' ? null : replacement(c);
        if (older != null) {
            return Character.getType(c) == Character.OTHER_NUMBER && older.contains("/")
                    ? " " + older
                    : older;
        }
        String other = COMPATIBLE.getRawDecomposition(c);
        return other != null
                        && other.codePointCount(0, other.length()) == 1
                        && Character.isLetter(c)
                ? plainBase(other.codePointAt(0))
                : null;
    }

    private static @Nullable String replacement(int c) {
        if ((c >= 0x300 && c <= 0x362) || (c >= 0x20dd && c <= 0x20e4 && c != 0x20e1)) {
            return "";
        }
        return switch (c) {
            case 'Ё' -> "Е";
            case 'ё' -> "е";
            case '℃' -> "°C";
            case '℉' -> "°F";
            default ->
                    CANONICAL.getRawDecomposition(c) == null
                            ? Transliterated.ALL.get(c)
                            : plainBase(c);
        };
    }

    /// Null for a character that only stands for one other, such as the Kelvin sign.
    private static @Nullable String plainBase(int character) {
        int base = character;
        String parts = CANONICAL.getRawDecomposition(base);
        while (parts != null && parts.codePointCount(0, parts.length()) == 2) {
            base = parts.codePointAt(0);
            parts = CANONICAL.getRawDecomposition(base);
        }
        boolean isPlain = base < 0x80 || (base >= 'Α' && base <= 'ω');
        return isPlain && Character.isLetter(base) ? Character.toString(base) : null;
    }
}
