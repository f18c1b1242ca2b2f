package io.quorate.sql.lock;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.lock.model.Claim;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.SchemaHint;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.sql.lock.node.LocalClaim;
import io.quorate.sql.lock.node.LocalClaim.Outcome;
import io.quorate.sql.lock.node.LockClient;
import io.quorate.sql.lock.node.LockLease;
import io.quorate.sql.lock.xid.TransactionId;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitGraph.Waiter;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The table locks and advisory locks of one session. Used by the session's thread unless a method says otherwise.
///
/// A wait ends with LOCK_NOT_AVAILABLE after `lock_timeout`, with DEADLOCK_DETECTED or with QUERY_CANCELED. Taking a
/// lock draws no timestamp for the transaction.
public final class SessionLocks implements LocalClaim.Owner, AutoCloseable {
    /// A commit with less of its lease left renews it first.
    private static final long COMMIT_MARGIN_MILLIS = 500;

    private static final List<LockSpace> SPACES = List.of(LockSpace.values());

    private final ClusterLocks cluster;
    private final int ownProcessId;
    private final LongSupplier timeoutMillis;
    private final Runnable disconnect;
    private final TransactionId id;
    private final Map<Key, Hold> holds = new LinkedHashMap<>();

    /// The holds of the transaction, in the order in which it took them.
    private final List<Hold> ofTransaction = new ArrayList<>();

    private final Fence tables = new Fence(LockSpace.TABLES);
    private final Fence advisory = new Fence(LockSpace.ADVISORY);

    /// A commit with an unknown outcome may still happen up to this timestamp; its locks stay until then.
    private @Nullable Timestamp undecidedUntil;

    /// The session locks that the running statement took, once for each time.
    private final List<Hold> ofStatement = new ArrayList<>();

    /// The advisory locks that a statement which may run again has unlocked, once for each time. They stay granted until
    /// it ends.
    private final List<Hold> deferredUnlocks = new ArrayList<>();

    /// Where the innermost statement that may run again began; null if none runs.
    private @Nullable StatementMark restartPoint;

    /// See [#reserve]; null if the transaction expects no lock.
    private LockTag.@Nullable CatalogObject reserved;

    private volatile Timestamp commitLimit = Timestamp.ZERO;
    private long waits;
    private boolean detectsDeadlocks = true;
    private boolean isDelegate;

    /// The session under which its locks and waits are listed.
    private volatile int processId;

    private volatile @Nullable Transaction transaction;
    private volatile @Nullable Thread thread;

    public enum Scope {
        /// Until the transaction ends, or rolls back to an earlier savepoint.
        TRANSACTION,
        /// Until it is unlocked as often as it was locked, or the session ends.
        SESSION
    }

    /// How many session locks a statement has taken, and how many unlocks it has deferred.
    public record StatementMark(int locks, int unlocks) {}

    /// Each statement looks up several relations, which are compared without a call through the interface.
    private record Key(LockTag tag, TableLockMode mode) {
        @Override
        public int hashCode() {
            return 31
                            * (tag instanceof LockTag.Relation(long oid)
                                    ? Long.hashCode(oid)
                                    : tag.hashCode())
                    + mode.hashCode();
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key
                    && mode == key.mode
                    && (tag instanceof LockTag.Relation(long oid)
                            ? key.tag instanceof LockTag.Relation(long otherOid) && oid == otherOid
                            : tag.equals(key.tag));
        }
    }

    private static final class Hold {
        LocalClaim claim;
        int sessionCount;
        int deferredUnlocks;
        boolean isInTransaction;

        Hold(LocalClaim claim) {
            this.claim = claim;
        }
    }

    /// The lease that the session's locks in one space depend on. A query reads a snapshot and is correct without its
    /// lock, so READ does not count.
    private static final class Fence {
        final LockSpace space;
        @Nullable LockLease lease;
        int holds;

        Fence(LockSpace space) {
            this.space = space;
        }
    }

    SessionLocks(
            ClusterLocks cluster, int processId, LongSupplier timeoutMillis, Runnable disconnect) {
        this.cluster = cluster;
        this.processId = processId;
        ownProcessId = processId;
        this.timeoutMillis = timeoutMillis;
        this.disconnect = disconnect;
        id = new TransactionId(cluster.ids());
    }

