package io.quorate.sql.ddl.schema;

import io.quorate.common.check.Check;
import io.quorate.common.memory.MemoryAccount.Reservation;
import io.quorate.sql.ddl.lease.SchemaPin;
import io.quorate.sql.ddl.schema.CatalogOverlay.NewVersion;
import io.quorate.sql.ddl.schema.SchemaManager.Newest;
import io.quorate.sql.lock.model.SchemaHint;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Ends a [SchemaTransaction]. Its edits commit together with its rows, as the next version of the catalog.
///
/// 1. It takes the version lock and catches up with the newest version, say 8. Others may have
///    committed since its last statement, so it checks its locks and the tables that it wrote against that version.
/// 2. It waits until no node has a lease on version 7. Otherwise three versions would be in use at once.
/// 3. It writes version 9, and the caller commits. If the version lock was lost and another transaction has written version 9 too,
///    one of the two fails on the version's row. A block is a version as well, so none can come between the check and the commit.
/// 4. It announces the version. A node that still has version 8 finds the tables that were taken over blocked there. So it cannot write to them,
///    and checks at each snapshot which version to read them by.
public final class SchemaCommit {
    private final SchemaManager manager;
    private final SchemaPublisher publisher;
    private final SchemaTransaction changes;
    private final CatalogOverlay overlay;
    private final Supplier<@Nullable SchemaPin> writes;
    private final Reservation memory;
    private final OldCounters oldCounters = new OldCounters();

    /// The version that the commit writes.
    private @Nullable NewVersion result;

    /// Null until that version has committed.
    private @Nullable Timestamp committedAt;

    SchemaCommit(
            SchemaManager manager,
            SchemaPublisher publisher,
            SchemaTransaction changes,
            CatalogOverlay overlay,
            Supplier<@Nullable SchemaPin> writes,
            Reservation memory) {
        this.manager = manager;
        this.publisher = publisher;
        this.changes = changes;
        this.overlay = overlay;
        this.writes = writes;
        this.memory = memory;
    }

    /// The sequence counters to delete after the commit.
    OldCounters oldCounters() {
        return oldCounters;
    }

    /// Writes the changes as the next version, under the version lock. Waits until no node uses a version
    /// before the newest.
    public void beforeCommit() {
        if (overlay.isEmpty()) {
            // Its rows commit under a lease, which a block that it gave up would refuse.
            changes.locks().unblock();
            return;
        }
        changes.loads().placeAfterRollback();
        Transaction transaction = changes.transaction();
        StorageChanges storageChanges = changes.storageChanges();
        publisher.lockVersion();
        Newest newest = manager.catchUp(publisher.locks());
        Transaction reader = manager.begin(true);
        try {
            changes.locks().follow(newest.catalog());
            changes.locks().requireValid();
            // Others may have filled the catalog meanwhile.
            changes.size().requireRoom(manager.sizeOf(overlay.base()));
            // The version's row orders this commit before any later block, so no lease has to.
            SchemaPin pin = writes.get();
            if (pin != null) {
                pin.requireValidIn(overlay.base(), changes.locks()::isBlockedByOther);
                pin.requireReadsValidIn(overlay.base());
            }
            changes.locks().outdatePassedReads();
            changes.loads().beforeCommit();
            publisher.awaitEveryoneAt(overlay.base().version());
            storageChanges.beforeCommit(
                    overlay.base(),
                    overlay.working(),
                    overlay.ownedChanges(),
                    transaction,
                    newest.at(),
                    reader);
            ReferenceCatalog.declareChanges(overlay.base(), overlay.working(), transaction);
            result = overlay.writeTo(transaction, newest, manager.env().clusterVersion());
        } finally {
            reader.rollback();
        }
    }

    /// Notes that the transaction has committed. It still holds all its locks.
    public void noteCommitted(Timestamp commit) {
        committedAt = commit;
        if (result != null) {
            publisher.locks().noteSchema(SchemaHint.committed(result.catalog().version()));
        }
    }

    /// After the commit: waits until every node works with the new version.
    public void afterCommit() {
        publisher.unlockVersion();
        memory.release();
        NewVersion committed = result;
        if (committed != null) {
            SchemaEvents.recordObjects(manager.env(), overlay.base(), committed.catalog());
            manager.announce(committed, Check.present(committedAt, "it has committed"));
            publisher.passOnReach(committed.catalog().version());
            changes.locks().noteCommitted();
            oldCounters.delete(manager.counters(), committed.catalog(), changes.temporary());
        }
        changes.locks().tryUnblock();
    }

    /// After a rollback: others may write again to what was taken over.
    public void afterRollback() {
        if (result != null) {
            publisher.locks().noteFailedSchemaCommit();
        }
        publisher.unlockVersion();
        memory.release();
        changes.locks().tryUnblock();
    }
}
