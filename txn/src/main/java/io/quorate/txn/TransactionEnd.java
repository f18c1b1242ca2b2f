package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Demotion;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Shortcut;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.call.BatchLimit;
import io.quorate.txn.commit.AbortReason;
import io.quorate.txn.commit.CommitLimit;
import io.quorate.txn.commit.CommitOutcome;
import io.quorate.txn.commit.CommitPlan;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.lock.TransactionAge;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Commits or rolls back a transaction: makes its [CommitPlan], turns the outcome into a timestamp or an error, and
/// releases what the transaction held.
final class TransactionEnd {
    /// How often blind inserts commit again after a deadlock. A cycle through a lock of their session comes back each time.
    private static final int DEADLOCK_RETRIES = 8;

    /// The pause before such a commit, in which the rollback ends and the other transaction takes its keys.
    private static final long PAUSE_FIRST_NANOS = 50_000_000;

    private static final long PAUSE_MAX_NANOS = 2_000_000_000;

    private final Services services;
    private final TransactionOptions options;
    private final TransactionLifetime lifetime;
    private final Snapshots snapshots;
    private final MutationBuffer buffer;
    private final TransactionLocks locks;
    private final ReadValidation validation;
    private final StatementStack statements;

    /// The primary key of a forwarded statement's commit, and what its lock carries. Null in any other transaction.
    private @Nullable KeyValue receipt;

    private boolean mayListKeys = true;
    private Function<ByteSlice, @Nullable DuplicateError> duplicateErrors = _ -> null;

    TransactionEnd(TransactionParts parts, StatementStack statements) {
        this.statements = statements;
        services = parts.services();
        options = parts.options();
        lifetime = parts.lifetime();
        snapshots = parts.snapshots();
        buffer = parts.buffer();
        locks = parts.locks();
        validation = parts.validation();
    }

    /// Makes a key the primary, and has the commit store a value with its lock. A pessimistic transaction has locked it first.
    ///
    /// @param since a timestamp after the key's last use
    void putReceipt(ByteSlice key, ByteSlice value, Timestamp since) {
        if (buffer.has(key)) {
            throw Conflicts.rolledBack("a row has the key of its receipt", false);
        }
        if (locks.held(key) == null) {
            locks.note(key, RowLock.NO_KEY_UPDATE, since);
        }
        receipt = new KeyValue(key, value);
    }

    void forbidAsyncCommit() {
        mayListKeys = false;
    }

    Timestamp commit(Supplier<Timestamp> maxCommit) {
        lifetime.checkRunning();
        CommitLimit limit = new CommitLimit(maxCommit);
        if (buffer.isEmpty()) {
            try {
                if (services.faults().keeps(TxnFaults.Rule.READ_ONLY_COMMIT_SETTLES)) {
                    locks.dependencies().settle();
                } else {
                    locks.dependencies().forget(_ -> true);
                }
                locks.verify();
                return snapshots.isStartDeferred()
                        ? services.oracle().lastSeen()
                        : lifetime.start();
            } finally {
                rollback();
            }
        }
        if (buffer.requestBytes() <= BatchLimit.USUAL.bytes()) {
            // Readers wait for the locks of a commit.
            Demotion.exempt(locks);
        }
        CommitPlan plan;
        CommitOutcome outcome;
        try {
            // A prewrite can check only the keys that it has.
            locks.dependencies().settleExcept(key -> locks.holds(key, RowLock.NO_KEY_UPDATE));
            plan = plan(limit);
            services.calls().prepareCommit(plan.mutations(), buffer.requestBytes());
            outcome = services.committer().commit(plan);
            Backoff backoff = new Backoff(services.env(), PAUSE_FIRST_NANOS, PAUSE_MAX_NANOS);
            for (int i = 0; i < DEADLOCK_RETRIES && mayCommitAgain(plan, outcome); i++) {
                backoff.pause();
                lifetime.renewStart();
                plan = plan(limit);
                outcome = services.committer().commit(plan);
            }
        } catch (QuorateException unsent) {
            rollback();
            throw unsent;
        }
        lifetime.end();
        // A leaf may have drawn the start. Rows without a primary key are stored in the order of
        // starts.
        services.oracle().discardSparesUpTo(plan.start());
        try {
            return switch (outcome) {
                case CommitOutcome.Committed(Timestamp commit) -> {
                    Check.that(
                            commit.isAfter(latestObserved()),
                            "a transaction commits after every version that it has read");
                    locks.dependencies().forget(_ -> true);
                    yield commit;
                }
                case CommitOutcome.Aborted(AbortReason reason) -> {
                    if (reason.mayFollowLostDependency()) {
                        locks.dependencies().settle();
                    }
                    throw errorOf(reason, plan);
                }
                case CommitOutcome.Unknown(String why) -> {
                    QuorateException error =
                            new OutcomeToken(plan.start(), plan.primary()).unknown(why);
                    locks.dependencies().noteUnknownOutcome(error);
                    throw error;
                }
            };
        } finally {
            locks.unregister();
            buffer.release();
            statements.running().dropPrefetched();
            validation.release();
            lifetime.releaseHolds();
        }
    }

    /// Whether a deadlock's victim may send the same writes again. Its statement cannot run again, and each write keeps its floor.
    private boolean mayCommitAgain(CommitPlan plan, CommitOutcome outcome) {
        return plan.optimistic()
                && statements.running().insertsBlindly()
                && outcome
                        instanceof CommitOutcome.Aborted(AbortReason.Failed(QuorateException error))
                && error.code() == ErrorCode.DEADLOCK_DETECTED;
    }

    void rollback() {
        if (!lifetime.hasEnded()) {
            lifetime.end();
            locks.unregister();
            buffer.release();
            if (lifetime.hasStarted()) {
                locks.giveBackAll(lifetime.start());
            }
            statements.running().dropPrefetched();
            validation.release();
            lifetime.releaseHolds();
        }
    }

