package io.quorate.txn.api;

import static io.quorate.txn.internal.Transaction.SCAN_EACH_BYTES_MAX;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction.LockedRow;
import io.quorate.txn.internal.Transaction.Program;
import io.quorate.txn.internal.Transaction.ProgramCursor;
import io.quorate.txn.internal.Transaction.RowCursor;
import io.quorate.txn.internal.Transaction.View;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One transaction, used by one thread at a time. Writes are buffered until commit; reads see
/// them. Errors are [QuorateException]s: NEWER_ROW (run the statement again), SERIALIZATION_FAILURE,
/// DEADLOCK_DETECTED, LOCK_NOT_AVAILABLE, TRANSACTION_RESOLUTION_UNKNOWN, CANNOT_CONNECT_NOW. After
/// any error but NEWER_ROW and LOCK_NOT_AVAILABLE only `rollback` may be called.
public interface OldTransaction {
    Timestamp start();

    /// The start timestamp if it is drawn and the transaction has not ended. Draws none; any thread may ask.
    default @Nullable Timestamp startedAt() {
        return null;
    }

    /// The snapshot that reads of the current statement see.
    Timestamp readTimestamp();

    /// Begins a statement: at READ COMMITTED with a new snapshot. The first statement's snapshot is
    /// the start timestamp.
    void beginStatement();

    /// Takes back the writes of the current statement (its locks stay), to run it again on a snapshot
    /// that shows the newer row.
    void restartStatement();

    /// Runs a statement that the caller restarts on NEWER_ROW. A lock on a newer row does not throw inside: the statement
    /// goes on at its snapshot and takes its other locks, so that the next run meets no conflict. NEWER_ROW comes at the
    /// end, also in place of an error that outdated rows may have caused. Nothing of a run may be shown before it returns.
    ///
    /// @param attempt how often the statement has been restarted
    default void runRestartable(int attempt, Runnable statement) {
        statement.run();
    }

    /// Inside [#runRestartable]: whether a statement may ignore a row that it has not locked. A cluster's transactions always
    /// return false.
    default boolean mayLeaveOut(ByteSlice key, RowLock mode) {
        return false;
    }

    /// Replaces [TransactionOptions#lockTimeoutMillis] for later waits, those of the commit included.
    /// An implementation that never waits ignores it.
    default void setLockTimeout(long millis) {}

    /// Whether later reads may go to this node's replicas instead of the leaders. They see the same either way.
    default void setFollowerReads(boolean allowed) {}

    @Nullable ByteSlice get(ByteSlice key);

    /// For a READ COMMITTED statement that reads one key and nothing else: fetches its newest committed value, which
    /// takes no timestamp, for the [#get] that follows. False, and nothing has happened, where a snapshot is needed.
    default boolean prefetchNewest(ByteSlice key) {
        return false;
    }

    /// The keys that have a value, with it.
    Map<ByteSlice, ByteSlice> getAll(List<ByteSlice> keys);

    /// As [#getAll], but null as soon as the values that must be fetched exceed `bytesMax` together.
    default @Nullable Map<ByteSlice, ByteSlice> tryGetAll(List<ByteSlice> keys, long bytesMax) {
        Map<ByteSlice, ByteSlice> values = getAll(keys);
        return values.values().stream().mapToLong(ByteSlice::length).sum() > bytesMax
                ? null
                : values;
    }

    /// The rows of ranges that are thought to be short, read together: those of each in key order, or null where
    /// there are `rowsMax` or more. Past [#SCAN_EACH_BYTES_MAX] any may be null.
    ///
    /// @param ranges in order, without overlaps
    default List<@Nullable List<KeyValue>> scanEach(List<KeyRange> ranges, int rowsMax) {
        List<@Nullable List<KeyValue>> all = new ArrayList<>();
        long bytes = 0;
        for (KeyRange range : ranges) {
            List<KeyValue> rows = new ArrayList<>();
            try (RowCursor cursor = scan(range, false, rowsMax)) {
                KeyValue row = cursor.next();
                for (; row != null && rows.size() < rowsMax; row = cursor.next()) {
                    rows.add(row);
                    bytes += row.key().length() + row.value().length();
                    if (bytes > SCAN_EACH_BYTES_MAX) {
                        return Collections.nCopies(ranges.size(), null);
                    }
                }
            }
            all.add(rows.size() < rowsMax ? rows : null);
        }
        return all;
    }

