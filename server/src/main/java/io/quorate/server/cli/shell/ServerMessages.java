package io.quorate.server.cli.shell;

import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLWarning;
import org.postgresql.util.ServerErrorMessage;

/// Formats errors and notices as psql does.
final class ServerMessages {
    /// The characters of a statement that are shown on each side of an error's position.
    private static final int CONTEXT = 60;

    private ServerMessages() {}

    /// @param sql the statement that failed; empty if there is none
    static String format(Exception failure, String sql) {
        ServerErrorMessage server = serverMessage(failure);
        if (server == null) {
            return "ERROR:  " + failure.getMessage();
        }
        StringBuilder text = new StringBuilder(server.getSeverity() + ":  " + server.getMessage());
        if (failure instanceof PSQLException) {
            text.append(" (").append(server.getSQLState()).append(')');
        }
        if (server.getPosition() > 0
                && server.getPosition() <= sql.codePointCount(0, sql.length()) + 1
                && !sql.isEmpty()) {
            text.append(pointer(sql, sql.offsetByCodePoints(0, server.getPosition() - 1)));
        }
        append(text, "DETAIL", server.getDetail());
        append(text, "HINT", server.getHint());
        append(text, "CONTEXT", failure instanceof PSQLException ? server.getWhere() : null);
        return text.toString();
    }

    /// Whether the server has ended the session with this error, or the socket has failed.
    static boolean endsSession(SQLException failure) {
        ServerErrorMessage server = serverMessage(failure);
        return server == null
                ? Objects.requireNonNullElse(failure.getSQLState(), "").startsWith("08")
                : "FATAL".equals(server.getSeverity());
    }

    private static @Nullable ServerErrorMessage serverMessage(Exception failure) {
        return switch (failure) {
            case PSQLException error -> error.getServerErrorMessage();
            case PSQLWarning notice -> notice.getServerErrorMessage();
            default -> null;
        };
    }

    /// Returns the line of a statement that holds an index, and a caret below that character.
    private static String pointer(String sql, int index) {
        int start =
                Math.max(
                        index - CONTEXT,
                        Math.max(sql.lastIndexOf('\n', index - 1), sql.lastIndexOf('\r', index - 1))
                                + 1);
        String before =
                ResultTable.printable(
                        "LINE %d: %s"
                                .formatted(
                                        (sql.substring(0, index) + "?").lines().count(),
                                        sql.substring(start, index)));
        String after =
                sql.substring(index, Math.min(sql.length(), index + CONTEXT))
                        .lines()
                        .findFirst()
                        .orElse("");
        return "\n"
                + (before + after).replace('\t', ' ')
                + "\n"
                + " ".repeat(ResultTable.width(before))
                + "^";
    }

    private static void append(StringBuilder text, String label, @Nullable String value) {
        if (value != null) {
            text.append('\n').append(label).append(":  ").append(value);
        }
    }
}
