package io.quorate.raftstore.driver;

import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Tasks;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.compaction.LogRoom;
import io.quorate.raftstore.internal.DiskWriteLimiter;
import io.quorate.raftstore.liveness.Probe;
import io.quorate.raftstore.log.EntriesItem;
import io.quorate.raftstore.log.LogBatch;
import io.quorate.raftstore.log.RaftLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// The one thread that waits for the log's disk. While it syncs, the next tasks gather; they then
/// share one record and one sync, together with those of loops that are in the middle of a round.
public final class LogWriter {
    private static final String NAME = "raft-log";
    private static final int TASKS_MAX = 1024;
    private static final long IDLE_NANOS = 3_600_000_000_000L;

    /// So long after the last write the writer leaves the mark that covers it, and lets go of what it
    /// could not before.
    private static final long IDLE_DELAY_NANOS = 100_000_000L;

    /// A write waits so long at most for the rounds under way.
    private static final long ROUNDS_NANOS_MAX = 200_000L;

    /// The same for the loops that have a share of a batch of proposals. Only a loop that is stuck takes so long.
    private static final long SHARES_NANOS_MAX = 50_000_000L;

    /// A probe is passed on after a sync that ended within this time.
    private static final long SYNC_AGE_NANOS_MAX = 400_000_000L;

    /// For so long after a write of bulk entries began, the store keeps its leaders. A load can hold up a sync for
    /// seconds, and the next leader would have the same load.
    private static final long BULK_GRACE_NANOS = 10_000_000_000L;

    /// So often a full disk is asked whether it has room again.
    private static final long FULL_DELAY_NANOS = 200_000_000L;

    /// The least time between two steps in which unused space is released. Probes wake an idle writer for them.
    private static final long RELEASE_NANOS = 500_000_000L;

    /// The sync time of a large write steers the limiter only if its mean append is smaller than this.
    private static final long SMALL_APPEND_BYTES = 16 << 10;

    private final Env env;
    private final RaftLog log;
    private final LogRoom room;
    private final DiskWriteLimiter limiter;
    private final long writeBytesMax;

    /// Told of groups whose old entries hold up the log.
    private final Consumer<GroupId> heldUpBy;

    private final Mailbox<Request> mailbox = new Mailbox<>();
    private final ProposalGate gate =
            new ProposalGate(() -> mailbox.post(new Request.RoundEnded()));
    private final ArrayDeque<WriteTask> waiting = new ArrayDeque<>();
    private final List<Probe> probes = new ArrayList<>();

    /// Loops that may have a task soon.
    private final AtomicInteger rounds = new AtomicInteger();

    /// Whether the writer is to be woken by the end of the last round, and not by each task.
    private volatile boolean awaitsRounds;

    private volatile long bulkGraceEndNanos;
    private volatile boolean holdsProbe;

    /// Owned by the caller of [#isWorkingTowardsProbe].
    private long operationsSeen;

    private long lastSyncNanos;
    private long lastWriteDurationNanos;
    private long lastTidyNanos;
    private long lastReleaseNanos;
    private boolean stopping;

    /// The oldest task does not fit on the disk.
    private boolean stalled;

    private sealed interface Request {
        record Write(WriteTask task) implements Request {}

        /// The last of the awaited rounds ended.
        record RoundEnded() implements Request {}

        record Probed(Probe probe) implements Request {}

        record Stop() implements Request {}
    }

    public LogWriter(
            Env env,
            RaftLog log,
            LogRoom room,
            DiskWriteLimiter limiter,
            long writeBytesMax,
            Consumer<GroupId> heldUpBy) {
        this.room = room;
        this.limiter = limiter;
        this.heldUpBy = heldUpBy;
        this.env = env;
        this.log = log;
        this.writeBytesMax = writeBytesMax;
        this.lastSyncNanos = env.clock().nanos();
        this.lastTidyNanos = lastSyncNanos;
        this.lastReleaseNanos = lastSyncNanos;
        this.bulkGraceEndNanos = lastSyncNanos;
    }

    public Tasks.Task start() {
        return env.tasks().startLoop(NAME, this::run);
    }

    public void post(WriteTask task) {
        mailbox.post(new Request.Write(task));
    }

    ProposalGate gate() {
        return gate;
    }