    /// The first rows of some ranges, read together: `rows` of each, or all that it has. The caller bounds their size.
    ///
    /// @param ranges in order, without overlaps
    default List<List<KeyValue>> scanFronts(List<KeyRange> ranges, int rows) {
        List<List<KeyValue>> fronts = new ArrayList<>(ranges.size());
        for (KeyRange range : ranges) {
            List<KeyValue> front = new ArrayList<>();
            try (RowCursor cursor = scan(range, false, rows)) {
                for (KeyValue row = cursor.next(); row != null; row = cursor.next()) {
                    front.add(row);
                    if (front.size() == rows) {
                        break;
                    }
                }
            }
            fronts.add(front);
        }
        return fronts;
    }

    /// Hints that the statement will read these keys, one by one or together: fetches them now. No read's result changes,
    /// and a key counts as read only when it is. At most a few megabytes are kept, until [#dropPrefetched] or the next
    /// statement.
    ///
    /// @return the committed rows among them, without this transaction's writes; null if they were not fetched
    default @Nullable List<KeyValue> prefetch(List<ByteSlice> keys) {
        return null;
    }

    /// As [#prefetch], for later scans of exactly these ranges. Arguments and result are as in [#scanEach].
    default List<@Nullable List<KeyValue>> prefetchEach(List<KeyRange> ranges, int rowsMax) {
        return Collections.nCopies(ranges.size(), null);
    }

    default void dropPrefetched() {}

    /// The rows of a range in key order, or backwards. Fetched in pages; close it when done early.
    /// `expectedRows` sizes the first page: 0 when unknown.
    RowCursor scan(KeyRange range, boolean reverse, int expectedRows);

    /// Has a program of the regions run over the rows of some ranges, which come in order and do not
    /// overlap, where those rows are. Null where this transaction wrote to any of them: the regions do
    /// not know what it wrote.
    @Nullable ProgramCursor run(List<KeyRange> ranges, Program program);