    /// The id of the running transaction, which depends on the lease as a lock does.
    public TransactionId id() {
        return id;
    }

    /// Makes these the locks of a delegate, which leaves waits for tables to its gateway.
    public void serveDelegate() {
        isDelegate = true;
    }

    /// Shows the locks and waits as those of a gateway's session, in `pg_locks` and to the deadlock detector. The result ends that.
    public Runnable actFor(int gatewayProcessId) {
        processId = gatewayProcessId;
        return () -> processId = ownProcessId;
    }

    /// Begins to watch all relations. The result tells whether any session may since have held a lock on one that conflicts with a weak
    /// mode. Asks no other node.
    public LongPredicate watchContention() {
        LockClient client = cluster.client(LockSpace.TABLES);
        long grants = client.grants();
        return relation -> client.wasContendedSince(relation, grants);
    }

    /// Whether a weak lock that a delegate lacks may be all that keeps another session from a relation. READ stands for ACCESS SHARE
    /// too. From any thread; asks no other node.
    public boolean lacksContended(LockTag tag, TableLockMode mode) {
        LockClient client = cluster.client(tag.space());
        return client.isContended(
                        tag, mode == TableLockMode.READ ? TableLockMode.ACCESS_SHARE : mode)
                && client.list().stream()
                        .filter(claim -> claim.session() == processId && claim.tag().equals(tag))
                        .noneMatch(claim ->
                                claim.mode() == mode || client.isContended(tag, claim.mode()));
    }

    // Locking.

    /// Waits for a lock.
    public void lock(LockTag tag, TableLockMode mode, Scope scope) {
        // The change in the way may be waiting for the lock that the gateway took at its Parse.
        // A routine, which acts for its gateway, has no such lock.
        boolean mayWait =
                !(isDelegate
                        && processId == ownProcessId
                        && ofTransaction.isEmpty()
                        && tag instanceof LockTag.Relation);
        if (!acquire(tag, mode, scope, mayWait ? waitingFor(mode) : Claim.State.TRYING)) {
            throw Restart.NEEDS_GATEWAY.error();
        }
    }

    /// Returns the state in which a request waits for all conflicting holders. The host of an older
    /// node lets a WAITING schema change pass the readers of older nodes.
    private Claim.State waitingFor(TableLockMode mode) {
        return mode == TableLockMode.ALTER && !ClusterFeature.READER_LOCKS.isActive(cluster.env())
                ? Claim.State.AWAITING_ALL
                : Claim.State.WAITING;
    }

    /// Takes several locks; with one round trip if none of them is contended.
    public void lockAll(List<LockTag> tags, TableLockMode mode, Scope scope) {
        Map<LockTag, TableLockMode> modes = new LinkedHashMap<>();
        tags.forEach(tag -> modes.put(tag, mode));
        lockAll(modes, scope);
    }

    /// The same for locks of different modes, in the map's order.
    public void lockAll(Map<LockTag, TableLockMode> modes, Scope scope) {
        Deque<Key> missing = new ArrayDeque<>();
        for (Map.Entry<LockTag, TableLockMode> wanted : modes.entrySet()) {
            Hold hold = holdOf(wanted.getKey(), wanted.getValue());
            if (hold == null) {
                missing.add(new Key(wanted.getKey(), wanted.getValue()));
            } else {
                extend(hold, scope);
            }
        }
        // Those after the first refusal are given back and awaited one by one, in the caller's
        // order.
        Deque<LocalClaim> tries = new ArrayDeque<>();
        try (LockWaiter waiter = newWaiter()) {
            missing.forEach(key -> tries.add(request(key.tag(), key.mode(), Claim.State.TRYING)));
            while (!tries.isEmpty() && outcomeOf(tries.getFirst(), waiter) == Outcome.GRANTED) {
                extend(adopt(tries.removeFirst()), scope);
                missing.removeFirst();
            }
        } finally {
            release(List.copyOf(tries));
        }
        missing.forEach(key -> lock(key.tag(), key.mode(), scope));
    }

    /// Declares that the transaction will need an exclusive lock for short moments. Its other
    /// requests to the host then try to reserve that lock for the node, which delays no other
    /// session by more than the host's recall.
    public void reserve(LockTag.CatalogObject tag) {
        reserved = tag;
    }

