package io.quorate.raftstore.driver;

import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.liveness.Probe;
import io.quorate.raftstore.log.EntryCache;
import io.quorate.raftstore.log.LogRead;
import io.quorate.raftstore.raft.message.Snapshot;
import io.quorate.raftstore.snapshot.SnapshotFiles;
import io.quorate.raftstore.wire.GroupMessages;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The thread of one shard: it owns the cores and log indexes of the shard's groups.
///
/// One round: take what arrived and step the cores; tick them if it is time; then collect, over all
/// groups that have something to do, the messages (sent at once) and the writes (handed to the log
/// writer as one task).
public final class RaftLoop {
    private static final int EVENTS_MAX = 4096;

    /// Every so many ticks the loop looks whether the log can be shortened.
    public static final int TICKS_PER_LOOK_AT_LOG = 10;

    private final Env env;
    private final DriverConfig config;
    private final int number;
    private final LogWriter writer;
    private final SnapshotFiles files;

    /// Told of replicas of which nothing is left.
    private final Consumer<Replica> forgotten;

    private final EntryCache cache;
    private final long tickNanos;
    private final Mailbox<LoopEvent> mailbox = new Mailbox<>();
    private final TreeMap<GroupId, Replica> replicas = new TreeMap<>();
    private final List<Replica> dirty = new ArrayList<>();

    /// Those that want ticks.
    private final ArrayList<Replica> awake = new ArrayList<>();

    /// Those that fell asleep with entries in their log. They are woken for each look at it.
    private final Set<Replica> uncompacted = new LinkedHashSet<>();

    /// The regions whose commit index may be ahead of the one in the log.
    private final Set<Replica> unrecorded = new LinkedHashSet<>();

    private final List<Promise<Boolean>> commitsAsked = new ArrayList<>();

    /// Until this tick they wait for a write to share, so that no commit queues behind a sync of their own.
    private long commitsDueTick;

    private final Mail outgoing = new Mail();
    private final AppendPacer pacer;
    private final Workers readers;
    private final BusyTime busy = new BusyTime();

    /// The round's tasks besides the shared one, which they follow.
    private final List<WriteTask> ownTasks = new ArrayList<>();

    /// Posted after the round's writes. A group that an entry makes may get another loop, and must not write before the
    /// commit of that entry is written.
    private final Map<Applier, List<Applier.Work>> forAppliers = new LinkedHashMap<>();

    /// The round's shares that the [ProposalGate] counts.
    private int gatedShares;

    private long ticks;
    private long nextTickNanos;
    private boolean stopping;
    private volatile boolean stopped;

    /// What the loops of a store share.
    record Shared(
            LogWriter writer,
            SnapshotFiles files,
            Workers readers,
            FollowerOrder followers,
            Consumer<Replica> forgotten) {}

    RaftLoop(Env env, DriverConfig config, int number, Shared shared) {
        this.env = env;
        this.config = config;
        this.number = number;
        this.writer = shared.writer();
        this.files = shared.files();
        this.readers = shared.readers();
        this.forgotten = shared.forgotten();
        this.pacer = new AppendPacer(outgoing, shared.followers());
        this.cache = new EntryCache(config.entryCacheBytesMax());
        this.tickNanos = config.tickMillis() * 1_000_000L;
    }

    public Tasks.Task start() {
        return env.tasks().startUrgentLoop("raft-" + number, this::run);
    }

    /// For any thread.
    public void post(LoopEvent event) {
        mailbox.post(event);
    }

    /// As [#post], for what can wait until the loop has something else to do, or for one tick.
    void leave(LoopEvent event) {
        mailbox.postWithin(tickNanos, event);
    }

    /// For the log writer. A follower's loop is woken by the next append anyway, and a leader's by the next acknowledgement.
    void written(WriteTask task) {
        leave(new LoopEvent.Written(task));
        if (task.isAwaited()) {
            mailbox.wake();
        }
    }

    void apply(Applier.Work work) {
        forAppliers.computeIfAbsent(work.replica().applier(), _ -> new ArrayList<>()).add(work);
    }

    BusyTime busy() {
        return busy;
    }

    AppendPacer pacer() {
        return pacer;
    }

    public void stop() {
        post(new LoopEvent.Stop());
    }

