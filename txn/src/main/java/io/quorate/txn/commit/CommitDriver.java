package io.quorate.txn.commit;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Parallel;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Shortcut;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.Dependency;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.Answer;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionTask;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.TxnFaults;
import io.quorate.txn.call.BatchLimit;
import io.quorate.txn.call.Fanout;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.call.RegionCalls.Delivery;
import io.quorate.txn.commit.CommitMachine.Step;
import io.quorate.txn.internal.AgeLimit;
import io.quorate.txn.lock.KeepAlive;
import io.quorate.txn.lock.LockResolver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Does for one transaction what its [CommitMachine] says, and tells it what came of that.
final class CommitDriver {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /// How long to ask for an outcome before it is called unknown.
    private static final long ENDING_NANOS = 10_000 * NANOS_PER_MILLI;

    private static final long BACKOFF_FIRST_NANOS = 2 * NANOS_PER_MILLI;
    private static final long BACKOFF_MAX_NANOS = 500 * NANOS_PER_MILLI;

    /// An unanswered request that may be repeated is sent again that often.
    private static final int UNANSWERED_MAX = 2;

    private static final int MUTATION_OVERHEAD_BYTES = 32;

    /// One request of a one-phase commit may be this many times as large as a batch. Two phases would put all the batches
    /// into the region's log at once too, and then as much again.
    private static final int ONE_PHASE_BATCHES_MAX = 4;

    private static final int ONE_PHASE_BYTES_MAX = 2 << 20;

    /// No key further from the primary is committed with it.
    private static final int NEAR_KEYS = 4_096;

    /// Errors of a prewrite that is certain not to have run.
    private static final Set<ErrorCode> BEFORE_SENDING =
            Set.of(
                    ErrorCode.DEADLOCK_DETECTED,
                    ErrorCode.LOCK_NOT_AVAILABLE,
                    ErrorCode.QUERY_CANCELED,
                    ErrorCode.DISK_FULL);

    private final RegionCalls calls;
    private final Env env;
    private final TimestampOracle oracle;
    private final KeepAlive keepAlive;
    private final LockResolver resolver;
    private final TxnFaults faults;
    private final Prewriter prewriter;
    private final Validator validator;
    private final CommitPlan plan;
    private final CommitMachine machine;
    private final Backoff backoff;

    /// As they were first cut.
    private final List<List<Mutation>> firstBatches;

    private final boolean isLarge;

    /// Mutations without a prewrite lock as yet, as they are sent.
    private List<List<Mutation>> open;

    /// The latest minimum over all rounds of prewriting.
    private Timestamp leastCommit = Timestamp.ZERO;

    /// What the commit of the primary commits with it, the primary first.
    private List<ByteSlice> withPrimary = List.of();

    /// What was committed with the primary.
    private List<ByteSlice> committed = List.of();

    /// Of an async commit: the keys that are prewritten, or for which a request may yet arrive.
    private final Set<ByteSlice> maybeLocked = ConcurrentHashMap.newKeySet();

    /// The steps so far that waited for a Raft commit, one after the other.
    private int rounds;

    private boolean mayHavePrewritten;
    private boolean isOnePhase;

    /// Whether a call has permitted its leader to decide the commit.
    private boolean mayLeaderDecide;

    private boolean isDecidedByLeader;
    private int unanswered;

    CommitDriver(
            RegionCalls calls,
            TimestampOracle oracle,
            KeepAlive keepAlive,
            LockResolver resolver,
            TxnFaults faults,
            Prewriter prewriter,
            Validator validator,
            CommitPlan plan) {
        this.validator = validator;
        this.calls = calls;
        this.env = calls.env();
        this.oracle = oracle;
        this.keepAlive = keepAlive;
        this.resolver = resolver;
        this.faults = faults;
        this.prewriter = prewriter;
        this.plan = plan;
        this.firstBatches = batches(plan.mutations());
        this.open = firstBatches;
        this.isLarge =
                plan.keys().size() >= BatchLimit.LARGE_KEYS
                        || plan.bytes() >= BatchLimit.LARGE_BYTES
                        || (Priority.current().isBulk() && plan.bytes() > BatchLimit.USUAL.bytes());
        this.machine =
                new CommitMachine(
                        plan.start(),
                        plan.limit().latest(),
                        plan.reads().isEmpty()
                                && fitsOneRequest()
                                && !followsQueue()
                                && env.allows(Shortcut.ONE_PHASE_COMMIT),
                        plan.protocol());
        this.backoff = new Backoff(env, BACKOFF_FIRST_NANOS, BACKOFF_MAX_NANOS);
    }

