package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.NodeId;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a region can be asked. Each is answered by the [RegionReply] named in its comment, or by a
/// [RegionError].
public sealed interface RegionRequest {
    RegionHeader header();

    /// Reads keys at a timestamp, on the leader, linearizably. Locks whose transaction started in
    /// `resolved` are passed over: the reader knows that they commit later than `read`, or never. Locks of
    /// `committed` ones count as what they will become; a region may answer them as any other lock.
    /// Only the first keys are read, one at least, if the values of all are more than about `bytesMax`
    /// bytes. Answered by [RegionReply.Values].
    record Get(
            RegionHeader header,
            List<ByteSlice> keys,
            int bytesMax,
            Timestamp read,
            List<Timestamp> resolved,
            List<CommittedTxn> committed)
            implements RegionRequest {}

    /// Reads a range in key order (or backwards), up to `limit` rows and about `bytesMax` bytes.
    /// Answered by [RegionReply.Rows].
    record Scan(
            RegionHeader header,
            KeyRange range,
            boolean reverse,
            int limit,
            int bytesMax,
            Timestamp read,
            List<Timestamp> resolved,
            List<CommittedTxn> committed)
            implements RegionRequest {}

    /// Reads the front of each of several ranges, up to `limit` rows of it; they come in order and do not
    /// overlap. Goes no further once it has about `bytesMax` bytes. Answered by [RegionReply.Rows].
    @Tag(19)
    record ScanEach(
            RegionHeader header,
            List<KeyRange> ranges,
            int limit,
            int bytesMax,
            Timestamp read,
            List<Timestamp> resolved)
            implements RegionRequest {}

    /// Hands the rows of a range in key order to a program of [RowPrograms], at the leader, up to
    /// `keysMax` keys. What is read, and what stands in the way, is as for [Scan]. Answered by
    /// [RegionReply.ProgramResult].
    record RunProgram(
            RegionHeader header,
            KeyRange range,
            int keysMax,
            Timestamp read,
            List<Timestamp> resolved,
            ByteSlice program,
            List<CommittedTxn> committed)
            implements RegionRequest {}

    /// First phase of a commit. Sent twice it answers the same; if this transaction is committed
    /// already it says so before anything else. With `onePhase` all mutations of the transaction are
    /// here and are committed at once, at a timestamp the region chooses, not after `maxCommit`.
    /// Answered by [RegionReply.Prewritten].
    ///
    /// @param protocol with ASYNC the region chooses the locks' minimum commit timestamp in the same way
    /// @param secondaries for the primary's lock of an async commit: all other keys, in order
    /// @param waitMillis how long it waits for other transactions' locks before it answers with one
    @Tag(3)
    record Prewrite(
            RegionHeader header,
            List<Mutation> mutations,
            ByteSlice primary,
            Timestamp start,
            Timestamp forUpdate,
            long ttlMillis,
            boolean onePhase,
            Timestamp maxCommit,
            CommitProtocol protocol,
            List<ByteSlice> secondaries,
            long waitMillis)
            implements RegionRequest {
        /// Whether the region computes a commit timestamp, so that this request may commit the transaction.
        public boolean computesCommit() {
            return onePhase || protocol == CommitProtocol.ASYNC;
        }
    }

    /// Checks that a transaction would read the same at `commit` as it did at `snapshot`: no other one has a version
    /// between them in the spans, nor a lock that may become one. Counts as a read at `commit`. The spans come in order,
    /// without overlaps, and the first begins in the region. Answered by [RegionReply.Validated].
    ///
    /// @param resolved as of [Get]
    @Tag(24)
    record Validate(
            RegionHeader header,
            List<KeyRange> spans,
            Timestamp start,
            Timestamp snapshot,
            Timestamp commit,
            List<Timestamp> resolved)
            implements RegionRequest {}

