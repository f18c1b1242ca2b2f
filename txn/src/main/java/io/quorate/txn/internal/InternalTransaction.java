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
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The [Transaction] that Quorate's own classes implement. The released interface has default methods so that older
/// implementations still compile, and most of them ignore an argument or do nothing. Here they are abstract, so the
/// compiler reports an omission.
///
/// Three defaults remain, because they lose nothing: `scanEach` and `scanFronts` call `scan`, and one `commit` calls the other.
public interface InternalTransaction extends Transaction, NestingTransaction {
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
    @Nullable View view();

    @Override
    long keysRead();

    @Override
    void waitOnBehalfOf(Transaction parent);

    @Override
    void dependOn(Timestamp commit);

    /// Tells how to check the plan of the statement that has begun. Inside [#runRestartable] or a [#view], each further
    /// snapshot of the statement must pass the check, which reads at that snapshot.
    void setPlanCheck(BooleanSupplier isValid);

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