    /// A loop began a round, at the end of which it may have a task.
    void beginRound() {
        rounds.incrementAndGet();
    }

    /// The loop's round is over.
    void endRound(WriteTask task) {
        boolean hasTask = !task.isEmpty();
        if (hasTask) {
            mailbox.leave(new Request.Write(task));
        }
        boolean isLast = rounds.decrementAndGet() == 0;
        if (!awaitsRounds) {
            if (hasTask) {
                mailbox.wake();
            }
        } else if (isLast) {
            mailbox.post(new Request.RoundEnded());
        }
    }

    public void probe(Probe probe) {
        holdsProbe = true;
        mailbox.post(new Request.Probed(probe));
    }

    /// Whether a probe waits here, and a disk operation has ended since the last call. A new segment takes several syncs.
    public boolean isWorkingTowardsProbe() {
        long before = operationsSeen;
        operationsSeen = log.diskTotals().ended();
        return holdsProbe && operationsSeen != before;
    }

    /// For any thread: whether a write of bulk entries began lately.
    public boolean isLoading() {
        return env.clock().nanos() - bulkGraceEndNanos < 0;
    }

    /// Ends the thread after everything posted before is written, or does not fit on the disk.
    public void stop() {
        mailbox.post(new Request.Stop());
    }

    private void run() {
        try {
            while (!stopping || !(waiting.isEmpty() || stalled)) {
                gather(waitNanos());
                if (!waiting.isEmpty()) {
                    awaitRounds();
                    awaitShares();
                    writeSome();
                }
                passProbes();
                releaseSpace();
            }
        } catch (RuntimeException | Error e) {
            env.halt("the log writer failed", e);
        }
    }

    /// What a loop will have to write in a moment costs no sync of its own if it is waited for.
    private void awaitRounds() {
        long deadline = env.clock().nanos() + ROUNDS_NANOS_MAX;
        awaitsRounds = true;
        while (rounds.get() > 0 && !stopping && !stalled) {
            long left = deadline - env.clock().nanos();
            if (left <= 0) {
                break;
            }
            gather(left);
        }
        awaitsRounds = false;
    }

    /// Afterwards `waiting` has either all tasks of a batch of proposals, or none.
    private void awaitShares() {
        long deadline = env.clock().nanos() + SHARES_NANOS_MAX;
        while (!gate.close() && !stopping && !stalled) {
            long left = deadline - env.clock().nanos();
            if (left <= 0) {
                break;
            }
            gather(left);
        }
        if (!mailbox.isEmpty()) {
            gather(0);
        }
        gate.open();
    }

    private void gather(long waitNanos) {
        List<Request> arrived = new ArrayList<>();
        mailbox.drain(env, arrived, TASKS_MAX, waitNanos);
        for (Request request : arrived) {
            switch (request) {
                case Request.Write write -> waiting.add(write.task());
                case Request.RoundEnded _ -> {
                    // Whoever waits for it looks again.
                }
                case Request.Probed(Probe probe) -> probes.add(probe);
                case Request.Stop _ -> stopping = true;
            }
        }
        if (arrived.isEmpty() && waiting.isEmpty()) {
            fallIdle();
        }
        if (log.isFull() && env.clock().nanos() - lastTidyNanos >= FULL_DELAY_NANOS) {
            tidyUp();
        }
    }

    private void fallIdle() {
        if (log.needsMark()) {
            log.writeMark();
        }
        if (log.isMoving()) {
            tidyUp();
        }
    }

    private void tidyUp() {
        log.tidyUp();
        lastTidyNanos = env.clock().nanos();
    }

    private void releaseSpace() {
        if (env.clock().nanos() - lastReleaseNanos >= RELEASE_NANOS) {
            log.releaseSpace();
            room.measure();
            lastReleaseNanos = env.clock().nanos();
        }
    }

    private long waitNanos() {
        if (stalled) {
            return FULL_DELAY_NANOS;
        }
        if (!waiting.isEmpty()) {
            return 0;
        }
        if (log.needsMark() || log.isMoving()) {
            return IDLE_DELAY_NANOS;
        }
        return log.isFull() ? FULL_DELAY_NANOS : IDLE_NANOS;
    }

