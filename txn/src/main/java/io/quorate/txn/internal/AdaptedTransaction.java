package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.OldTransaction;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction.LatestRow;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.internal.Transaction.Nesting;
import io.quorate.txn.internal.Transaction.Program;
import io.quorate.txn.internal.Transaction.ProgramCursor;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Adapts a program's own [OldTransaction], which has only the released methods. That keeps the state of its running statement
/// itself, so this object is also the handle of each statement.
///
/// Constraints are checked at the statement's snapshot, under ordinary row locks. Duplicates and lost locks show at the end
/// of the statement or at the commit. Nested statements and exclusion constraints are refused.
public class AdaptedTransaction
        implements Transaction, TxnStatement, ConstraintAccess, UpsertLocks {
    private final OldTransaction transaction;

    protected AdaptedTransaction(OldTransaction transaction) {
        this.transaction = transaction;
    }

    @Override
    public Transaction transaction() {
        return this;
    }

    @Override
    public TxnStatement statement() {
        return this;
    }

    @Override
    public TxnStatement beginStatement() {
        transaction.beginStatement();
        return this;
    }

    @Override
    public void checkWrites() {
        transaction.endStatement();
    }

    @Override
    public void acceptRecentSnapshot(boolean isFresh) {}

    @Override
    public boolean chooseNewest(ByteSlice key, @Nullable RowLock lock) {
        return lock == null && transaction.prefetchNewest(key);
    }

    @Override
    public <T extends @Nullable Object> T beforeStatement(Supplier<T> read) {
        return transaction.beforeStatement(() -> Collections.singletonList(read.get())).getFirst();
    }

    @Override
    public @Nullable InternalView view() {
        Transaction.View view = transaction.view();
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
    public @Nullable List<@Nullable ByteSlice> get(List<ByteSlice> keys, long bytesMax) {
        Map<ByteSlice, ByteSlice> values = transaction.tryGetAll(keys, bytesMax);
        return values == null ? null : keys.stream().<@Nullable ByteSlice>map(values::get).toList();
    }

    @Override
    public @Nullable List<List<KeyValue>> scan(List<KeyRange> ranges, int rowsMax, long bytesMax) {
        return RowCursors.takeEach(
                scan(ranges, ScanOptions.first(rowsMax, false)), rowsMax, bytesMax);
    }

    @Override
    public List<RowCursor> scan(List<KeyRange> ranges, ScanOptions options) {
        return ranges.stream()
                .map(range -> scan(range, options.reverse(), options.expectedRows()))
                .toList();
    }

    @Override
    public List<@Nullable List<KeyValue>> prefetch(List<KeyRange> ranges, int rowsMax) {
        return transaction.prefetchEach(ranges, rowsMax);
    }

    @Override
    public void releaseLeftoverLocks() {}

    @Override
    public void checkLocks() {}

    /// The released interface always draws its start.
    @Override
    public void acceptSpareStart() {}

    @Override
    public boolean hasSpareStart() {
        return false;
    }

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
    public Runnable nest(Nesting nesting) {
        throw unsupported("statements inside functions and triggers");
    }

    @Override
    public void showNestedWrites() {}

    @Override
    public boolean isWrittenByNested(ByteSlice key) {
        return false;
    }

    @Override
    public Runnable rollbackPoint() {
        int savepoint = savepoint();
        return () -> rollbackTo(savepoint);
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
        return check.get();
    }

    /// Only a nested statement can make this necessary, and those are refused.
    @Override
    public void renewSnapshot() {}

    /// The released interface cannot look past its snapshot.
    @Override
    public boolean keepsSnapshot() {
        return false;
    }

    @Override
    public void noteDuplicate(ByteSlice entry) {
        get(entry);
    }

    @Override
    public void guard(List<ByteSlice> keys, RowLock mode) {
        throw unsupported("exclusion constraints");
    }

    @Override
    public void requireVisible(ByteSlice key) {}

    @Override
    public @Nullable Supplier<@Nullable ByteSlice> followWrites() {
        return null;
    }

    @Override
    public @Nullable ByteSlice getNewest(ByteSlice key) {
        return get(key);
    }

    @Override
    public @Nullable ByteSlice getUnvalidated(ByteSlice key) {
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
    public boolean lockOrRenew(Runnable work) {
        work.run();
        return true;
    }

    @Override
    public void runCheck(Runnable check) {
        check.run();
    }

    @Override
    public UpsertLocks upsertLocks(boolean updates, boolean rechecks) {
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

    // The rest is forwarded.

    @Override
    public Timestamp readTimestamp() {
        return transaction.readTimestamp();
    }

    @Override
    public void runRestartable(int attempt, Runnable statement) {
        transaction.runRestartable(attempt, statement);
    }

    @Override
    public @Nullable ByteSlice get(ByteSlice key) {
        return transaction.get(key);
    }

    @Override
    public RowCursor scan(KeyRange range, boolean reverse, int expectedRows) {
        return transaction.scan(range, reverse, expectedRows);
    }

    @Override
    public @Nullable ProgramCursor run(List<KeyRange> ranges, Program program) {
        return transaction.run(ranges, program);
    }

    @Override
    public @Nullable List<KeyValue> prefetch(List<ByteSlice> keys) {
        return transaction.prefetch(keys);
    }

    @Override
    public void dropPrefetched() {
        transaction.dropPrefetched();
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        return transaction.lock(keys, mode, wait);
    }

    @Override
    public BitSet lockInOrder(List<ByteSlice> keys, RowLock mode) {
        return transaction.lockInOrder(keys, mode);
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode) {
        return transaction.lockNewest(key, mode);
    }

    @Override
    public void changesKeyOf(ByteSlice key) {
        transaction.changesKeyOf(key);
    }

    /// The released interface does not tell the isolation level.
    @Override
    public boolean validatesReads() {
        return true;
    }

    /// The released interface cannot lock a version after the snapshot.
    @Override
    public boolean rechecksRows() {
        return false;
    }

    @Override
    public List<RowState> lockLatest(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        throw Check.unreachable("no run rechecks rows");
    }

    @Override
    public <T extends @Nullable Object> T atLockedVersion(
            @Nullable ByteSlice rowKey, Supplier<T> work) {
        return work.get();
    }

    @Override
    public void endRechecks() {}

    @Override
    public void noteLeaving(ByteSlice oldKey) {}

    @Override
    public void noteMove(ByteSlice oldKey, ByteSlice newKey) {}

    @Override
    public void put(ByteSlice key, ByteSlice value) {
        transaction.put(key, value);
    }

    @Override
    public void insert(ByteSlice key, ByteSlice value, DuplicateError duplicate) {
        transaction.insert(key, value, duplicate);
    }

    @Override
    public void delete(ByteSlice key) {
        transaction.delete(key);
    }

    @Override
    public void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt) {
        transaction.overwrite(key, value, readAt);
    }

    @Override
    public void writeWithRow(ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey) {
        transaction.writeWithRow(key, value, rowKey);
    }

    @Override
    public Timestamp start() {
        return transaction.start();
    }

    @Override
    public @Nullable Timestamp startedAt() {
        return transaction.startedAt();
    }

    /// The program's own transaction chooses its protocol.
    @Override
    public void forbidAsyncCommit() {}

    @Override
    public void dependOn(Timestamp commit) {
        transaction.dependOn(commit);
    }

    @Override
    public boolean isOptimistic() {
        return transaction.isOptimistic();
    }

    @Override
    public void setLockTimeout(long millis) {
        transaction.setLockTimeout(millis);
    }

    @Override
    public void setReadsCopies(boolean allowed) {
        // A program's own manager keeps no copies.
    }

    @Override
    public void redefineReferenceTable(long id, @Nullable ReferenceTable table) {
        // A program's own manager keeps no copies.
    }

    @Override
    public void setFollowerReads(boolean allowed) {
        transaction.setFollowerReads(allowed);
    }

    @Override
    public long keysRead() {
        return transaction.keysRead();
    }

    @Override
    public void countAsRead(KeyRange range) {
        transaction.countAsRead(range);
    }

    @Override
    public void reportDuplicatesBy(Function<ByteSlice, @Nullable DuplicateError> errors) {}

    @Override
    public void excludeFromValidation(KeyRange range) {
        transaction.excludeFromValidation(range);
    }

    @Override
    public boolean hasWrites() {
        return transaction.hasWrites();
    }

    @Override
    public boolean hasTouched(KeyRange range) {
        return transaction.hasTouched(range);
    }

    @Override
    public long requestBytes() {
        return transaction.requestBytes();
    }

    @Override
    public void restartStatement() {
        transaction.restartStatement();
    }

    @Override
    public int savepoint() {
        return transaction.savepoint();
    }

    @Override
    public void rollbackTo(int savepoint) {
        transaction.rollbackTo(savepoint);
    }

    @Override
    public Timestamp commit(Supplier<Timestamp> maxCommit) {
        return transaction.commit(maxCommit);
    }

    @Override
    public void rollback() {
        transaction.rollback();
    }

    private QuorateException unsupported(String feature) {
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        feature + " are not supported by " + transaction.getClass().getName())
                .withHint("Let the OldTransactionManager return Quorate's transactions unwrapped.");
    }

    /// A view that keeps its first snapshot.
    private record AdaptedView(Transaction.View view) implements InternalView {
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
        public @Nullable FollowedRow follow(
                ByteSlice key, RowLock mode, WaitPolicy wait, Predicate<ByteSlice> isReachable) {
            LatestRow row = view.lock(key, mode, wait);
            return row == null ? null : new FollowedRow(key, row.value(), row.changed());
        }
    }
}
