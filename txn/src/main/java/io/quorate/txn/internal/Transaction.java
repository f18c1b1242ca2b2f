package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.WaitPolicy;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction: its statements, its savepoints and its end. All reads, locks and writes go through
/// a [TxnStatement]. Writes are buffered until the commit, and reads see them. One thread uses it at
/// a time. After an error other than NEWER_ROW and LOCK_NOT_AVAILABLE, the caller must roll back.
public interface Transaction {
    // Statements.

    /// The running statement, which inside a routine is the innermost one. A new transaction is in its first statement.
    TxnStatement statement();

    /// Replaces the running statement by a new one, which at READ COMMITTED has a new snapshot.
    TxnStatement beginStatement();

    /// As [#beginStatement], but a transaction that has neither started nor read stays as it is.
    /// Its first snapshot is drawn later anyway.
    void renewSnapshot();

    /// Takes back the writes of the running statement, and begins a new one. The locks stay.
    void restartStatement();

    /// Marks the writes before a statement begins. The result acts as [#restartStatement], any number of times, but never
    /// undoes a write from before the mark, whether or not the statement has begun.
    Runnable restartPoint();

    /// Makes a child of the running statement the running one, for a function or trigger. [#beginStatement] then replaces the child,
    /// and leaves its caller alone.
    ///
    /// @return returns to the caller
    Runnable nest(Nesting nesting);

    // Savepoints.

    /// Marks the writes and locks so far, for [#rollbackTo].
    int savepoint();

    /// Undoes the writes since a savepoint and releases the locks. Later savepoints become invalid.
    void rollbackTo(int savepoint);

    /// Marks the writes and locks so far. The result acts as [#rollbackTo], but the mark is no savepoint, so it needs no release.
    Runnable rollbackPoint();

    /// For [#keepSavepoints].
    int savepointCount();

    /// Forgets the later savepoints, and keeps what was done since.
    void keepSavepoints(int count);

    // Timestamps and settings.

    Timestamp start();

    /// The start timestamp if it is drawn and the transaction has not ended. Any thread may call it.
    @Nullable Timestamp startedAt();

    /// Lets a READ COMMITTED transaction that begins with the lock of one row start up to 100 ms in the past, which saves a call to
    /// the oracle. Not for a caller that takes [#start] for the present time.
    void acceptSpareStart();

    /// Whether it has started in the past in that way.
    boolean hasSpareStart();

    /// Orders the commit after another one whose effect this transaction uses without reading it.
    void dependOn(Timestamp commit);

    /// Keeps the commit from listing the written keys in the region of the primary key.
    void forbidAsyncCommit();

    /// Whether the running statement's snapshot, a lock or a write may rest on a commit after the start. Draws no timestamp.
    boolean hasReadPastStart();

    /// Lifts the [AgeLimit] for work whose duration grows with a table, unless the transaction has already expired.
    ///
    /// @return restores the limit, which then counts from zero
    Runnable suspendAgeLimit();

    /// Whether it has exceeded the [AgeLimit]. May be asked after its end.
    boolean hasExpired();

    boolean isOptimistic();

    /// Replaces the lock timeout of the options for later waits, including those of the commit.
    void setLockTimeout(long millis);

    /// Whether later reads may use this node's replicas instead of the leaders. The results are equal.
    void setFollowerReads(boolean allowed);

    /// Whether reads may use the node's copies of reference tables, as they do at first.
    void setReadsCopies(boolean allowed);

    // What all statements have read, locked and written.

    /// The number of keys requested from regions or returned by scans, without pushdown.
    long keysRead();

    /// Has a SERIALIZABLE commit validate a range that [TransactionManager#readAt] has read for it,
    /// even inside an [excluded][#excludeFromValidation] range.
    void countAsRead(KeyRange range);

    /// Leaves later reads in a range out of SERIALIZABLE validation, since something else protects them.
    void excludeFromValidation(KeyRange range);

    /// Lets an optimistic commit report a duplicate of a deferrable key instead of a conflict. A value of such a key is locked as the
    /// prefix of its index entries.
    ///
    /// @param errors gives the error for a key of such an index, and null for any other key
    void reportDuplicatesBy(Function<ByteSlice, @Nullable DuplicateError> errors);

    boolean hasWrites();

    /// Whether it has written or locked a key of the range.
    boolean hasTouched(KeyRange range);

    /// The approximate size of the requests that commit its writes.
    long requestBytes();

    /// Passes the values of all earlier and later writes through a function when they are read or committed.
    ///
    /// @param mapping takes a key and its value, and keeps the value's length. It may be given its own result
    void mapWrittenValues(BinaryOperator<ByteSlice> mapping);

    /// Fails with 40001 if a row lock was lost with its leader and another transaction has used the row, which otherwise
    /// shows at the commit. It sends every locked key to its region. An optimistic transaction without writes fails if
    /// a row that it locked has changed, which its commit does not check.
    void checkLocks();

    /// Releases the row locks that only an earlier run of the running statement took. Its session calls this before it waits
    /// for a table or advisory lock.
    void releaseLeftoverLocks();