    /// Takes pessimistic locks, waiting up to `waitMillis` for each holder (0: not at all). Refuses
    /// keys with a version committed after `forUpdate`. Locking again keeps the larger `forUpdate`.
    /// All keys or none, except that it stops once the returned values reach 4 MiB: only the first keys are
    /// locked then, one for each value. Answered by [RegionReply.Locked].
    ///
    /// @param newest locks the newest version, however new, and raises `forUpdate` to it; a key
    ///     without a value is left alone
    /// @param mode only locks and commits in a conflicting mode stand in the way
    /// @param upgraded the weaker lock that the transaction has on each key; if that was lost and somebody made use
    ///     of it, the answer is [KeyError.PessimisticLockNotFound]
    @Tag(4)
    record PessimisticLock(
            RegionHeader header,
            List<ByteSlice> keys,
            ByteSlice primary,
            Timestamp start,
            Timestamp forUpdate,
            long ttlMillis,
            long waitMillis,
            boolean mustNotExist,
            boolean newest,
            boolean returnValues,
            RowLock mode,
            @Nullable HeldLock upgraded)
            implements RegionRequest {}

    /// Gives pessimistic locks back that have a for-update timestamp up to `forUpdate`. Answered by
    /// [RegionReply.Done].
    ///
    /// @param keep the mode to which the locks are weakened instead; null to remove them
    @Tag(5)
    record PessimisticRollback(
            RegionHeader header,
            List<ByteSlice> keys,
            Timestamp start,
            Timestamp forUpdate,
            @Nullable RowLock keep)
            implements RegionRequest {}

    /// Second phase. Committing what is committed succeeds. If a lock is queued, nothing is
    /// committed, and [KeyError.Locked] names the first lock of its key. Answered by [RegionReply.Done].
    @Tag(6)
    record Commit(RegionHeader header, List<ByteSlice> keys, Timestamp start, Timestamp commit)
            implements RegionRequest {}

    /// Removes the locks and leaves rollback records, protected ones where `protect`. Answered by
    /// [RegionReply.Done], or by KeyError.Committed.
    @Tag(7)
    record Rollback(RegionHeader header, List<ByteSlice> keys, Timestamp start, boolean protect)
            implements RegionRequest {}

    /// Asks for the fate of a transaction at its primary; decides it if the lock's time ran out at
    /// `now`, pushes it past `caller` if it goes on, and, with `rollbackIfMissing`, makes a missing
    /// primary impossible for ever. A decided state never changes. Answered by
    /// [RegionReply.Status].
    @Tag(8)
    record CheckTxnStatus(
            RegionHeader header,
            ByteSlice primary,
            Timestamp start,
            Timestamp caller,
            Timestamp now,
            boolean rollbackIfMissing,
            boolean resolvingPessimistic)
            implements RegionRequest {
        /// From the coordinator of a validating transaction that was pushed: later readers are to wait instead. A leader
        /// of cluster version 2 only tells the status.
        public static CheckTxnStatus pinning(
                RegionHeader header, ByteSlice primary, Timestamp start) {
            return new CheckTxnStatus(
                    header, primary, start, Timestamp.ZERO, Timestamp.ZERO, false, false);
        }

        public boolean pins() {
            return now.equals(Timestamp.ZERO) && caller.equals(Timestamp.ZERO);
        }
    }

    /// Asks whether keys of an async commit are prewritten. Answered by [RegionReply.Status]: *live* with the highest
    /// minimum commit timestamp if all are; *committed* or *rolled back* by a record; else *missing*, and the
    /// transaction will commit after `caller` if at all. With `rollbackIfMissing` it is rolled back instead.
    /// If no key is missing but a lock is queued, the status is *queued*.
    @Tag(25)
    record CheckSecondaryLocks(
            RegionHeader header,
            List<ByteSlice> keys,
            Timestamp start,
            Timestamp caller,
            boolean rollbackIfMissing)
            implements RegionRequest {}

    /// Waits until a pending version is applied or lost. Answered by [RegionReply.Done], with
    /// [KeyError.PessimisticLockNotFound] if it is lost, and with [KeyError.Locked] if its writer's
    /// lock has to be resolved first.
    @Tag(29)
    record CheckDependency(RegionHeader header, Dependency dependency) implements RegionRequest {}

    /// Settles locks of decided transactions: committed at `commit`, or rolled back where that is
    /// null. A queued lock refuses a commit, as for [Commit]. Answered by [RegionReply.Done].
    @Tag(9)
    record ResolveLock(
            RegionHeader header, List<ByteSlice> keys, Timestamp start, @Nullable Timestamp commit)
            implements RegionRequest {}

