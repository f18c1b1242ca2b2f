package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Transaction;
import io.quorate.txn.api.Transaction.LockedRow;
import io.quorate.txn.api.Transaction.Program;
import io.quorate.txn.api.Transaction.ProgramCursor;
import io.quorate.txn.api.Transaction.RowCursor;
import io.quorate.txn.api.WaitPolicy;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The base of wrappers: forwards the methods of the released interface, except [#view].
public abstract class ForwardingTransaction<D extends Transaction> implements InternalTransaction {
    protected final D transaction;

    protected ForwardingTransaction(D transaction) {
        this.transaction = transaction;
    }

    @Override
    public abstract @Nullable InternalView view();

    @Override
    public Timestamp start() {
        return transaction.start();
    }

    @Override
    public @Nullable Timestamp startedAt() {
        return transaction.startedAt();
    }

    @Override
    public Timestamp readTimestamp() {
        return transaction.readTimestamp();
    }

    @Override
    public void beginStatement() {
        transaction.beginStatement();
    }

    @Override
    public void restartStatement() {
        transaction.restartStatement();
    }

    @Override
    public void runRestartable(int attempt, Runnable statement) {
        transaction.runRestartable(attempt, statement);
    }

    @Override
    public boolean mayLeaveOut(ByteSlice key, RowLock mode) {
        return transaction.mayLeaveOut(key, mode);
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
    public @Nullable ByteSlice get(ByteSlice key) {
        return transaction.get(key);
    }

    @Override
    public boolean prefetchNewest(ByteSlice key) {
        return transaction.prefetchNewest(key);
    }

    @Override
    public Map<ByteSlice, ByteSlice> getAll(List<ByteSlice> keys) {
        return transaction.getAll(keys);
    }

    @Override
    public @Nullable Map<ByteSlice, ByteSlice> tryGetAll(List<ByteSlice> keys, long bytesMax) {
        return transaction.tryGetAll(keys, bytesMax);
    }

    @Override
    public List<@Nullable List<KeyValue>> scanEach(List<KeyRange> ranges, int rowsMax) {
        return transaction.scanEach(ranges, rowsMax);
    }

    @Override
    public List<List<KeyValue>> scanFronts(List<KeyRange> ranges, int rows) {
        return transaction.scanFronts(ranges, rows);
    }

    @Override
    public @Nullable List<KeyValue> prefetch(List<ByteSlice> keys) {
        return transaction.prefetch(keys);
    }

    @Override
    public List<@Nullable List<KeyValue>> prefetchEach(List<KeyRange> ranges, int rowsMax) {
        return transaction.prefetchEach(ranges, rowsMax);
    }

    @Override
    public void dropPrefetched() {
        transaction.dropPrefetched();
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
    public List<LockedRow> lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        return transaction.lock(keys, mode, wait);
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> keys, WaitPolicy wait) {
        return transaction.lock(keys, wait);
    }

    @Override
    public BitSet lockInOrder(List<ByteSlice> keys, RowLock mode) {
        return transaction.lockInOrder(keys, mode);
    }

    @Override
    public boolean isOptimistic() {
        return transaction.isOptimistic();
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode) {
        return transaction.lockNewest(key, mode);
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key) {
        return transaction.lockNewest(key);
    }

    @Override
    public void changesKeyOf(ByteSlice key) {
        transaction.changesKeyOf(key);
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
    public void endStatement() {
        transaction.endStatement();
    }

    @Override
    public <T> T beforeStatement(Supplier<T> read) {
        return transaction.beforeStatement(read);
    }

    @Override
    public long keysRead() {
        return transaction.keysRead();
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
    public void waitOnBehalfOf(Transaction parent) {
        transaction.waitOnBehalfOf(parent);
    }

    @Override
    public boolean hasWrites() {
        return transaction.hasWrites();
    }

    @Override
    public void dependOn(Timestamp commit) {
        transaction.dependOn(commit);
    }

    @Override
    public long requestBytes() {
        return transaction.requestBytes();
    }

    @Override
    public boolean hasTouched(KeyRange range) {
        return transaction.hasTouched(range);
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