    // Pending versions: those whose commits are in their leader's log, but may still be lost with
    // it.

    /// Sets whether later row locks may be granted on pending versions, also in nested statements.
    /// At first they may not. The caller must then [#settle] before it shows anything that it has
    /// computed from a locked row.
    ///
    /// Only exclusive locks that wait at READ COMMITTED use such a version. The version is always an
    /// update of a row that exists durably.
    void acceptPendingVersions(boolean accepts);

    /// Whether the transaction has seen a pending version that it has not settled. A rollback to a
    /// savepoint or a restart of a statement does not change that.
    boolean hasDependencies();

    /// Waits until the pending versions that the transaction has seen are committed. If one is lost,
    /// this and every later call fail with 40001, and so does the commit. [#commit] settles by
    /// itself. May be called after the transaction's end; after a commit with an unknown outcome
    /// and dependencies, it throws that error again.
    void settle();

    /// Whether [#settle] or [#commit] has failed because a pending version was lost. Nothing of the
    /// transaction has committed then, so its work may be repeated in a new one.
    boolean hasLostDependency();

    // The end.

    /// Declares that the commit changes whether a table is a reference table, or moves its rows to other keys. It then revokes the
    /// copies.
    ///
    /// @param table its definition if it gains the option, and the commit is to check its size; otherwise null
    void redefineReferenceTable(long id, @Nullable ReferenceTable table);

    /// Commits and ends the transaction, also if it fails. In autocommit a conflict is NEWER_ROW: the
    /// statement should run again in a new transaction.
    ///
    /// @param maxCommit gives the latest allowed commit timestamp, and is called again if the commit
    ///     takes longer. It throws if the transaction may no longer commit
    /// @return the commit timestamp, or the start or a recent timestamp if nothing was written
    Timestamp commit(Supplier<Timestamp> maxCommit);

    default Timestamp commit(Timestamp maxCommit) {
        return commit(() -> maxCommit);
    }

    /// Ends the transaction without its writes. Network failures throw nothing: the next transaction
    /// that meets a remaining lock resolves it.
    void rollback();

    /// How the nested statements relate to their caller.
    enum Nesting {
        /// They begin no statement: they read its snapshot, without its writes, and write nothing.
        SAME_VIEW,
        /// They are statements like any other.
        OWN_VIEWS,
        /// As `OWN_VIEWS`, and it does not see their writes until it writes itself or [StatementAccess#showNestedWrites] is called.
        OWN_VIEWS_HIDDEN
    }

    /// What one read of several ranges fetches at most, besides one page.
    long SCAN_EACH_BYTES_MAX = 4 << 20;

    /// A program of the regions.
    ///
    /// @param isBrief whether it gives no more for many rows than for few: then each region is asked for
    ///     one result where there are several
    /// @param isLarge whether it is expected to read enough rows to be spread over the replicas
    record Program(ByteSlice code, boolean isBrief, boolean isLarge) {
        public Program(ByteSlice code, boolean isBrief) {
            this(code, isBrief, false);
        }

        public static Program of(ByteSlice code) {
            return new Program(code, false);
        }
    }

    /// A snapshot with the transaction's writes up to one moment. Valid until the transaction ends; writes that
    /// are rolled back leave it.
    interface View {
        /// Runs an action whose reads through the transaction see this view. It must not write.
        void read(Runnable action);

        /// Inside [#read], locks a row of the view, and follows it if its key has changed. At READ
        /// COMMITTED a newer version is locked and returned, since a cursor cannot restart. Returns
        /// null if the row is gone or skipped, or this transaction has written it since.
        ///
        /// @param isReachable whether the cursor's table has a key. A row that moves elsewhere counts
        ///     as deleted
        @Nullable FollowedRow follow(
                ByteSlice key, RowLock mode, WaitPolicy wait, Predicate<ByteSlice> isReachable);
    }

    /// The newest version of a cursor's row, under the key that it has now.
    record FollowedRow(ByteSlice key, ByteSlice value, boolean changed) {}

    record LockedRow(boolean skipped, @Nullable ByteSlice value) {}

    /// The results of a program: a batch for each part of the ranges, in the order of the keys.
    interface ProgramCursor extends AutoCloseable {
        /// The next batch, or null after the last. Ends with an error where the transaction was
        /// interrupted.
        @Nullable Piece next();

        /// Offers a cheaper program for the rows that no region was asked for yet. The results of either must do.
        void continueWith(ByteSlice code);

        /// What it took so far.
        Effort effort();

        /// What runs still is left to end by itself.
        @Override
        void close();
    }

    /// @param range the rows that the program saw
    record Piece(KeyRange range, ByteSlice result) {}

    /// @param regions how many were asked
    /// @param requests how often
    /// @param resultBytes how much they answered
    record Effort(int regions, int requests, long resultBytes) {}

    /// Rows one after the other.
    interface RowCursor extends AutoCloseable {
        /// The next row, or null after the last.
        @Nullable KeyValue next();

        @Override
        void close();
    }
}