    /// Locks keys for this transaction and returns their values as of the lock, by position; null
    /// where there is none, and `skipped` where SKIP_LOCKED passed a key over. In OPTIMISTIC mode the
    /// keys are only noted, checked by a commit that writes, and their values are those of the snapshot. A version
    /// newer than the snapshot ends in NEWER_ROW (READ COMMITTED) or SERIALIZATION_FAILURE.
    ///
    /// Only locks and commits in a conflicting mode count. With KEY_SHARE a value tells no more than that the row exists.
    /// Use the result before the next write: of many wide rows, some are only read when they are asked for.
    default List<LockedRow> lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        return lock(keys, wait);
    }

    /// Locks in the mode UPDATE until the transaction ends: [#rollbackTo] releases neither these locks nor earlier ones.
    List<LockedRow> lock(List<ByteSlice> keys, WaitPolicy wait);

    /// As [#lock] with WAIT for one key after the other: it never waits for a key while it holds a later one of the list, so
    /// transactions that lock in the same order do not deadlock. Ascending keys share requests.
    ///
    /// @return the positions of the keys that have a row
    default BitSet lockInOrder(List<ByteSlice> keys, RowLock mode) {
        BitSet present = new BitSet();
        for (int i = 0; i < keys.size(); i++) {
            present.set(
                    i,
                    lock(List.of(keys.get(i)), mode, WaitPolicy.WAIT).getFirst().value() != null);
        }
        return present;
    }

    /// Whether rows that a statement reads and then writes need no [#lock]: their commit finds out whether
    /// another transaction changed them since.
    boolean isOptimistic();

    /// Locks a row and returns its newest value, without a look at it before; null, and no lock, where
    /// there is none. At READ COMMITTED the row may be newer than the statement's snapshot, which then
    /// moves on. As a read followed by [#lock], but in one step.
    default @Nullable ByteSlice lockNewest(ByteSlice key, RowLock mode) {
        return lockNewest(key);
    }

    /// In the mode UPDATE.
    @Nullable ByteSlice lockNewest(ByteSlice key);

    /// Declares that the statement changes a key column of a row: its lock becomes UPDATE, by [#endStatement] at the
    /// latest. A put alone counts as NO_KEY_UPDATE, a deletion as UPDATE.
    default void changesKeyOf(ByteSlice key) {}

    /// Declares a range that was read on this transaction's behalf through [OldTransactionManager#readAt], so that a
    /// SERIALIZABLE commit validates it, also inside an [excluded][#excludeFromValidation] range.
    default void countAsRead(KeyRange range) {}

    /// Leaves later reads inside a range out of a SERIALIZABLE commit's validation: something else protects them.
    default void excludeFromValidation(KeyRange range) {}

    void put(ByteSlice key, ByteSlice value);

    /// Puts a key that must not exist at commit. In PESSIMISTIC mode outside autocommit the key is
    /// locked and checked by [#endStatement]; otherwise at commit. `duplicate` makes the error to throw.
    void insert(ByteSlice key, ByteSlice value, DuplicateError duplicate);

    void delete(ByteSlice key);

    /// Puts, or with null deletes, a key that was read outside this transaction's snapshot. Takes no lock: at every
    /// isolation level the commit fails if the key has a version after `readAt`, and otherwise lies after `readAt`.
    default void overwrite(ByteSlice key, @Nullable ByteSlice value, Timestamp readAt) {
        if (value == null) {
            delete(key);
        } else {
            put(key, value);
        }
    }

    /// Puts, or with null deletes, a key that is only written together with the row at `rowKey`, such as its index entry.
    /// Under the row's lock that takes no snapshot.
    default void writeWithRow(ByteSlice key, @Nullable ByteSlice value, ByteSlice rowKey) {
        if (value == null) {
            delete(key);
        } else {
            put(key, value);
        }
    }

    /// The statement is carried out: locks and checks what it inserted, all keys of a region at once.
    /// Where it is not called, inserted keys are checked at commit.
    void endStatement();

    /// Reads as if the running statement had written nothing yet.
    <T> T beforeStatement(Supplier<T> read);

    /// Captures what reads see now, for a cursor that outlives its statement. Null if the implementation cannot.
    default @Nullable View view() {
        return null;
    }

    /// How many keys the regions were asked for or returned in scans so far, without those of [#run].
    default long keysRead() {
        return 0;
    }

    /// Marks the writes and locks so far; the answer is given to [#rollbackTo].
    int savepoint();

    /// Takes back the writes since the savepoint, and releases the locks taken since. Later savepoints are void.
    void rollbackTo(int savepoint);

    /// Declares that `parent` is blocked until this transaction ends, so that deadlock detection counts
    /// this one's lock waits as the parent's. This one must hold no lock while it waits.
    default void waitOnBehalfOf(OldTransaction parent) {}

    /// True if there is anything to commit.
    boolean hasWrites();

    /// Orders this transaction's commit after another that it did not read, but whose effect it uses.
    default void dependOn(Timestamp commit) {}

    /// About how much the requests carry that commit its writes.
    long requestBytes();

    /// Whether it wrote to a key of the range or locked one, so that others would have to wait for it there.
    boolean hasTouched(KeyRange range);

    /// Commits, at a timestamp not after `maxCommit` (the end of the schema lease). Returns the commit
    /// timestamp, or the start timestamp if there was nothing to write (a recent one, if it
    /// only [prefetched][#prefetchNewest]). The transaction is over
    /// whatever comes of it. In autocommit a conflict is NEWER_ROW: run the statement again in a new
    /// transaction, best a pessimistic one that waits its turn.
    ///
    /// @param maxCommit asked again if the commit takes longer than it allowed; throws if the
    ///     transaction may not commit at all any more
    Timestamp commit(Supplier<Timestamp> maxCommit);

    /// Commits at a timestamp not after `maxCommit`.
    default Timestamp commit(Timestamp maxCommit) {
        return commit(() -> maxCommit);
    }

    /// Ends it without a trace. Never throws for what the network does: what cannot be cleaned up now
    /// is resolved by the next transaction that meets it.
    void rollback();
}
