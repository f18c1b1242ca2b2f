package io.quorate.txn.commit;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.common.metrics.Latency;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionRequest;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.call.BatchLimit;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.call.RegionCalls.Delivery;
import io.quorate.txn.lock.DetectorNode;
import io.quorate.txn.lock.KeepAlive;
import io.quorate.txn.lock.LockHolders;
import io.quorate.txn.lock.LockResolver;
import io.quorate.txn.reference.ReferenceCopies;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Commits transactions, and cleans up behind them after the answer was given.
public final class Committer {
    private static final Logger log = LoggerFactory.getLogger(Committer.class);

    /// Clean-up is tried for that long; what is left then is resolved by the next transaction that meets it.
    private static final long CLEAN_UP_NANOS = 30_000_000_000L;

    /// Each so many keys get that time.
    private static final int CLEAN_UP_KEYS = 65_536;

    private static final long RELEASE_WAIT_NANOS = 250_000_000L;

    private final RegionCalls calls;
    private final Env env;
    private final LockResolver resolver;
    private final DetectorNode detector;
    private final TimestampOracle oracle;
    private final KeepAlive keepAlive;
    private final LockHolders holders;
    private final ReferenceCopies copies;
    private final TxnFaults faults;
    private final LongAdder committed;
    private final LongAdder committedAtOnce;
    private final LongAdder committedAsync;
    private final LongAdder committedValidated;
    private final LongAdder rounds;
    private final LongAdder aborted;
    private final LongAdder unknown;
    private final Latency latency;

    public Committer(
            RegionCalls calls,
            LockResolver resolver,
            DetectorNode detector,
            TimestampOracle oracle,
            KeepAlive keepAlive,
            LockHolders holders,
            ReferenceCopies copies,
            TxnFaults faults) {
        this.calls = calls;
        this.env = calls.env();
        this.resolver = resolver;
        this.detector = detector;
        this.oracle = oracle;
        this.keepAlive = keepAlive;
        this.holders = holders;
        this.copies = copies;
        this.faults = faults;
        this.committed = env.metrics().counter("quorate_txn_committed_total");
        this.committedAtOnce = env.metrics().counter("quorate_txn_committed_at_once_total");
        this.committedAsync = env.metrics().counter("quorate_txn_committed_async_total");
        this.committedValidated = env.metrics().counter("quorate_txn_committed_validated_total");
        this.rounds = env.metrics().counter("quorate_txn_commit_rounds_total");
        this.aborted = env.metrics().counter("quorate_txn_aborted_total");
        this.unknown = env.metrics().counter("quorate_txn_unknown_total");
        this.latency = env.metrics().latency("quorate_txn_commit_seconds");
    }

    /// Commits. Blocks until the outcome is known, or cannot be found out. Throws only before anything was sent.
    public CommitOutcome commit(CommitPlan plan) {
        Prewriter prewriter = new Prewriter(calls, resolver, detector, holders, oracle, plan);
        CommitDriver driver =
                new CommitDriver(
                        calls,
                        oracle,
                        keepAlive,
                        resolver,
                        faults,
                        prewriter,
                        new Validator(
                                calls,
                                resolver,
                                copies,
                                plan.start(),
                                plan.reads(),
                                plan.snapshot()),
                        plan);
        long beganNanos = env.clock().nanos();
        CommitOutcome outcome = drive(driver);
        latency.record(env.clock().nanos() - beganNanos);
        keepAlive.forget(plan.start());
        switch (outcome) {
            case CommitOutcome.Committed(Timestamp commit) -> {
                count(driver);
                if (driver.hasKeysToCommit()) {
                    commitRest(plan, driver, commit);
                }
            }

            case CommitOutcome.Aborted _ -> {
                aborted.increment();
                if (driver.mayHavePrewritten()) {
                    rollBack(plan.start(), plan.primary(), plan.keys());
                } else if (plan.locked()) {
                    giveBackLocks(plan.start(), plan.keys());
                }
            }
            case CommitOutcome.Unknown(String why) -> {
                unknown.increment();
                log.warn(
                        "commit outcome unknown start={} primary={} why={}",
                        plan.start(),
                        plan.primary(),
                        why);
            }
        }
        return outcome;
    }

    /// Null if no other transaction has written to the spans, given in order, between the two timestamps.
    public @Nullable AbortReason validate(
            Timestamp start, List<KeyRange> spans, Timestamp from, Timestamp to) {
        return new Validator(calls, resolver, copies, start, spans, from).validate(to);
    }

    private void count(CommitDriver driver) {
        committed.increment();
        rounds.add(driver.rounds());
        if (driver.tookOnePhase()) {
            committedAtOnce.increment();
        } else if (driver.protocol() == CommitProtocol.ASYNC) {
            committedAsync.increment();
        } else if (driver.protocol() == CommitProtocol.VALIDATED) {
            committedValidated.increment();
        }
    }

    /// A bug in the middle of the protocol must not be reported as a rollback: the transaction may be committed.
    private static CommitOutcome drive(CommitDriver driver) {
        try {
            return driver.run();
        } catch (QuorateException unsent) {
            throw unsent;
        } catch (InvariantBroken broken) {
            throw broken.fatal();
        } catch (RuntimeException | Error failure) {
            return new CommitOutcome.Unknown(InternalErrors.ofStatement(failure).message());
        }
    }