    /// Hides the session's later waits from the deadlock detector, so that no other session becomes their victim. Its
    /// `lock_timeout` ends such a cycle.
    public void yieldInDeadlocks() {
        Check.that(timeoutMillis.getAsLong() > 0, "a hidden wait has a timeout");
        detectsDeadlocks = false;
    }

    /// Takes a lock unless that means waiting for another session.
    public boolean tryLock(LockTag tag, TableLockMode mode, Scope scope) {
        return acquire(tag, mode, scope, Claim.State.TRYING);
    }

    /// Waits until the sessions that hold a conflicting lock now have released it. Blocks nobody.
    public void awaitHolders(LockTag tag, TableLockMode mode) {
        while (await(request(tag, mode, Claim.State.OBSERVING)) == Outcome.LOST) {
            requireHeld();
        }
    }

    /// Whether the session has taken the lock, even if it has lost it since.
    public boolean holds(LockTag tag, TableLockMode mode) {
        return holds.containsKey(new Key(tag, mode));
    }

    /// Whether some session may hold or await a lock on the relation that conflicts with a weak mode. Asks no other node.
    public boolean isContended(LockTag tag, TableLockMode mode) {
        return cluster.client(tag.space()).isContended(tag, mode);
    }

    /// Whether it holds no table lock that conflicts with those of ordinary statements.
    public boolean holdsOnlyWeakTableLocks() {
        for (Key key : holds.keySet()) {
            if (key.tag().space() == LockSpace.TABLES && !key.mode().isWeak()) {
                return false;
            }
        }
        return true;
    }

    public void forEachTableLock(BiConsumer<Long, TableLockMode> action) {
        for (Key key : holds.keySet()) {
            if (key.tag() instanceof LockTag.Relation(long table)) {
                action.accept(table, key.mode());
            }
        }
    }

    public boolean holdsAdvisoryLocks() {
        return advisory.holds > 0;
    }

    /// Undoes one lock of [Scope#SESSION]; false if there is none.
    public boolean unlock(LockTag tag, TableLockMode mode) {
        Hold hold = holds.get(new Key(tag, mode));
        if (hold == null || hold.sessionCount == 0) {
            return false;
        }
        unlockOnce(hold);
        releaseUnused(List.of(hold));
        return true;
    }

    private void unlockOnce(Hold hold) {
        hold.sessionCount--;
        int taken = ofStatement.lastIndexOf(hold);
        if (restartPoint != null
                && taken < restartPoint.locks()
                && hold.claim.tag() instanceof LockTag.Advisory) {
            hold.deferredUnlocks++;
            deferredUnlocks.add(hold);
        } else if (taken >= 0) {
            ofStatement.remove(taken);
        }
    }

    /// Undoes all advisory locks of [Scope#SESSION].
    public void unlockAdvisory() {
        unlockAll(hold -> hold.claim.tag().space() == LockSpace.ADVISORY);
    }

    /// Before a read that draws no timestamp. An earlier holder of the session's locks may have a commit on the wire, which
    /// only a read at a later timestamp shuts out.
    public void fence() {
        cluster.fence();
    }

    /// As [#fence], for locks that were granted to another node.
    public void fenceRemote() {
        cluster.oracle().next();
    }

    /// Makes the node's last timestamp later than all that any node had drawn when [#waits] had
    /// that value. Asks the oracle only if the host has decided no request of the session since.
    public void passTimestampsBefore(long earlierWaits) {
        Timestamp hostTime = cluster.client(LockSpace.TABLES).hostTime();
        cluster.oracle().noteSeen(hostTime);
        if (waits == earlierWaits || cluster.oracle().lastSeen().isBefore(hostTime)) {
            cluster.oracle().next();
        }
    }

    /// Covers the schema versions that earlier holders of the session's locks have committed.
    public SchemaHint schemaHint() {
        return cluster.client(LockSpace.TABLES).schema();
    }

    /// Passes a hint on to the later holders of the session's locks.
    public void noteSchema(SchemaHint hint) {
        cluster.client(LockSpace.TABLES).noteSchema(hint);
    }

    /// Tells later holders that the commit of a schema version has failed. Its outcome may be
    /// unknown, or it may have met a version of which the hint does not know.
    public void noteFailedSchemaCommit() {
        LockClient client = cluster.client(LockSpace.TABLES);
        LockLease lease = client.lease();
        // The host accounts for a lease that it has revoked.
        if (lease != null) {
            client.noteSchema(SchemaHint.uncertain(lease.until()));
        }
    }