    /// Whether it can queue behind the lock of a pending commit, for which one phase would wait.
    private boolean followsQueue() {
        return !plan.dependencies().isEmpty()
                && plan.dependencies().stream().anyMatch(Dependency::isQueued)
                && plan.protocol() == CommitProtocol.ASYNC
                && !isPaged();
    }

    /// Whether the mutations lie in one region, and are few enough for one Raft entry.
    private boolean fitsOneRequest() {
        if (open.size() == 1) {
            return true;
        }
        return open.size() <= ONE_PHASE_BATCHES_MAX
                && plan.batchLimit().equals(BatchLimit.USUAL)
                && calls.inOneRegion(plan.keys().getFirst(), plan.keys().getLast())
                && plan.mutations().stream().mapToLong(this::bytesOf).sum() <= ONE_PHASE_BYTES_MAX;
    }

    /// A cancel is one more reason why it cannot go on: where it may be committed, the primary is asked all the same.
    CommitOutcome run() {
        return isLarge ? Priority.FOREGROUND.call(this::runSteps) : runSteps();
    }

    /// Runs requests for secondary keys, at bulk priority if the transaction is large. Those for the primary never are: others
    /// take the transaction for dead while its lock is missing, and wait for its commit.
    <T> T forSecondaries(Supplier<T> requests) {
        return isLarge ? Priority.BULK.call(requests) : requests.get();
    }

    private CommitOutcome runSteps() {
        if (plan.age().isOverLimit()) {
            machine.refused(new AbortReason.RolledBack("it is older than " + AgeLimit.SETTING));
        }
        while (true) {
            try {
                switch (machine.next()) {
                    case Step.PrewriteAtOnce() -> prewriteAtOnce();
                    case Step.Prewrite() -> prewrite();
                    case Step.PinPrimary() -> pinPrimary();
                    case Step.DrawTimestamp() -> draw();
                    case Step.Validate(Timestamp commit) -> validate(commit);
                    case Step.CommitPrimary(Timestamp commit) -> commitPrimary(commit);
                    case Step.EndPrimary() -> Cancellation.ignore(this::endPrimary);
                    case Step.Finish(CommitOutcome outcome) -> {
                        return outcome;
                    }
                }
            } catch (QuorateException error) {
                if (machine.next() instanceof Step.EndPrimary) {
                    machine.endUnanswered(error.message());
                } else {
                    machine.refused(new AbortReason.Failed(error));
                }
            }
        }
    }

    /// Whether its batches are sent one by one. Otherwise those for the regions of one node share a call.
    boolean isPaged() {
        return isLarge || !plan.batchLimit().equals(BatchLimit.USUAL);
    }

    /// After a commit: whether some keys may still have locks.
    boolean hasKeysToCommit() {
        return !isOnePhase && committed.size() < plan.mutations().size();
    }

    /// All keys, in pages of whole prewrites with about as many bytes as a bulk one. Replicas read the values of the keys
    /// that they commit, so no request exceeds a page.
    List<List<ByteSlice>> commitPages() {
        int batchesPerPage = BatchLimit.BULK.bytes() / plan.batchLimit().bytes();
        List<List<ByteSlice>> keys = new ArrayList<>();
        int from = 0;
        int to = 0;
        for (int i = 1; i <= firstBatches.size(); i++) {
            to += firstBatches.get(i - 1).size();
            if (i % batchesPerPage == 0 || i == firstBatches.size()) {
                keys.add(plan.keys().subList(from, to));
                from = to;
            }
        }
        return keys;
    }

    /// The keys that were committed with the primary.
    Set<ByteSlice> committed() {
        return new HashSet<>(committed);
    }

    /// After a commit: whether it took one phase, which leaves no lock.
    boolean tookOnePhase() {
        return isOnePhase;
    }

    /// After an async commit: whether its leader knows the outcome without a notice.
    boolean isDecidedByLeader() {
        return isDecidedByLeader;
    }

    CommitProtocol protocol() {
        return machine.protocol();
    }

    int rounds() {
        return rounds;
    }

    /// After an abort: whether locks of a prewrite may be left, or may yet come.
    boolean mayHavePrewritten() {
        return mayHavePrewritten;
    }

