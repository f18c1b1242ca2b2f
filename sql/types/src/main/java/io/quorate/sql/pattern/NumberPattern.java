package io.quorate.sql.pattern;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A number pattern taken apart, with what its parts mean together.
///
/// @param whole digits before the point, those behind `V` included
/// @param fraction digits after it
/// @param shift digits behind `V`, by which the number is multiplied
/// @param firstZero the place of the first `0` before the point, -1 for none
/// @param lastZero the number of places up to the last `0`, 0 for none
/// @param sign where `S` puts the sign
record NumberPattern(
        List<Element> elements,
        Set<Mark> marks,
        int whole,
        int fraction,
        int shift,
        int firstZero,
        int lastZero,
        Sign sign) {

    enum Sign {
        NONE,
        /// Before the first digit.
        BEFORE,
        /// Behind the last.
        AFTER
    }

    /// In the order in which a pattern is searched for them.
    enum Mark {
        COMMA(","),
        POINT("."),
        ZERO("0"),
        NINE("9"),
        BLANK("B"),
        LOCAL_POINT("D"),
        EXPONENT("EEEE"),
        FILL("FM"),
        GROUP("G"),
        CURRENCY("L"),
        /// Shows nothing, but stands for itself.
        CURRENCY_CODE("C"),
        MINUS("MI"),
        PLUS("PL"),
        BRACKETS("PR"),
        ROMAN("RN"),
        PLUS_OR_MINUS("SG"),
        SPELLED("SP"),
        SIGN("S"),
        ORDINAL("TH"),
        SHIFT("V");

        private final String text;

        Mark(String text) {
            this.text = text;
        }

        boolean isDigit() {
            return this == NINE || this == ZERO;
        }
    }

    /// @param mark null for text that is copied, or passed over when reading
    record Element(@Nullable Mark mark, String written) {}

    boolean has(Mark mark) {
        return marks.contains(mark);
    }

    boolean hasPoint() {
        return has(Mark.POINT) || has(Mark.LOCAL_POINT);
    }

    /// 42601 for marks that do not go together.
    static NumberPattern parse(String text) {
        return new Parser(text).parse();
    }

    private static final class Parser {
        private final String text;
        private final List<Element> elements = new ArrayList<>();
        private final Set<Mark> marks = EnumSet.noneOf(Mark.class);
        private int at;
        private int whole;
        private int fraction;
        private int shift;
        private int firstZero = -1;
        private int lastZero;
        private Sign sign = Sign.NONE;
        private int digitsBeforeSign;

        Parser(String text) {
            this.text = text;
        }

        NumberPattern parse() {
            while (at < text.length()) {
                Mark mark = mark();
                if (mark != null) {
                    String written = text.substring(at, at + mark.text.length());
                    at += written.length();
                    note(mark);
                    elements.add(new Element(mark, written));
                } else {
                    literal();
                }
            }
            // A sign behind all digits stands there.
            if (sign == Sign.BEFORE && digitsBeforeSign == whole) {
                sign = Sign.AFTER;
            }
            return new NumberPattern(
                    List.copyOf(elements),
                    marks,
                    whole + shift,
                    fraction,
                    shift,
                    firstZero,
                    lastZero,
                    sign);
        }

        private @Nullable Mark mark() {
            for (Mark mark : Mark.values()) {
                if (text.startsWith(mark.text, at)
                        || text.startsWith(mark.text.toLowerCase(Locale.ROOT), at)) {
                    return mark;
                }
            }
            return null;
        }

        private void literal() {
            boolean quoted = text.charAt(at) == '"';
            if (!quoted) {
                at += text.startsWith("\\\"", at) ? 1 : 0;
                character();
                return;
            }
            at++;
            while (at < text.length() && text.charAt(at) != '"') {
                at += text.charAt(at) == '\\' && at + 1 < text.length() ? 1 : 0;
                character();
            }
            at++;
        }

        private void character() {
            String character = Character.toString(text.codePointAt(at));
            at += character.length();
            elements.add(new Element(null, character));
        }

        private boolean has(Mark mark) {
            return marks.contains(mark);
        }

        private boolean hasPoint() {
            return has(Mark.POINT) || has(Mark.LOCAL_POINT);
        }

        private void note(Mark mark) {
            refuse(
                    has(Mark.EXPONENT) && mark != Mark.EXPONENT,
                    "\"EEEE\" must be the last pattern used");
            switch (mark) {
                case NINE -> {
                    refuse(has(Mark.BRACKETS), "\"9\" must be ahead of \"PR\"");
                    if (has(Mark.SHIFT)) {
                        shift++;
                    } else {
                        digit();
                    }
                }
                case ZERO -> {
                    refuse(has(Mark.BRACKETS), "\"0\" must be ahead of \"PR\"");
                    if (firstZero < 0 && !hasPoint()) {
                        firstZero = whole;
                    }
                    digit();
                    lastZero = whole + fraction;
                }
                case POINT, LOCAL_POINT -> {
                    refuse(hasPoint(), "multiple decimal points");
                    refuse(has(Mark.SHIFT), "cannot use \"V\" and decimal point together");
                }
                case SHIFT -> refuse(hasPoint(), "cannot use \"V\" and decimal point together");
                case SIGN -> sign();
                case MINUS -> refuse(has(Mark.SIGN), "cannot use \"S\" and \"MI\" together");
                case PLUS -> refuse(has(Mark.SIGN), "cannot use \"S\" and \"PL\" together");
                case PLUS_OR_MINUS ->
                        refuse(has(Mark.SIGN), "cannot use \"S\" and \"SG\" together");
                case BRACKETS ->
                        refuse(
                                has(Mark.SIGN) || hasOwnSign(),
                                "cannot use \"PR\" and \"S\"/\"PL\"/\"MI\"/\"SG\" together");
                case EXPONENT -> exponent();
                case COMMA,
                        BLANK,
                        FILL,
                        GROUP,
                        CURRENCY,
                        CURRENCY_CODE,
                        ROMAN,
                        SPELLED,
                        ORDINAL -> {}
            }
            marks.add(mark);
        }

        private void digit() {
            if (hasPoint()) {
                fraction++;
            } else {
                whole++;
            }
        }

        private boolean hasOwnSign() {
            return has(Mark.MINUS) || has(Mark.PLUS) || has(Mark.PLUS_OR_MINUS);
        }

        private void sign() {
            refuse(has(Mark.SIGN), "cannot use \"S\" twice");
            refuse(
                    hasOwnSign() || has(Mark.BRACKETS),
                    "cannot use \"S\" and \"PL\"/\"MI\"/\"SG\"/\"PR\" together");
            sign = hasPoint() ? Sign.AFTER : Sign.BEFORE;
            digitsBeforeSign = hasPoint() ? -1 : whole;
        }

        private void exponent() {
            refuse(has(Mark.EXPONENT), "cannot use \"EEEE\" twice");
            Set<Mark> allowed =
                    EnumSet.of(Mark.NINE, Mark.ZERO, Mark.POINT, Mark.LOCAL_POINT, Mark.COMMA);
            allowed.addAll(EnumSet.of(Mark.GROUP, Mark.CURRENCY, Mark.SPELLED, Mark.ORDINAL));
            if (!allowed.containsAll(marks)) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR,
                                "\"EEEE\" is incompatible with other formats")
                        .withDetail(
                                "\"EEEE\" may only be used together with digit and decimal point"
                                        + " patterns.");
            }
        }

        private static void refuse(boolean wrong, String message) {
            if (wrong) {
                throw new QuorateException(ErrorCode.SYNTAX_ERROR, message);
            }
        }
    }
}