    /// How many requests went to the host. Only such a request can have waited for a schema change.
    public long waits() {
        return waits;
    }

    private boolean acquire(LockTag tag, TableLockMode mode, Scope scope, Claim.State state) {
        Hold hold = holdOf(tag, mode);
        while (hold == null) {
            LocalClaim claim = request(tag, mode, state);
            switch (claim.isLocal() ? Outcome.GRANTED : await(claim)) {
                case GRANTED -> hold = adopt(claim);
                case REFUSED -> {
                    return false;
                }
                case LOST -> requireHeld();
            }
        }
        extend(hold, scope);
        return true;
    }

    private @Nullable Hold holdOf(LockTag tag, TableLockMode mode) {
        Hold hold = holds.get(new Key(tag, mode));
        if (hold == null || !hold.claim.lease().isLost()) {
            return hold;
        }
        requireHeld();
        return null;
    }

    private LocalClaim request(LockTag tag, TableLockMode mode, Claim.State state) {
        LocalClaim claim = cluster.client(tag.space()).request(this, tag, mode, state);
        if (!claim.isLocal()) {
            waits++;
            if (reserved != null && tag.space() == reserved.space()) {
                cluster.client(tag.space()).reserve(reserved);
            }
        }
        return claim;
    }

    private Outcome await(LocalClaim request) {
        boolean isDecided = false;
        try (LockWaiter waiter = newWaiter()) {
            Transaction open = transaction;
            if (open != null) {
                open.releaseLeftoverLocks();
            }
            Outcome outcome = waiter.await(request);
            isDecided = true;
            return outcome;
        } catch (QuorateException error) {
            // The short timeout is not the client's, so no routine may handle it.
            throw processId == ownProcessId ? error : Restart.NEEDS_GATEWAY.mark(error);
        } finally {
            if (!isDecided) {
                release(List.of(request));
            }
        }
    }

    private static Outcome outcomeOf(LocalClaim claim, LockWaiter waiter) {
        return claim.isLocal() ? Outcome.GRANTED : waiter.await(claim);
    }

    private LockWaiter newWaiter() {
        // A waiter without a start is the victim of its cycle.
        Timestamp start = transactionStart();
        Waiter waiter = new Waiter(processId, start == null ? List.of() : List.of(start));
        return new LockWaiter(
                cluster, waiter, isDelegate ? 1 : timeoutMillis.getAsLong(), detectsDeadlocks);
    }

    /// Records a granted claim.
    private Hold adopt(LocalClaim claim) {
        Key key = new Key(claim.tag(), claim.mode());
        Hold hold = holds.get(key);
        if (hold == null) {
            hold = new Hold(claim);
            holds.put(key, hold);
        }
        hold.claim = claim;
        if (claim.mode() != TableLockMode.READ) {
            Fence fence = fenceOf(claim);
            // An older lease is a lost one, and has to stay visible.
            if (fence.holds++ == 0) {
                fence.lease = claim.lease();
            }
        }
        return hold;
    }

    private void extend(Hold hold, Scope scope) {
        if (scope == Scope.SESSION) {
            hold.sessionCount++;
            ofStatement.add(hold);
        } else if (!hold.isInTransaction) {
            hold.isInTransaction = true;
            ofTransaction.add(hold);
        }
    }

    // Losing locks.

    /// Throws unless the session certainly still has its locks. Asks the host only if the lease is in doubt.
    public void requireHeld() {
        LockLease lease = advisory.lease;
        if (lease != null && !lease.isTrusted(cluster.env().clock().bootNanos())) {
            disconnect.run();
            throw new QuorateException(
                            ErrorCode.ADMIN_SHUTDOWN,
                            "terminating connection because its advisory locks were lost")
                    .withDetail("This node could not renew its lock lease in time.");
        }
        LockLease held = tables.lease;
        if (held != null && !held.isTrusted(cluster.env().clock().bootNanos())) {
            renewUntil(tables, held, it -> it.isTrusted(cluster.env().clock().bootNanos()));
        }
    }

