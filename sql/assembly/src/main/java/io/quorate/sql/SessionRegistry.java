package io.quorate.sql;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.internal.ProcessIds;
import io.quorate.sql.session.SqlSession;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Lists the open sessions of this node, and gives out process ids. Thread-safe.
final class SessionRegistry implements ClusterSessions.Own {
    private final Env env;
    private final AtomicInteger opened = new AtomicInteger();
    private final Map<Integer, SqlSession> sessions = new ConcurrentHashMap<>();

    SessionRegistry(Env env) {
        this.env = env;
    }

    /// Returns the list itself, to which a session is added while it is open.
    Map<Integer, SqlSession> byProcessId() {
        return sessions;
    }

    /// Returns an id that no listed session has. The ids wrap around, and a session may outlast that.
    int freeProcessId() {
        int processId;
        do {
            processId = ProcessIds.of(env.node(), opened.incrementAndGet());
        } while (sessions.containsKey(processId));
        return processId;
    }

    /// Returns the key prefixes of all sessions' temporary tables.
    List<ByteSlice> temporaryRows() {
        return sessions.values().stream()
                .flatMap(session -> session.temporaryRows().stream())
                .toList();
    }

    @Override
    public List<SessionActivity> all() {
        return sessions.values().stream().map(SqlSession::activity).toList();
    }

    @Override
    public boolean cancel(int processId) {
        return ifOpen(processId, SqlSession::cancel);
    }

    @Override
    public boolean cancelWithKey(int processId, int key) {
        return ifOpen(processId, session -> session.cancel(key));
    }

    @Override
    public boolean end(int processId) {
        return ifOpen(processId, SqlSession::disconnect);
    }

    /// Runs an action on a session. Returns false if there is no such session.
    boolean ifOpen(int processId, Consumer<SqlSession> action) {
        SqlSession session = sessions.get(processId);
        if (session != null) {
            action.accept(session);
        }
        return session != null;
    }
}
