package io.quorate.pgwire;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The portals that a connection has bound, with their result formats. The session decides when they end.
final class Portals {
    static final int[] TEXT = {};
    static final int[] BINARY = {1};

    private final Session session;
    private final Map<String, Entry> bound = new LinkedHashMap<>();

    /// @param resultFormats none, one for all columns, or one per column
    /// @param statement null for a cursor
    record Entry(Portal portal, @Nullable Prepared statement, int[] resultFormats) {}

    Portals(Session session) {
        this.session = session;
    }

    /// Replaces the unnamed portal; any other name must be free.
    Entry bind(
            String name,
            Prepared prepared,
            List<@Nullable ByteSlice> values,
            boolean[] binary,
            int[] resultFormats) {
        if (name.isEmpty()) {
            close(name);
        }
        Entry entry =
                new Entry(session.bind(name, prepared, values, binary), prepared, resultFormats);
        bound.put(name, entry);
        return entry;
    }

    Entry require(String name) {
        Entry entry = find(name);
        if (entry == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_CURSOR_NAME, "portal \"" + name + "\" does not exist");
        }
        return entry;
    }

    void close(String name) {
        Entry entry = find(name);
        bound.remove(name);
        if (entry != null) {
            entry.portal().close();
        }
    }

    void closeAll() {
        bound.values().forEach(entry -> entry.portal().close());
        bound.clear();
    }

    /// Drops the entries of portals that the session has closed.
    void prune() {
        bound.values().removeIf(entry -> !entry.portal().isOpen());
    }

    private @Nullable Entry find(String name) {
        Entry entry = bound.get(name);
        if (entry != null && entry.portal().isOpen()) {
            return entry;
        }
        Portal cursor = session.portal(name);
        return cursor == null ? null : new Entry(cursor, null, TEXT);
    }
}
