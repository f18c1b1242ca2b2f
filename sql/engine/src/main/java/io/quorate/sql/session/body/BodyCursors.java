package io.quorate.sql.session.body;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.Portal;
import io.quorate.sql.session.portal.Cursors;
import io.quorate.sql.session.portal.DeclaredCursor;
import io.quorate.sql.session.portal.NamedPortal;
import io.quorate.sql.session.portal.QueryPortal;
import io.quorate.sql.session.prepared.StatementHandle;
import io.quorate.sql.session.transaction.Savepoints;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionListener;
import io.quorate.sql.session.transaction.TransactionStarter;
import io.quorate.sql.session.transaction.UndoLog;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What routines do to the session's cursors, and how a statement that runs again takes it back.
final class BodyCursors implements TransactionListener {
    private final Cursors cursors;
    private final Savepoints savepoints;
    private final TransactionStarter starter;

    /// The open cursors that routines have used in this transaction.
    private final Map<String, Use> uses = new TreeMap<>();

    /// Counts the uses in this transaction.
    private long serial;

    private long unnamed;

    /// @param opened 0 if no routine opened it
    private record Use(long opened, long moved) {}

    BodyCursors(Cursors cursors, SessionTransaction transactions) {
        this.cursors = cursors;
        savepoints = transactions.savepoints();
        starter = transactions.starter();
        transactions.undo().register(Set.of(UndoLog.Scope.ROW_RETRY), () -> serial, this::restore);
        transactions.completion().addListener(this);
    }

    /// @param name null for a new one
    /// @param source not yet begun
    String open(
            @Nullable String name, StatementHandle description, Portal source, boolean scrolls) {
        String chosen = name;
        while (chosen == null || (name == null && has(chosen))) {
            chosen = "<unnamed portal " + ++unnamed + ">";
        }
        cursors.requireFree(chosen);
        DeclaredCursor cursor =
                new DeclaredCursor(cursors, chosen, description, source, scrolls, false);
        try {
            if (source instanceof QueryPortal query) {
                query.declare();
            }
            if (!(source instanceof QueryPortal query && query.isStable())) {
                cursor.materialize();
            }
        } catch (RuntimeException | Error failure) {
            cursor.close();
            throw failure;
        }
        cursors.add(cursor, 0, false, savepoints.count());
        uses.put(chosen, new Use(++serial, 0));
        return chosen;
    }

    boolean has(String name) {
        return cursors.find(name) != null;
    }

    /// Keeps the statement on its gateway, unless a routine has opened the cursor.
    void requireOwn(String name) {
        Use use = uses.get(name);
        if (use == null || use.opened() == 0) {
            starter.requireGateway();
        }
    }

    /// The cursor that is about to move.
    NamedPortal move(String name) {
        requireOwn(name);
        NamedPortal cursor = cursors.require(name);
        Use earlier = uses.get(name);
        uses.put(name, new Use(earlier == null ? 0 : earlier.opened(), ++serial));
        return cursor;
    }

    void close(String name) {
        requireOwn(name);
        cursors.require(name).close();
        Use use = uses.get(name);
        if (use != null && use.opened() > 0) {
            uses.remove(name);
        }
    }

    private void restore(long mark) {
        for (Map.Entry<String, Use> use : new TreeMap<>(uses).entrySet()) {
            if (use.getValue().opened() > mark) {
                uses.remove(use.getKey());
                NamedPortal cursor = cursors.find(use.getKey());
                if (cursor != null) {
                    cursor.close();
                }
            } else if (use.getValue().moved() > mark) {
                throw new QuorateException(
                                ErrorCode.SERIALIZATION_FAILURE,
                                "could not serialize access due to concurrent update")
                        .withDetail(
                                "The statement cannot run again, since it has moved cursor \""
                                        + use.getKey()
                                        + "\".");
            }
        }
    }

    @Override
    public void beforeCommit() {
        // No cursor of a routine outlives its transaction.
    }

    @Override
    public void endTransaction(boolean committed) {
        uses.clear();
        serial = 0;
    }

    @Override
    public void release(int savepointsLeft) {
        // The cursors stay as they are.
    }

    @Override
    public void rollbackTo(int savepointsBefore) {
        uses.keySet().removeIf(name -> !has(name));
    }
}
