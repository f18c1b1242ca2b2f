package io.quorate.sql.ddl.schema;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.PlacementRule;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.CatalogOverlay.NewVersion;
import io.quorate.sql.ddl.schema.SchemaManager.Newest;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.SchemaHint;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.placement.InheritedRules;
import io.quorate.sql.placement.RuleChange;
import io.quorate.sql.placement.StorageClaim;
import io.quorate.sql.placement.StoragePlacement;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Commits schema versions for one session or background task, one after the other in the cluster.
///
/// The version lock is held from reading the newest version to committing the next. It only spares
/// conflicts: of two commits that follow the same version, one fails on the version's row.
/// That row is also the check of a version that was [taken for the newest][SchemaManager#catchUp]
/// without a read.
public final class SchemaPublisher {
    private static final LockTag.CatalogObject VERSION = LockTag.CatalogObject.SCHEMA_VERSION;

    /// Other commits and idle nodes need a moment, which a short lock_timeout must not count.
    private static final long WAIT_NANOS_MIN = 1_000_000_000L;

    private final SchemaManager manager;
    private final SessionLocks locks;
    private final LongSupplier lockTimeoutMillis;

    /// The storages of temporary tables that may have a claim, but have not reached its zones.
    private final Set<Long> unplaced = new TreeSet<>();

    /// @param lockTimeoutMillis gives 0 for no limit
    public SchemaPublisher(
            SchemaManager manager, SessionLocks locks, LongSupplier lockTimeoutMillis) {
        this.manager = manager;
        this.locks = locks;
        this.lockTimeoutMillis = lockTimeoutMillis;
    }

    public SessionLocks locks() {
        return locks;
    }

    /// Changes the newest catalog in a transaction of its own, and returns once all nodes work with the
    /// result. The change takes no locks on objects, and runs again if the version lock was lost.
    public Catalog publish(Consumer<CatalogOverlay> change) {
        return publish(manager::readNewest, change);
    }

    private Catalog publish(Function<Transaction, Newest> base, Consumer<CatalogOverlay> change) {
        Catalog result = commit(base, change);
        awaitEveryoneAt(result.version());
        return result;
    }

    /// Claims new storages, and returns once they are [placed][StoragePlacement] in the zones of
    /// their rules. Does nothing for those whose rules allow all zones.
    public void place(SortedMap<Long, PlacementRule> storages) {
        StoragePlacement placement = manager.placement();
        SortedMap<Long, PlacementRule> confined = new TreeMap<>(storages);
        confined.values().removeIf(rule -> !placement.needsClaim(rule));
        if (!confined.isEmpty()) {
            Timestamp now = manager.newTimestamp();
            publish(change ->
                    StoragePlacement.claim(confined, change.base(), now)
                            .forEach(claim -> change.putSetting(claim.key(), claim.value())));
            placement.await(confined, manager::catalog);
        }
    }

    /// [Places][#place] a temporary table that is about to be written, by its database's present rule.
    /// Throws 55000 if that rule cannot be met.
    public void placeTemporary(TableDescriptor table, long database) {
        Catalog catalog = manager.catalog();
        if (table.isPartitioned() || catalog.database(database) == null) {
            return;
        }
        RuleChange change = RuleChange.ofTemporary(table, catalog.schema(database));
        PlacementRule rule = InheritedRules.consistent(change.inherited());
        if (!rule.isConfined()) {
            return;
        }
        SortedMap<Long, PlacementRule> storages = new TreeMap<>();
        for (long storage : change.storages()) {
            if (unplaced.contains(storage) || !rule.equals(StorageClaim.ruleOf(storage, catalog))) {
                storages.put(storage, rule);
            }
        }
        StoragePlacement placement = manager.placement();
        if (!storages.isEmpty()
                && !placement.rulesOf().apply(catalog).distinct().stream()
                        .allMatch(rule::includes)) {
            placement.check().require(List.of(change));
            unplaced.addAll(storages.keySet());
            place(storages);
            unplaced.removeAll(storages.keySet());
        }
    }

    /// Removes claims, except those that have been renewed since they were read.
    void release(List<StorageClaim> claims) {
        commit(
                manager::readNewest,
                change -> {
                    for (StorageClaim claim : claims) {
                        if (claim.value().equals(change.base().settings().get(claim.key()))) {
                            change.putSetting(claim.key(), null);
                        }
                    }
                });
    }

    /// Forbids writes to tables on all nodes. The caller holds locks that keep their writers out.
    ///
    /// @param blocks the caller's blocks, as the version that set each; updated also if this fails
    Catalog block(Set<Long> tables, Map<Long, Long> blocks) {
        // The caller's commit checks the blocks again, so they need no read even if all exist.
        return publish(
                _ -> manager.catchUp(locks),
                change -> {
                    long version = change.base().version() + 1;
                    for (long oid : tables) {
                        TableDescriptor table = change.base().table(oid);
                        if (table != null && !isOneOf(blocks, table)) {
                            blocks.put(oid, version);
                            change.put(table.withBlockedIn(version));
                        }
                    }
                });
    }

