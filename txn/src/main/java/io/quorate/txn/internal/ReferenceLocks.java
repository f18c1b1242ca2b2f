package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What reference tables need from the cluster's lock service. All of it lasts no longer than the node's lock lease.
public interface ReferenceLocks {
    /// Waits for the table's present writers, so that they have committed before any timestamp that is drawn afterwards. Null if
    /// another writer has come meanwhile.
    ///
    /// @param onRevoke runs on any thread, and must not block
    @Nullable ReadLease lease(long table, Runnable onRevoke);

    Writer openWriter();

    /// @param start gives the transaction's start timestamp to any thread, or null while it has none
    /// @param hasExpired tells any thread whether it has exceeded the [AgeLimit], so that a writer may take its locks
    Sharer openSharer(Supplier<@Nullable Timestamp> start, BooleanSupplier hasExpired);

    /// Asks all nodes for their KEY SHARE locks on some keys. Waits for a silent node until its lease has ended.
    ///
    /// @param keys in ascending order
    /// @param asker the transaction whose own locks do not count
    Shares sharesOf(List<ByteSlice> keys, Timestamp asker);

    /// A node's assurance that a table has no writer.
    interface ReadLease {
        /// Whether no writer has been admitted so far, and none will commit at or before a timestamp that was drawn earlier.
        boolean covers(Timestamp timestamp);

        boolean isRevoked();

        void release();
    }

    /// A transaction's right to write reference tables. Writers do not exclude each other.
    interface Writer {
        /// Revokes all read leases of a table, and keeps new ones from being granted until [#close].
        void revokeLeases(long table);

        /// Runs a commit. If its outcome is unknown, no read lease is granted while it can still happen.
        ///
        /// @param commit is given the source of the last timestamp at which it may happen
        Timestamp commit(Function<Supplier<Timestamp>, Timestamp> commit);

        void close();
    }

    /// The KEY SHARE locks that a transaction holds in its own node's memory.
    interface Sharer {
        /// Takes a lock if the lease covers the snapshot, and the transaction does not have too many.
        boolean tryLock(ByteSlice key, ReadLease lease, Timestamp snapshot);

        boolean holds(ByteSlice key);

        void unlock(ByteSlice key);

        /// The last timestamp at which the transaction may commit. Throws SERIALIZATION_FAILURE if its locks are lost.
        Timestamp commitLimit();

        /// Releases all locks.
        ///
        /// @param commit zero if it wrote nothing, and null if its outcome is unknown
        void close(@Nullable Timestamp commit);
    }

    /// @param firstHeld the first of the keys that is locked; null if none is
    /// @param holders the transactions that hold that key
    /// @param lastCommit no earlier holder of any of the keys has committed after this
    record Shares(@Nullable ByteSlice firstHeld, List<Timestamp> holders, Timestamp lastCommit) {
        public static final Shares NONE = new Shares(null, List.of(), Timestamp.ZERO);

        public Shares merge(Shares other) {
            Timestamp last = Timestamp.max(lastCommit, other.lastCommit);
            int order =
                    firstHeld == null
                            ? 1
                            : other.firstHeld == null ? -1 : firstHeld.compareTo(other.firstHeld);
            if (order == 0) {
                return new Shares(
                        firstHeld,
                        Stream.concat(holders.stream(), other.holders.stream()).toList(),
                        last);
            }
            Shares first = order < 0 ? this : other;
            return new Shares(first.firstHeld, first.holders, last);
        }
    }
}
