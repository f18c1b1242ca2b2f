package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.OldTransaction;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.internal.Transaction.Program;
import io.quorate.txn.internal.Transaction.ProgramCursor;
import io.quorate.txn.internal.Transaction.RowCursor;
import io.quorate.txn.internal.Transaction.View;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The released [OldTransaction], for programs. It passes each call to the transaction or to its running statement.
final class ReleasedTransaction implements Transaction.Wrapper {
    private final PercolatorTransaction transaction;

    ReleasedTransaction(PercolatorTransaction transaction) {
        this.transaction = transaction;
    }

    @Override
    public Transaction unwrap() {
        return transaction;
    }

    // Calls that have another form inside.

    @Override
    public void endStatement() {
        transaction.statement().checkWrites();
    }

    @Override
    public boolean prefetchNewest(ByteSlice key) {
        return transaction.statement().chooseNewest(key, null);
    }

    @Override
    public Map<ByteSlice, ByteSlice> getAll(List<ByteSlice> keys) {
        return transaction.statement().get(keys);
    }

    @Override
    public @Nullable Map<ByteSlice, ByteSlice> tryGetAll(List<ByteSlice> keys, long bytesMax) {
        List<@Nullable ByteSlice> values = transaction.statement().get(keys, bytesMax);
        return values == null ? null : StatementAccess.byKey(keys, values);
    }

    @Override
    public List<@Nullable List<KeyValue>> scanEach(List<KeyRange> ranges, int rowsMax) {
        List<List<KeyValue>> found =
                transaction.statement().scan(ranges, rowsMax, Transaction.SCAN_EACH_BYTES_MAX);
        return found == null
                ? Collections.nCopies(ranges.size(), null)
                : found.stream()
                        .<@Nullable List<KeyValue>>map(rows -> rows.size() < rowsMax ? rows : null)
                        .toList();
    }

    @Override
    public List<List<KeyValue>> scanFronts(List<KeyRange> ranges, int rows) {
        return Check.present(
                transaction.statement().scan(ranges, rows, Long.MAX_VALUE), "there is no limit");
    }

    @Override
    public List<@Nullable List<KeyValue>> prefetchEach(List<KeyRange> ranges, int rowsMax) {
        return transaction.statement().prefetch(ranges, rowsMax);
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> keys, WaitPolicy wait) {
        List<LockedRow> rows = lock(keys, RowLock.UPDATE, wait);
        transaction.parts().locks().keep();
        return rows;
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key) {
        return lockNewest(key, RowLock.UPDATE);
    }

    /// A parent without locks is in no cycle, and its snapshot must not be drawn early.
    @Override
    public void waitOnBehalfOf(OldTransaction parent) {
        transaction.parts().locks().waitAs(parent.hasTouched(KeyRange.ALL) ? parent.start() : null);
    }

    // Calls of the running statement.

    @Override
    public <T> T beforeStatement(Supplier<T> read) {
        return transaction.statement().beforeStatement(read);
    }

    @Override
    public View view() {
        return transaction.statement().view();
    }

    @Override
    public Timestamp readTimestamp() {
        return transaction.statement().readTimestamp();
    }

    @Override
    public void runRestartable(int attempt, Runnable statement) {
        transaction.statement().runRestartable(attempt, statement);
    }

    @Override
    public @Nullable ByteSlice get(ByteSlice key) {
        return transaction.statement().get(key);
    }

    @Override
    public RowCursor scan(KeyRange range, boolean reverse, int expectedRows) {
        return transaction.statement().scan(range, reverse, expectedRows);
    }

    @Override
    public @Nullable ProgramCursor run(List<KeyRange> ranges, Program program) {
        return transaction.statement().run(ranges, program);
    }

    @Override
    public @Nullable List<KeyValue> prefetch(List<ByteSlice> keys) {
        return transaction.statement().prefetch(keys);
    }

    @Override
    public void dropPrefetched() {
        transaction.statement().dropPrefetched();
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        return transaction.statement().lock(keys, mode, wait);
    }

    @Override
    public BitSet lockInOrder(List<ByteSlice> keys, RowLock mode) {
        return transaction.statement().lockInOrder(keys, mode);
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode) {
        return transaction.statement().lockNewest(key, mode);
    }

    @Override
    public void changesKeyOf(ByteSlice key) {
        transaction.statement().changesKeyOf(key);
    }

    @Override
    public boolean mayLeaveOut(ByteSlice key, RowLock mode) {
        return false;
    }

    @Override
    public void put(ByteSlice key, ByteSlice value) {
        transaction.statement().put(key, value);
    }

    @Override
    public void insert(ByteSlice key, ByteSlice value, DuplicateError duplicate) {
        transaction.statement().insert(key, value, duplicate);
    }

    @Override
    public void delete(ByteSlice key) {
        transaction.statement().delete(key);
    }

    @Override
    public void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt) {
        transaction.statement().overwrite(key, value, readAt);
    }

    @Override
    public void writeWithRow(ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey) {
        transaction.statement().writeWithRow(key, value, rowKey);
    }

    // Calls of the transaction.

    @Override
    public void beginStatement() {
        transaction.beginStatement();
    }

    @Override
    public Timestamp start() {
        return transaction.start();
    }

    @Override
    public @Nullable Timestamp startedAt() {
        return transaction.startedAt();
    }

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
}
