package io.quorate.sql.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Clock;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.lock.node.LockClient;
import io.quorate.sql.lock.node.LockWatch;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.ReferenceLocks;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements read leases by a lock on the copies of a table. Readers watch it in a weak mode, which costs no message. A writer's
/// mode conflicts with that, so the host grants it only when every node has revoked its watch or lost its lease.
public final class ReferenceTableLocks implements ReferenceLocks {
    // These two conflict with each other, and neither with itself.
    private static final TableLockMode READER = TableLockMode.ROW_EXCLUSIVE;
    private static final TableLockMode WRITER = TableLockMode.SHARE;

    private final ClusterLocks cluster;
    private final LockClient client;
    private final Supplier<SessionLocks> backgroundLocks;

    /// @param processIds gives ids that no session has
    public ReferenceTableLocks(ClusterLocks cluster, IntSupplier processIds) {
        this.cluster = cluster;
        backgroundLocks = () -> cluster.open(processIds.getAsInt(), () -> 0, () -> {});
        client = cluster.client(LockSpace.TABLES);
    }

    @Override
    public @Nullable ReadLease lease(long table, Runnable onRevoke) {
        LockTag tag = new LockTag.Copies(table);
        if (client.isContended(tag, READER)) {
            // The host revokes a dead writer's lease only if somebody waits.
            awaitWriters(tag);
        }
        LockWatch watch = client.watch(tag, READER, onRevoke);
        if (watch == null) {
            return null;
        }
        try {
            // A new host's marks lack the locks of a restarted node, whose commit may be under way.
            awaitWriters(tag);
        } catch (RuntimeException failure) {
            client.unwatch(watch);
            throw failure;
        }
        return new WatchedLease(watch, client, cluster.env().clock());
    }

    private void awaitWriters(LockTag tag) {
        try (SessionLocks locks = backgroundLocks.get()) {
            locks.awaitHolders(tag, READER);
        }
    }

    @Override
    public Writer openWriter() {
        return new LockingWriter(backgroundLocks.get());
    }

    @Override
    public Sharer openSharer(Supplier<@Nullable Timestamp> start, BooleanSupplier hasExpired) {
        return cluster.shares().open(start, hasExpired);
    }

    @Override
    public Shares sharesOf(List<ByteSlice> keys, Timestamp asker) {
        return cluster.shares().find(keys, asker);
    }

    private record WatchedLease(LockWatch watch, LockClient client, Clock clock)
            implements ReadLease {
        @Override
        public boolean covers(Timestamp timestamp) {
            return !timestamp.isAfter(watch.lease().until())
                    && watch.lease().isTrusted(clock.bootNanos())
                    && !watch.isRevoked();
        }

        @Override
        public boolean isRevoked() {
            return watch.isRevoked();
        }

        @Override
        public void release() {
            client.unwatch(watch);
        }
    }

    /// Its locks wait for no session, so they take no part in a deadlock.
    private record LockingWriter(SessionLocks locks) implements Writer {
        @Override
        public void revokeLeases(long table) {
            locks.lock(new LockTag.Copies(table), WRITER, SessionLocks.Scope.TRANSACTION);
        }

        @Override
        public Timestamp commit(Function<Supplier<Timestamp>, Timestamp> commit) {
            AtomicReference<Timestamp> committed = new AtomicReference<>();
            locks.commit(limit -> committed.set(commit.apply(limit)));
            return Check.present(committed.get(), "a commit returns its timestamp");
        }

        @Override
        public void close() {
            locks.close();
        }
    }
}
