package io.quorate.sql.nested;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import java.util.regex.Pattern;

/// Predicts from a routine's text that it will need the client's own session. Such a routine stays on its gateway, since a delegate
/// would have to discard its work. A wrong prediction changes no result.
public final class SessionUse {
    /// The usual built-in functions that a delegate never runs.
    private static final String FUNCTIONS =
            "setval|setseed|set_config|uuidv7|current_query|current_schemas?|loread|lowrite"
                    + "|lo_(?:creat|create|from_bytea|get|open|put|unlink)"
                    + "|pg_sleep\\w*|pg_(?:try_)?advisory_\\w+|pg_backend_pid|pg_(?:cancel|terminate)_backend"
                    + "|pg_get_\\w+|pg_\\w*(?:relation|table|indexes|database)_size|pg_has_role"
                    + "|has_\\w+_privilege|to_reg(?:class|type|proc|procedure|role|namespace)";

    private static final Pattern FUNCTION = Pattern.compile(FUNCTIONS);

    private static final Pattern CALL =
            Pattern.compile("\\b(?:" + FUNCTIONS + ")\\s*\\(", Pattern.CASE_INSENSITIVE);

    /// The first words of the statements for which [BodyRunner#needsSession] holds.
    private static final Pattern UTILITY =
            Pattern.compile(
                    "\\s*(?:alter|analy[sz]e|cluster|comment|create|drop|explain|grant|listen|lock"
                            + "|refresh|reindex|reset|revoke|set|show|truncate|unlisten)\\b",
                    Pattern.CASE_INSENSITIVE);

    private SessionUse() {}

    /// Whether valid SQL or PL/pgSQL calls a function that needs the session, also in a string, or passes the beginning of a utility
    /// statement to EXECUTE.
    public static boolean isLikelyIn(String text) {
        Lexer lexer = new Lexer(text);
        boolean followsFunction = false;
        boolean followsExecute = false;
        for (Token token = lexer.next(); token.kind() != TokenKind.END; token = lexer.next()) {
            Cancellation.step();
            if (followsFunction && token.is("(")) {
                return true;
            }
            if (token.kind() == TokenKind.STRING
                    && (CALL.matcher(token.text()).find()
                            || (followsExecute && UTILITY.matcher(token.text()).lookingAt()))) {
                return true;
            }
            followsFunction = token.isLabel() && FUNCTION.matcher(token.text()).matches();
            followsExecute =
                    token.is("execute")
                            || (followsExecute && (token.is("(") || token.text().equals("format")));
        }
        return false;
    }
}