    /// Runs a commit within the leases of the session's locks. If its outcome is unknown, no lock is released while it
    /// can still happen.
    ///
    /// @param commit given the last timestamp at which it may commit; that throws if a lock is lost
    public void commit(Consumer<Supplier<Timestamp>> commit) {
        commitLimit = Timestamp.ZERO;
        try {
            commit.accept(this::extendCommitLimit);
        } catch (QuorateException error) {
            if (error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN
                    && !commitLimit.equals(Timestamp.MAX)) {
                undecidedUntil = commitLimit;
            }
            throw error;
        }
    }

    /// Returns the last timestamp at which a commit may rely on one lock of the session, and renews
    /// its lease if little is left. Throws if that finds the lock lost.
    public Timestamp commitLimitUnder(LockTag tag, TableLockMode mode) {
        LocalClaim claim = Check.present(holds.get(new Key(tag, mode)), "it is locked").claim;
        return limitOf(
                fenceOf(claim),
                claim.lease(),
                cluster.oracle().lastSeen().millis() + COMMIT_MARGIN_MILLIS);
    }

    /// Whether the session has taken the lock under a lease that has since been revoked.
    public boolean hasLost(LockTag tag, TableLockMode mode) {
        Hold hold = holds.get(new Key(tag, mode));
        return hold != null && hold.claim.lease().isLost();
    }

    /// A commit asks again only when the last answer was too early, so each answer is later than the one before.
    private Timestamp extendCommitLimit() {
        requireHeld();
        long neededMillis =
                Math.max(
                        cluster.oracle().lastSeen().millis() + COMMIT_MARGIN_MILLIS,
                        commitLimit.millis() + 1);
        commitLimit =
                Timestamp.min(
                        limitOf(tables, id.lease(), neededMillis),
                        Timestamp.min(
                                limitOf(tables, tables.lease, neededMillis),
                                limitOf(advisory, advisory.lease, neededMillis)));
        return commitLimit;
    }

    private Timestamp limitOf(Fence fence, @Nullable LockLease lease, long neededMillis) {
        if (lease == null) {
            return Timestamp.MAX;
        }
        if (lease.until().millis() < neededMillis) {
            renewUntil(fence, lease, it -> it.until().millis() >= neededMillis);
        }
        return lease.until();
    }

    private void renewUntil(Fence fence, LockLease lease, Predicate<LockLease> condition) {
        cluster.client(fence.space).renewUntil(() -> lease.isLost() || condition.test(lease));
        if (lease.isLost()) {
            throw LockLease.lostError();
        }
    }

    @Override
    public void advisoryLocksLost() {
        disconnect.run();
    }

    // Releasing.

    /// Marks the transaction's locks so far, for [#rollbackTo].
    public int mark() {
        return ofTransaction.size();
    }

    /// Releases the transaction's locks taken since the mark.
    public void rollbackTo(int mark) {
        if (mark < ofTransaction.size()) {
            List<Hold> ended = takeFrom(ofTransaction, mark);
            for (Hold hold : ended) {
                hold.isInTransaction = false;
            }
            releaseUnused(ended);
        }
    }

    /// Releases some of the transaction's table locks taken since the mark. No later mark may be in use.
    public void releaseSince(int mark, BiPredicate<Long, TableLockMode> isUnused) {
        for (int i = ofTransaction.size() - 1; i >= mark; i--) {
            Hold hold = ofTransaction.get(i);
            if (hold.claim.tag() instanceof LockTag.Relation(long table)
                    && isUnused.test(table, hold.claim.mode())) {
                ofTransaction.remove(i);
                hold.isInTransaction = false;
                releaseUnused(List.of(hold));
            }
        }
    }

    public void beginStatement() {
        ofStatement.clear();
    }

    /// Runs all attempts of a statement that may run again. A discarded run must not cost the session an advisory lock
    /// that it held before, so such a lock is released only when it ends.
    public <T> T restartable(Supplier<T> attempts) {
        StatementMark outer = restartPoint;
        StatementMark own = statementMark();
        restartPoint = own;
        try {
            return attempts.get();
        } finally {
            restartPoint = outer;
            if (deferredUnlocks.size() > own.unlocks()) {
                // Those of locks from before the outer statement are deferred again.
                List<Hold> unlocked = undoUnlocks(own);
                unlocked.reversed().forEach(this::unlockOnce);
                releaseUnused(unlocked.stream().distinct().toList());
            }
        }
    }

