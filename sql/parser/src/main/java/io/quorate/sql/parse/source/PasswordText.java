package io.quorate.sql.parse.source;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Keeps passwords out of the statement texts that are shown. It does not parse, so that it also works for a text
/// that is misspelt or cut off; everything after the first password is dropped with it.
public final class PasswordText {
    private static final Pattern KEYWORD = Pattern.compile("(?i)\\bpassword\\b");
    private static final Pattern BEFORE_LITERAL =
            Pattern.compile(
                    "(?i)(?<!')\\b(?:password|connection)(?=\\s*+(?:e?'|u&'|\\$(?!\\d)|/\\*|--))");
    private static final Pattern ROLE_STATEMENT =
            Pattern.compile("(?i)\\b(?:create|alter)\\s++(?:role|user|group)\\b");

    private static final Pattern SUBSCRIPTION =
            Pattern.compile("(?i)\\b(?:create|alter)\\s++subscription\\b");

    /// In a statement on a subscription, the place after which its connection string may stand.
    private static final Pattern BEFORE_CONNECTION =
            Pattern.compile("(?i)\\bconnection\\b|(?= ?['$])");

    private PasswordText() {}

    public static String redacted(String sql) {
        int start = start(sql);
        return start < 0 ? sql : sql.substring(0, start) + " '********'";
    }

    /// A syntax error, without the token that it quotes if that may be a password. The message itself is searched
    /// for a quotation, because a mark on the error would reveal the password wherever the grammar forgot to set it.
    public static QuorateException redacted(QuorateException error, String sql) {
        int start = start(sql);
        if (start < 0
                || error.code() != ErrorCode.SYNTAX_ERROR
                || !error.message().contains("\"")
                || (error.position() > 0 && error.position() <= sql.codePointCount(0, start))) {
            return error;
        }
        return new QuorateException(ErrorCode.SYNTAX_ERROR, "syntax error at or after a password")
                .withPosition(error.position());
    }

    /// Where the first password or connection string may begin; -1 if there is none.
    private static int start(String sql) {
        Matcher literal = BEFORE_LITERAL.matcher(sql);
        int start = literal.find() ? literal.end() : -1;
        start = earlier(start, ROLE_STATEMENT.matcher(sql), KEYWORD.matcher(sql));
        return earlier(start, SUBSCRIPTION.matcher(sql), BEFORE_CONNECTION.matcher(sql));
    }

    /// The end of the keyword inside the statement, if that comes before `start`.
    private static int earlier(int start, Matcher statement, Matcher keyword) {
        return statement.find()
                        && keyword.find(statement.end())
                        && (start < 0 || keyword.end() < start)
                ? keyword.end()
                : start;
    }
}