    /// Lifts those of the blocks that still exist. Does not wait for other nodes.
    ///
    /// @param blocks by table, the version that set each
    public void unblock(Map<Long, Long> blocks) {
        Catalog newest = manager.reload();
        if (blocks.keySet().stream()
                .map(newest::table)
                .noneMatch(table -> table != null && isOneOf(blocks, table))) {
            return;
        }
        commit(
                manager::readNewest,
                change -> {
                    for (long oid : blocks.keySet()) {
                        TableDescriptor table = change.base().table(oid);
                        if (table != null && isOneOf(blocks, table)) {
                            change.put(table.withBlockedIn(0));
                        }
                    }
                });
    }

    static boolean isOneOf(Map<Long, Long> blocks, TableDescriptor table) {
        return table.writesBlocked() && table.blockedIn() == blocks.getOrDefault(table.oid(), 0L);
    }

    /// Commits what a transaction writes, which may be the next version as stored rows. Does not
    /// announce that version. The body runs again if the version lock was lost.
    <T> T commitRows(Supplier<Transaction> begin, Function<Transaction, T> body) {
        return underVersionLock(
                begin,
                transaction -> {
                    T result = body.apply(transaction);
                    if (transaction.hasWrites()) {
                        commit(transaction, manager.store().version(transaction));
                    }
                    return result;
                });
    }

    /// @param base finds the newest version under the version lock
    private Catalog commit(Function<Transaction, Newest> base, Consumer<CatalogOverlay> change) {
        try {
            return underVersionLock(
                    manager::beginOptimistic,
                    transaction -> commit(transaction, base.apply(transaction), change));
        } catch (QuorateException failed) {
            // The client's own transaction is not in doubt, whatever became of this one.
            throw failed.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN
                    ? new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "the catalog did not answer during a schema change",
                            failed)
                    : failed;
        }
    }

    private Catalog commit(
            Transaction transaction, Newest newest, Consumer<CatalogOverlay> change) {
        CatalogOverlay overlay = new CatalogOverlay(manager.store(), newest.catalog());
        change.accept(overlay);
        if (overlay.isEmpty()) {
            return overlay.base();
        }
        awaitEveryoneAt(overlay.base().version());
        NewVersion result = overlay.writeTo(transaction, newest, manager.env().clusterVersion());
        Timestamp commit = commit(transaction, result.catalog().version());
        SchemaEvents.recordIndexes(manager.env(), overlay.base(), result.catalog());
        manager.spread(result, commit);
        passOnReach(result.catalog().version());
        return result.catalog();
    }

    /// Tells the next holders of the session's locks if all nodes are known to work with a version.
    /// The oracle may not know that yet.
    void passOnReach(long version) {
        if (manager.leases().isEveryoneAt(version)) {
            locks.noteSchema(SchemaHint.reachedEveryone(version));
        }
    }

    /// Commits a version, and tells the next holder of the version lock how that went. It commits
    /// within the lock's lease, since the hint covers no later commit of a node that falls silent.
    private Timestamp commit(Transaction transaction, long version) {
        try {
            Timestamp commit =
                    transaction.commit(
                            () -> locks.commitLimitUnder(VERSION, TableLockMode.EXCLUSIVE));
            locks.noteSchema(SchemaHint.committed(version));
            return commit;
        } catch (QuorateException failed) {
            locks.noteFailedSchemaCommit();
            throw failed;
        }
    }

    /// Runs a new transaction under the version lock, and again if it failed and the lock was lost.
    private <T> T underVersionLock(Supplier<Transaction> begin, Function<Transaction, T> attempt) {
        while (true) {
            lockVersion();
            Transaction transaction = begin.get();
            try {
                return attempt.apply(transaction);
            } catch (QuorateException failed) {
                if (failed.code() != ErrorCode.SERIALIZATION_FAILURE
                        || !locks.hasLost(VERSION, TableLockMode.EXCLUSIVE)) {
                    throw failed;
                }
            } finally {
                transaction.rollback();
                unlockVersion();
            }
            Cancellation.check();
        }
    }

    /// Lets the transaction's other lock requests fetch the version lock too.
    void reserveVersion() {
        locks.reserve(VERSION);
    }

    void lockVersion() {
        long began = manager.env().clock().nanos();
        while (true) {
            try {
                locks.lock(VERSION, TableLockMode.EXCLUSIVE, Scope.SESSION);
                return;
            } catch (QuorateException error) {
                if (error.code() != ErrorCode.LOCK_NOT_AVAILABLE
                        || manager.env().clock().nanos() - began
                                > Slack.stretch(manager.env(), WAIT_NANOS_MIN)) {
                    throw error;
                }
            }
            Cancellation.check();
        }
    }

    /// Does nothing if the lock is not held.
    void unlockVersion() {
        locks.unlock(VERSION, TableLockMode.EXCLUSIVE);
    }

    /// Waits until no node holds a lease below a version, unless another change has found that out.
    void awaitEveryoneAt(long version) {
        if (version <= locks.schemaHint().everyoneAt()) {
            return;
        }
        long millis = lockTimeoutMillis.getAsLong();
        manager.awaitEveryoneAt(
                version,
                millis == 0
                        ? Long.MAX_VALUE
                        : Math.max(
                                Slack.stretch(manager.env(), WAIT_NANOS_MIN), millis * 1_000_000));
        locks.noteSchema(SchemaHint.reachedEveryone(version));
    }
}
