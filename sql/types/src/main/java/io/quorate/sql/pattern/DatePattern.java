package io.quorate.sql.pattern;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A date pattern taken apart.
record DatePattern(List<Element> elements) {
    sealed interface Element {
        /// Text that is copied, or skipped when reading.
        ///
        /// @param separator a blank or punctuation outside of quotes, which reads more loosely
        record Literal(int codePoint, boolean separator) implements Element {}

        /// @param written as in the pattern, for errors
        /// @param letters how words are to look
        /// @param fill `FM`: no padding
        /// @param translated `TM`: names of the session's language, which is English, unpadded
        /// @param ordinal `TH` or `th` behind it, empty for none
        record Field(
                DateField field,
                String written,
                Letters letters,
                boolean fill,
                boolean translated,
                String ordinal)
                implements Element {}
    }

    enum Letters {
        UPPER,
        LOWER,
        CAPITALIZED;

        String apply(String capitalized) {
            return switch (this) {
                case UPPER -> capitalized.toUpperCase(Locale.ROOT);
                case LOWER -> capitalized.toLowerCase(Locale.ROOT);
                case CAPITALIZED -> capitalized;
            };
        }
    }

    static DatePattern parse(String text) {
        return new DatePattern(new Parser(text).parse());
    }

    /// What may stand between fields: printable, but no letter or digit.
    static boolean isPunctuation(int c) {
        return c > ' ' && c < 0x7f && !Character.isLetterOrDigit(c);
    }

    private static final class Parser {
        private final String text;
        private final List<Element> elements = new ArrayList<>();
        private int at;

        Parser(String text) {
            this.text = text;
        }

        List<Element> parse() {
            while (at < text.length()) {
                boolean fill = skip("FM") || skip("fm");
                boolean translated = !fill && (skip("TM") || skip("tm"));
                Element.Field field = at < text.length() ? field(fill, translated) : null;
                if (field != null) {
                    elements.add(field);
                } else if (at < text.length()) {
                    literal();
                }
            }
            return List.copyOf(elements);
        }

        private boolean skip(String word) {
            boolean there = text.startsWith(word, at);
            at += there ? word.length() : 0;
            return there;
        }

        private Element.@Nullable Field field(boolean fill, boolean translated) {
            for (DateField field : DateField.values()) {
                String upper = field.text();
                String lower = upper.toLowerCase(Locale.ROOT);
                String capitalized = upper.charAt(0) + lower.substring(1);
                Letters letters =
                        skip(upper)
                                ? Letters.UPPER
                                : skip(lower)
                                        ? Letters.LOWER
                                        : field.isName() && skip(capitalized)
                                                ? Letters.CAPITALIZED
                                                : null;
                if (letters != null) {
                    String written = text.substring(at - upper.length(), at);
                    String ordinal = skip("TH") ? "TH" : skip("th") ? "th" : "";
                    if (ordinal.isEmpty()) {
                        skip("SP");
                    }
                    return new Element.Field(field, written, letters, fill, translated, ordinal);
                }
            }
            return null;
        }

        private void literal() {
            if (skip("\"")) {
                while (at < text.length() && !skip("\"")) {
                    if (text.charAt(at) == '\\' && at + 1 < text.length()) {
                        at++;
                    }
                    elements.add(new Element.Literal(next(), false));
                }
                return;
            }
            if (text.startsWith("\\\"", at)) {
                at++;
            }
            int c = next();
            elements.add(new Element.Literal(c, Character.isWhitespace(c) || isPunctuation(c)));
        }

        private int next() {
            int c = text.codePointAt(at);
            at += Character.charCount(c);
            return c;
        }
    }
}
