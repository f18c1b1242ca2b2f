package io.quorate.sql.exec.runtime;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.Transaction.LockedRow;
import io.quorate.txn.api.Transaction.RowCursor;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.ConstraintAccess;
import io.quorate.txn.internal.ForwardingTransaction;
import io.quorate.txn.internal.InternalTransaction;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The transaction as a statement sees it that changes rows in several places. All of its parts read the rows as they were
/// before it. Its writes take effect at once, so volatile functions and triggers see them.
final class SeveralChanges extends ForwardingTransaction<InternalTransaction> {
    /// What remembering a key takes besides the key.
    private static final long KEY_BYTES = 64;

    // Looked up by key only.
    private final Set<ByteSlice> written = new HashSet<>();

    private boolean isFinished;
    private long pinnedBytes;

    SeveralChanges(InternalTransaction transaction) {
        super(transaction);
    }

    InternalTransaction underlying() {
        return transaction;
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
    private <T> T read(Supplier<T> read) {
        return isFinished ? read.get() : transaction.beforeStatement(read);
    }

    private <T> @Nullable T readOrNull(Supplier<@Nullable T> read) {
        return read(() -> Optional.ofNullable(read.get())).orElse(null);
    }

    private <T> T locking(List<ByteSlice> keys, Supplier<T> lock) {
        if (keys.stream().anyMatch(written::contains)) {
            // Once an inserted key is locked, its duplicate would not be looked for.
            transaction.endStatement();
        }
        return read(lock);
    }

    @Override
    public void put(ByteSlice key, ByteSlice value) {
        note(key);
        transaction.put(key, value);
    }

    @Override
    public void insert(ByteSlice key, ByteSlice value, DuplicateError duplicate) {
        note(key);
        transaction.insert(key, value, duplicate);
    }

    @Override
    public void delete(ByteSlice key) {
        note(key);
        transaction.delete(key);
    }

    @Override
    public void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt) {
        note(key);
        transaction.overwrite(key, value, readAt);
    }

    @Override
    public void writeWithRow(ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey) {
        note(key);
        transaction.writeWithRow(key, value, rowKey);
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

    /// None: a view of the transaction would show the writes of other parts.
    @Override
    public @Nullable InternalView view() {
        return null;
    }

    // The rest is forwarded.

    @Override
    public Runnable restartPoint() {
        return transaction.restartPoint();
    }

    @Override
    public ConstraintAccess constraints() {
        return transaction.constraints();
    }

    @Override
    public boolean isRunStale() {
        return transaction.isRunStale();
    }

    @Override
    public void checkInserts() {
        transaction.checkInserts();
    }

    @Override
    public boolean hasReadPastStart() {
        return transaction.hasReadPastStart();
    }

    @Override
    public void mapWrittenValues(BinaryOperator<ByteSlice> mapping) {
        transaction.mapWrittenValues(mapping);
    }

    @Override
    public boolean hasExpired() {
        return transaction.hasExpired();
    }

    @Override
    public Runnable suspendAgeLimit() {
        return transaction.suspendAgeLimit();
    }

    @Override
    public void checkLocks() {
        transaction.checkLocks();
    }

    @Override
    public void setPlanCheck(BooleanSupplier isValid) {
        transaction.setPlanCheck(isValid);
    }

    @Override
    public Runnable suspendStatement(Nesting nesting) {
        return transaction.suspendStatement(nesting);
    }

    @Override
    public void showNestedWrites() {
        transaction.showNestedWrites();
    }

    @Override
    public boolean isWrittenByNested(ByteSlice key) {
        return transaction.isWrittenByNested(key);
    }

    @Override
    public int savepointCount() {
        return transaction.savepointCount();
    }

    @Override
    public void keepSavepoints(int count) {
        transaction.keepSavepoints(count);
    }

    @Override
    public @Nullable ByteSlice get(ByteSlice key) {
        return readOrNull(() -> transaction.get(key));
    }

    @Override
    public Map<ByteSlice, ByteSlice> getAll(List<ByteSlice> wanted) {
        return read(() -> transaction.getAll(wanted));
    }

    @Override
    public @Nullable Map<ByteSlice, ByteSlice> tryGetAll(List<ByteSlice> wanted, long bytesMax) {
        return readOrNull(() -> transaction.tryGetAll(wanted, bytesMax));
    }

    @Override
    public List<@Nullable List<KeyValue>> scanEach(List<KeyRange> ranges, int rowsMax) {
        return read(() -> transaction.scanEach(ranges, rowsMax));
    }

    @Override
    public List<List<KeyValue>> scanFronts(List<KeyRange> ranges, int rows) {
        return read(() -> transaction.scanFronts(ranges, rows));
    }

    @Override
    public @Nullable List<@Nullable ByteSlice> tryGetEach(List<ByteSlice> wanted, long bytesMax) {
        return readOrNull(() -> transaction.tryGetEach(wanted, bytesMax));
    }

    @Override
    public List<RowCursor> scanAll(
            List<KeyRange> ranges, boolean reverse, int expectedRows, int frontRows) {
        return read(() -> transaction.scanAll(ranges, reverse, expectedRows, frontRows));
    }

    @Override
    public List<RowCursor> scanAllBackward(List<KeyRange> ranges, int rows) {
        return read(() -> transaction.scanAllBackward(ranges, rows));
    }

    @Override
    public RowCursor scan(KeyRange range, boolean reverse, int expectedRows) {
        return read(() -> transaction.scan(range, reverse, expectedRows));
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> wanted, WaitPolicy wait) {
        return locking(wanted, () -> transaction.lock(wanted, wait));
    }

    @Override
    public List<LockedRow> lock(List<ByteSlice> wanted, RowLock mode, WaitPolicy wait) {
        return locking(wanted, () -> transaction.lock(wanted, mode, wait));
    }

    @Override
    public BitSet lockInOrder(List<ByteSlice> wanted, RowLock mode) {
        return locking(wanted, () -> transaction.lockInOrder(wanted, mode));
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode) {
        return locking(List.of(key), () -> Optional.ofNullable(transaction.lockNewest(key, mode)))
                .orElse(null);
    }

    @Override
    public @Nullable ByteSlice lockNewest(ByteSlice key) {
        return lockNewest(key, RowLock.UPDATE);
    }
}
