package io.quorate.tools.slt;

import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// The error that a record must raise.
///
/// @param sqlState null for any
/// @param message must be found in the error's message
/// @param written as the file has it
record ExpectedError(@Nullable String sqlState, Pattern message, String written) {
    /// CockroachDB writes `pgcode 22012`, and sqllogictest-rs `(22012)`.
    private static final Pattern SQL_STATE =
            Pattern.compile(
                    "(?:pgcode\\s+(\\w+)|\\((\\d[0-9A-Z]{4}|[FHPX][0VX]\\d[0-9A-Z]{2})\\))(?:\\s+|$)");

    /// DuckDB's mark of a regular expression below the rule.
    private static final String REGEX = "<REGEX>:";

    /// The reason that the driver gives the server when it aborts a valid COPY FROM STDIN.
    private static final String ABORTED_COPY = "only supported using the CopyManager API";

    /// Reads what follows `error` on the first line: a SQLSTATE, a regular expression, both or none.
    ///
    /// @param below the lines after `----`, which hold a part of the message
    /// @throws PatternSyntaxException for a wrong regular expression
    static ExpectedError of(String words, List<String> below) {
        Matcher code = SQL_STATE.matcher(words);
        boolean hasCode = code.lookingAt();
        String sqlState = !hasCode ? null : code.group(code.group(1) != null ? 1 : 2);
        String inline = hasCode ? words.substring(code.end()) : words;
        String text = String.join("\n", below);
        if (!inline.isEmpty() && !text.isEmpty()) {
            throw new PatternSyntaxException("a second message follows ----", inline, -1);
        }
        String regex =
                text.isEmpty()
                        ? inline
                        : text.startsWith(REGEX)
                                ? text.substring(REGEX.length())
                                : Pattern.quote(text);
        return new ExpectedError(sqlState, Pattern.compile(regex), (words + " " + text).strip());
    }

    /// Returns whether an error is this one. The message may have the prefix of the engine's driver.
    /// An error that our driver causes never matches, because the server has not refused the SQL.
    boolean matches(SQLException error) {
        String whole = String.valueOf(error.getMessage());
        ServerErrorMessage sent =
                error instanceof PSQLException raised ? raised.getServerErrorMessage() : null;
        if (sent == null || whole.contains(ABORTED_COPY)) {
            return false;
        }
        String bare = String.valueOf(sent.getMessage());
        return (sqlState == null || sqlState.equals(error.getSQLState()))
                && Stream.of(bare, "pq: " + bare, whole, "db error: " + whole)
                        .anyMatch(message.asPredicate());
    }
}
