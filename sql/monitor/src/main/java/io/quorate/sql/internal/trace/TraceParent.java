package io.quorate.sql.internal.trace;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The W3C trace context that an application has put into a statement's comment, in the form of sqlcommenter.
public record TraceParent(String traceId, String spanId, boolean isSampled) {
    private static final String KEY = "traceparent";
    private static final Pattern FORM =
            Pattern.compile(
                    KEY
                            + " ?[=:] ?'?00-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})\\b");

    /// Null unless a comment has a valid one. A string that looks like a comment does not count.
    public static @Nullable TraceParent of(String sql) {
        if (!sql.contains(KEY)) {
            return null;
        }
        Matcher found = FORM.matcher(sql);
        Lexer lexer = new Lexer(sql);
        try {
            for (int gapStart = 0; ; ) {
                Token token = lexer.next();
                boolean isLast = token.kind() == TokenKind.END;
                int gapEnd = isLast ? sql.length() : token.start();
                if (gapEnd - gapStart > KEY.length() && found.region(gapStart, gapEnd).find()) {
                    return new TraceParent(
                            found.group(1),
                            found.group(2),
                            (HexFormat.fromHexDigits(found.group(3)) & 1) == 1);
                }
                if (isLast) {
                    return null;
                }
                gapStart = token.end();
            }
        } catch (QuorateException reportedByParser) {
            return null;
        }
    }

    @Override
    public String toString() {
        return "00-" + traceId + "-" + spanId + (isSampled ? "-01" : "-00");
    }
}
