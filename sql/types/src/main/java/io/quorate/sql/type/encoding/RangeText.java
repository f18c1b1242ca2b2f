package io.quorate.sql.type.encoding;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.numeric.NumberText;
import io.quorate.sql.type.value.Multirange;
import io.quorate.sql.type.value.Range;
import io.quorate.sql.type.value.RangeBound;
import java.util.ArrayList;
import java.util.List;

/// Ranges as text: `[1,5)`, `(,"a b"]`, `empty`; sets of them: `{[1,2),[5,)}`.
final class RangeText {
    private static final String EMPTY = "empty";

    private final String text;
    private final SessionFormat format;
    private int position;

    private RangeText(String text, SessionFormat format) {
        this.text = text;
        this.format = format;
    }

    static String format(Range range, SessionFormat format) {
        if (range.isEmpty()) {
            return EMPTY;
        }
        SqlType subtype = RangeTypes.elementOf(range.type());
        StringBuilder out = new StringBuilder();
        out.append(range.lower().inclusive() ? '[' : '(');
        appendValue(out, subtype, range.lower(), format);
        out.append(',');
        appendValue(out, subtype, range.upper(), format);
        return out.append(range.upper().inclusive() ? ']' : ')').toString();
    }

    static String format(Multirange multirange, SessionFormat format) {
        StringBuilder out = new StringBuilder("{");
        for (Range range : multirange.ranges()) {
            out.append(out.length() > 1 ? "," : "").append(format(range, format));
        }
        return out.append('}').toString();
    }

    private static void appendValue(
            StringBuilder out, SqlType subtype, RangeBound bound, SessionFormat format) {
        if (bound.value() == null) {
            return;
        }
        String value = TypeText.encode(subtype, bound.value(), format);
        boolean quote = value.isEmpty();
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            quote |= "\"\\()[],".indexOf(c) >= 0 || NumberText.isBlank(c);
        }
        if (quote) {
            out.append('"');
            out.append(value.replace("\\", "\\\\").replace("\"", "\"\""));
            out.append('"');
        } else {
            out.append(value);
        }
    }

    static Range parseRange(SqlType type, String text, SessionFormat format) {
        return new RangeText(text, format).range(type);
    }

    static Multirange parseMultirange(SqlType type, String text, SessionFormat format) {
        return new RangeText(text, format).multirange(type);
    }

    private Range range(SqlType type) {
        skipBlanks();
        if (atEmpty()) {
            position += EMPTY.length();
            expectEnd("Junk after \"empty\" key word.");
            return Range.empty(type);
        }
        char open = next();
        if (open != '[' && open != '(') {
            throw malformed("Missing left parenthesis or bracket.");
        }
        SqlType subtype = RangeTypes.elementOf(type);
        RangeBound lower = bound(subtype, open == '[', true);
        if (next() != ',') {
            throw malformed("Missing comma after lower bound.");
        }
        RangeBound upper = bound(subtype, true, false);
        char close = next();
        if (close == ',') {
            throw malformed("Too many commas.");
        }
        expectEnd("Junk after right parenthesis or bracket.");
        return Range.of(type, lower, new RangeBound(upper.value(), close == ']', false));
    }

    /// A value up to the next comma, parenthesis or bracket; nothing there is no value.
    private RangeBound bound(SqlType subtype, boolean inclusive, boolean lower) {
        if (endsBound(peek())) {
            return new RangeBound(null, false, lower);
        }
        StringBuilder value = new StringBuilder();
        boolean quoted = false;
        while (quoted || !endsBound(peek())) {
            char c = nextPresent();
            if (c == '\\') {
                value.append(nextPresent());
            } else if (c != '"') {
                value.append(c);
            } else if (quoted && peek() == '"') {
                value.append(next());
            } else {
                quoted = !quoted;
            }
        }
        return new RangeBound(TypeText.decode(subtype, value.toString(), format), inclusive, lower);
    }

    private static boolean endsBound(char c) {
        return c == ',' || c == ')' || c == ']';
    }

    private Multirange multirange(SqlType type) {
        skipBlanks();
        if (next() != '{') {
            throw malformedSet("Missing left brace.");
        }
        List<Range> ranges = new ArrayList<>();
        skipBlanks();
        boolean more = peek() != '}';
        if (!more) {
            position++;
        }
        while (more) {
            ranges.add(member(RangeTypes.elementOf(type)));
            // A range is an element with two bounds.
            ValueSize.checkElements(3L * ranges.size());
            skipBlanks();
            char after = nextOfSet();
            if (after != ',' && after != '}') {
                throw malformedSet("Expected comma or end of multirange.");
            }
            more = after == ',';
        }
        skipBlanks();
        if (position < text.length()) {
            throw malformedSet("Junk after closing right brace.");
        }
        return Multirange.of(type, ranges);
    }

    private Range member(SqlType type) {
        skipBlanks();
        if (atEmpty()) {
            position += EMPTY.length();
            return Range.empty(type);
        }
        int start = position;
        char open = nextOfSet();
        if (open != '[' && open != '(') {
            throw malformedSet("Expected range start.");
        }
        boolean quoted = false;
        while (true) {
            char c = nextOfSet();
            if (c == '\\') {
                nextOfSet();
            } else if (c == '"') {
                quoted = !quoted;
            } else if (!quoted && (c == ')' || c == ']')) {
                return parseRange(type, text.substring(start, position), format);
            }
        }
    }

    private boolean atEmpty() {
        return text.regionMatches(true, position, EMPTY, 0, EMPTY.length());
    }

    /// The next character, or 0 at the end.
    private char peek() {
        return position < text.length() ? text.charAt(position) : 0;
    }

    private char next() {
        char c = peek();
        position++;
        return c;
    }

    private char nextPresent() {
        if (position >= text.length()) {
            throw malformed("Unexpected end of input.");
        }
        return next();
    }

    private char nextOfSet() {
        if (position >= text.length()) {
            throw malformedSet("Unexpected end of input.");
        }
        return next();
    }

    private void skipBlanks() {
        while (position < text.length() && NumberText.isBlank(text.charAt(position))) {
            position++;
        }
    }

    private void expectEnd(String detail) {
        skipBlanks();
        if (position < text.length()) {
            throw malformed(detail);
        }
    }

    private QuorateException malformed(String detail) {
        return malformed("range", detail);
    }

    private QuorateException malformedSet(String detail) {
        return malformed("multirange", detail);
    }

    private QuorateException malformed(String what, String detail) {
        return new QuorateException(
                        ErrorCode.INVALID_TEXT_REPRESENTATION,
                        "malformed " + what + " literal: \"" + text + "\"")
                .withDetail(detail);
    }
}
