package io.quorate.sql.session.state;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.internal.trace.Origin;
import io.quorate.sql.monitor.SessionRecorder;
import io.quorate.sql.parse.lex.Lexer;

/// A session as its [SessionRecorder] sees it.
public final class RecordedSession implements SessionRecorder.Subject {
    private final SessionScope session;

    /// Kept while nothing in it changes, so that a statement allocates none.
    private Origin origin;

    private String application = "";

    public RecordedSession(SessionScope session) {
        this.session = session;
        SessionLogin login = session.login();
        origin =
                new Origin(
                        login.processId(),
                        login.role().oid(),
                        login.role().name(),
                        login.database(),
                        "",
                        "");
    }

    @Override
    public int processId() {
        return origin.processId();
    }

    @Override
    public long loginRole() {
        return session.login().role().oid();
    }

    @Override
    public Origin origin() {
        try {
            return currentOrigin();
        } catch (QuorateException roleOrDatabaseDropped) {
            return origin.withRole(loginRole());
        }
    }

    /// Throws if the session has no schema.
    public Origin currentOrigin() {
        String database = session.schema().database().name();
        long role = session.principal().oid();
        String name = session.settings().forStatements().applicationName();
        if (role != origin.role()
                || !database.equals(origin.database())
                || !name.equals(application)) {
            application = name;
            origin =
                    new Origin(
                            origin.processId(),
                            role,
                            origin.user(),
                            origin.databaseOid(),
                            database,
                            Lexer.truncated(name));
        }
        return origin;
    }

    @Override
    public boolean isTracing() {
        return session.settings().forStatements().traces();
    }
}