    /// As [ResolveLock], for all locks that the transaction has in a range, which must lie in the region:
    /// for as many as there is time for. Answered by [RegionReply.Resolved].
    @Tag(17)
    record ResolveRange(
            RegionHeader header, KeyRange range, Timestamp start, @Nullable Timestamp commit)
            implements RegionRequest {}

    /// Prolongs a running transaction. Answered by [RegionReply.Done] or KeyError.LockNotFound.
    @Tag(10)
    record TxnHeartbeat(RegionHeader header, ByteSlice primary, Timestamp start, long ttlMillis)
            implements RegionRequest {}

    /// The locks with a start timestamp up to `max` in a range, at most `limit` and about 1 MiB. Answered by
    /// [RegionReply.Locks].
    @Tag(11)
    record ScanLocks(RegionHeader header, KeyRange range, Timestamp max, int limit)
            implements RegionRequest {}

    /// Advances the safe point. From then on no transaction that started before `safePoint` locks or writes
    /// anything in the region; with `sweep`, nobody reads it as of before either, and its replicas
    /// delete what only such reads would see. Ask for that only when no region has a lock of such a
    /// transaction left. With a `safePoint` of zero it only tells how things stand. Answered by
    /// [RegionReply.Collected].
    @Tag(14)
    record Collect(RegionHeader header, Timestamp safePoint, boolean sweep)
            implements RegionRequest {}

    /// Deletes all versions in what of a range lies in the region. For keys of which nobody will ever ask
    /// again, after [Collect] with `sweep` at a time when that was so. Answered by
    /// [RegionReply.Collected].
    @Tag(15)
    record Destroy(RegionHeader header, KeyRange range) implements RegionRequest {}

    /// Reads the first page of versions; the range must start in this region. Locks stand in the way as for a
    /// [Scan] at the query's `until`, and it is refused if versions after `since` may be gone. Answered by
    /// [RegionReply.Exported].
    @Tag(26)
    record Export(RegionHeader header, VersionQuery query, List<Timestamp> resolved)
            implements RegionRequest {}

    /// As [Export], but reads and compresses pages until they fill `roomBytes` of a backup's file. The replica
    /// paces this as its own maintenance, and fills no cache. A follower refuses it rather than scan for changes
    /// that it has not listed. Answered by [RegionReply.Pages].
    @Tag(30)
    record ExportPages(
            RegionHeader header, VersionQuery query, List<Timestamp> resolved, int roomBytes)
            implements RegionRequest {}

    /// Stores values as committed just after `start`, without locks. For a restore, whose keys nobody else reads or writes.
    /// Repeating it changes nothing. Answered by [RegionReply.Done].
    ///
    /// @param page not empty, each key once, without deletions
    /// @param sent a recent timestamp; once the safe point has passed it, the request gets KeyError.TooOld
    @Tag(27)
    record Ingest(RegionHeader header, VersionPage page, Timestamp start, Timestamp sent)
            implements RegionRequest {}

    /// Inserts rows without locks, committed at a timestamp that the region chooses. A row is refused if its key has a
    /// value, or a commit after `start`. Repeating it writes nothing twice. Answered by [RegionReply.Loaded].
    ///
    /// @param isShared whether transactions write among the keys. If so, a lock refuses its row too, a row that is there
    ///     already counts as written, and the others are written whichever are refused. If not, `start` is this page's
    ///     alone, and the first refusal ends the request with nothing written
    @Tag(28)
    record Load(RegionHeader header, LoadPage page, Timestamp start, boolean isShared)
            implements RegionRequest {}

    /// Cuts the region at keys in ascending order; the first part keeps the id. `newRegions` are the
    /// ids of the other parts. Answered by [RegionReply.Split].
    @Tag(12)
    record Split(RegionHeader header, List<ByteSlice> at, List<RegionId> newRegions)
            implements RegionRequest {}

    /// Asks the leader to hand over. Answered by [RegionReply.Done] once asked.
    @Tag(13)
    record TransferLeader(RegionHeader header, NodeId target) implements RegionRequest {}
}
