package io.quorate.server.migrate.rows;

import io.quorate.common.env.Tasks;
import io.quorate.server.migrate.side.Checksum;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.Target;
import io.quorate.sql.internal.replication.MigrationNames;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.postgresql.replication.LogSequenceNumber;
import org.postgresql.replication.PGReplicationStream;

/// A publication and a slot in the target, which log every change of its rows, whether by the subscription or by anyone else. The
/// source keeps no WAL for them.
///
/// The publication's comment lists the *signatures* of verified tables. Invariant: while a table has a listed signature, its two
/// sides differ at most in the keys that the slot holds, and in changes that the subscription has yet to apply. A signature therefore
/// covers what can change rows without passing through the stream.
public final class ChangeTracker {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private static final String MEMBERS =
            "SELECT prrelid, concat_ws(' ', r.oid, pubinsert, pubupdate, pubdelete, pubtruncate) FROM pg_publication p JOIN pg_publication_rel r ON prpubid = p.oid WHERE pubname = ?";

    /// The last transactions that altered each member's publication, name and schema in PostgreSQL. The stream identifies tables by
    /// name, so an alteration that was undone may still have lost changes. A table's row type is renamed with it.
    private static final String ALTERATIONS =
            """
            SELECT prrelid, concat_ws(' ', r.oid, p.xmin, t.xmin, n.xmin)
            FROM pg_publication p JOIN pg_publication_rel r ON prpubid = p.oid JOIN pg_type t ON typrelid = prrelid
                JOIN pg_namespace n ON n.oid = typnamespace
            WHERE pubname = ?
            """;

    /// A trigger that fires in the subscription could discard a change unseen.
    private static final String COPIES =
            """
            SELECT srrelid, concat_ws(' ', s.oid, subpublications, srsublsn, skip_lsn)
            FROM pg_subscription s JOIN pg_subscription_rel ON srsubid = s.oid JOIN quorate_internal.subscriptions ON name = subname
            WHERE subname = ? AND srrelid NOT IN (SELECT tgrelid FROM pg_trigger WHERE tgenabled IN ('A', 'R'))
            """;

    /// A change of these alters the text of stored values.
    private static final String TYPES =
            """
            SELECT concat_ws(' ', oid, enumlabel) FROM pg_enum UNION ALL
            SELECT concat_ws(' ', attrelid, attnum) FROM pg_attribute JOIN pg_class c ON c.oid = attrelid WHERE relkind = 'c' AND NOT attisdropped
            """;

    /// The tables that are confined to other zones than the change log, which has the catalog's rule.
    private static final String CONFINED =
            """
            WITH placed AS MATERIALIZED (SELECT * FROM quorate_internal.placement)
            SELECT format('%I.%I', schema_name, table_name) FROM placed
            WHERE database = current_database() AND replica_zones <> (SELECT coalesce(replica_zones, '') FROM placed WHERE table_name IS NULL)
            """;

    private final Tasks tasks;
    private final Target cluster;
    private final SqlClient target;
    private final String subscription;
    private final String name;

    public ChangeTracker(Tasks tasks, Target cluster, SqlClient target, String subscription) {
        this.tasks = tasks;
        this.cluster = cluster;
        this.target = target;
        this.subscription = subscription;
        name = MigrationNames.UNORDERED_PUBLICATION + subscription;
    }

    /// Whether the slot exists and has lost no change.
    public boolean isActive() throws SQLException {
        return target.exists(
                "SELECT 1 FROM pg_replication_slots, pg_publication WHERE slot_name = ? AND pubname = slot_name AND wal_status <> 'lost'",
                name);
    }

    /// From now on, logs the changes of exactly those tables that have a replica identity, and no
    /// zones of their own. The last step compares the others in full.
    public void start(SqlClient source, List<SourceTable> tables) throws SQLException {
        boolean isNew = !isActive();
        if (isNew) {
            drop();
            target.execute("CREATE PUBLICATION " + name);
        }
        Set<String> members = target.pairs(MEMBERS, name).keySet();
        Set<String> confined = confinedTables();
        StringJoiner changes = new StringJoiner("; ");
        for (SourceTable table : SourceTable.all(target)) {
            boolean isWanted =
                    table.streaming() == SourceTable.Streaming.ALL
                            && !confined.contains(table.name());
            if (isWanted != members.contains(table.oid())) {
                changes.add(
                        "ALTER PUBLICATION %s %s TABLE ONLY %s"
                                .formatted(name, isWanted ? "ADD" : "DROP", table.sqlName()));
            }
        }
        if (changes.length() > 0) {
            // A table that joins again must not get its old result back.
            store(
                    signatures(source, tables).values().stream()
                            .filter(verified()::contains)
                            .toList());
            target.execute(changes.toString());
        }
        if (isNew) {
            target.rows("SELECT pg_create_logical_replication_slot(?, 'pgoutput')", name);
        }
    }

