package io.quorate.sql.ddl.schema;

import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Replication.Capture;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Makes the writers of a database log their changes for replication slots, or stop doing so.
///
/// Capture starts as a concurrent index build does: the published tables get a version whose writers log, the older
/// writers are waited for, and then the tables refuse them. No writer is blocked.
public record CaptureSwitch(SchemaPublisher publisher, long database) {
    /// From its return on, each commit that changes a published table logs that.
    ///
    /// @param requireSlot throws unless the caller's slot is stored, which keeps [#stopUnless] from undoing this
    public void start(Runnable requireSlot) {
        // Commits a version even if capture is on. A stop that has not seen the slot conflicts with
        // it.
        Catalog seen =
                publisher.publish(change -> change.put(change.base().schema(database).database()));
        if (seen.schema(database).replication().capture() == Capture.ON) {
            return;
        }
        Map<Long, Integer> logging = new TreeMap<>();
        publishLocked(change -> {
            Schema schema = change.base().schema(database);
            for (TableDescriptor table : schema.tables()) {
                if (!schema.replication().routesOf(table, schema).isEmpty()) {
                    TableDescriptor next = table.compatibleWith(table);
                    logging.put(next.oid(), next.version());
                    change.put(next);
                }
            }
            if (!schema.replication().isCapturing()) {
                set(Capture.STARTING, change);
            }
        });
        for (long table : logging.keySet()) {
            publisher.locks().awaitHolders(LockTag.relation(table), TableLockMode.SHARE);
        }
        publishLocked(change -> {
            requireSlot.run();
            logging.forEach((oid, version) -> {
                TableDescriptor table = change.base().table(oid);
                if (table != null && table.compatibleSince() < version) {
                    change.put(table.withoutOlderWriters());
                }
            });
            set(Capture.ON, change);
        });
    }

    /// Does nothing while another schema change of the database is open.
    ///
    /// @param isNeeded reads the slots
    public void stopUnless(BooleanSupplier isNeeded) {
        try {
            if (tags().stream()
                    .allMatch(tag ->
                            publisher
                                    .locks()
                                    .tryLock(tag, TableLockMode.EXCLUSIVE, Scope.SESSION))) {
                publisher.publish(change -> {
                    if (change.base().schema(database).replication().isCapturing()
                            && !isNeeded.getAsBoolean()) {
                        set(Capture.OFF, change);
                    }
                });
            }
        } finally {
            unlock();
        }
    }

    private void set(Capture capture, CatalogOverlay change) {
        DatabaseDescriptor now = change.base().schema(database).database();
        change.put(now.with(now.replication().with(capture)));
    }

    /// Waits for the open schema changes of the database, which may have filled new tables without logging the rows.
    private void publishLocked(Consumer<CatalogOverlay> change) {
        try {
            publisher.locks().lockAll(tags(), TableLockMode.EXCLUSIVE, Scope.SESSION);
            publisher.publish(change);
        } finally {
            unlock();
        }
    }

    private void unlock() {
        tags().forEach(tag -> publisher.locks().unlock(tag, TableLockMode.EXCLUSIVE));
    }

    /// The [Footprint] of a change of the capture state, in its order.
    private List<LockTag> tags() {
        return List.of(
                LockTag.object(Footprint.row(CatalogDiff.DATABASE, Catalog.SHARED, database)),
                LockTag.object(Footprint.object(database)));
    }
}