    private void prewriteAtOnce() {
        rounds++;
        switch (prewriter.prewrite(List.copyOf(plan.mutations()), true, CommitProtocol.TWO_PHASE)) {
            case PrewriteResult.Committed(Timestamp commit) -> machine.foundCommitted(commit);
            case PrewriteResult.Decided(Timestamp commit) -> {
                isOnePhase = true;
                machine.foundCommitted(commit);
            }
            case PrewriteResult.Done(Timestamp minCommit) -> {
                mayHavePrewritten = true;
                keepAlive.watch(plan.age(), plan.primary());
                machine.prewritten(minCommit);
            }
            case PrewriteResult.Refused(AbortReason reason) -> machine.refused(reason);
            case PrewriteResult.Regroup() -> {
                open = batches(plan.mutations());
                machine.cannotPrewriteAtOnce();
            }
            case PrewriteResult.Unanswered(String why) -> {
                mayHavePrewritten = true;
                machine.prewriteAtOnceUnanswered();
                if (++unanswered >= UNANSWERED_MAX) {
                    machine.refused(new AbortReason.Unreachable(why));
                }
            }
            case PrewriteResult.GivenUp() -> throw Check.unreachable("one region is not given up");
        }
    }

    private void prewrite() {
        mayHavePrewritten = true;
        keepAlive.watch(plan.age(), plan.primary());
        rounds++;
        List<PrewriteResult> results = null;
        try {
            results = isPaged() ? prewritePages() : prewriteByNode();
        } finally {
            if (machine.protocol() == CommitProtocol.ASYNC) {
                // After an exception, a call may have run whose result nobody has noted.
                machine.mayBePrewritten(
                        results == null || maybeLocked.size() == plan.keys().size());
            }
        }
        Timestamp minCommit = Timestamp.ZERO;
        List<List<Mutation>> again = new ArrayList<>();
        AbortReason refusal = null;
        for (int i = 0; i < results.size(); i++) {
            switch (results.get(i)) {
                case PrewriteResult.Done(Timestamp least) ->
                        minCommit = Timestamp.max(minCommit, least);
                case PrewriteResult.Committed(Timestamp commit) -> {
                    machine.foundCommitted(commit);
                    return;
                }
                case PrewriteResult.Decided(Timestamp commit) -> {
                    isDecidedByLeader = true;
                    machine.foundCommitted(commit);
                    return;
                }
                case PrewriteResult.Refused(AbortReason reason) ->
                        refusal = moreDefinite(refusal, reason);
                case PrewriteResult.Unanswered(String why) ->
                        refusal = moreDefinite(refusal, new AbortReason.Unreachable(why));
                case PrewriteResult.Regroup(), PrewriteResult.GivenUp() -> again.add(open.get(i));
            }
        }
        if (refusal != null) {
            machine.refused(refusal);
            return;
        }
        leastCommit = Timestamp.max(leastCommit, minCommit);
        if (again.isEmpty()) {
            machine.prewritten(leastCommit);
        } else {
            backoff.pause();
            open = new ArrayList<>();
            again.forEach(batch -> open.addAll(batches(batch)));
        }
    }

    private boolean hasPrimary(List<Mutation> batch) {
        return batch.getFirst().key().compareTo(plan.primary()) <= 0
                && batch.getLast().key().compareTo(plan.primary()) >= 0;
    }

    private List<PrewriteResult> prewriteByNode() {
        boolean isWhole = isWhole();
        mayLeaderDecide |= isWhole;
        List<Batch> batches = new ArrayList<>(open.size());
        for (List<Mutation> mutations : open) {
            batches.add(new Batch(mutations, isWhole));
        }
        return calls.callAll("prewrite", batches);
    }

    /// Whether all prewrites of an async commit are about to go to one node, which may then decide it.
    /// That node checks that it has got them all.
    private boolean isWhole() {
        return machine.protocol() == CommitProtocol.ASYNC
                && maybeLocked.isEmpty()
                && ClusterFeature.WHOLE_COMMITS.isActive(env)
                && calls.haveOneLeader(plan.keys())
                && env.allows(Shortcut.COMMIT_NOTICE)
                && env.allows(Shortcut.WHOLE_COMMIT);
    }

    private List<PrewriteResult> prewritePages() {
        List<Supplier<PrewriteResult>> work = new ArrayList<>();
        open.forEach(batch ->
                work.add(() ->
                        hasPrimary(batch)
                                ? prewritePage(batch)
                                : forSecondaries(() -> prewritePage(batch))));
        // The log entry of a prewrite has each key twice.
        long keyBytesMax = plan.keys().stream().mapToLong(ByteSlice::length).max().orElse(0);
        int width = Fanout.widthFor(2 * keyBytesMax + plan.primary().length());
        return Parallel.all(env, "prewrite", Math.min(width, plan.batchLimit().parallel()), work);
    }

