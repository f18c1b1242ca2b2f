package io.quorate.sql.type.ltree;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SqlType;
import java.util.function.IntPredicate;

/// Reads the tokens of an `ltree`, `lquery`, `ltxtquery` or `query_int`. Labels follow PostgreSQL 16, which added hyphens and longer
/// labels, so that its data loads.
final class LabelScanner {
    private static final int LABEL_CHARACTERS_MAX = 1_000;

    private final SqlType type;
    private final String text;
    private int position;

    LabelScanner(SqlType type, String text) {
        this.type = type;
        this.text = text;
    }

    boolean isAtEnd() {
        return position == text.length();
    }

    boolean accept(char wanted) {
        boolean isNext = !isAtEnd() && text.charAt(position) == wanted;
        if (isNext) {
            position++;
        }
        return isNext;
    }

    void expect(char wanted) {
        if (!accept(wanted)) {
            throw syntaxError();
        }
    }

    void expectEnd() {
        if (!isAtEnd()) {
            throw syntaxError();
        }
    }

    void skipSpace() {
        take(Character::isWhitespace);
    }

    /// Empty if no digit is next.
    String digits() {
        return take(each -> each >= '0' && each <= '9');
    }

    String label() {
        Cancellation.step();
        String label =
                take(each ->
                        Character.isAlphabetic(each)
                                || Character.isDigit(each)
                                || each == '_'
                                || each == '-');
        if (label.isEmpty()) {
            throw syntaxError();
        }
        int length = label.codePointCount(0, label.length());
        if (length > LABEL_CHARACTERS_MAX) {
            throw new QuorateException(ErrorCode.NAME_TOO_LONG, "label string is too long")
                    .withDetail(
                            "Label length is %d, must be at most %d, at character %d."
                                    .formatted(length, LABEL_CHARACTERS_MAX, character()));
        }
        return label;
    }

    /// Reads an `integer`. As in PostgreSQL's `query_int`, a leading zero makes it octal.
    long integer() {
        Cancellation.step();
        String sign = accept('-') ? "-" : "";
        String digits = digits();
        try {
            return Integer.decode(sign + digits);
        } catch (NumberFormatException _) {
            throw syntaxError();
        }
    }

    LabelPattern pattern() {
        String label = label();
        String modifiers = take(each -> "%@*".indexOf(each) >= 0);
        return new LabelPattern(
                label, modifiers.contains("%"), modifiers.contains("@"), modifiers.contains("*"));
    }

    QuorateException syntaxError() {
        String message = type.name() + " syntax error";
        return isAtEnd()
                ? new QuorateException(ErrorCode.SYNTAX_ERROR, message)
                        .withDetail("Unexpected end of input.")
                : new QuorateException(
                        ErrorCode.SYNTAX_ERROR, message + " at character " + character());
    }

    /// Throws 54000 for a count above the limit.
    static void requireAtMost(int limit, int count, String items) {
        if (count > limit) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "number of %s (%d) exceeds the maximum allowed (%d)"
                            .formatted(items, count, limit));
        }
    }

    private int character() {
        return text.codePointCount(0, position) + 1;
    }

    private String take(IntPredicate isWanted) {
        int start = position;
        while (!isAtEnd() && isWanted.test(text.codePointAt(position))) {
            position = text.offsetByCodePoints(position, 1);
        }
        return text.substring(start, position);
    }
}
