package io.quorate.sql.script;

import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.api.Session;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs statements in a session, without a connection.
public final class Statements {
    private Statements() {}

    /// Runs statements that must succeed.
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
        return session.attend(() -> carryOut(session, sql));
    }

    private static List<String> carryOut(Session session, String sql) {
        List<String> lines = new ArrayList<>();
        try {
            List<Session.ScriptStatement> script = session.parseScript(sql);
            if (script.size() == 1) {
                session.expectSync();
            }
            for (Session.ScriptStatement statement : script) {
                lines.addAll(execute(session, statement));
            }
            session.sync();
            notices(session, lines);
        } catch (QuorateException error) {
            notices(session, lines);
            lines.add("ERROR " + error.sqlState() + ": " + error.message());
            if (error.detail() != null) {
                lines.add("DETAIL: " + error.detail());
            }
            if (error.hint() != null) {
                lines.add("HINT: " + error.hint());
            }
            session.fail();
        }
        return lines;
    }

    private static List<String> execute(Session session, Session.ScriptStatement statement) {
        List<String> rows = new ArrayList<>();
        Prepared prepared = session.prepare(statement);
        try (Portal portal = session.bind(prepared, List.of(), new boolean[0])) {
            if (portal.returnsRows()) {
                rows.add(String.join("|", names(portal.columns())));
            }
            Portal.Outcome outcome =
                    portal.execute(0, values -> rows.add(text(values, portal.columns())));
            List<String> lines = new ArrayList<>();
            notices(session, lines);
            lines.addAll(rows);
            if (outcome instanceof Portal.Outcome.Complete complete && !portal.returnsRows()) {
                lines.add(complete.tag());
            }
            return lines;
        }
    }

    private static void notices(Session session, List<String> lines) {
        for (Session.Notice notice : session.takeNotices()) {
            lines.add(notice.severity() + " " + notice.sqlState() + ": " + notice.message());
            if (notice.detail() != null) {
                lines.add("DETAIL: " + notice.detail());
            }
            if (notice.hint() != null) {
                lines.add("HINT: " + notice.hint());
            }
        }
    }

    private static List<String> names(List<ResultColumn> columns) {
        return columns.stream().map(ResultColumn::name).toList();
    }

    private static String text(@Nullable Object[] values, List<ResultColumn> columns) {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            ByteWriter out = new ByteWriter(32);
            if (value != null) {
                columns.get(i).writeText(value, out);
            }
            texts.add(value == null ? "NULL" : out.toSlice().toUtf8());
        }
        return String.join("|", texts);
    }
}
