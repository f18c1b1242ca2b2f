package io.quorate.sql.restore;

import io.quorate.common.env.Cancellation;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.catalog.store.RemovalLog;
import io.quorate.sql.catalog.store.RemovalLog.Commit;
import io.quorate.sql.catalog.store.RemovalLog.OwnedChange;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What has happened to the objects of a past snapshot since: where each was last seen, and which
/// DROP OWNED and REASSIGN OWNED it has missed.
final class LaterChanges {
    private final History history;
    private final Timestamp at;
    private final Schema past;
    private final Schema live;
    private final List<OwnedChange> uncommitted;

    /// The logged commits after the snapshot, oldest first.
    private final List<Commit> commits;

    /// The last drop of each table, schema and database, by its oid.
    private final Map<Long, Commit> drops = new HashMap<>();

    private final Map<Timestamp, LastSeen> beforeDrops = new HashMap<>();
    private final LastSeen atSnapshot;

    /// The database just after the first of the [#commits], once it has been needed.
    private @Nullable Schema afterFirst;

    /// The last known state of an object.
    ///
    /// @param schema has the object
    /// @param missed the changes since, oldest first, in all databases
    /// @param isComplete false if the cluster's version did not let it log such changes
    record LastSeen(Schema schema, List<OwnedChange> missed, boolean isComplete) {}

    LaterChanges(History history, Timestamp at, Schema past, SchemaTransaction changes) {
        this.history = history;
        this.at = at;
        this.past = past;
        live = changes.known();
        uncommitted = changes.ownedChanges();
        commits = history.commitsAfter(at).reversed();
        for (Commit commit : commits) {
            for (RemovalLog.Entry entry : commit.entries()) {
                if (entry.database() == past.databaseOid()
                        && (entry.isDrop()
                                || entry.kind() == RemovalLog.Kind.SCHEMA_DROPPED
                                || entry.kind() == RemovalLog.Kind.DATABASE_DROPPED)) {
                    drops.put(entry.object(), commit);
                }
            }
        }
        atSnapshot = new LastSeen(past, missedAfter(at), isLoggedAt(at));
    }

    /// The snapshot itself, with all changes since.
    LastSeen atSnapshot() {
        return atSnapshot;
    }

    /// Returns the present state of an object of the snapshot, or that before its drop. Returns null
    /// if the drop is not logged, as for a view or routine that was dropped by itself.
    @Nullable LastSeen lastSeen(long oid) {
        Cancellation.step();
        if (isDatabaseLive()) {
            Schema present =
                    live.databaseOid() == past.databaseOid()
                            ? live
                            : live.catalog().schema(past.databaseOid());
            if (has(present, oid)) {
                return new LastSeen(present, List.of(), true);
            }
        }
        for (long container : containersOf(oid)) {
            Commit drop = drops.get(container);
            LastSeen seen = drop == null ? null : before(drop);
            if (seen != null && has(seen.schema(), oid)) {
                return seen;
            }
        }
        return isDroppedAtOnce(oid) ? before(commits.getFirst()) : null;
    }

    /// Whether the commit that directly follows the snapshot has dropped an object.
    private boolean isDroppedAtOnce(long oid) {
        if (commits.isEmpty() || !commits.getFirst().before().equals(at) || !has(past, oid)) {
            return false;
        }
        if (afterFirst == null) {
            afterFirst =
                    history.schemas()
                            .catalogAt(after(commits.getFirst()))
                            .schema(past.databaseOid());
        }
        return !has(afterFirst, oid);
    }

    /// Whether a change applies to an object. Nobody can run it in a dropped database, so there the
    /// changes of all other databases count.
    boolean reaches(OwnedChange change, long oid) {
        return change.database() == past.databaseOid()
                || oid == past.databaseOid()
                || !isDatabaseLive();
    }

    private boolean isDatabaseLive() {
        return live.catalog().database(past.databaseOid()) != null;
    }

    private static boolean has(Schema schema, long oid) {
        return oid == schema.databaseOid() || schema.holderOf(oid) != null;
    }

    /// Returns the oids of the objects whose drop takes an object along, from the inside out.
    private List<Long> containersOf(long oid) {
        List<Long> containers = new ArrayList<>();
        CatalogObject holder = past.holderOf(oid);
        if (holder != null) {
            containers.add(
                    holder instanceof SequenceDescriptor sequence
                            ? sequence.ownerTable()
                            : holder.oid());
            NamespaceDescriptor namespace = past.namespace(holder.schemaIn(past));
            if (namespace != null) {
                containers.add(namespace.oid());
            }
        }
        containers.add(past.databaseOid());
        return containers;
    }

    private LastSeen before(Commit drop) {
        return beforeDrops.computeIfAbsent(
                drop.before(),
                before -> {
                    try (History.Snapshot snapshot = history.open(before, past.databaseOid())) {
                        return new LastSeen(
                                snapshot.schema(), missedAfter(before), isLoggedAt(after(drop)));
                    }
                });
    }

    /// The first snapshot that sees a commit.
    private static Timestamp after(Commit commit) {
        return new Timestamp(commit.before().value() + 2);
    }

    private List<OwnedChange> missedAfter(Timestamp since) {
        List<OwnedChange> missed = new ArrayList<>();
        commits.stream()
                .filter(commit -> commit.at().isAfter(since))
                .forEach(commit -> missed.addAll(commit.owned()));
        missed.addAll(uncommitted);
        return missed;
    }

    private boolean isLoggedAt(Timestamp snapshot) {
        return CatalogStore.clusterVersion(history.schemas().readAt(snapshot))
                >= ClusterFeature.OWNED_CHANGES.since();
    }
}
