package io.quorate.sql.subscription;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.exec.replica.RemoteTable;
import io.quorate.sql.exec.replica.RowChange;
import io.quorate.sql.session.SubscribedTable;
import io.quorate.sql.session.SubscriberSession;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Collects changes by table, so that each table takes one statement. That changes their order between tables, which only routines
/// and replication slots could see. The tables that have those keep their order.
final class PendingChanges {
    private static final long BYTES_MAX = 2 << 20;

    private final SubscriberSession session;

    /// By [SubscribedTable#root].
    private final Map<Long, Group> groups = new LinkedHashMap<>();

    private @Nullable Group lastCaptured;
    private boolean hasRunCode;
    private long bytes;

    /// By the oid of each table.
    private Map<Long, Long> missingRows = new LinkedHashMap<>();

    private record Group(RemoteTable remote, SubscribedTable target, List<StreamEvent.Row> rows) {
        boolean takes(StreamEvent.Row row, SubscribedTable table) {
            return target.equals(table) && remote.equals(row.table());
        }
    }

    PendingChanges(SubscriberSession session) {
        this.session = session;
    }

    void add(StreamEvent.Row row, SubscribedTable target) {
        Group previous = groups.get(target.root());
        if ((previous != null && !previous.takes(row, target))
                || (target.isCaptured()
                        && lastCaptured != null
                        && !lastCaptured.takes(row, target))) {
            flush();
        }
        Group group =
                groups.computeIfAbsent(
                        target.root(), _ -> new Group(row.table(), target, new ArrayList<>()));
        group.rows().add(row);
        lastCaptured = target.isCaptured() ? group : lastCaptured;
        bytes += row.bytes();
        hasRunCode |= target.runsCode();
        if (target.runsCode() || bytes >= BYTES_MAX) {
            flush();
        }
    }

    /// At the end of a transaction of the publisher, fires the triggers that it has deferred.
    void endTransaction() {
        if (hasRunCode) {
            flush();
            session.runDeferred();
            hasRunCode = false;
        }
    }

    /// Writes the changes to the session's transaction.
    void flush() {
        for (Group group : groups.values()) {
            RemoteTable remote = group.remote();
            try {
                List<RowChange> changes =
                        group.rows().stream().map(StreamEvent.Row::change).toList();
                long missing = session.apply(remote, group.target(), changes);
                group.rows().forEach(row -> row.release().run());
                if (missing > 0) {
                    missingRows.merge(group.target().oid(), missing, Long::sum);
                }
            } catch (QuorateException error) {
                throw error.context() != null
                        ? error
                        : error.withContext(
                                "applying changes to \"%s.%s\""
                                        .formatted(remote.schema(), remote.name()));
            }
        }
        groups.clear();
        lastCaptured = null;
        bytes = 0;
    }

    /// How many changes have found no row since the last call, by the oid of their table.
    Map<Long, Long> takeMissingRows() {
        Map<Long, Long> taken = missingRows;
        missingRows = new LinkedHashMap<>();
        return taken;
    }
}