    private PrewriteResult prewritePage(List<Mutation> view) {
        if (prewriter.isGivenUp()) {
            return new PrewriteResult.GivenUp();
        }
        Batch batch = new Batch(view, false);
        return batch.run(() -> calls.call(batch.key(), RegionCalls.TIMEOUT_NANOS, batch::call));
    }

    /// The prewrite of some mutations of one region.
    private final class Batch implements RegionTask<PrewriteResult> {
        private final List<Mutation> mutations;
        private final CommitProtocol protocol = machine.protocol();
        private final Function<RegionHeader, RegionCall> firstTry;

        /// @param isWhole whether its first try permits the leader to decide the commit
        Batch(List<Mutation> view, boolean isWhole) {
            mutations = List.copyOf(view);
            Function<RegionHeader, RegionCall> request =
                    prewriter.request(mutations, false, protocol, 0);
            firstTry = isWhole ? request.andThen(RegionCall::decidedByLeader) : request;
        }

        @Override
        public ByteSlice key() {
            return mutations.getFirst().key();
        }

        @Override
        public long bytes() {
            long bytes = 0;
            for (Mutation mutation : mutations) {
                bytes += bytesOf(mutation);
            }
            return bytes;
        }

        @Override
        public RegionCall call(RegionHeader header) {
            return firstTry.apply(header);
        }

        @Override
        public boolean isGivenUp() {
            return prewriter.isGivenUp();
        }

        @Override
        public PrewriteResult run(Supplier<SendResult> first) {
            PrewriteResult result = noted(prewriter.prewrite(mutations, false, protocol, first));
            for (int i = 1;
                    i < UNANSWERED_MAX && result instanceof PrewriteResult.Unanswered;
                    i++) {
                result = noted(prewriter.prewrite(mutations, false, protocol));
            }
            if (result instanceof PrewriteResult.Refused
                    || result instanceof PrewriteResult.Unanswered) {
                prewriter.giveUp();
            }
            return result;
        }

        private PrewriteResult noted(PrewriteResult result) {
            if (protocol == CommitProtocol.ASYNC && mayLock(result)) {
                mutations.forEach(mutation -> maybeLocked.add(mutation.key()));
            }
            return result;
        }
    }

    /// Whether a prewrite with that result left locks, or may yet do so.
    private static boolean mayLock(PrewriteResult result) {
        return switch (result) {
            case PrewriteResult.Done _,
                    PrewriteResult.Committed _,
                    PrewriteResult.Decided _,
                    PrewriteResult.Unanswered _ ->
                    true;
            // A store of this node throws its failures, at any point of the request.
            case PrewriteResult.Refused(AbortReason.Failed(QuorateException error)) ->
                    !BEFORE_SENDING.contains(error.code());
            case PrewriteResult.Refused _, PrewriteResult.Regroup _, PrewriteResult.GivenUp _ ->
                    false;
        };
    }

    private void validate(Timestamp commit) {
        AbortReason refusal = validator.validate(commit);
        if (refusal == null) {
            machine.validated();
        } else {
            machine.refused(refusal);
        }
    }

    private static AbortReason moreDefinite(@Nullable AbortReason one, AbortReason other) {
        return one == null || one instanceof AbortReason.Unreachable ? other : one;
    }

    private void pinPrimary() {
        rounds++;
        calls.send(
                plan.primary(),
                RegionCalls.TIMEOUT_NANOS,
                header ->
                        RegionRequest.CheckTxnStatus.pinning(header, plan.primary(), plan.start()));
        machine.pinSent();
    }

    private void draw() {
        Timestamp timestamp = oracle.next();
        if (timestamp.isAfter(plan.limit().latest())) {
            plan.limit().extend();
        }
        machine.mayCommitUntil(plan.limit().latest());
        machine.drawn(timestamp);
    }

