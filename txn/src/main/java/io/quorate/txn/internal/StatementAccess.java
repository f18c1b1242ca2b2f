package io.quorate.txn.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.internal.Transaction.Program;
import io.quorate.txn.internal.Transaction.ProgramCursor;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The reads, locks and writes of one statement. Reads see the statement's snapshot with the transaction's writes on top.
///
/// There are four ways to read: [#get] for keys, [#scan] for ranges, [#run] for pushdown, and [#prefetch] ahead of the first two. Each
/// takes many keys or ranges, and groups them by region. The forms for one key or range spare the lists.
public interface StatementAccess {
    Transaction transaction();

    /// The timestamp of the statement's snapshot, which is drawn now if there is none.
    Timestamp readTimestamp();

    // Reading.

    /// Whether the commit may validate what is read, so that a needless read can make it fail.
    boolean validatesReads();

    /// The value of each key, or null. There is no list if the values exceed `bytesMax` together.
    @Nullable List<@Nullable ByteSlice> get(List<ByteSlice> keys, long bytesMax);

    @Nullable ByteSlice get(ByteSlice key);

    /// The keys that have a value, with it. The caller bounds their size.
    default Map<ByteSlice, ByteSlice> get(List<ByteSlice> keys) {
        return byKey(keys, Check.present(get(keys, Long.MAX_VALUE), "there is no limit"));
    }

    /// Returns the values of [attached keys][AttachedKeys] whose owners the statement has read, even
    /// if they have been deleted since. A value is null only if the data is damaged. The caller
    /// bounds their size.
    List<@Nullable ByteSlice> getAttached(List<ByteSlice> keys);

    /// Passes on the committed keys of a range and their values in order, with the attached keys
    /// that other scans skip. The transaction's own writes may be missing.
    void scanWithAttached(KeyRange range, BiConsumer<ByteSlice, ByteSlice> action);

    /// The first `rowsMax` rows of each range, or all that it has. There is no list if they exceed `bytesMax` together.
    ///
    /// @param ranges in ascending order, without overlaps
    @Nullable List<List<KeyValue>> scan(List<KeyRange> ranges, int rowsMax, long bytesMax);

    /// Opens a cursor on each range. The first rows of all are fetched together, unless they exceed
    /// [Transaction#SCAN_EACH_BYTES_MAX]. Each cursor fetches its other rows in pages. It never sees later writes.
    ///
    /// @param ranges in ascending order, without overlaps
    List<RowCursor> scan(List<KeyRange> ranges, ScanOptions options);

    /// @param expectedRows sizes the first page; 0 if unknown
    RowCursor scan(KeyRange range, boolean reverse, int expectedRows);

    /// Has the regions run a program over their rows. Null if the transaction has written in a range, since the regions lack those writes.
    /// Also null if this node has a copy of the rows.
    ///
    /// @param ranges in ascending order, without overlaps
    @Nullable ProgramCursor run(List<KeyRange> ranges, Program program);

    /// Hints that the statement will read these keys, one by one or together: fetches them now. No read's result changes,
    /// and a key counts as read only when it is. At most a few megabytes are kept, until [#dropPrefetched] or the next
    /// statement.
    ///
    /// @return the committed rows among them, without this transaction's writes; null if they were not fetched
    @Nullable List<KeyValue> prefetch(List<ByteSlice> keys);

    /// The same for later scans of exactly these ranges.
    ///
    /// @param ranges in ascending order, without overlaps
    /// @return the committed rows of each; null where there are `rowsMax` or more, or all are too large together
    List<@Nullable List<KeyValue>> prefetch(List<KeyRange> ranges, int rowsMax);

    void dropPrefetched();

    // Which of the transaction's writes the reads see.

    /// Reads as if the statement had written nothing yet.
    <T extends @Nullable Object> T beforeStatement(Supplier<T> read);

    /// Lets reads see what the statement's routines have written, once it is done reading its input or has ended.
    void showNestedWrites();

    /// Whether the key was last written by a statement inside this one.
    boolean isWrittenByNested(ByteSlice key);

    // Locking.

    /// Whether rows that a statement reads and then writes need no [#lock]: their commit finds out whether
    /// another transaction changed them since.
    default boolean isOptimistic() {
        return transaction().isOptimistic();
    }

