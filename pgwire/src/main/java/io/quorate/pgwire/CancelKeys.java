package io.quorate.pgwire;

import io.quorate.sql.api.Client;
import io.quorate.sql.api.Session;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The sessions of this server that a cancel request can reach. Right and wrong keys both get no reply.
final class CancelKeys {
    private record Entry(Client client, Session session) {}

    private final Map<Integer, Entry> entries = new ConcurrentHashMap<>();

    void register(Session session, Client client) {
        entries.put(session.processId(), new Entry(client, session));
    }

    void remove(Session session) {
        entries.remove(session.processId());
    }

    /// Cancels the session's statement if the key is right. False if the session is not on this server.
    boolean cancel(int processId, int key) {
        Entry entry = entries.get(processId);
        if (entry != null && entry.client().hasCancelKey(key)) {
            entry.session().cancel();
        }
        return entry != null;
    }
}