    /// For any thread: whether what was posted may never be looked at.
    boolean isStopped() {
        return stopped;
    }

    /// Where the shard's groups keep their newest entries.
    public EntryCache cache() {
        return cache;
    }

    private void run() {
        try {
            loop();
        } catch (RuntimeException | Error e) {
            env.halt("a Raft loop failed", e);
        } finally {
            closeAll();
        }
    }

    private void loop() {
        List<LoopEvent> events = new ArrayList<>();
        nextTickNanos = env.clock().nanos() + tickNanos;
        while (!stopping) {
            runRound(events);
        }
    }

    private void runRound(List<LoopEvent> events) {
        events.clear();
        long before = env.clock().nanos();
        long idleTicks = idleTicks();
        long waitNanos =
                Math.clamp(
                        nextTickNanos + idleTicks * tickNanos - before, 0, pacer.waitNanos(before));
        busy.rest(before);
        mailbox.drain(env, events, EVENTS_MAX, waitNanos);
        long woken = env.clock().nanos();
        // Ticks keep their phase, or followers that one event wakes would split their votes.
        long skipped = Math.clamp(Math.ceilDiv(woken - nextTickNanos, tickNanos), 0, idleTicks);
        ticks += skipped;
        nextTickNanos += skipped * tickNanos;
        busy.beginStep(woken);
        writer.beginRound();
        for (LoopEvent event : events) {
            handle(event);
        }
        long now = env.clock().nanos();
        if (now - nextTickNanos >= 0) {
            tick();
            // Ticks missed while the thread did not run are not made up for: a node that was
            // suspended must not believe that everybody else was silent.
            nextTickNanos = now + tickNanos;
        }
        finishRound(now);
    }

    /// How many of the next ticks have nothing to do unless an event arrives.
    private long idleTicks() {
        return awake.isEmpty() && commitsAsked.isEmpty()
                ? TICKS_PER_LOOK_AT_LOG - 1 - ticks % TICKS_PER_LOOK_AT_LOG
                : 0;
    }

    private void handle(LoopEvent event) {
        switch (event) {
            case LoopEvent.Opened opened -> {
                replicas.put(opened.replica().id(), opened.replica());
                touched(opened.replica());
            }
            case LoopEvent.Proposed proposed -> {
                proposed.replica().propose(proposed);
                touched(proposed.replica());
            }
            case LoopEvent.ProposedAll share -> {
                share.proposals().forEach(this::handle);
                gatedShares += share.isGated() ? 1 : 0;
            }
            case LoopEvent.ReadAsked read -> {
                read.replica().read(read.anywhere(), read.promise());
                touched(read.replica());
            }
            case LoopEvent.TransferAsked asked ->
                    deliver(asked.replica(), to -> to.transfer(asked.target()));
            case LoopEvent.TransferOffered offer ->
                    deliver(offer.replica(), to -> to.offer(offer.target(), offer.reason()));
            case LoopEvent.ReelectionAsked(Replica replica) -> deliver(replica, Replica::reelect);
            case LoopEvent.EvictionAsked asked -> asked.replica().evict(asked.node());
            case LoopEvent.MembersAsked asked -> {
                asked.replica().changeMembers(asked);
                touched(asked.replica());
            }
            case LoopEvent.Received received -> {
                for (GroupMessages group : received.groups()) {
                    deliver(replicas.get(group.group()), to -> to.receive(group));
                }
            }
            case LoopEvent.Fetched(Replica replica, LogRead read) ->
                    deliver(replica, to -> to.fetched(read));
            case LoopEvent.Written(WriteTask task) -> release(task);
            case LoopEvent.Applied(Replica replica, long index, long durableIndex) ->
                    deliver(replica, to -> to.applied(index, durableIndex));
            case LoopEvent.SnapshotTaken taken ->
                    taken.asked().replica().outgoing().taken(taken.asked(), taken.source());
            case LoopEvent.SnapshotAsked asked ->
                    asked.replica().outgoing().take(asked.order(), asked.result());
            case LoopEvent.SnapshotSent sent -> {
                sent.replica().outgoing().sent(sent.order(), sent.received());
                touched(sent.replica());
            }
            case LoopEvent.SnapshotArrived arrived -> arrived(arrived);
            case LoopEvent.Installed installed -> {
                installed.replica().installed(installed.key(), outgoing);
                touched(installed.replica());
            }
            case LoopEvent.Removed(GroupId group, long index) ->
                    deliver(replicas.get(group), to -> to.removed(index));
            case LoopEvent.DropAsked(Replica replica) -> deliver(replica, Replica::drop);
            case LoopEvent.DropIfUnwantedAsked(Replica replica) ->
                    deliver(replica, Replica::dropIfUnwanted);
            case LoopEvent.NewcomerHeard heard ->
                    deliver(replicas.get(heard.group()), to -> to.heardNewcomer(heard.from()));
            case LoopEvent.CatchUpTurn(Replica replica) ->
                    deliver(replica, to -> to.catchUp().beginTurn());
            case LoopEvent.HoldsUpLog(GroupId group) ->
                    deliver(replicas.get(group), Replica::holdsUpLog);
            case LoopEvent.MachineDestroyed of -> {
                of.replica().machineDestroyed();
                touched(of.replica());
            }
            case LoopEvent.SupportChanged _ ->
                    replicas.values().forEach(each -> deliver(each, Replica::supportChanged));
            case LoopEvent.Probed(Probe probe) -> probe.pass("raft");
            case LoopEvent.ProgressAsked asked ->
                    asked.promise()
                            .complete(replicas.values().stream().map(Replica::progress).toList());
            case LoopEvent.CommitsAsked asked -> {
                commitsAsked.add(asked.durable());
                commitsDueTick = ticks + 2;
            }
            case LoopEvent.Stop _ -> stopping = true;
        }
    }