    /// Locks keys for this transaction and returns their values as of the lock, by position; null
    /// where there is none, and `skipped` where SKIP_LOCKED passed a key over. In OPTIMISTIC mode the
    /// keys are only noted, checked by a commit that writes, and their values are those of the snapshot. A version
    /// newer than the snapshot ends in NEWER_ROW (READ COMMITTED) or SERIALIZATION_FAILURE.
    ///
    /// Only locks and commits in a conflicting mode count. With KEY_SHARE a value tells no more than that the row exists.
    /// Use the result before the next write: of many wide rows, some are only read when they are asked for.
    List<LockedRow> lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait);

    /// As [#lock] with WAIT for one key after the other: it never waits for a key while it holds a later one of the list, so
    /// transactions that lock in the same order do not deadlock. Ascending keys share requests.
    ///
    /// @return the positions of the keys that have a row
    BitSet lockInOrder(List<ByteSlice> keys, RowLock mode);

    /// Locks a row and returns its newest value, without a look at it before; null, and no lock, where
    /// there is none. At READ COMMITTED the row may be newer than the statement's snapshot, which then
    /// moves on. As a read followed by [#lock], but in one step.
    @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode);

    /// Declares that the statement changes a key column of a row: its lock becomes UPDATE, by [#checkWrites] at the
    /// latest. A put alone counts as NO_KEY_UPDATE, a deletion as UPDATE.
    void changesKeyOf(ByteSlice key);

    /// Inside [TxnStatement#runRestartable]: whether the run has met a newer row. It then goes on only to lock rows for the next run, and
    /// [#checkWrites] throws NEWER_ROW.
    boolean isRunStale();

    /// Inside [TxnStatement#runRestartable]: whether the statement has run again so often that it should keep its snapshot,
    /// and use [#lockLatest] wherever it can recheck a row.
    boolean rechecksRows();

    /// What [#lockLatest] has found of a row.
    enum RowState {
        UNCHANGED,
        /// The locked version is newer than the snapshot. [#atLockedVersion] reads it.
        CHANGED,
        /// The row is gone, or SKIP LOCKED has passed it over.
        MISSING
    }

    /// Locks the newest versions of rows of the snapshot, in the order of [#lockInOrder]. A newer version makes the run stale
    /// only if a row may have moved to another key. Requires [#rechecksRows].
    List<RowState> lockLatest(List<ByteSlice> keys, RowLock mode, WaitPolicy wait);

    /// Reads or writes a row and its index entries at a snapshot that has the version which [#lockLatest] has locked. For a row
    /// that has changed without passing that method, the work keeps the statement's snapshot, so its write is refused.
    ///
    /// @param rowKey null for a new row
    <T extends @Nullable Object> T atLockedVersion(@Nullable ByteSlice rowKey, Supplier<T> work);

    /// Moves the statement to the snapshot of [#atLockedVersion], for the constraint checks that follow its writes.
    void endRechecks();

    ConstraintAccess constraints();

    // Writing.

    void put(ByteSlice key, ByteSlice value);

    /// Puts a key that must not exist at commit. In PESSIMISTIC mode outside autocommit the key is
    /// locked and checked by [#checkWrites]; otherwise at commit. `duplicate` makes the error to throw.
    void insert(ByteSlice key, ByteSlice value, DuplicateError duplicate);

    void delete(ByteSlice key);

    /// Records that the row which the statement has deleted under a key will get a [#noteMove]. Other rows may take the key first.
    void noteLeaving(ByteSlice oldKey);

    /// Records that the row which the statement has deleted under one key goes on under another. No key of a row may be the
    /// prefix of another.
    void noteMove(ByteSlice oldKey, ByteSlice newKey);

    /// Puts, or with null deletes, a key that was read outside this transaction's snapshot. Takes no lock: at every
    /// isolation level the commit fails if the key has a version after `readAt`, and otherwise lies after `readAt`.
    void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt);

    /// Puts, or with null deletes, a key that is only written together with the row at `rowKey`, such as its index entry.
    /// Under the row's lock that takes no snapshot.
    void writeWithRow(ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey);

    /// As [#writeWithRow], for a key that has no value in the statement's view. The statement must
    /// also write the row, whose check then proves that the key still has none at the commit.
    void addWithRow(ByteSlice key, ByteSlice value, ByteSlice rowKey);

    /// Locks and checks the keys that the statement has inserted so far, all keys of a region at once. Throws NEWER_ROW if the run is
    /// stale. A statement calls this at its end, and may do so earlier. Without that, the commit checks the keys.
    void checkWrites();

    /// Pairs keys with their values, and leaves out those that have none.
    static Map<ByteSlice, ByteSlice> byKey(List<ByteSlice> keys, List<@Nullable ByteSlice> values) {
        Map<ByteSlice, ByteSlice> found = LinkedHashMap.newLinkedHashMap(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            ByteSlice value = values.get(i);
            if (value != null) {
                found.put(keys.get(i), value);
            }
        }
        return found;
    }
}
