package io.quorate.sql.script;

import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Session;
import java.util.List;

/// Runs statements that must succeed.
public final class Statements {
    private Statements() {}

    public static void run(Session session, String script) {
        run(session, script, _ -> {});
    }

    /// Hands the rows of all of them to `rows`.
    public static void run(Session session, String script, Portal.RowSink rows) {
        for (Session.ScriptStatement statement : session.parseScript(script)) {
            try (Portal portal =
                    session.bind(session.prepare(statement), List.of(), new boolean[0])) {
                portal.execute(0, rows);
            }
        }
        session.sync();
    }

    /// What a session answers, in the notation of the session scripts.
    public static List<String> answer(Session session, String sql) {
        return SessionScriptTest.answer(session, sql);
    }
}
