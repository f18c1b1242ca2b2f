package io.quorate.sql.type.encoding;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.numeric.NumberText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the text of a composite value: `(1,"a b",)`.
final class RecordText {
    private final SqlType type;
    private final String text;
    private final SessionFormat format;
    private int at;

    private RecordText(SqlType type, String text, SessionFormat format) {
        this.type = type;
        this.text = text;
        this.format = format;
    }

    static List<TypedDatum> parse(SqlType type, String text, SessionFormat format) {
        return new RecordText(type, text, format).record();
    }

    private List<TypedDatum> record() {
        skipBlanks();
        if (next() != '(') {
            throw malformed("Missing left parenthesis.");
        }
        List<TypedDatum> fields = new ArrayList<>();
        for (SqlType.Field field : type.fields()) {
            if (!fields.isEmpty() && next() != ',') {
                throw malformed("Too few columns.");
            }
            String part = part();
            fields.add(
                    new TypedDatum(
                            field.name(),
                            field.type(),
                            part == null ? null : TypeText.decode(field.type(), part, format)));
        }
        if (next() != ')') {
            throw malformed("Too many columns.");
        }
        skipBlanks();
        if (at < text.length()) {
            throw malformed("Junk after right parenthesis.");
        }
        return fields;
    }

    /// The text of a field up to its end, null for NULL.
    private @Nullable String part() {
        if (at < text.length() && isEnd(text.charAt(at))) {
            return null;
        }
        StringBuilder part = new StringBuilder();
        boolean quoted = false;
        while (quoted || at >= text.length() || !isEnd(text.charAt(at))) {
            char c = next();
            if (c == 0) {
                throw malformed("Unexpected end of input.");
            }
            if (c == '\\') {
                part.append(next());
            } else if (c != '"') {
                part.append(c);
            } else if (quoted && at < text.length() && text.charAt(at) == '"') {
                part.append(next());
            } else {
                quoted = !quoted;
            }
        }
        return part.toString();
    }

    private static boolean isEnd(char c) {
        return c == ',' || c == ')';
    }

    /// The next character; 0 at the end.
    private char next() {
        return at < text.length() ? text.charAt(at++) : 0;
    }

    private void skipBlanks() {
        while (at < text.length() && NumberText.isBlank(text.charAt(at))) {
            at++;
        }
    }

    private QuorateException malformed(String detail) {
        return new QuorateException(
                        ErrorCode.INVALID_TEXT_REPRESENTATION,
                        "malformed record literal: \"" + text + "\"")
                .withDetail(detail);
    }
}