    private void commitPrimary(Timestamp commit) {
        if (withPrimary.isEmpty()) {
            withPrimary = batchOfPrimary();
        }
        rounds++;
        SendResult sent =
                calls.send(
                        plan.primary(),
                        RegionCalls.TIMEOUT_NANOS,
                        header ->
                                new RegionRequest.Commit(
                                        header, withPrimary, plan.start(), commit));
        switch (sent) {
            case SendResult.Answered(Answer answer) ->
                    primaryAnswered(RegionCalls.as(RegionReply.Done.class, answer).error());
            case SendResult.Regroup() -> withPrimary = List.of(plan.primary());
            case SendResult.Unavailable(String why) ->
                    machine.refused(new AbortReason.Unreachable(why));
            case SendResult.Unknown(String why) -> {
                machine.commitUnanswered();
                if (++unanswered >= UNANSWERED_MAX) {
                    machine.refused(new AbortReason.Unreachable(why));
                }
            }
        }
    }

    private void primaryAnswered(@Nullable KeyError error) {
        switch (error) {
            case null -> {
                committed = withPrimary;
                machine.primaryCommitted();
            }
            case KeyError.CommitTooEarly(_, Timestamp minCommit) ->
                    machine.commitTooEarly(minCommit);
            case KeyError.Committed(Timestamp at) -> machine.foundCommitted(at);
            case KeyError.LockNotFound(ByteSlice key) -> {
                Check.that(key.equals(plan.primary()), "the primary is the first to lose its lock");
                machine.primaryGone();
            }
            case KeyError.RolledBack _ -> machine.primaryGone();
            case KeyError other -> throw Check.unreachable("a commit is not answered by " + other);
        }
    }

    private void endPrimary() {
        long deadline = env.clock().nanos() + ENDING_NANOS;
        String why = "no answer";
        while (env.clock().nanos() < deadline) {
            Delivery rollback =
                    mayLeaderDecide && faults.keeps(TxnFaults.Rule.WHOLE_COMMIT_IS_RECOVERED)
                            ? resolver.rollBackIfIncomplete(plan.primary(), plan.start())
                            : rollBackPrimary(Math.max(1, deadline - env.clock().nanos()));
            switch (rollback) {
                case Delivery.Done() -> machine.primaryEnded();
                case Delivery.Refused(KeyError.Committed(Timestamp at)) ->
                        machine.foundCommitted(at);
                case Delivery.Refused(KeyError.TooOld _) ->
                        machine.endUnanswered("what became of it is not kept any more");
                case Delivery.Refused _ ->
                        throw Check.unreachable("a rollback is refused by a commit only");
                case Delivery.Unanswered(String reason) -> {
                    why = reason;
                    backoff.pause(deadline - env.clock().nanos());
                    continue;
                }
            }
            return;
        }
        machine.endUnanswered(why);
    }

    private Delivery rollBackPrimary(long timeoutNanos) {
        SendResult sent =
                calls.send(
                        plan.primary(),
                        timeoutNanos,
                        header ->
                                new RegionRequest.Rollback(
                                        header, List.of(plan.primary()), plan.start(), true));
        return switch (sent) {
            case SendResult.Answered(Answer answer) -> {
                KeyError error = RegionCalls.as(RegionReply.Done.class, answer).error();
                yield error == null ? new Delivery.Done() : new Delivery.Refused(error);
            }
            case SendResult.Regroup() -> new Delivery.Unanswered("its region is being split");
            case SendResult.Unavailable(String why) -> new Delivery.Unanswered(why);
            case SendResult.Unknown(String why) -> new Delivery.Unanswered(why);
        };
    }

    private List<List<Mutation>> batches(List<Mutation> mutations) {
        return calls.batches(mutations, Mutation::key, this::bytesOf, plan.batchLimit());
    }

    /// Every lock stores the primary key, so that counts too.
    private int bytesOf(Mutation mutation) {
        return mutation.key().length()
                + mutation.value().length()
                + plan.primary().length()
                + MUTATION_OVERHEAD_BYTES;
    }

    private List<ByteSlice> batchOfPrimary() {
        List<ByteSlice> page =
                commitPages().stream()
                        .filter(keys -> keys.getLast().compareTo(plan.primary()) >= 0)
                        .findFirst()
                        .orElseThrow();
        int place = Collections.binarySearch(page, plan.primary());
        List<ByteSlice> near =
                page.subList(
                        Math.max(0, place - NEAR_KEYS), Math.min(page.size(), place + NEAR_KEYS));
        for (List<ByteSlice> batch : calls.batches(near)) {
            if (batch.contains(plan.primary())) {
                List<ByteSlice> keys = new ArrayList<>(batch);
                keys.remove(plan.primary());
                keys.addFirst(plan.primary());
                return keys;
            }
        }
        throw Check.unreachable("the primary is one of the keys");
    }
}
