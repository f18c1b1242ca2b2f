package io.quorate.sql.pattern;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.pattern.NumberPattern.Element;
import io.quorate.sql.pattern.NumberPattern.Mark;
import io.quorate.sql.pattern.NumberPattern.Sign;
import io.quorate.sql.type.Typmods;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.numeric.NumericMath;
import io.quorate.sql.type.numeric.NumericPrecision;
import java.math.BigDecimal;

/// `to_number`: each mark of the pattern takes what it stands for out of the text, if it is there.
public final class NumberReader {
    private final NumberPattern pattern;
    private final String text;
    private final StringBuilder digits = new StringBuilder();
    private int at;

    /// 0 until one is found, then `+` or `-`.
    private char sign;

    private boolean pointRead;
    private int fraction;

    private NumberReader(NumberPattern pattern, String text) {
        this.pattern = pattern;
        this.text = text;
    }

    /// 22P02 where there is no number, 22003 where it has more digits than the pattern.
    public static Numeric read(String text, String written) {
        NumberPattern pattern = NumberPattern.parse(written);
        refuse(pattern.has(Mark.EXPONENT), "EEEE");
        refuse(pattern.has(Mark.ROMAN), "RN");
        return new NumberReader(pattern, text).read();
    }

    private static void refuse(boolean wrong, String mark) {
        if (wrong) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "\"" + mark + "\" not supported for input");
        }
    }

    private Numeric read() {
        for (Element element : pattern.elements()) {
            if (atEnd()) {
                break;
            }
            Mark mark = element.mark();
            if (mark == null) {
                at++;
                continue;
            }
            switch (mark) {
                case NINE, ZERO, POINT, LOCAL_POINT -> number(mark);
                case COMMA, GROUP -> at += text.charAt(at) == ',' ? 1 : 0;
                case CURRENCY -> skipOther(1);
                case ORDINAL -> skipOther(2);
                case MINUS -> ownSign("-");
                case PLUS -> ownSign("+");
                case PLUS_OR_MINUS -> ownSign("+-");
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
        return value();
    }

    private boolean atEnd() {
        return at >= text.length();
    }

    /// Passes over characters that no number has.
    private void skipOther(int count) {
        for (int i = 0; i < count && !atEnd(); i++) {
            if ("0123456789.,+-".indexOf(text.charAt(at)) >= 0) {
                return;
            }
            at++;
        }
    }

    private void ownSign(String signs) {
        if (signs.indexOf(text.charAt(at)) >= 0) {
            sign = text.charAt(at++);
        } else {
            skipOther(1);
        }
    }

    private void number(Mark mark) {
        at += text.charAt(at) == ' ' ? 1 : 0;
        if (!atEnd() && sign == 0 && digits.isEmpty() && mark.isDigit()) {
            signBefore();
        }
        if (atEnd()) {
            return;
        }
        char c = text.charAt(at++);
        if (c >= '0' && c <= '9') {
            if (pointRead && fraction == pattern.fraction()) {
                return;
            }
            digits.append(c);
            fraction += pointRead ? 1 : 0;
            signAfter();
        } else if (c == '.' && pattern.hasPoint() && !pointRead) {
            digits.append(c);
            pointRead = true;
            signAfter();
        } else if (sign == 0 && !digits.isEmpty() && hasOwnSign() && (c == '-' || c == '+')) {
            sign = c;
        }
    }

    private boolean hasOwnSign() {
        return pattern.has(Mark.PLUS) || pattern.has(Mark.MINUS) || pattern.has(Mark.PLUS_OR_MINUS);
    }

    private void signBefore() {
        char c = text.charAt(at);
        boolean bracket = c == '<' && pattern.has(Mark.BRACKETS);
        boolean expected = !pattern.has(Mark.SIGN) || pattern.sign() == Sign.BEFORE;
        if (expected && (c == '-' || c == '+') || bracket) {
            sign = c == '+' ? '+' : '-';
            at++;
        }
    }

    /// The sign that `S` stands for is fixed to the last digit.
    private void signAfter() {
        if (sign == 0 && pattern.has(Mark.SIGN) && !atEnd() && "+-".indexOf(text.charAt(at)) >= 0) {
            sign = text.charAt(at++);
        }
    }

    private Numeric value() {
        String written = digits.toString();
        if (written.endsWith(".")) {
            written = written.substring(0, written.length() - 1);
        }
        if (written.isEmpty()) {
            throw new QuorateException(
                    ErrorCode.INVALID_TEXT_REPRESENTATION,
                    "invalid input syntax for type numeric: \"" + (sign == 0 ? ' ' : sign) + "\"");
        }
        BigDecimal value = new BigDecimal(sign == '-' ? "-" + written : written);
        int modifier = Typmods.ofNumeric(pattern.whole() + fraction, fraction);
        Numeric number = NumericPrecision.fit(modifier, Numeric.of(value));
        return pattern.shift() == 0
                ? number
                : number.multiply(NumericMath.power(Numeric.of(10), Numeric.of(-pattern.shift())));
    }
}