    /// Delivers an event that concerns only a replica which takes part in its group. One that is leaving does not see it.
    ///
    /// @param replica null if the group is not open here
    private void deliver(@Nullable Replica replica, Consumer<Replica> event) {
        if (replica == null) {
            return;
        }
        if (!replica.isLeaving()) {
            event.accept(replica);
        }
        touched(replica);
    }

    private void release(WriteTask task) {
        Replica owner = task.owner();
        if (owner != null) {
            owner.bulk().ownTaskEnded();
        }
        for (WriteTask.Release release : task.releases()) {
            if (release.destroyed()) {
                gone(release.replica());
            } else {
                deliver(release.replica(), to -> to.written(release, outgoing));
            }
        }
    }

    /// Reads old entries elsewhere: this thread does not wait for disks.
    void fetch(Replica replica, LogRead read) {
        readers.submit(() -> {
            read.run();
            post(new LoopEvent.Fetched(replica, read));
        });
    }

    private void gone(Replica replica) {
        replicas.remove(replica.id());
        dirty.remove(replica);
        awake.remove(replica);
        uncompacted.remove(replica);
        unrecorded.remove(replica);
        forgotten.accept(replica);
    }

    private void arrived(LoopEvent.SnapshotArrived arrived) {
        Replica replica = replicas.get(arrived.group());
        Snapshot snapshot = arrived.install().snapshot();
        // The replica may have dropped the file since this announcement was posted.
        if (replica != null
                && files.isAvailable(new Key(arrived.group(), snapshot.index(), snapshot.term()))) {
            replica.snapshotArrived(arrived.install());
            touched(replica);
        }
    }

    /// Deletes a snapshot's file, elsewhere: this thread does not wait for disks.
    void drop(Key key) {
        files.withdraw(key);
        env.tasks().start("drop-snapshot", () -> files.deleteWithdrawn(key));
    }

    private void tick() {
        ticks++;
        boolean look = ticks % TICKS_PER_LOOK_AT_LOG == 0;
        awake.removeIf(this::fallAsleep);
        if (look) {
            uncompacted.forEach(this::touched);
            uncompacted.clear();
        }
        for (Replica replica : List.copyOf(awake)) {
            deliver(replica, to -> to.tick(config.electionTicks()));
            if (look) {
                deliver(replica, Replica::look);
            }
        }
    }

    private boolean fallAsleep(Replica replica) {
        boolean isAsleep = replica.fallAsleep();
        if (isAsleep && replica.hasLogToCompact()) {
            uncompacted.add(replica);
        }
        return isAsleep;
    }

