package io.quorate.sql.pattern;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.pattern.NumberPattern.Element;
import io.quorate.sql.pattern.NumberPattern.Mark;
import io.quorate.sql.pattern.NumberPattern.Sign;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// `to_char` of numbers. Each digit mark of the pattern is a place that shows a digit, a blank or
/// nothing; the sign comes before the first place in use.
public final class NumberWriter {
    private static final int ROMAN_WIDTH = 15;

    private final NumberPattern pattern;
    private final boolean fill;
    private final boolean negative;
    private final StringBuilder out = new StringBuilder();

    /// The digits before the point; `#` where there are too many for the pattern.
    private final String whole;

    private final String fraction;

    /// Whether there is a point to be shown. What stands in the pattern behind a place for which the
    /// number has nothing more is left out.
    private final boolean hasPoint;

    /// Digits of the fraction that `FM` keeps.
    private final int kept;

    private boolean signed;
    private boolean inNumber;
    private int place;
    private boolean ended;

    /// @param digits without a sign
    /// @param scale of the fraction, where it is the number that is too long for the pattern
    private NumberWriter(NumberPattern pattern, String digits, boolean negative, int scale) {
        this.pattern = pattern;
        this.fill = pattern.has(Mark.FILL);
        this.negative = negative;
        int point = digits.indexOf('.');
        String before = point < 0 ? digits : digits.substring(0, point);
        boolean overflows = before.length() > pattern.whole();
        this.whole = overflows ? "#".repeat(pattern.whole()) : before;
        this.fraction =
                overflows ? "#".repeat(scale) : point < 0 ? "" : digits.substring(point + 1);
        this.hasPoint = overflows || point >= 0;
        this.kept = kept();
        boolean ownSign = pattern.has(Mark.MINUS) || pattern.has(Mark.PLUS_OR_MINUS);
        this.signed =
                ownSign || fill && !negative && !pattern.has(Mark.SIGN) && !pattern.has(Mark.PLUS);
    }

    /// The empty text for an empty pattern.
    public static String ofNumeric(Numeric value, String text, char currency) {
        return ofNumeric(value, text, currency, false);
    }

    public static String ofInt4(long value, String text, char currency) {
        return ofNumeric(Numeric.of(value), text, currency, true);
    }

