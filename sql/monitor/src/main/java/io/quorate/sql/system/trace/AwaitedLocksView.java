package io.quorate.sql.system.trace;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.trace.Wait;
import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.activity.SessionActivity;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.statistics.ClusterActivity;
import io.quorate.sql.lock.model.LockListing;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.monitor.RecordedKeys;
import io.quorate.sql.system.view.Oids;
import io.quorate.sql.type.SqlType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `quorate_internal.awaited_locks`: the lock that each waiting session asks for, on the nodes that
/// answer. Unlike `pg_locks`, it names rows, and the relations of other databases.
public final class AwaitedLocksView {
    private static final long OID = 13_976;

    private final Principal reader;
    private final Catalog catalog;
    private final RecordedKeys keys;
    private final SystemView.Scan scan;

    /// The names of what is locked. Each is null if it is unknown or hidden.
    private record Names(@Nullable String schema, @Nullable String relation, @Nullable String key) {
        static final Names NONE = new Names(null, null, null);
    }

    private AwaitedLocksView(Principal reader, SystemView.Scan scan) {
        this.reader = reader;
        this.scan = scan;
        catalog = reader.schema().catalog();
        keys = new RecordedKeys(reader.schema()::catalog);
    }

    public static SystemView of() {
        return new SystemView(
                OID,
                Oids.INTERNAL_SCHEMA,
                "awaited_locks",
                new Columns()
                        .add(SqlType.INT4, "pid")
                        .add(
                                SqlType.TEXT,
                                "kind",
                                "mode",
                                "database",
                                "schema_name",
                                "relation",
                                "key")
                        .list(),
                AwaitedLocksView::fill,
                null,
                List.of(),
                new SystemView.Traits(false, 8, SystemView.Readership.PUBLIC));
    }

    private static void fill(SystemContext context, SystemView.Scan scan) {
        AwaitedLocksView view = new AwaitedLocksView(Principal.of(context), scan);
        ClusterActivity activity = context.activity().get();
        LockListing listing = activity.locks();
        // The sessions that are not yet listed. A forwarded statement is known to two nodes.
        Map<Integer, SessionActivity> sessions = new HashMap<>();
        activity.sessions().forEach(each -> sessions.put(each.processId(), each));
        for (LockListing.Lock lock : listing.locks()) {
            SessionActivity waiter = lock.isGranted() ? null : sessions.remove(lock.session());
            if (waiter != null) {
                view.addLock(waiter, lock);
            }
        }
        Map<Integer, ByteSlice> keys = listing.awaitedKeys();
        for (LockListing.Running running : listing.transactions()) {
            SessionActivity waiter =
                    running.waitsFor().isEmpty() ? null : sessions.remove(running.session());
            if (waiter != null) {
                ByteSlice key = keys == null ? null : keys.get(running.session());
                view.add(
                        waiter,
                        Wait.Kind.ROW,
                        null,
                        key == null ? Names.NONE : view.nameRow(waiter, key));
            }
        }
    }

    private void addLock(SessionActivity waiter, LockListing.Lock lock) {
        String mode = lock.mode().label();
        switch (lock.tag()) {
            case LockTag.Relation(long oid) ->
                    add(waiter, Wait.Kind.TABLE, mode, nameRelation(waiter, oid));
            case LockTag.Copies(long table) ->
                    add(waiter, Wait.Kind.TABLE, mode, nameRelation(waiter, table));
            case LockTag.Advisory _ -> add(waiter, Wait.Kind.ADVISORY, mode, Names.NONE);
            case LockTag.CatalogObject _ -> add(waiter, Wait.Kind.OBJECT, mode, Names.NONE);
        }
    }

    private Names nameRelation(SessionActivity waiter, long oid) {
        if (catalog.database(waiter.database()) == null) {
            return Names.NONE;
        }
        Schema schema = catalog.schema(waiter.database());
        Relation relation = schema.relation(oid);
        if (relation != null) {
            return new Names(relation.schema(), relation.name(), null);
        }
        SequenceDescriptor sequence = schema.sequence(oid);
        return sequence == null ? Names.NONE : new Names(sequence.schema(), sequence.name(), null);
    }

    /// A key is a value of the waiter's statement, and of the table.
    private Names nameRow(SessionActivity waiter, ByteSlice key) {
        RecordedKeys.Named row = keys.name(key, catalog);
        if (row == null) {
            return Names.NONE;
        }
        boolean seesKey =
                reader.mayObserve(waiter.user())
                        && Visibility.seesKeys(reader, row.table(), row.index());
        return new Names(row.table().schema(), row.table().name(), seesKey ? row.text() : null);
    }

    private void add(SessionActivity waiter, Wait.Kind kind, @Nullable String mode, Names names) {
        DatabaseDescriptor database = catalog.database(waiter.database());
        Names shown = database != null && seesNamesIn(database) ? names : Names.NONE;
        scan.add(
                new @Nullable Object[] {
                    (long) waiter.processId(),
                    kind.label(),
                    mode,
                    database == null ? null : database.name(),
                    shown.schema(),
                    shown.relation(),
                    shown.key()
                });
    }

    private boolean seesNamesIn(DatabaseDescriptor database) {
        return database.oid() == reader.schema().databaseOid()
                || reader.hasPrivilegesOf(RoleDirectory.READ_ALL_STATS)
                || reader.has(Right.CONNECT, Securable.of(database));
    }
}