    /// Gives back the locks of a transaction that prewrote nothing. Waits briefly, so that the
    /// client's next NOWAIT or SKIP LOCKED does not meet them; a slow release goes on in the background.
    public void giveBackLocks(Timestamp start, List<ByteSlice> keys) {
        keepAlive.forget(start);
        if (keys.isEmpty()) {
            return;
        }
        inBackground(
                        "give-back-locks",
                        () ->
                                deliver(
                                        "give-back-locks",
                                        keys,
                                        Set.of(),
                                        (header, batch) ->
                                                new RegionRequest.PessimisticRollback(
                                                        header, batch, start, Timestamp.MAX, null)))
                .await(env, RELEASE_WAIT_NANOS);
    }

    /// Rolls back what was prewritten, the primary first: its record decides.
    private void rollBack(Timestamp start, ByteSlice primary, List<ByteSlice> keys) {
        inBackground(
                "roll-back",
                () -> {
                    Delivery decided =
                            calls.deliver(
                                    List.of(primary),
                                    CLEAN_UP_NANOS,
                                    (header, batch) ->
                                            new RegionRequest.Rollback(header, batch, start, true));
                    if (decided instanceof Delivery.Done) {
                        return deliver(
                                "roll-back",
                                keys,
                                Set.of(primary),
                                (header, batch) ->
                                        new RegionRequest.Rollback(header, batch, start, false));
                    }
                    return decided;
                });
    }

    private void commitRest(CommitPlan plan, CommitDriver driver, Timestamp commit) {
        BiFunction<RegionHeader, List<ByteSlice>, RegionRequest> request =
                (header, batch) -> new RegionRequest.Commit(header, batch, plan.start(), commit);
        if (driver.protocol() != CommitProtocol.ASYNC && driver.isPaged()) {
            // A file that removes locks would have to flush those that a shorter batch has put into
            // a memtable.
            List<List<ByteSlice>> pages = driver.commitPages();
            inBackground(
                    "commit-rest",
                    () ->
                            driver.forSecondaries(() ->
                                    deliver(
                                            pages,
                                            driver.committed(),
                                            plan.batchLimit(),
                                            request)));
            return;
        }
        if (driver.protocol() == CommitProtocol.ASYNC) {
            resolver.committed(plan.start(), commit);
            if (driver.isDecidedByLeader()
                    || calls.sendCommitNotices(plan.start(), commit, plan.keys())) {
                return;
            }
        }
        inBackground(
                "commit-rest",
                () -> deliverAtOnce("commit-rest", plan.keys(), driver.committed(), request));
    }

    /// Sends a request for all keys but those that are done: to all regions at once, unless the keys are many.
    private Delivery deliver(
            String name,
            List<ByteSlice> keys,
            Set<ByteSlice> done,
            BiFunction<RegionHeader, List<ByteSlice>, RegionRequest> request) {
        return keys.size() <= BatchLimit.USUAL.keys()
                ? deliverAtOnce(name, keys, done, request)
                : deliver(pagesOf(keys), done, BatchLimit.USUAL, request);
    }

    private Delivery deliverAtOnce(
            String name,
            List<ByteSlice> keys,
            Set<ByteSlice> done,
            BiFunction<RegionHeader, List<ByteSlice>, RegionRequest> request) {
        List<ByteSlice> rest =
                done.isEmpty() ? keys : keys.stream().filter(key -> !done.contains(key)).toList();
        return calls.deliverAtOnce(name, rest, CLEAN_UP_NANOS, request);
    }

    private static List<List<ByteSlice>> pagesOf(List<ByteSlice> keys) {
        List<List<ByteSlice>> pages = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += CLEAN_UP_KEYS) {
            pages.add(keys.subList(from, Math.min(keys.size(), from + CLEAN_UP_KEYS)));
        }
        return pages;
    }

    /// Sends a request for all keys but those that are done; stops at the first failure.
    private Delivery deliver(
            List<List<ByteSlice>> pages,
            Set<ByteSlice> done,
            BatchLimit limit,
            BiFunction<RegionHeader, List<ByteSlice>, RegionRequest> request) {
        for (List<ByteSlice> page : pages) {
            List<ByteSlice> some = new ArrayList<>(page);
            some.removeIf(done::contains);
            Delivery delivery = calls.deliver(some, limit, CLEAN_UP_NANOS, request);
            if (!(delivery instanceof Delivery.Done)) {
                return delivery;
            }
        }
        return new Delivery.Done();
    }

    private interface CleanUp {
        Delivery run();
    }

    private Promise<Boolean> inBackground(String name, CleanUp work) {
        Promise<Boolean> ended = new Promise<>();
        env.tasks()
                .start(
                        name,
                        () -> {
                            try {
                                // Nobody cancels it, but it takes turns with others.
                                Delivery delivery = new Cancellation().call(env, work::run);
                                if (!(delivery instanceof Delivery.Done)) {
                                    log.info("left to others task={} result={}", name, delivery);
                                }
                            } catch (QuorateException unreachable) {
                                log.info("left to others task={}", name, unreachable);
                            } finally {
                                ended.complete(true);
                            }
                        });
        return ended;
    }
}