    /// @param exact whether `EEEE` rounds before it looks for the exponent; PostgreSQL's numeric does
    ///     not: 99.99 is ` 10.0e+01`
    private static String ofNumeric(Numeric value, String text, char currency, boolean exact) {
        NumberPattern pattern = NumberPattern.parse(text);
        if (pattern.has(Mark.ROMAN)) {
            if (!value.isFinite()) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "cannot convert " + (value.isNaN() ? "NaN" : "infinity") + " to integer");
            }
            return roman(pattern, value.round(0).toBigDecimal());
        }
        if (pattern.has(Mark.EXPONENT)) {
            return value.isFinite()
                    ? exponential(pattern, value.toBigDecimal(), value.signum() < 0, !exact)
                    : overflowing(pattern);
        }
        Numeric shifted =
                value.isFinite() && pattern.shift() > 0
                        ? value.multiply(Numeric.of(BigDecimal.TEN.pow(pattern.shift())))
                        : value;
        String digits = shifted.round(pattern.fraction()).toString();
        boolean negative = digits.startsWith("-");
        return new NumberWriter(
                        pattern,
                        negative ? digits.substring(1) : digits,
                        negative,
                        pattern.fraction())
                .write(currency);
    }

    /// @param digitsMax the decimal digits that the type holds for sure
    public static String ofFloat(double value, int digitsMax, String text, char currency) {
        NumberPattern pattern = NumberPattern.parse(text);
        boolean finite = Double.isFinite(value);
        if (pattern.has(Mark.ROMAN)) {
            return roman(pattern, finite ? new BigDecimal(Math.rint(value)) : null);
        }
        if (pattern.has(Mark.EXPONENT)) {
            return finite
                    ? exponential(pattern, new BigDecimal(value), isNegative(value), false)
                    : overflowing(pattern);
        }
        boolean negative = isNegative(value);
        double size = Math.abs(value * Math.pow(10, pattern.shift()));
        String whole = digits(size, 0);
        int scale = Math.max(0, Math.min(pattern.fraction(), digitsMax - whole.length()));
        return new NumberWriter(pattern, digits(size, scale), negative, scale).write(currency);
    }

    /// Zero has a sign, too.
    private static boolean isNegative(double value) {
        return value < 0 || 1 / value < 0;
    }

    private static String digits(double size, int scale) {
        return Double.isFinite(size)
                ? new BigDecimal(size).setScale(scale, RoundingMode.HALF_EVEN).toPlainString()
                : Double.toString(size);
    }

    private static String roman(NumberPattern pattern, @Nullable BigDecimal value) {
        boolean inRange = value != null && value.abs().compareTo(BigDecimal.valueOf(4000)) < 0;
        String roman = Ordinals.roman(inRange && value != null ? value.longValue() : 0);
        StringBuilder out = new StringBuilder();
        for (Element element : pattern.elements()) {
            if (element.mark() == Mark.ROMAN) {
                boolean lower = Character.isLowerCase(element.written().charAt(0));
                int blanks = pattern.has(Mark.FILL) ? 0 : ROMAN_WIDTH - roman.length();
                out.repeat(' ', Math.max(0, blanks));
                out.append(lower ? roman.toLowerCase(Locale.ROOT) : roman);
            } else if (element.mark() == null) {
                out.append(element.written());
            }
        }
        return out.toString();
    }

    /// ` 1.23e+04`.
    ///
    /// @param roundedLast the exponent is that of the number before it is rounded
    private static String exponential(
            NumberPattern pattern, BigDecimal value, boolean negative, boolean roundedLast) {
        MathContext context = new MathContext(pattern.fraction() + 1, RoundingMode.HALF_UP);
        BigDecimal looked = roundedLast ? value : value.round(context);
        int exponent = value.signum() == 0 ? 0 : looked.precision() - looked.scale() - 1;
        BigDecimal significand =
                value.abs()
                        .movePointLeft(exponent)
                        .setScale(pattern.fraction(), RoundingMode.HALF_UP);
        StringBuilder out = new StringBuilder(negative ? "-" : " ");
        out.append(significand.toPlainString());
        out.append(exponent < 0 ? "e-" : "e+").append(Math.abs(exponent) < 10 ? "0" : "");
        return out.append(Math.abs(exponent)).toString();
    }

    /// For NaN and the infinities.
    private static String overflowing(NumberPattern pattern) {
        StringBuilder out =
                new StringBuilder(" ").repeat('#', pattern.whole() + pattern.fraction() + 5);
        out.setCharAt(pattern.whole() + 1, '.');
        return out.toString();
    }

    /// Zeros at the end go, but not where the pattern has a `0`.
    private int kept() {
        int relevant = fraction.length();
        while (relevant > 0 && fraction.charAt(relevant - 1) == '0') {
            relevant--;
        }
        int asked = pattern.lastZero() - pattern.whole();
        return Math.min(fraction.length(), Math.max(relevant, asked));
    }

    private String write(char currency) {
        for (Element element : pattern.elements()) {
            Mark mark = element.mark();
            if (ended) {
                break;
            }
            if (mark == null) {
                out.append(element.written());
                continue;
            }
            switch (mark) {
                case NINE, ZERO -> digit(mark);
                case POINT, LOCAL_POINT -> point();
                case COMMA, GROUP -> {
                    if (inNumber) {
                        out.append(',');
                    } else {
                        blank();
                    }
                }
                case CURRENCY -> out.append(currency);
                case ORDINAL -> ordinal(element.written());
                case MINUS -> ownSign(negative ? '-' : ' ');
                case PLUS -> ownSign(negative ? ' ' : '+');
                case PLUS_OR_MINUS -> out.append(negative ? '-' : '+');
                case BLANK,
                        CURRENCY_CODE,
                        EXPONENT,
                        FILL,
                        BRACKETS,
                        ROMAN,
                        SPELLED,
                        SIGN,
                        SHIFT -> {}
            }
        }
        return out.toString();
    }

    private void ownSign(char sign) {
        if (sign == ' ') {
            blank();
        } else {
            out.append(sign);
        }
    }

    private void blank() {
        out.append(fill ? "" : " ");
    }

    private void ordinal(String written) {
        boolean plain = !whole.startsWith("#") && !negative && !pattern.hasPoint();
        if (plain && whole.isEmpty()) {
            // A pattern without places leaves PostgreSQL with this.
            throw new QuorateException(
                    ErrorCode.INVALID_TEXT_REPRESENTATION, "\".\" is not a number");
        }
        if (plain) {
            out.append(Ordinals.suffix(whole, written));
        }
    }

    private void digit(Mark mark) {
        int index = place++;
        int blanks = pattern.whole() - whole.length();
        inNumber = false;
        if (index < pattern.whole()) {
            boolean zero = pattern.firstZero() >= 0 && pattern.firstZero() <= index;
            if (index < blanks && !zero) {
                blank();
            } else if (index >= blanks && isLoneZero()) {
                loneZero();
            } else {
                sign();
                out.append(index < blanks ? '0' : whole.charAt(index - blanks));
                inNumber = true;
            }
        } else {
            int ofFraction = index - pattern.whole();
            boolean shown = !fill || !hasPoint || ofFraction < kept || mark == Mark.ZERO;
            if (shown && ofFraction >= fraction.length()) {
                ended = true;
                return;
            }
            if (shown) {
                out.append(fraction.charAt(ofFraction));
                inNumber = true;
            }
        }
        finish();
    }

    /// The 0 of 0.5 is shown only where the pattern has a `0`.
    private boolean isLoneZero() {
        return whole.equals("0") && pattern.firstZero() < 0 && pattern.fraction() > 0;
    }

    private void loneZero() {
        if (!fill) {
            out.append(' ');
        } else if (kept == 0) {
            sign();
            out.append('0');
        }
    }

    private void point() {
        inNumber = false;
        if (!hasPoint) {
            ended = true;
            return;
        }
        sign();
        out.append('.');
        finish();
    }

    private void sign() {
        if (signed) {
            return;
        }
        if (pattern.sign() != Sign.AFTER) {
            signed = true;
            if (pattern.sign() == Sign.BEFORE) {
                out.append(negative ? '-' : '+');
            } else if (pattern.has(Mark.BRACKETS)) {
                out.append(negative ? "<" : fill ? "" : " ");
            } else if (negative) {
                out.append('-');
            } else {
                blank();
            }
        }
    }

    /// What stands behind the last digit.
    private void finish() {
        if (place < pattern.whole() + pattern.fraction()) {
            return;
        }
        if (pattern.has(Mark.BRACKETS)) {
            out.append(negative ? ">" : fill ? "" : " ");
        } else if (pattern.sign() == Sign.AFTER) {
            out.append(negative ? '-' : '+');
        }
    }
}
