package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The reads and locks by which a transaction checks constraints, also against rows that are newer than its snapshot.
///
/// Writers whose rows could conflict [#guard] a common key in conflicting modes. If such a writer commits after a check's
/// read timestamp and before this transaction, this transaction's commit fails, also if a leader has lost the lock.
public interface ConstraintAccess {

    /// Runs a check that only reads and guards. It sees all of the transaction's writes, and all commits before its
    /// statement or before one of its locks. SERIALIZABLE does not validate its reads.
    ///
    /// If a guarded key has a newer commit, only the check runs again, on a later snapshot, at every isolation level.
    <T extends @Nullable Object> T atLatest(Supplier<T> check);

    /// At READ COMMITTED, checks the statement's writes so far, and gives the rest of the statement a new snapshot. The caller
    /// must write no row that it has read before. The other levels keep their snapshot.
    void renewSnapshot();

    /// Whether the transaction has one snapshot, past which a check can look with [#atLatest].
    boolean keepsSnapshot();

    /// Counts an index entry that makes a unique check fail as read. Throws 40001 if SERIALIZABLE
    /// has read anything that contradicts the entry.
    void noteDuplicate(ByteSlice entry);

    /// Inside [#atLatest], locks keys without reading them. An optimistic transaction only notes them for its commit.
    ///
    /// @param keys in ascending order
    void guard(List<ByteSlice> keys, RowLock mode);

    /// For a key that a check found and that decides the statement's result. It counts as read, and a transaction with
    /// a single snapshot fails if that lacks the key.
    void requireVisible(ByteSlice key);

    /// The transaction's own version of a key, or else the newest committed one. SERIALIZABLE does not validate this read.
    @Nullable ByteSlice getNewest(ByteSlice key);

    /// The transaction's own version of a key, or else the one in the statement's snapshot, which
    /// may have been prefetched. SERIALIZABLE does not validate this read.
    @Nullable ByteSlice getUnvalidated(ByteSlice key);

    /// The committed version of a key at one of the transaction's snapshots, even if the transaction has written the key.
    /// SERIALIZABLE does not validate this read.
    @Nullable ByteSlice getCommitted(ByteSlice key, Timestamp snapshot);

    /// For a key that makes a check fail. An optimistic READ COMMITTED statement runs again if the key has changed, and a
    /// function or trigger may have seen that. In pessimistic mode the key's lock does this.
    void requireUnchanged(ByteSlice key);

    /// Follows the transaction's writes from now on, including those of triggers. The supplier gives the key of the next one, or null
    /// while there is none. It is invalid after a rollback of writes that precede its position.
    Supplier<@Nullable ByteSlice> followWrites();

    /// Runs work that takes locks. If one would have to wait, all of them are released and the result is false.
    boolean withoutWaiting(Runnable work);

    /// Waits for the open transactions that have changed or deleted rows of the snapshot, and takes no lock. If a row is gone,
    /// it throws as for a newer row.
    ///
    /// @param keys in ascending order
    void awaitWriters(List<ByteSlice> keys);

    /// @param updates whether the statement updates the rows that exist
    /// @param rechecks whether DO UPDATE goes on with a newer row, which [StatementAccess#atLockedVersion] then reads and writes
    UpsertLocks upsertLocks(boolean updates, boolean rechecks);

    /// Declares that the running statement only inserts rows from the client, as COPY does, and cannot run again. At READ
    /// COMMITTED their keys then conflict with rows that exist, but not with rows that were deleted since its snapshot.
    /// Statements inside it are not affected.
    void beginBlindInserts();

    /// Runs work that reads and locks the rows of a referential action. If it meets a newer row in a run that
    /// [rechecks rows][StatementAccess#rechecksRows], the run does not become stale, but [gets a new snapshot][#renewSnapshot].
    ///
    /// @return false in that case: the locks are held, and the caller must read the rows again
    boolean lockOrRenew(Runnable work);

    /// Runs a check that only reads and locks. After [#beginBlindInserts], and in a run that
    /// [rechecks rows][StatementAccess#rechecksRows], only the check runs again if it meets a newer row.
    void runCheck(Runnable check);
}
