package io.quorate.sql.system.cluster;

import static io.quorate.sql.catalog.Schema.PG_CATALOG;

import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.statistics.ClusterActivity;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.system.pgcatalog.Contents;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.tso.api.Timestamp;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// `pg_locks`, for the whole cluster. As in PostgreSQL, a wait for a row lock shows as a wait for its holder's
/// transaction.
public final class LockFamily {
    private static final long PG_LOCKS = 12_073;

    private LockFamily() {}

    public static void register(Contents contents) {
        contents.ofSession(PG_CATALOG, "pg_locks", LockFamily::fill);
    }

    /// The `locktype` that each waiting session awaits, by process id.
    static Map<Integer, String> waits(LockListing listing) {
        Map<Integer, String> waits = new HashMap<>();
        listing.locks().stream()
                .filter(lock -> !lock.isGranted())
                .forEach(lock -> waits.put(lock.session(), typeOf(lock.tag())));
        listing.transactions().stream()
                .filter(running -> !running.waitsFor().isEmpty())
                .forEach(running -> waits.put(running.session(), "transactionid"));
        return waits;
    }

    /// The `xid` of each session that has begun a transaction, by process id.
    static Map<Integer, Long> xids(LockListing listing) {
        Map<Integer, Long> xids = new HashMap<>();
        for (LockListing.Running running : listing.transactions()) {
            if (!running.start().equals(Timestamp.ZERO)) {
                xids.put(running.session(), Types.xid(listing.idOf(running.start()).value()));
            }
        }
        return xids;
    }

    private static String typeOf(LockTag tag) {
        return switch (tag) {
            case LockTag.Relation _ -> "relation";
            case LockTag.CatalogObject _, LockTag.Copies _ -> "object";
            case LockTag.Advisory _ -> "advisory";
        };
    }

    private static void fill(SystemContext context, RowSet rows) {
        ClusterActivity activity = context.activityWithAllLocks().get();
        LockListing listing = activity.locks();
        Map<Integer, Long> databases = new HashMap<>();
        activity.sessions().forEach(each -> databases.put(each.processId(), each.database()));
        if (!listing.locks().stream().allMatch(lock -> databases.containsKey(lock.session()))) {
            // The list of locks has waited for a node that the list of sessions lacks.
            context.sessions()
                    .get()
                    .forEach(each -> databases.put(each.processId(), each.database()));
        }
        // Several of our modes can have one name.
        Set<List<Object>> shown = new HashSet<>();
        for (LockListing.Lock lock : listing.locks()) {
            String mode = lock.mode().label();
            if (!shown.add(List.of(lock.tag(), mode, lock.session(), lock.isGranted()))) {
                continue;
            }
            RowSet.Row row =
                    row(rows, lock.session(), lock.mode(), lock.isGranted())
                            .set("database", databases.get(lock.session()))
                            .set("fastpath", lock.isLocal());
            if (!lock.isGranted()) {
                row.set("waitstart", DateTimes.fromWallMillis(lock.waitingSinceMillis()));
            }
            describe(lock.tag(), row);
        }
        // No change can conflict with the query's lock on this view, so it is only shown.
        describe(
                new LockTag.Relation(PG_LOCKS),
                row(rows, context.processId(), TableLockMode.ACCESS_SHARE, true)
                        .set("database", context.schema().databaseOid())
                        .set("fastpath", true));
        for (LockListing.Running running : listing.transactions()) {
            // A leaf and its root are listed alike.
            if (!running.start().equals(Timestamp.ZERO)
                    && shown.add(List.of(running.session(), running.start()))) {
                describe(
                        listing.idOf(running.start()),
                        row(rows, running.session(), TableLockMode.EXCLUSIVE, true));
            }
            for (Timestamp holder : running.waitsFor()) {
                describe(
                        listing.idOf(holder),
                        row(rows, running.session(), TableLockMode.SHARE, false));
            }
        }
    }

    private static RowSet.Row row(RowSet rows, int session, TableLockMode mode, boolean granted) {
        return rows.row()
                .set("virtualtransaction", session + "/0")
                .set("pid", session)
                .set("mode", mode.label())
                .set("granted", granted)
                .set("fastpath", false);
    }

    private static void describe(LockTag tag, RowSet.Row row) {
        row.set("locktype", typeOf(tag));
        switch (tag) {
            case LockTag.Relation(long oid) -> row.set("relation", oid);
            case LockTag.Copies(long table) ->
                    row.set("classid", 0).set("objid", table).set("objsubid", 0);
            case LockTag.CatalogObject(String name) ->
                    row.set("classid", 0)
                            .set("objid", Integer.toUnsignedLong(name.hashCode()))
                            .set("objsubid", 0);
            case LockTag.Advisory advisory ->
                    row.set("database", advisory.database())
                            .set("classid", advisory.high())
                            .set("objid", advisory.low())
                            .set("objsubid", advisory.keyCount());
        }
    }

    private static void describe(Timestamp transaction, RowSet.Row row) {
        row.set("locktype", "transactionid").set("transactionid", Types.xid(transaction.value()));
    }
}
