package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Tasks;
import io.quorate.common.internal.Deadline;
import io.quorate.raftstore.RaftStore;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.RegionId;
import io.quorate.region.codec.CommitNotice;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.replica.ProposalBatch;
import io.quorate.region.replica.RegionReplica;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Hands commit notices to the regions of a store, and logs the decisions that no other entry has carried within 500 ms.
///
/// One task does that for all regions, in one log write. It has a timer only while there are such decisions, and a notice then
/// wakes it only if a request waits for a lock.
final class CommitNotices {
    private static final String TASK = "region-notices";
    private static final long IDLE_NANOS = 3_600_000_000_000L;

    /// A round logs the regions that have had a decision since the round before.
    private static final long ROUND_NANOS = 250_000_000L;

    private final Env env;
    private final RaftStore groups;
    private final StrayDecisions strays;
    private final Map<RegionId, RegionReplica> replicas;

    /// Work for the task.
    private final Mailbox<Runnable> mailbox = new Mailbox<>();

    /// The replicas that may have unlogged decisions. Owned by the task, as `isStopped`.
    private final Set<RegionReplica> watched = new LinkedHashSet<>();

    private boolean isStopped;
    private Tasks.@Nullable Task task;

    /// @param replicas a live view
    CommitNotices(
            Env env,
            RaftStore groups,
            StrayDecisions strays,
            Map<RegionId, RegionReplica> replicas) {
        this.env = env;
        this.groups = groups;
        this.strays = strays;
        this.replicas = replicas;
    }

    void start() {
        task = env.tasks().start(TASK, this::run);
    }

    void stop() {
        mailbox.post(() -> isStopped = true);
        if (task != null) {
            task.join();
        }
    }

    /// @param mayBlock false on the network's event loop. Waking a waiter takes mutexes, so the task does it then
    void receive(CommitNotice notice, boolean mayBlock) {
        CommittedTxn txn = new CommittedTxn(notice.start(), notice.commit());
        for (CommitNotice.Part part : notice.parts()) {
            List<ByteSlice> keys = part.keys();
            RegionReplica replica = replicas.get(part.region());
            if (replica == null) {
                strays.commit(DecidedLocks.of(txn, keys));
                continue;
            }
            if (mayBlock) {
                markAndWake(replica, txn, keys);
            } else if (replica.hasLockWaiters()) {
                // Marked now, the rows could go to later arrivals before the task wakes the
                // waiters.
                mailbox.post(() -> markAndWake(replica, txn, keys));
            } else {
                replica.markDecided(txn, keys);
                if (replica.hasLockWaiters()) {
                    mailbox.post(() -> replica.wakeLockWaiters(keys));
                }
            }
            mailbox.postWithin(ROUND_NANOS, () -> watched.add(replica));
        }
    }

    private static void markAndWake(RegionReplica replica, CommittedTxn txn, List<ByteSlice> keys) {
        replica.markDecided(txn, keys);
        replica.wakeLockWaiters(keys);
    }

    private void run() {
        while (!isStopped) {
            runPosted(IDLE_NANOS);
            while (!isStopped && !watched.isEmpty()) {
                long beganNanos = env.clock().nanos();
                Deadline round = Deadline.exactlyIn(env, ROUND_NANOS);
                while (!isStopped && round.leftNanos() > 0) {
                    runPosted(round.leftNanos());
                }
                logDecidedBy(beganNanos);
            }
        }
    }

    private void runPosted(long waitNanos) {
        List<Runnable> posted = new ArrayList<>();
        mailbox.drain(env, posted, Integer.MAX_VALUE, waitNanos);
        posted.forEach(Runnable::run);
    }

    /// An entry may fail, so its replica stays watched until the next round.
    private void logDecidedBy(long dueNanos) {
        watched.removeIf(replica -> isStopped || !replica.hasDecidedLocks());
        ProposalBatch batch = new ProposalBatch(groups);
        for (RegionReplica replica : watched) {
            env.tasks().attempt(TASK, () -> replica.stageDecided(dueNanos, batch));
        }
        batch.submit();
    }
}
