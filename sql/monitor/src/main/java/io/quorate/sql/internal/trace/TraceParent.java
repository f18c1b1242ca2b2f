package io.quorate.sql.internal.trace;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The W3C trace context that an application has put into a statement's comment, in the form of sqlcommenter.
public record TraceParent(String traceId, String spanId, boolean isSampled) {
    private static final String KEY = "traceparent";
    private static final String STATE_KEY = "tracestate";

    /// The fields that all versions have. Version ff is invalid.
    private static final Pattern FORM =
            Pattern.compile(
                    KEY
                            + " ?[=:] ?'?(?!ff)[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})\\b");

    /// Printable ASCII, in which a percent sign begins an escape. The standard asks to pass on 512 characters.
    private static final Pattern STATE_FORM =
            Pattern.compile(STATE_KEY + " ?[=:] ?'((?:[ -$&(-~]|%[2-7]\\p{XDigit}){1,1024}+)'");

    /// Null unless a comment has a valid one. A string that looks like a comment does not count.
    public static @Nullable TraceParent of(String sql) {
        Matcher found = inComment(sql, KEY, FORM);
        return found == null
                ? null
                : new TraceParent(
                        found.group(1),
                        found.group(2),
                        (HexFormat.fromHexDigits(found.group(3)) & 1) == 1);
    }

    /// Returns the decoded `tracestate` of a comment; null if there is none.
    public static @Nullable String stateOf(String sql) {
        Matcher found = inComment(sql, STATE_KEY, STATE_FORM);
        return found == null
                ? null
                : URLDecoder.decode(found.group(1).replace("+", "%2B"), StandardCharsets.US_ASCII);
    }

    private static @Nullable Matcher inComment(String sql, String key, Pattern form) {
        if (!sql.contains(key)) {
            return null;
        }
        Matcher found = form.matcher(sql);
        Lexer lexer = new Lexer(sql);
        try {
            for (int gapStart = 0; ; ) {
                Token token = lexer.next();
                boolean isLast = token.kind() == TokenKind.END;
                int gapEnd = isLast ? sql.length() : token.start();
                if (gapEnd - gapStart > key.length() && found.region(gapStart, gapEnd).find()) {
                    return found;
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
