package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.TransactionOptions;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The transactions of forwarded statements.
///
/// A *leaf* reads and locks in the name of its *root*, which is a transaction on the gateway. It begins with a *seed*, the
/// part of the root's state that it needs, and ends with a *delta*, which the root adopts or discards. Only the root
/// commits, so a leaf can be lost at any time.
///
/// A statement that is a whole transaction commits where it runs. Its primary key is a [Receipt] that the gateway chose, so
/// the gateway can learn the outcome without an answer. That key is only locked, never written, so it can lie among a table's rows.
public interface LeafTransactions {
    /// @param ranges all keys that the leaf's statements can read, lock or write
    /// @param hasSiblings whether several leaves start from it at once. They share one snapshot and wait for no lock
    Fork fork(Transaction root, List<KeyRange> ranges, boolean hasSiblings);

    /// For a leaf that may use any key. Its seed is complete: it has all of the root's writes and locks.
    Fork forkComplete(Transaction root);

    /// About how large a complete seed would be.
    long completeSeedBytes(Transaction root);

    /// Whether leaves can take locks without choosing a primary key, or take none.
    boolean hasPrimary(Transaction root);

    /// Whether a node draws timestamps without a call, as far as known here.
    boolean leadsOracle(NodeId node);

    /// See [io.quorate.tso.api.TimestampOracle#expectSpare].
    boolean expectSpareStart();

    /// @param lockTimeoutMillis the client's, or 0 for none. The leaf waits for only a part of it
    Leaf beginLeaf(ByteSlice seed, long lockTimeoutMillis);

    /// Begins the leaf of a [complete seed][#forkComplete]. It can tell its own locks from its root's, so it may roll back to a savepoint.
    /// It also sends heartbeats, and so may run for long.
    ///
    /// @param lockTimeoutMillis 0 for none
    Leaf beginCompleteLeaf(ByteSlice seed, long lockTimeoutMillis);

    /// Null if this node may be cut off, and so could not learn the outcome.
    ///
    /// @param prefix of its key, in the region that the statement is expected to write
    @Nullable Receipt openReceipt(ByteSlice prefix);

    /// Begins the transaction of a receipt, on any node.
    Whole beginWhole(TransactionOptions options, Receipt receipt);

    /// After an answer, or if the request was never sent.
    ///
    /// @param unused from [Whole#unusedTimestamp]; it starts a later transaction
    void closeReceipt(Receipt receipt, @Nullable Timestamp unused);

    /// Closes a receipt without an answer. Throws TRANSACTION_RESOLUTION_UNKNOWN if its region does not answer either.
    ///
    /// @return what [Whole#putReceipt] was given; null if the transaction did not commit and never will
    @Nullable ByteSlice resolve(Receipt receipt);

    record Receipt(ByteSlice key, Timestamp start) {}

    /// The root's side of leaves with one seed. The root does nothing else until [#close].
    interface Fork extends AutoCloseable {
        ByteSlice seed();

        /// Takes over the locks and writes of a leaf. False, and it is discarded, if the leaf looked for a key whose write
        /// it did not know of.
        ///
        /// @param duplicates the inverse of the function that [Leaf#delta] was given
        boolean adopt(ByteSlice delta, Function<ByteSlice, DuplicateError> duplicates);

        void discard(ByteSlice delta);

        /// Releases the locks that leaves took and the root did not adopt.
        @Override
        void close();
    }

    /// It ends with `transaction().rollback()`.
    interface Leaf {
        Transaction transaction();

        /// About how large its delta is.
        long bytes();

        /// Sets a check that runs, on any thread, each time before a wait for a row is reported to the deadlock detector. It may end the
        /// wait by throwing.
        void setWaitCheck(Runnable check);

        /// The statements so far have succeeded.
        void checkpoint();

        /// The writes and locks up to the last checkpoint, and the keys that were locked after it.
        ByteSlice delta(Function<DuplicateError, ByteSlice> duplicates);

        /// The root may have gone on without the delta, so no statement counts. Releases the leaf's locks only if it drew its
        /// own start: otherwise the root may hold the same locks by now.
        void abandon();
    }

    interface Whole {
        Transaction transaction();

        /// Replaces the short limit on its waits for rows; 0 for none.
        void setLockTimeout(long millis);

        /// Just before the commit, if there are writes.
        void putReceipt(ByteSlice result);

        /// One that no transaction has as its start.
        Timestamp unusedTimestamp();
    }
}