    private CommitPlan plan(CommitLimit limit) {
        WriteSet written = WriteSet.of(buffer, locks);
        ByteSlice held = locks.primary();
        ByteSlice primary =
                held != null ? held : receipt != null ? receipt.key() : written.primary();
        if (receipt != null) {
            written = written.withReceipt(receipt.key(), receipt.value());
        }
        if (services.faults().lostSecondary()) {
            written = written.only(primary);
        }
        List<KeyRange> unprotected =
                validation.toValidate(key -> buffer.has(key) || locks.protectsValue(key));
        TransactionAge running = lifetime.age();
        boolean needsFresh = unprotected.isEmpty() && needsFreshTimestamp();
        boolean regionDraws = needsFresh && mayRegionDraw();
        return new CommitPlan(
                running.start(),
                primary,
                written.mutations(),
                written.keys(),
                written.newKeys(),
                locks.dependencies().all(),
                buffer.requestBytes(),
                unprotected,
                lifetime.transactionSnapshot(),
                needsFresh && !regionDraws
                        ? Timestamp.max(services.oracle().next(), latestObserved())
                        : latestObserved(),
                regionDraws ? drawingKey(written.keys(), primary) : null,
                held != null,
                options.autocommit() || options.lockMode() == LockMode.OPTIMISTIC,
                mayListKeys,
                batchLimit(written),
                limit,
                locks.timeoutMillis(),
                running);
    }

    /// Locks that are already stored keep regions from using files. Long rows would not fill a batch's keys.
    private BatchLimit batchLimit(WriteSet written) {
        BatchLimit bulk = BatchLimit.BULK;
        int keys = written.keys().size();
        return keys >= 2 * bulk.keys()
                        && buffer.requestBytes() / keys <= 2 * bulk.bytes() / bulk.keys()
                        && !locks.mayHaveIn(KeyRange.ALL)
                ? bulk
                : BatchLimit.USUAL;
    }

    /// A region that computes a commit timestamp goes just past what it is told. That needs a fresh timestamp if the
    /// transaction spans statements: a snapshot taken between them, which has read other regions only, must not see the
    /// commit. It also does after a lock on a computed version: the oracle would not know of a commit that goes just past
    /// another computed one. A transaction with a receipt is one statement of its client, whatever its functions run.
    private boolean needsFreshTimestamp() {
        return snapshots.isAheadOfOracle() || (!options.autocommit() && receipt == null);
    }

    /// Chooses the region that draws the commit's fresh timestamp: if possible one on the oracle's node, which needs no call for
    /// that. Any may draw, because an async commit takes the latest timestamp of all its regions.
    private ByteSlice drawingKey(List<ByteSlice> keys, ByteSlice primary) {
        NodeId oracle = services.oracleLeader().node();
        return oracle == null || keys.size() > CommitPlan.ASYNC_KEYS_MAX
                ? primary
                : Objects.requireNonNullElse(services.calls().firstLedBy(oracle, keys), primary);
    }

    private boolean mayRegionDraw() {
        return !services.env().node().equals(services.oracleLeader().node())
                && services.oracle().answeredLately()
                && services.env().allows(Shortcut.REGION_DRAWS);
    }

    /// The latest timestamp at which the transaction has read or locked. It must commit after that, or a snapshot could show
    /// its writes without the versions that they were computed from.
    private Timestamp latestObserved() {
        Timestamp latest = Timestamp.max(lifetime.start(), snapshots.latestRead());
        return Timestamp.max(latest, locks.latestForUpdate());
    }

    /// See [io.quorate.txn.internal.Transaction#reportDuplicatesBy].
    void reportDuplicatesBy(Function<ByteSlice, @Nullable DuplicateError> errors) {
        duplicateErrors = errors;
    }

    private QuorateException errorOf(AbortReason reason, CommitPlan plan) {
        boolean rerun = options.autocommit();
        return switch (reason) {
            case AbortReason.Conflict(ByteSlice key) -> {
                DuplicateError error = buffer.has(key) ? null : duplicateErrors.apply(key);
                QuorateException duplicate =
                        error == null
                                ? null
                                : new DuplicateCheck(services, snapshots, locks, plan)
                                        .duplicateAt(key, error, buffer, validation);
                yield duplicate == null ? Conflicts.newerRow(rerun) : duplicate;
            }
            case AbortReason.ReadChanged _ -> Conflicts.readChanged(rerun);
            // The key was absent when it was locked.
            case AbortReason.Exists(ByteSlice key) when locks.holds(key, RowLock.NO_KEY_UPDATE) ->
                    Conflicts.lostLock();
            case AbortReason.Exists(ByteSlice key) -> {
                AbortReason conflict =
                        new DuplicateCheck(services, snapshots, locks, plan).conflictBehind(key);
                yield conflict == null
                        ? validation.duplicateOf(key, rerun)
                        : errorOf(conflict, plan);
            }
            case AbortReason.RolledBack(String why) -> Conflicts.rolledBack(why, rerun);
            case AbortReason.SchemaChanged() ->
                    Conflicts.rolledBack("a table it uses was altered meanwhile", false);
            case AbortReason.Failed(QuorateException error) ->
                    plan.optimistic()
                                    && !statements.running().insertsBlindly()
                                    && error.code() == ErrorCode.DEADLOCK_DETECTED
                            ? Conflicts.rolledBack(error.message(), rerun)
                            : error;
            case AbortReason.Unreachable _ when Cancellation.isWanted() -> Cancellation.error();
            case AbortReason.Unreachable(String why) ->
                    Conflicts.rolledBack("a region did not answer (" + why + ")", false);
        };
    }
}
