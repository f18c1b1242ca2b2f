package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.WaitPolicy;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Adapts a program's own [Transaction], which has only the released methods.
///
/// Constraints are checked at the statement's snapshot, under ordinary row locks. Duplicates and lost locks show at the end
/// of the statement or at the commit. Nested statements and exclusion constraints are refused.
public class AdaptedTransaction extends ForwardingTransaction<Transaction>
        implements ConstraintAccess, UpsertLocks {
    protected AdaptedTransaction(Transaction transaction) {
        super(transaction);
    }

    @Override
    public void waitOnBehalfOf(Transaction parent) {
        transaction.waitOnBehalfOf(
                parent instanceof AdaptedTransaction adapted ? adapted.transaction : parent);
    }

    @Override
    public @Nullable InternalView view() {
        View view = transaction.view();
        return view == null ? null : new AdaptedView(view);
    }

    /// The released interface cannot check a plan after the statement's first snapshot.
    @Override
    public void setPlanCheck(BooleanSupplier isValid) {}

    @Override
    public Runnable restartPoint() {
        if (hasWrites()) {
            beginStatement();
        }
        return this::restartStatement;
    }

    @Override
    public boolean isRunStale() {
        return false;
    }

    @Override
    public void checkInserts() {}

    @Override
    public @Nullable List<@Nullable ByteSlice> tryGetEach(List<ByteSlice> keys, long bytesMax) {
        Map<ByteSlice, ByteSlice> values = tryGetAll(keys, bytesMax);
        return values == null ? null : keys.stream().<@Nullable ByteSlice>map(values::get).toList();
    }

    @Override
    public List<RowCursor> scanAll(
            List<KeyRange> ranges, boolean reverse, int expectedRows, int frontRows) {
        return ranges.stream().map(range -> scan(range, reverse, expectedRows)).toList();
    }

    @Override
    public List<RowCursor> scanAllBackward(List<KeyRange> ranges, int rows) {
        return scanAll(ranges, true, rows, rows);
    }

    @Override
    public void checkLocks() {}

    @Override
    public boolean hasReadPastStart() {
        return readTimestamp().isAfter(start());
    }

    /// The released interface cannot list the writes, so they keep their values.
    @Override
    public void mapWrittenValues(BinaryOperator<ByteSlice> mapping) {}

    @Override
    public boolean hasExpired() {
        return false;
    }

    @Override
    public Runnable suspendAgeLimit() {
        return () -> {};
    }

    // Nested statements.

    @Override
    public Runnable suspendStatement(Nesting nesting) {
        throw unsupported("statements inside functions and triggers");
    }

    @Override
    public void showNestedWrites() {}

    @Override
    public boolean isWrittenByNested(ByteSlice key) {
        return false;
    }

    /// Savepoints stay until the transaction ends, so they need no count.
    @Override
    public int savepointCount() {
        return 0;
    }

    @Override
    public void keepSavepoints(int count) {}

    // Constraints.

    @Override
    public ConstraintAccess constraints() {
        return this;
    }

    @Override
    public <T extends @Nullable Object> T atLatest(Supplier<T> check) {
        throw unsupported("exclusion constraints");
    }

    @Override
    public void guard(List<ByteSlice> keys, RowLock mode) {
        throw unsupported("exclusion constraints");
    }

    @Override
    public void requireVisible(ByteSlice key) {
        throw unsupported("exclusion constraints");
    }

    @Override
    public @Nullable ByteSlice getNewest(ByteSlice key) {
        return get(key);
    }

    @Override
    public @Nullable ByteSlice getCommitted(ByteSlice key, Timestamp snapshot) {
        throw new QuorateException(
                ErrorCode.FEATURE_NOT_SUPPORTED,
                "this transaction cannot read an earlier version of a row");
    }

    @Override
    public void requireUnchanged(ByteSlice key) {}

    /// The work may wait after all, which only delays an error.
    @Override
    public boolean withoutWaiting(Runnable work) {
        work.run();
        return true;
    }

    @Override
    public void awaitWriters(List<ByteSlice> keys) {}

    @Override
    public void beginBlindInserts() {}

    @Override
    public void runCheck(Runnable check) {
        check.run();
    }

    @Override
    public UpsertLocks upsertLocks(boolean updates) {
        return this;
    }

    @Override
    public Outcome decide(boolean isOneRow, Runnable lookup) {
        lookup.run();
        return Outcome.DECIDED;
    }

    @Override
    public void lockAbsent(List<ByteSlice> keys) {
        if (!keys.isEmpty()) {
            lock(keys, RowLock.NO_KEY_UPDATE, WaitPolicy.WAIT);
        }
    }

    private QuorateException unsupported(String feature) {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        feature + " are not supported by " + transaction.getClass().getName())
                .withHint("Let the TransactionManager return Quorate's transactions unwrapped.");
    }

    /// A view that keeps its first snapshot.
    private record AdaptedView(View view) implements InternalView {
        @Override
        public void read(Runnable action) {
            view.read(action);
        }

        @Override
        public @Nullable LatestRow lock(ByteSlice key, RowLock mode, WaitPolicy wait) {
            return view.lock(key, mode, wait);
        }

        @Override
        public @Nullable LatestRow lock(ByteSlice key, WaitPolicy wait) {
            return view.lock(key, wait);
        }

        @Override
        public boolean renewIfRowsAreGone() {
            return false;
        }

        @Override
        public boolean isCandidate(ByteSlice key) {
            return true;
        }
    }
}
