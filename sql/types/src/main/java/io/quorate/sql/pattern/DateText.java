package io.quorate.sql.pattern;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.pattern.DatePattern.Element;
import org.jspecify.annotations.Nullable;

/// The text that a date is read from, and how far it is read. Numbers take as many digits as their
/// field has letters, or, where something else than a digit must follow, as many as there are.
final class DateText {
    private final String text;
    private int at;

    /// Blanks and punctuation passed over beyond what the pattern has.
    private int skipped;

    DateText(String text) {
        this.text = text;
    }

    boolean atEnd() {
        return at >= text.length();
    }

    void skipBlanks() {
        while (!atEnd() && isBlank(text.charAt(at))) {
            at++;
            skipped++;
        }
    }

    void forgetSkipped() {
        skipped = 0;
    }

    /// A separator of the pattern stands for one in the text, or for none.
    void separator() {
        skipped--;
        if (!atEnd() && (isBlank(text.charAt(at)) || DatePattern.isPunctuation(text.charAt(at)))) {
            at++;
            skipped++;
        }
    }

    /// Other text of the pattern stands for one character, unless more were passed over before.
    void other() {
        if (skipped > 0) {
            skipped--;
        } else {
            character();
        }
    }

    void expect(Element.Literal literal) {
        if (text.codePointAt(at) != literal.codePoint()) {
            throw invalid(
                    "unmatched format %s \"%c\""
                            .formatted(
                                    literal.separator() ? "separator" : "character",
                                    literal.codePoint()));
        }
        character();
    }

    void character() {
        if (!atEnd()) {
            at += Character.charCount(text.codePointAt(at));
        }
    }

    /// The sign of a time zone: -1 or 1. A minus may have been passed over as a separator.
    int sign() {
        char c = atEnd() ? 0 : text.charAt(at);
        if (c == '+' || c == '-' || c == ' ') {
            at++;
            return c == '-' ? -1 : 1;
        }
        return skipped > 0 && at > 0 && text.charAt(at - 1) == '-' ? -1 : 1;
    }

    /// What a number was and how many characters it took, blanks before it included.
    record Number(int value, int length) {}

    /// @param width of the field
    /// @param free the number ends where the digits do
    Number number(Element.Field field, int width, boolean free) {
        int start = at;
        while (!atEnd() && isBlank(text.charAt(at))) {
            at++;
        }
        int remaining = text.length() - at;
        if (!free && remaining < width) {
            throw invalid(
                            "source string too short for \""
                                    + field.field().text()
                                    + "\" formatting field")
                    .withDetail(
                            "Field requires "
                                    + width
                                    + " characters, but only "
                                    + remaining
                                    + " remain.")
                    .withHint(notFixed());
        }
        int end = free ? text.length() : at + width;
        int digits = at;
        int behind = at < end && "+-".indexOf(text.charAt(at)) >= 0 ? at + 1 : at;
        int first = behind;
        while (behind < end && text.charAt(behind) >= '0' && text.charAt(behind) <= '9') {
            behind++;
        }
        String shown = text.substring(digits, Math.min(text.length(), digits + width));
        if (behind == first) {
            throw wrongValue(shown, field).withDetail("Value must be an integer.");
        }
        if (!free && behind < end) {
            throw wrongValue(shown, field)
                    .withDetail(
                            "Field requires "
                                    + width
                                    + " characters, but only "
                                    + (behind - digits)
                                    + " could be parsed.")
                    .withHint(notFixed());
        }
        at = behind;
        try {
            return new Number(Integer.parseInt(text.substring(digits, behind)), at - start);
        } catch (NumberFormatException tooLarge) {
            throw new QuorateException(
                            ErrorCode.DATETIME_FIELD_OVERFLOW,
                            "value for \""
                                    + field.field().text()
                                    + "\" in source string is out of range")
                    .withDetail("Value must be in the range -2147483648 to 2147483647.");
        }
    }

    private static String notFixed() {
        return "If your source string is not fixed-width, try using the \"FM\" modifier.";
    }

    /// The place of the word that stands here among those allowed, in whatever letters.
    int word(Element.Field field, String... allowed) {
        for (int i = 0; i < allowed.length; i++) {
            if (text.regionMatches(true, at, allowed[i], 0, allowed[i].length())) {
                at += allowed[i].length();
                return i;
            }
        }
        int end = at;
        while (end < text.length() && end < at + 12 && !isBlank(text.charAt(end))) {
            end++;
        }
        throw wrongValue(text.substring(at, end), field)
                .withDetail(
                        "The given value did not match any of the allowed values for this field.");
    }

    /// `2,024`: thousands of years, a comma and three digits; null where it is none.
    @Nullable Integer thousands() {
        int comma = text.indexOf(',', at);
        int end = comma + 1;
        while (end < text.length()
                && end < comma + 4
                && text.charAt(end) >= '0'
                && text.charAt(end) <= '9') {
            end++;
        }
        if (comma <= at || end == comma + 1) {
            return null;
        }
        try {
            int thousands = Integer.parseInt(text.substring(at, comma).strip());
            int rest = Integer.parseInt(text.substring(comma + 1, end));
            at = end;
            return thousands * 1000 + rest;
        } catch (NumberFormatException noNumber) {
            return null;
        }
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c >= '\t' && c <= '\r';
    }

    private static QuorateException wrongValue(String value, Element.Field field) {
        return invalid("invalid value \"" + value + "\" for \"" + field.field().text() + "\"");
    }

    static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_DATETIME_FORMAT, message);
    }
}
