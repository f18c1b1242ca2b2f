package io.quorate.raftstore.driver;

import io.quorate.common.env.Env;
import io.quorate.common.env.Tasks;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.internal.Proposal;
import io.quorate.raftstore.liveness.Probe;
import io.quorate.raftstore.snapshot.SnapshotFiles;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The loops, appliers and worker pools of a store. A replica keeps its loop and its applier for life.
public final class StoreThreads {
    private static final int WORKERS_MIN = 2;

    private final Env env;
    private final LogWriter writer;
    private final List<RaftLoop> loops = new ArrayList<>();
    private final List<Applier> appliers = new ArrayList<>();

    /// The oracle's group does not use the storage engine, and does not wait for groups that do.
    private final Applier oracleApplier;

    private final Assignments<RaftLoop> loopAssignments;
    private final Assignments<Applier> applierAssignments;
    private final Workers readers;
    private final Workers slowAppliers;
    private final Workers installers;
    private final Tasks.Task writerTask;
    private final List<Tasks.Task> loopTasks;
    private final List<Tasks.Task> applierTasks;

    /// As of the last [#busiestNanos], whose caller owns both fields.
    private final Map<BusyTime, Long> busyNanos = new LinkedHashMap<>();

    private long busiestNanos;

    /// Starts the threads, that of `writer` included.
    ///
    /// @param forgotten told of replicas of which nothing is left
    public StoreThreads(
            Env env,
            DriverConfig config,
            LogWriter writer,
            SnapshotFiles files,
            Consumer<Replica> forgotten) {
        this.env = env;
        this.writer = writer;
        int workers = Math.max(WORKERS_MIN, config.appliers() / 2);
        readers = new Workers(env, "raft-read", workers);
        slowAppliers = new Workers(env, "raft-apply-slow", workers);
        installers = new Workers(env, "raft-install", 2 * workers);
        for (int number = 0; number < config.appliers(); number++) {
            appliers.add(new Applier(env, "raft-apply-" + number, files, slowAppliers, installers));
        }
        applierAssignments = new Assignments<>(appliers, env.random());
        oracleApplier = new Applier(env, "raft-apply-oracle", files, slowAppliers, installers);
        appliers.add(oracleApplier);
        RaftLoop.Shared shared =
                new RaftLoop.Shared(
                        writer,
                        files,
                        readers,
                        new FollowerOrder(),
                        forgotten.andThen(this::release));
        for (int number = 0; number < config.loops(); number++) {
            loops.add(new RaftLoop(env, config, number, shared));
        }
        loopAssignments = new Assignments<>(loops, env.random());
        loops.forEach(loop -> busyNanos.put(loop.busy(), 0L));
        appliers.forEach(applier -> busyNanos.put(applier.busy(), 0L));
        writerTask = writer.start();
        applierTasks = appliers.stream().map(Applier::start).toList();
        loopTasks = loops.stream().map(RaftLoop::start).toList();
    }

    public List<RaftLoop> loops() {
        return loops;
    }

    /// See [ProposalGate].
    public void propose(List<Proposal> batch) {
        writer.gate().propose(batch);
    }

    public RaftLoop assignLoop() {
        return loopAssignments.assign();
    }

    public Applier assignApplier(GroupId group) {
        return group.equals(GroupId.ORACLE) ? oracleApplier : applierAssignments.assign();
    }

    private void release(Replica replica) {
        loopAssignments.release(replica.loop());
        if (!replica.isOracle()) {
            applierAssignments.release(replica.applier());
        }
    }

    /// Calls `whenThrough` once every Raft loop has run.
    public void probeLoops(Consumer<String> whenThrough) {
        Probe probe = new Probe(loops.size(), whenThrough);
        loops.forEach(loop -> loop.post(new LoopEvent.Probed(probe)));
    }

    /// Calls `whenThrough` once every thread that groups need has shown that it is not stuck. A long queue is no fault.
    ///
    /// @param stepNanosMax an applier is waited for if its current step is older. Slow work can block the storage engine,
    ///     so beside that it has as much time as a worker
    public void probe(long stepNanosMax, Consumer<String> whenThrough) {
        Probe probe = new Probe(3 + loops.size() + appliers.size(), whenThrough);
        writer.probe(probe);
        readers.probe(probe);
        slowAppliers.probe(probe);
        loops.forEach(loop -> loop.post(new LoopEvent.Probed(probe)));
        long limitNanos =
                slowAppliers.isBusy() || installers.isBusy() ? Workers.STUCK_NANOS : stepNanosMax;
        appliers.forEach(applier -> applier.probe(probe, limitNanos));
    }

    /// A total that grows, with each call, by the working time of the busiest loop or applier since the last.
    public long busiestNanos() {
        long now = env.clock().nanos();
        long most = 0;
        for (Map.Entry<BusyTime, Long> thread : busyNanos.entrySet()) {
            long total = thread.getKey().totalNanos(now);
            most = Math.max(most, total - thread.setValue(total));
        }
        busiestNanos += most;
        return busiestNanos;
    }

    /// Whether installations wait for a thread.
    public boolean hasInstallBacklog() {
        return installers.isBacklogged();
    }

    /// Stops the threads, in the order in which work flows through them.
    public void close() {
        loops.forEach(RaftLoop::stop);
        loopTasks.forEach(Tasks.Task::join);
        readers.close();
        writer.stop();
        writerTask.join();
        appliers.forEach(Applier::stop);
        applierTasks.forEach(Tasks.Task::join);
        slowAppliers.close();
        installers.close();
    }
}
