package io.quorate.txn.reference;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.ReferenceLocks;
import io.quorate.txn.internal.ReferenceLocks.ReadLease;
import io.quorate.txn.internal.ReferenceLocks.Shares;
import io.quorate.txn.internal.ReferenceTables.Location;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What one transaction holds on reference tables: the KEY SHARE locks that its own node has granted, and the right to write.
public final class ReferenceAccess {
    private final ReferenceCopies copies;
    private final Supplier<@Nullable Timestamp> start;
    private final BooleanSupplier hasExpired;
    private final boolean isLeaf;

    private ReferenceLocks.@Nullable Sharer sharer;
    private ReferenceLocks.@Nullable Writer writer;

    /// `start` and `hasExpired` are as in [ReferenceLocks#openSharer].
    ///
    /// @param isLeaf whether it ends with its statement, and so can hold nothing
    public ReferenceAccess(
            ReferenceCopies copies,
            Supplier<@Nullable Timestamp> start,
            BooleanSupplier hasExpired,
            boolean isLeaf) {
        this.copies = copies;
        this.start = start;
        this.hasExpired = hasExpired;
        this.isLeaf = isLeaf;
    }

    /// Takes KEY SHARE on this node, if the key's table has had no writer since the snapshot. A leaf only finds that out, and its
    /// root takes the lock.
    public boolean tryShare(ByteSlice key, Timestamp snapshot) {
        Location location = shareable(key);
        ReadLease lease = location == null ? null : copies.leaseAt(location, snapshot);
        if (lease == null || isLeaf) {
            return lease != null;
        }
        if (sharer == null) {
            sharer = copies.locks().openSharer(start, hasExpired);
        }
        return sharer.tryLock(key, lease, snapshot);
    }

    public boolean shares(ByteSlice key) {
        return sharer != null && sharer.holds(key);
    }

    /// Releases the KEY SHARE locks on those of the keys that have one.
    ///
    /// @param released told the transaction's start if there were any. Waiters cannot name a transaction without one
    public void unshare(Stream<ByteSlice> keys, Consumer<Timestamp> released) {
        if (sharer == null) {
            return;
        }
        List<ByteSlice> held = keys.filter(sharer::holds).toList();
        held.forEach(sharer::unlock);
        Timestamp started = start.get();
        if (!held.isEmpty() && started != null) {
            released.accept(started);
        }
    }

    /// Whether nodes grant KEY SHARE on the key by themselves.
    public boolean isShareable(ByteSlice key) {
        return shareable(key) != null;
    }

    /// Before keys, given in order, are locked for UPDATE: stops the nodes from granting KEY SHARE on them, and returns what they
    /// have granted to other transactions.
    public Shares stopSharing(List<ByteSlice> keys) {
        List<ByteSlice> shareable = new ArrayList<>(0);
        for (ByteSlice key : keys) {
            Location location = shareable(key);
            if (location != null) {
                revokeLeases(location.table().id());
                shareable.add(key);
            }
        }
        return shareable.isEmpty()
                ? Shares.NONE
                : copies.locks()
                        .sharesOf(
                                shareable,
                                Check.present(start.get(), "a transaction that locks has started"));
    }

    /// Revokes the read leases of a table until the transaction ends.
    public void revokeLeases(long table) {
        if (isLeaf) {
            throw Restart.NEEDS_GATEWAY.mark(
                    new QuorateException(
                            ErrorCode.LOCK_NOT_AVAILABLE,
                            "a forwarded statement cannot lock a reference table"));
        }
        if (writer == null) {
            writer = copies.locks().openWriter();
        }
        writer.revokeLeases(table);
    }

    /// Runs a commit within the lease of all that is held, and releases the KEY SHARE locks.
    public Timestamp commit(
            Supplier<Timestamp> limit,
            boolean writes,
            Function<Supplier<Timestamp>, Timestamp> commit) {
        ReferenceLocks.Sharer shared = sharer;
        Supplier<Timestamp> ofShares = shared == null ? limit : earlier(limit, shared::commitLimit);
        Timestamp outcome = null;
        try {
            outcome =
                    writer == null
                            ? commit.apply(ofShares)
                            : writer.commit(ofWriter -> commit.apply(earlier(ofShares, ofWriter)));
            return outcome;
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                outcome = Timestamp.ZERO;
            }
            throw error;
        } finally {
            closeSharer(writes ? outcome : Timestamp.ZERO);
        }
    }

    /// Releases all that is left, once the transaction has ended.
    public void release() {
        closeSharer(Timestamp.ZERO);
        if (writer != null) {
            writer.close();
            writer = null;
        }
    }

    private void closeSharer(@Nullable Timestamp commit) {
        if (sharer != null) {
            sharer.close(commit);
            sharer = null;
        }
    }

    private @Nullable Location shareable(ByteSlice key) {
        Location location = copies.tables().locate(key);
        return location != null && location.index().isUnique() ? location : null;
    }

    private static Supplier<Timestamp> earlier(Supplier<Timestamp> one, Supplier<Timestamp> other) {
        return () -> Timestamp.min(one.get(), other.get());
    }
}
