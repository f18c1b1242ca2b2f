package io.quorate.sql.lock.share;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.lock.node.LockLease;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.AgeLimit;
import io.quorate.txn.internal.ReferenceLocks;
import io.quorate.txn.internal.ReferenceLocks.ReadLease;
import io.quorate.txn.internal.ReferenceLocks.Shares;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The KEY SHARE locks that this node has granted, and the last commit that held each key. That commit stands in for the record
/// that a lock leaves in a region. For any thread; never blocks.
final class NodeShares {
    /// Further locks of a transaction go to the regions.
    private static final long TRANSACTION_BYTES_MAX = 1 << 20;

    private static final long COMMITS_BYTES_MAX = 4 << 20;
    private static final int ENTRY_BYTES = 112;

    private final Set<Holder> holders = new LinkedHashSet<>();

    /// The least recently committed key first.
    private final LinkedHashMap<ByteSlice, Timestamp> commits =
            new LinkedHashMap<>(16, 0.75f, true);

    private long commitsBytes;

    /// The newest commit that is no longer kept. It counts for every key.
    private Timestamp forgotten = Timestamp.ZERO;

    /// @param lease the node's; null if it has none, and so can grant nothing
    synchronized ReferenceLocks.Sharer open(
            Supplier<@Nullable Timestamp> start,
            BooleanSupplier hasExpired,
            @Nullable LockLease lease) {
        Holder holder = new Holder(start, hasExpired, lease);
        holders.add(holder);
        return holder;
    }

    synchronized Shares find(List<ByteSlice> keys, Timestamp asker) {
        Timestamp lastCommit = forgotten;
        for (ByteSlice key : keys) {
            lastCommit = Timestamp.max(lastCommit, commits.getOrDefault(key, Timestamp.ZERO));
        }
        Shares found = new Shares(null, List.of(), lastCommit);
        for (Holder holder : holders) {
            Timestamp start = Objects.requireNonNullElse(holder.start.get(), Timestamp.ZERO);
            ByteSlice first = keys.stream().filter(holder.keys::contains).findFirst().orElse(null);
            if (first != null && !start.equals(asker) && holder.keepsLocks()) {
                found = found.merge(new Shares(first, List.of(start), Timestamp.ZERO));
            }
        }
        return found;
    }

    private void noteCommit(ByteSlice key, Timestamp commit) {
        commitsBytes += commits.containsKey(key) ? 0 : bytesOf(key);
        commits.merge(key, commit, Timestamp::max);
        while (commitsBytes > COMMITS_BYTES_MAX) {
            Map.Entry<ByteSlice, Timestamp> oldest = commits.pollFirstEntry();
            commitsBytes -= bytesOf(oldest.getKey());
            forgotten = Timestamp.max(forgotten, oldest.getValue());
        }
    }

    private static long bytesOf(ByteSlice key) {
        return ENTRY_BYTES + (long) key.length();
    }

    /// Its fields are guarded by the [NodeShares].
    private final class Holder implements ReferenceLocks.Sharer {
        private final Supplier<@Nullable Timestamp> start;
        private final BooleanSupplier hasExpired;
        private final @Nullable LockLease nodeLease;
        private final Set<ByteSlice> keys = new LinkedHashSet<>();
        private long bytes;

        /// The latest limit that its commit was given.
        private Timestamp limit = Timestamp.ZERO;

        /// Whether a writer has passed its locks because of its age.
        private boolean isEvicted;

        Holder(
                Supplier<@Nullable Timestamp> start,
                BooleanSupplier hasExpired,
                @Nullable LockLease nodeLease) {
            this.start = start;
            this.hasExpired = hasExpired;
            this.nodeLease = nodeLease;
        }

        /// A writer asks only after the read lease is revoked, so it finds every lock that passes this check.
        @Override
        public boolean tryLock(ByteSlice key, ReadLease lease, Timestamp snapshot) {
            synchronized (NodeShares.this) {
                if (isLost() || !lease.covers(snapshot)) {
                    return false;
                }
                if (!keys.contains(key) && bytes < TRANSACTION_BYTES_MAX) {
                    keys.add(ByteSlice.wrap(key.toByteArray()));
                    bytes += bytesOf(key);
                }
                return keys.contains(key);
            }
        }

        @Override
        public boolean holds(ByteSlice key) {
            synchronized (NodeShares.this) {
                return keys.contains(key);
            }
        }

        @Override
        public void unlock(ByteSlice key) {
            synchronized (NodeShares.this) {
                bytes -= keys.remove(key) ? bytesOf(key) : 0;
            }
        }

        @Override
        public Timestamp commitLimit() {
            synchronized (NodeShares.this) {
                if (keys.isEmpty()) {
                    return Timestamp.MAX;
                }
                if (nodeLease == null || nodeLease.isLost()) {
                    throw LockLease.lostError();
                }
                if (isEvicted) {
                    throw new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "the transaction has lost its row locks: it is older than "
                                    + AgeLimit.SETTING);
                }
                limit = nodeLease.until();
                return limit;
            }
        }

        @Override
        public void close(@Nullable Timestamp commit) {
            synchronized (NodeShares.this) {
                holders.remove(this);
                if (!Timestamp.ZERO.equals(commit)) {
                    keys.forEach(key -> noteCommit(key, commit == null ? limit : commit));
                }
            }
        }

        /// Evicts an expired transaction, unless it has begun to commit.
        private boolean keepsLocks() {
            isEvicted |= limit.equals(Timestamp.ZERO) && hasExpired.getAsBoolean();
            return !isEvicted && !isLost();
        }

        private boolean isLost() {
            return nodeLease == null || nodeLease.isLost();
        }
    }
}