    public StatementMark statementMark() {
        return new StatementMark(ofStatement.size(), deferredUnlocks.size());
    }

    /// The statement runs again from a mark, and will repeat its later locks and unlocks.
    public void restartStatement(StatementMark mark) {
        undoUnlocks(mark);
        List<Hold> taken = takeFrom(ofStatement, mark.locks());
        taken.forEach(hold -> hold.sessionCount--);
        releaseUnused(taken.stream().distinct().toList());
    }

    private List<Hold> undoUnlocks(StatementMark since) {
        List<Hold> unlocked = takeFrom(deferredUnlocks, since.unlocks());
        for (Hold hold : unlocked) {
            hold.deferredUnlocks--;
            hold.sessionCount++;
        }
        return unlocked;
    }

    /// Removes and returns the elements from an index on.
    private static List<Hold> takeFrom(List<Hold> list, int index) {
        if (index >= list.size()) {
            return List.of();
        }
        List<Hold> later = list.subList(index, list.size());
        List<Hold> taken = new ArrayList<>(later);
        later.clear();
        return taken;
    }

    public void endTransaction() {
        ofStatement.clear();
        transaction = null;
        if (reserved != null) {
            cluster.client(reserved.space()).unreserve(reserved);
            reserved = null;
        }
        rollbackTo(0);
    }

    /// Releases all locks.
    @Override
    public void close() {
        try {
            endTransaction();
            unlockAll(_ -> true);
        } finally {
            cluster.closed(this);
        }
    }

    private void unlockAll(Predicate<Hold> which) {
        List<Hold> chosen = holds.values().stream().filter(which).toList();
        // Newest first, which finds those of the statement at the end of its list.
        for (Hold hold : chosen.reversed()) {
            while (hold.sessionCount > 0) {
                unlockOnce(hold);
            }
        }
        releaseUnused(chosen);
    }

    private void releaseUnused(List<Hold> candidates) {
        List<LocalClaim> gone = new ArrayList<>(candidates.size());
        for (Hold hold : candidates) {
            if (hold.sessionCount == 0 && hold.deferredUnlocks == 0 && !hold.isInTransaction) {
                LocalClaim claim = hold.claim;
                holds.remove(new Key(claim.tag(), claim.mode()));
                gone.add(claim);
                Fence fence = fenceOf(claim);
                if (claim.mode() != TableLockMode.READ && --fence.holds == 0) {
                    fence.lease = null;
                }
            }
        }
        release(gone);
    }

    private void release(List<LocalClaim> claims) {
        Timestamp undecided = undecidedUntil;
        if (undecided != null && cluster.oracle().lastSeen().isAfter(undecided)) {
            undecidedUntil = null;
            undecided = null;
        }
        for (LockSpace space : SPACES) {
            List<LocalClaim> inSpace = new ArrayList<>();
            for (LocalClaim claim : claims) {
                if (claim.tag().space() == space && (undecided != null || !putBack(claim))) {
                    inSpace.add(claim);
                }
            }
            if (inSpace.isEmpty()) {
                continue;
            }
            if (undecided == null) {
                cluster.client(space).release(inSpace);
            } else {
                cluster.client(space).releaseAfter(inSpace, undecided);
            }
        }
    }

    /// Keeps a lock as the node's reservation, if it is one.
    private boolean putBack(LocalClaim claim) {
        return reserved != null
                && reserved.equals(claim.tag())
                && cluster.client(reserved.space()).putBack(claim);
    }

    private Fence fenceOf(LocalClaim claim) {
        return claim.tag().space() == LockSpace.TABLES ? tables : advisory;
    }

    // For the deadlock detector and pg_locks.

    /// The transaction whose row locks count as the session's from now on.
    public void runs(Transaction current) {
        transaction = current;
    }

    /// Does work during which the row lock waits of this thread count as the session's.
    public <T> T attend(Supplier<T> work) {
        thread = Thread.currentThread();
        try {
            return work.get();
        } finally {
            thread = null;
        }
    }

    @Override
    public int processId() {
        return processId;
    }

    /// From any thread.
    @Nullable Timestamp transactionStart() {
        Transaction current = transaction;
        return current == null ? null : current.startedAt();
    }

    boolean runsOnThisThread() {
        return Thread.currentThread().equals(thread);
    }
}