    /// Returns the [names][SourceTable#name] of the tables whose rows the change log must not hold.
    public Set<String> confinedTables() throws SQLException {
        return Set.copyOf(target.column(CONFINED));
    }

    /// By [SourceTable#sqlName]. A table has none unless all its changes are streamed and tracked.
    ///
    /// @param tables of the source, with the columns that are compared
    public Map<String, String> signatures(SqlClient source, List<SourceTable> tables)
            throws SQLException {
        Map<String, SourceTable> counterparts = SourceTable.bySqlName(target);
        Map<String, String> published =
                source.pairs(source.isQuorate() ? MEMBERS : ALTERATIONS, subscription);
        Map<String, String> tracked = target.pairs(MEMBERS, name);
        Map<String, String> copies = target.pairs(COPIES, subscription);
        String types = Checksum.of(source.column(TYPES)) + Checksum.of(target.column(TYPES));
        Map<String, String> signatures = new HashMap<>();
        for (SourceTable table : tables) {
            SourceTable other = counterparts.get(table.sqlName());
            if (other != null
                    && published.containsKey(table.oid())
                    && tracked.containsKey(other.oid())
                    && copies.containsKey(other.oid())) {
                String facts =
                        "%s %s %s %s %s"
                                .formatted(
                                        table,
                                        other,
                                        published.get(table.oid()),
                                        copies.get(other.oid()),
                                        types);
                signatures.put(table.sqlName(), Checksum.of(List.of(facts)));
            }
        }
        return signatures;
    }

    public Set<String> verified() throws SQLException {
        return Set.copyOf(
                List.of(
                        target.value(
                                        "SELECT obj_description(oid, 'pg_publication') FROM pg_publication WHERE pubname = ?",
                                        name)
                                .split(" ", -1)));
    }

    /// All commits so far lie before it.
    public long position() throws SQLException {
        return LogSequenceNumber.valueOf(target.value("SELECT pg_current_wal_lsn()")).asLong();
    }

    /// Reads the slot up to now, and leaves its changes in it.
    public void readInto(ChangedKeys... collectors) throws SQLException {
        long end = position();
        try (SqlClient reader = cluster.connectToReplicate();
                PGReplicationStream stream = reader.stream(name)) {
            while (stream.getLastReceiveLSN().asLong() < end) {
                ByteBuffer message = stream.readPending();
                if (message == null) {
                    // The reply has the position up to which all is sent.
                    stream.forceUpdateStatus();
                    tasks.sleepNanos(POLL_INTERVAL.toNanos());
                    continue;
                }
                for (ChangedKeys collector : collectors) {
                    collector.accept(message.duplicate());
                }
            }
        }
    }

    /// Records that some tables are equal but for the changes from a position on. The slot advances last, since keys that it holds
    /// in excess do no harm.
    public void advance(Collection<String> signatures, long position) throws SQLException {
        store(signatures);
        target.rows(
                "SELECT pg_replication_slot_advance(slot_name, greatest(confirmed_flush_lsn, ?::pg_lsn)) FROM pg_replication_slots WHERE slot_name = ?",
                LogSequenceNumber.valueOf(position).asString(),
                name);
    }

    private void store(Collection<String> signatures) throws SQLException {
        target.execute(
                "COMMENT ON PUBLICATION %s IS '%s'".formatted(name, String.join(" ", signatures)));
    }

    public void drop() throws SQLException {
        drop(target, subscription);
    }

    /// Drops the tracker of a subscription, if it has one.
    public static void drop(SqlClient target, String subscription) throws SQLException {
        String name = MigrationNames.UNORDERED_PUBLICATION + subscription;
        target.dropSlot(name);
        target.execute("DROP PUBLICATION IF EXISTS " + name);
    }
}
