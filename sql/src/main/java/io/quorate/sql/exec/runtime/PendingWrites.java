package io.quorate.sql.exec.runtime;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.StatementMemory;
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
import io.quorate.txn.internal.InternalTransaction;
import io.quorate.txn.internal.NestingTransaction;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A transaction whose writes wait until [#write]: a statement may change rows in several places, and all
/// of its parts are to see the rows as they were before it.
final class PendingWrites implements InternalTransaction {
    /// What a waiting write takes besides its key and value.
    private static final long WRITE_BYTES = 160;

    private final Transaction transaction;
    private final List<Runnable> writes = new ArrayList<>();
    // Looked up by key only; null for what goes.
    private final Map<ByteSlice, @Nullable ByteSlice> values = new HashMap<>();
    private boolean written;
    private long pinnedBytes;

    PendingWrites(Transaction transaction) {
        this.transaction = transaction;
    }

    boolean isWritten(ByteSlice key) {
        return values.containsKey(key);
    }

    /// What will stand under a key that is written; null for nothing.
    @Nullable ByteSlice valueOf(ByteSlice key) {
        return values.get(key);
    }

    /// Writes what waited, in the order in which it came. What comes later, from foreign keys, does not
    /// wait.
    void write() {
        if (values.keySet().stream().anyMatch(this::isWrittenByNested)) {
            throw NestedChanges.alreadyModified("written");
        }
        writes.forEach(Runnable::run);
        writes.clear();
        values.clear();
        StatementMemory.unpin(pinnedBytes);
        pinnedBytes = 0;
        written = true;
    }

    private void later(ByteSlice key, @Nullable ByteSlice value, Runnable write) {
        if (written) {
            write.run();
        } else {
            long bytes = WRITE_BYTES + key.length() + (value == null ? 0 : value.length());
            StatementMemory.pin(bytes);
            pinnedBytes += bytes;
            values.put(key, value);
            writes.add(write);
        }
    }

    @Override
    public void put(ByteSlice key, ByteSlice value) {
        later(key, value, () -> transaction.put(key, value));
    }

    @Override
    public void insert(ByteSlice key, ByteSlice value, DuplicateError duplicate) {
        later(key, value, () -> transaction.insert(key, value, duplicate));
    }

    @Override
    public void delete(ByteSlice key) {
        later(key, null, () -> transaction.delete(key));
    }

    @Override
    public void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt) {
        later(key, value, () -> transaction.overwrite(key, value, readAt));
    }

    @Override
    public void writeWithRow(ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey) {
        later(key, value, () -> transaction.writeWithRow(key, value, rowKey));
    }

    /// Never: the statement has several parts, which must read one snapshot.
    @Override
    public boolean prefetchNewest(ByteSlice key) {
        return false;
    }

    /// Never: the rows of one part may depend on what another returns, so its condition is not fixed.
    @Override
    public boolean mayLeaveOut(ByteSlice key, RowLock mode) {
        return false;
    }

    /// None: a view of the transaction would lack the writes that still wait.
    @Override
    public @Nullable View view() {
        return null;
    }

    // The rest is forwarded. Reads do not see the writes that wait.

    @Override
    public Runnable suspendStatement(Nesting nesting) {
        return ((NestingTransaction) transaction).suspendStatement(nesting);
    }

    @Override
    public void showNestedWrites() {
        NestingTransaction.showNestedWrites(transaction);
    }

    @Override
    public boolean isWrittenByNested(ByteSlice key) {
        return NestingTransaction.isWrittenByNested(transaction, key);
    }

    @Override
    public int savepointCount() {
        return ((NestingTransaction) transaction).savepointCount();
    }

    @Override
    public void keepSavepoints(int count) {
        ((NestingTransaction) transaction).keepSavepoints(count);
    }

    @Override
    public @Nullable Timestamp startedAt() {
        return transaction.startedAt();
    }

    @Override
    public void runRestartable(int attempt, Runnable statement) {
        transaction.runRestartable(attempt, statement);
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
    public void excludeFromValidation(KeyRange range) {
        transaction.excludeFromValidation(range);
    }

    @Override
    public void waitOnBehalfOf(Transaction parent) {
        transaction.waitOnBehalfOf(parent);
    }

    @Override
    public void dependOn(Timestamp commit) {
        transaction.dependOn(commit);
    }

    @Override
    public Timestamp start() {
        return transaction.start();
    }

    @Override
    public Timestamp readTimestamp() {
        return transaction.readTimestamp();
    }

    @Override
    public <T> T beforeStatement(Supplier<T> read) {
        return transaction.beforeStatement(read);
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
    public @Nullable ByteSlice get(ByteSlice key) {
        return transaction.get(key);
    }

    @Override
    public Map<ByteSlice, ByteSlice> getAll(List<ByteSlice> wanted) {
        return transaction.getAll(wanted);
    }

    @Override
    public @Nullable Map<ByteSlice, ByteSlice> tryGetAll(List<ByteSlice> wanted, long bytesMax) {
        return transaction.tryGetAll(wanted, bytesMax);
    }

    @Override
    public List<@Nullable List<KeyValue>> scanEach(List<KeyRange> ranges, int rowsMax) {
        return transaction.scanEach(ranges, rowsMax);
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
    public List<LockedRow> lock(List<ByteSlice> wanted, WaitPolicy wait) {
        return transaction.lock(wanted, wait);
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> wanted, RowLock mode, WaitPolicy wait) {
        return transaction.lock(wanted, mode, wait);
    }

    @Override
    public BitSet lockInOrder(List<ByteSlice> wanted, RowLock mode) {
        return transaction.lockInOrder(wanted, mode);
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode) {
        return transaction.lockNewest(key, mode);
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
    public boolean isOptimistic() {
        return transaction.isOptimistic();
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key) {
        return transaction.lockNewest(key);
    }

    @Override
    public void endStatement() {
        transaction.endStatement();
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
    public boolean hasWrites() {
        return !writes.isEmpty() || transaction.hasWrites();
    }

    @Override
    public long keysRead() {
        return transaction.keysRead();
    }

    @Override
    public long requestBytes() {
        return transaction.requestBytes();
    }

    @Override
    public boolean hasTouched(KeyRange range) {
        return values.keySet().stream().anyMatch(range::contains) || transaction.hasTouched(range);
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
