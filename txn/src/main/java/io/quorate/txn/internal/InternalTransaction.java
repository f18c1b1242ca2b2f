package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.Transaction.LatestRow;
import io.quorate.txn.api.Transaction.LockedRow;
import io.quorate.txn.api.WaitPolicy;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The one transaction type of the SQL engine: the released [Transaction] and the operations that are not promised.
/// [NodeTransactions] adapts other implementations to it.
///
/// The released interface has default methods so that older implementations still compile, and most of them ignore an
/// argument or do nothing. Here they are abstract, so the compiler reports an omission.
///
/// Three defaults remain, because they lose nothing: `scanEach` and `scanFronts` call `scan`, and one `commit` calls the other.
public interface InternalTransaction extends Transaction {
    @Override
    @Nullable Timestamp startedAt();

    @Override
    void runRestartable(int attempt, Runnable statement);

    @Override
    boolean mayLeaveOut(ByteSlice key, RowLock mode);

    @Override
    void setLockTimeout(long millis);

    @Override
    void setFollowerReads(boolean allowed);

    @Override
    boolean prefetchNewest(ByteSlice key);

    /// As [#prefetchNewest], and locks the row if there is one, in the same request.
    ///
    /// @param mode one that keeps the value from changing
    default boolean prefetchLocked(ByteSlice key, RowLock mode) {
        return false;
    }

    @Override
    @Nullable Map<ByteSlice, ByteSlice> tryGetAll(List<ByteSlice> keys, long bytesMax);

    @Override
    List<LockedRow> lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait);

    @Override
    BitSet lockInOrder(List<ByteSlice> keys, RowLock mode);

    @Override
    @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode);

    @Override
    @Nullable List<KeyValue> prefetch(List<ByteSlice> keys);

    @Override
    List<@Nullable List<KeyValue>> prefetchEach(List<KeyRange> ranges, int rowsMax);

    @Override
    void dropPrefetched();

    @Override
    void changesKeyOf(ByteSlice key);

    @Override
    void countAsRead(KeyRange range);

    @Override
    void excludeFromValidation(KeyRange range);

    @Override
    void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt);

    @Override
    void writeWithRow(ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey);

    @Override
    @Nullable InternalView view();

    @Override
    long keysRead();

    @Override
    void waitOnBehalfOf(Transaction parent);

    @Override
    void dependOn(Timestamp commit);

    /// Inside [#runRestartable]: whether the run has met a newer row. It then goes on only to lock rows for the next run, and
    /// [#endStatement] throws NEWER_ROW.
    boolean isRunStale();

    /// Tells how to check the plan of the statement that has begun. Inside [#runRestartable] or a [#view], each further
    /// snapshot of the statement must pass the check, which reads at that snapshot.
    void setPlanCheck(BooleanSupplier isValid);

    /// Lets a READ COMMITTED statement that has begun take the last timestamp that this node has seen as its snapshot, which spares
    /// a call to the oracle.
    ///
    /// @param isFresh whether that timestamp was drawn after the client sent the statement. Otherwise the statement must lock all that
    ///     it reads, which finds the commits that the snapshot lacks. A later run, and a function that runs statements, then draw one
    default void acceptRecentSnapshot(boolean isFresh) {}

    /// Marks the writes before a statement begins. The result acts as [#restartStatement], any number of times, but never
    /// undoes a write from before the mark, whether or not the statement has begun.
    Runnable restartPoint();

    /// As [#tryGetAll], by position: the value of each key, or null.
    @Nullable List<@Nullable ByteSlice> tryGetEach(List<ByteSlice> keys, long bytesMax);

    /// A [#scan] of each range. The first `frontRows` rows of all are fetched together, unless they exceed
    /// [#SCAN_EACH_BYTES_MAX].
    ///
    /// @param ranges in ascending order, without overlaps
    List<RowCursor> scanAll(
            List<KeyRange> ranges, boolean reverse, int expectedRows, int frontRows);

    /// A reverse [#scan] of each range. The last `rows` rows of all are fetched in parallel, as far as they fit into
    /// [#SCAN_EACH_BYTES_MAX]. This takes a request for each range, and suits long ones.
    List<RowCursor> scanAllBackward(List<KeyRange> ranges, int rows);

    ConstraintAccess constraints();

    /// Throws the error of the first key that the running statement has inserted and that its snapshot shows. Takes no lock.
    void checkInserts();

    /// Fails with 40001 if a row lock was lost with its leader and another transaction has used the row, which otherwise
    /// shows at the commit. It sends every locked key to its region. An optimistic transaction without writes fails if
    /// a row that it locked has changed, which its commit does not check.
    void checkLocks();

    /// Lifts the [AgeLimit] for work whose duration grows with a table, unless the transaction has already expired.
    ///
    /// @return restores the limit, which then counts from zero
    Runnable suspendAgeLimit();

    /// Whether it has exceeded the [AgeLimit]. May be asked after its end.
    boolean hasExpired();

    /// Whether the running statement's snapshot, a lock or a write may rest on a commit after the start. Draws no timestamp.
    boolean hasReadPastStart();

    /// Passes the values of all earlier and later writes through a function when they are read or committed.
    ///
    /// @param mapping takes a key and its value, and keeps the value's length. It may be given its own result
    void mapWrittenValues(BinaryOperator<ByteSlice> mapping);

    // Statements that a routine runs inside the running one.

    /// Puts the running statement aside: its snapshot, its place in the write log and the locks that it has yet to take.
    ///
    /// @return resumes it
    Runnable suspendStatement(Nesting nesting);

    /// For a statement that is done reading its input, or has ended.
    void showNestedWrites();

    /// Whether the key was last written by a statement inside the running one.
    boolean isWrittenByNested(ByteSlice key);

    /// For [#keepSavepoints].
    int savepointCount();

    /// Forgets the later savepoints, and keeps what was done since.
    void keepSavepoints(int count);

    /// How the nested statements relate to the suspended one.
    enum Nesting {
        /// They begin no statement: they read its snapshot, without its writes, and write nothing.
        SAME_VIEW,
        /// They are statements like any other.
        OWN_VIEWS,
        /// As `OWN_VIEWS`, and it does not see their writes until it writes itself or [#showNestedWrites] is called.
        OWN_VIEWS_HIDDEN
    }

    /// A [View] that cannot ignore the lock mode.
    interface InternalView extends View {
        @Override
        @Nullable LatestRow lock(ByteSlice key, RowLock mode, WaitPolicy wait);

        /// Inside [#read]: moves the view to a later snapshot if [#lock] has found a row gone, which may exist under another
        /// key now. Returns whether it did.
        boolean renewIfRowsAreGone();

        /// Whether a row of the view may be one of its first snapshot, under this key or another.
        boolean isCandidate(ByteSlice key);
    }
}
