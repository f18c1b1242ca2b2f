package io.quorate.sql.exec.runtime;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.ConstraintAccess;
import io.quorate.txn.internal.ScanOptions;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.internal.Transaction.Program;
import io.quorate.txn.internal.Transaction.ProgramCursor;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The reads and writes of a statement that changes rows in several places. All of its parts read the rows as they were
/// before it. Its writes take effect at once, so volatile functions and triggers see them.
final class SeveralChanges implements StatementAccess {
    /// What remembering a key takes besides the key.
    private static final long KEY_BYTES = 64;

    private final StatementAccess statement;

    // Looked up by key only.
    private final Set<ByteSlice> written = new HashSet<>();

    private boolean isFinished;
    private long pinnedBytes;

    SeveralChanges(StatementAccess statement) {
        this.statement = statement;
    }

    StatementAccess underlying() {
        return statement;
    }

    boolean isWritten(ByteSlice key) {
        return written.contains(key);
    }

    /// All parts are done. The checks and actions of foreign keys see what they wrote.
    void finish() {
        written.clear();
        StatementMemory.unpin(pinnedBytes);
        pinnedBytes = 0;
        isFinished = true;
        showNestedWrites();
    }

    private void note(ByteSlice key) {
        if (!isFinished && written.add(key)) {
            StatementMemory.pin(KEY_BYTES + key.length());
            pinnedBytes += KEY_BYTES + key.length();
        }
    }

    /// A scan keeps the view with which it began.
    private <T extends @Nullable Object> T read(Supplier<T> read) {
        return isFinished ? read.get() : statement.beforeStatement(read);
    }

    private <T extends @Nullable Object> T locking(List<ByteSlice> keys, Supplier<T> lock) {
        if (keys.stream().anyMatch(written::contains)) {
            // Once an inserted key is locked, its duplicate would not be looked for.
            statement.checkWrites();
        }
        return read(lock);
    }

    @Override
    public void put(ByteSlice key, ByteSlice value) {
        note(key);
        statement.put(key, value);
    }

    @Override
    public void insert(ByteSlice key, ByteSlice value, DuplicateError duplicate) {
        note(key);
        statement.insert(key, value, duplicate);
    }

    @Override
    public void delete(ByteSlice key) {
        note(key);
        statement.delete(key);
    }

    @Override
    public void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt) {
        note(key);
        statement.overwrite(key, value, readAt);
    }

    @Override
    public void writeWithRow(ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey) {
        note(key);
        statement.writeWithRow(key, value, rowKey);
    }

    @Override
    public void addWithRow(ByteSlice key, ByteSlice value, ByteSlice rowKey) {
        note(key);
        statement.addWithRow(key, value, rowKey);
    }

    @Override
    public boolean validatesReads() {
        return statement.validatesReads();
    }

    @Override
    public boolean rechecksRows() {
        return statement.rechecksRows();
    }

    @Override
    public List<RowState> lockLatest(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        return locking(keys, () -> statement.lockLatest(keys, mode, wait));
    }

    @Override
    public <T extends @Nullable Object> T atLockedVersion(
            @Nullable ByteSlice rowKey, Supplier<T> work) {
        return statement.atLockedVersion(rowKey, work);
    }

    @Override
    public void endRechecks() {
        statement.endRechecks();
    }

    @Override
    public void noteLeaving(ByteSlice oldKey) {
        statement.noteLeaving(oldKey);
    }

    @Override
    public void noteMove(ByteSlice oldKey, ByteSlice newKey) {
        statement.noteMove(oldKey, newKey);
    }

    @Override
    public @Nullable ByteSlice get(ByteSlice key) {
        return read(() -> statement.get(key));
    }

    @Override
    public @Nullable List<@Nullable ByteSlice> get(List<ByteSlice> keys, long bytesMax) {
        return read(() -> statement.get(keys, bytesMax));
    }

    @Override
    public List<RowCursor> scan(List<KeyRange> ranges, ScanOptions options) {
        return read(() -> statement.scan(ranges, options));
    }

    @Override
    public @Nullable List<List<KeyValue>> scan(List<KeyRange> ranges, int rowsMax, long bytesMax) {
        return read(() -> statement.scan(ranges, rowsMax, bytesMax));
    }

    @Override
    public RowCursor scan(KeyRange range, boolean reverse, int expectedRows) {
        return read(() -> statement.scan(range, reverse, expectedRows));
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        return locking(keys, () -> statement.lock(keys, mode, wait));
    }

    @Override
    public BitSet lockInOrder(List<ByteSlice> keys, RowLock mode) {
        return locking(keys, () -> statement.lockInOrder(keys, mode));
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode) {
        return locking(List.of(key), () -> statement.lockNewest(key, mode));
    }

    // The rest is forwarded.

    @Override
    public void scanWithAttached(KeyRange range, BiConsumer<ByteSlice, ByteSlice> action) {
        statement.scanWithAttached(range, action);
    }

    @Override
    public List<@Nullable ByteSlice> getAttached(List<ByteSlice> keys) {
        return statement.getAttached(keys);
    }

    @Override
    public Transaction transaction() {
        return statement.transaction();
    }

    @Override
    public Timestamp readTimestamp() {
        return statement.readTimestamp();
    }

    @Override
    public @Nullable ProgramCursor run(List<KeyRange> ranges, Program program) {
        return statement.run(ranges, program);
    }

    @Override
    public @Nullable List<KeyValue> prefetch(List<ByteSlice> keys) {
        return statement.prefetch(keys);
    }

    @Override
    public List<@Nullable List<KeyValue>> prefetch(List<KeyRange> ranges, int rowsMax) {
        return statement.prefetch(ranges, rowsMax);
    }

    @Override
    public void dropPrefetched() {
        statement.dropPrefetched();
    }

    @Override
    public <T extends @Nullable Object> T beforeStatement(Supplier<T> read) {
        return statement.beforeStatement(read);
    }

    @Override
    public void showNestedWrites() {
        statement.showNestedWrites();
    }

    @Override
    public boolean isWrittenByNested(ByteSlice key) {
        return statement.isWrittenByNested(key);
    }

    @Override
    public void changesKeyOf(ByteSlice key) {
        statement.changesKeyOf(key);
    }

    @Override
    public boolean isRunStale() {
        return statement.isRunStale();
    }

    @Override
    public ConstraintAccess constraints() {
        return statement.constraints();
    }

    @Override
    public void checkWrites() {
        statement.checkWrites();
    }
}