    private void touched(Replica replica) {
        if (replica.markDirty()) {
            dirty.add(replica);
        }
        if (replica.wake()) {
            awake.add(replica);
        }
    }

    private void finishRound(long nowNanos) {
        WriteTask task = new WriteTask(this);
        for (Replica replica : dirty) {
            replica.work(taskFor(replica, task));
            if (replica.hasUnrecordedCommit()) {
                unrecorded.add(replica);
            }
        }
        dirty.clear();
        if (!commitsAsked.isEmpty()
                && (unrecorded.isEmpty() || !task.batch().isEmpty() || ticks >= commitsDueTick)) {
            recordCommits(task);
        }
        pacer.endRound(nowNanos);
        outgoing.send(env.network());
        writer.endRound(task);
        for (WriteTask own : ownTasks) {
            if (own.isEmpty()) {
                release(own);
            } else {
                writer.post(own);
            }
        }
        ownTasks.clear();
        if (gatedShares > 0) {
            writer.gate().leave(gatedShares);
            gatedShares = 0;
        }
        forAppliers.forEach(Applier::post);
        forAppliers.clear();
    }

    private WriteTask taskFor(Replica replica, WriteTask shared) {
        if (replica.isOracle() || !replica.bulk().beginsOwnTask()) {
            return shared;
        }
        ownTasks.add(new WriteTask(this, replica));
        return ownTasks.getLast();
    }

    private void recordCommits(WriteTask task) {
        unrecorded.removeIf(replica ->
                !replica.equals(replicas.get(replica.id()))
                        || replica.recordCommit(taskFor(replica, task)));
        if (unrecorded.isEmpty()) {
            WriteTask last = new WriteTask(this);
            last.waiters().addAll(commitsAsked);
            ownTasks.add(last);
        } else {
            commitsAsked.forEach(durable -> durable.complete(false));
        }
        commitsAsked.clear();
    }

    /// Nobody who waits is left without an answer: whoever posts after this sees `stopped`.
    private void closeAll() {
        stopped = true;
        commitsAsked.forEach(durable -> durable.complete(false));
        List<LoopEvent> late = new ArrayList<>();
        while (mailbox.drain(env, late, EVENTS_MAX, 0) > 0) {
            for (LoopEvent event : late) {
                switch (event) {
                    case LoopEvent.Proposed proposed -> proposed.replica().propose(proposed);
                    case LoopEvent.ProposedAll share ->
                            share.proposals().forEach(each -> each.replica().propose(each));
                    case LoopEvent.ReadAsked read ->
                            read.replica().read(read.anywhere(), read.promise());
                    case LoopEvent.Opened opened ->
                            replicas.put(opened.replica().id(), opened.replica());
                    case LoopEvent.MembersAsked asked ->
                            asked.promise().complete(new ProposeResult.NotLeader(null));
                    case LoopEvent.SnapshotTaken taken ->
                            taken.asked().replica().outgoing().taken(taken.asked(), taken.source());
                    case LoopEvent.ProgressAsked asked -> asked.promise().complete(List.of());
                    case LoopEvent.CommitsAsked asked -> asked.durable().complete(false);
                    case LoopEvent.SnapshotAsked asked -> asked.result().complete(Optional.empty());
                    case LoopEvent.TransferAsked _,
                            LoopEvent.TransferOffered _,
                            LoopEvent.ReelectionAsked _,
                            LoopEvent.EvictionAsked _,
                            LoopEvent.Received _,
                            LoopEvent.Fetched _,
                            LoopEvent.Written _,
                            LoopEvent.Applied _,
                            LoopEvent.SnapshotSent _,
                            LoopEvent.SnapshotArrived _,
                            LoopEvent.Installed _,
                            LoopEvent.Removed _,
                            LoopEvent.DropAsked _,
                            LoopEvent.DropIfUnwantedAsked _,
                            LoopEvent.NewcomerHeard _,
                            LoopEvent.CatchUpTurn _,
                            LoopEvent.HoldsUpLog _,
                            LoopEvent.MachineDestroyed _,
                            LoopEvent.SupportChanged _,
                            LoopEvent.Probed _,
                            LoopEvent.Stop _ -> {
                        // Nobody waits for these.
                    }
                }
            }
            late.clear();
        }
        replicas.values().forEach(Replica::close);
    }
}