    /// Writes the oldest tasks, about as many as fit in one write, then tells the other stores what
    /// waited for that, and the loops. What the disk has no room for waits, and all that comes after it.
    private void writeSome() {
        List<WriteTask> tasks = takeTasks();
        LogBatch batch = new LogBatch();
        for (WriteTask task : tasks) {
            batch.addAll(task.batch());
        }
        long beganNanos = env.clock().nanos();
        stalled = !batch.isEmpty() && !log.write(batch);
        if (stalled) {
            tasks.reversed().forEach(waiting::addFirst);
        } else {
            if (!batch.isEmpty()) {
                lastSyncNanos = env.clock().nanos();
                noteSync(tasks, batch.entryBytes(), lastSyncNanos - beganNanos);
            }
            Mail promises = new Mail();
            for (WriteTask task : tasks) {
                promises.addAll(task.promises());
            }
            promises.send(env.network());
            for (WriteTask task : tasks) {
                task.loop().written(task);
                task.waiters().forEach(waiter -> waiter.complete(true));
            }
        }
        tidyUp();
        List<GroupId> holders = log.holdingUp();
        if (!holders.isEmpty()) {
            room.measure();
            holders.forEach(heldUpBy);
        }
    }

    private void noteSync(List<WriteTask> tasks, long bytes, long durationNanos) {
        int appends = 0;
        for (WriteTask task : tasks) {
            for (WriteTask.Release release : task.releases()) {
                EntriesItem entries = release.entries();
                if (entries != null && !entries.isCopy()) {
                    appends++;
                    release.replica()
                            .handle()
                            .syncs()
                            .add(
                                    entries.firstIndex(),
                                    lastSyncNanos,
                                    lastWriteDurationNanos + durationNanos);
                }
            }
        }
        lastWriteDurationNanos = durationNanos;
        // Large appends are slow because of their own bytes. Many small ones still count, because
        // slow syncs are what gathers them into one large write.
        if (appends > 0 && bytes < Math.max(BulkTraffic.BULK_BYTES, appends * SMALL_APPEND_BYTES)) {
            limiter.logSynced(appends, durationNanos);
        }
    }

    /// The tasks of the next write. Small and bulk tasks each have a budget, so small ones overtake the bulk tasks of other
    /// groups, and neither kind starves.
    private List<WriteTask> takeTasks() {
        List<WriteTask> taken = new ArrayList<>();
        List<WriteTask> skipped = new ArrayList<>();
        long smallBytes = 0;
        long bulkBytes = 0;
        while (!waiting.isEmpty() && smallBytes < writeBytesMax) {
            WriteTask task = waiting.remove();
            long bytes = task.batch().entryBytes();
            boolean isBulk = task.owner() != null && bytes >= BulkTraffic.BULK_BYTES;
            if ((isBulk && bulkBytes >= writeBytesMax) || mustFollow(task, skipped)) {
                skipped.add(task);
                if (task.isBarrier()) {
                    break;
                }
            } else {
                taken.add(task);
                bulkBytes += isBulk ? bytes : 0;
                smallBytes += isBulk ? 0 : bytes;
            }
        }
        while (!skipped.isEmpty()) {
            waiting.addFirst(skipped.removeLast());
        }
        if (bulkBytes > 0) {
            bulkGraceEndNanos = env.clock().nanos() + BULK_GRACE_NANOS;
        }
        return taken;
    }

    private static boolean mustFollow(WriteTask task, List<WriteTask> skipped) {
        Replica owner = task.owner();
        return !skipped.isEmpty()
                && (!task.waiters().isEmpty()
                        || (owner != null
                                && skipped.stream().anyMatch(each -> owner.equals(each.owner()))));
    }

    /// Includes those that arrived during the last write, so that a probe measures one sync.
    private void passProbes() {
        if (!mailbox.isEmpty()) {
            gather(0);
        }
        if (probes.isEmpty()) {
            return;
        }
        if (env.clock().nanos() - lastSyncNanos > SYNC_AGE_NANOS_MAX) {
            if (!waiting.isEmpty() && !stalled) {
                // The next write has a sync of its own.
                return;
            }
            log.writeSyncedMark();
            lastSyncNanos = env.clock().nanos();
        }
        holdsProbe = false;
        probes.forEach(probe -> probe.pass(NAME));
        probes.clear();
    }
}
