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
import java.util.ArrayDeque;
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
///
/// A round is bounded by time, however many groups have work. Events that it does not reach stay
/// queued, and what concerns many groups is a [ReplicaPass] that goes on in the next round. Probes
/// are passed between rounds, so a long queue does not cost the store its leases.
public final class RaftLoop {
    private static final int EVENTS_MAX = 4096;

    /// A round handles events for at most this long, and then advances its passes for as long.
    private static final long SLICE_NANOS = 5_000_000;

    /// A larger batch of messages is handled in parts, between which a round can end.
    private static final int GROUPS_PER_EVENT_MAX = 64;

    /// A replica keeps one of the [TickSlots] for at most this many election timeouts.
    private static final int TIMEOUTS_PER_SLOT_MAX = 2;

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

    /// The events that have left the mailbox and are not handled yet.
    private final ArrayDeque<LoopEvent> queued = new ArrayDeque<>();

    private final TreeMap<GroupId, Replica> replicas = new TreeMap<>();
    private final List<Replica> dirty = new ArrayList<>();

    /// Those that want ticks.
    private final Set<Replica> awake = new LinkedHashSet<>();

    /// Those that fell asleep with entries in their log. They get a tick with each look at it.
    private final Set<Replica> uncompacted = new LinkedHashSet<>();

    private final TickSlots slots;
    private final ProgressSurvey survey = new ProgressSurvey(this::allReplicas);
    private final ReplicaPass tickPass = new ReplicaPass(() -> List.copyOf(awake), this::tick);
    private final ReplicaPass lookPass =
            new ReplicaPass(() -> List.copyOf(uncompacted), this::lookAsleep);
    private final ReplicaPass supportPass = new ReplicaPass(this::allReplicas, this::tellSupport);
    private final List<ReplicaPass> passes =
            List.of(supportPass, lookPass, tickPass, survey.pass());

    /// How often the support between stores has changed. A replica is told by its next event, or
    /// else by `supportPass`.
    private long supportChanges;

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
    private boolean isTickQueued;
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
        this.slots = new TickSlots(TIMEOUTS_PER_SLOT_MAX * config.electionTicks());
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
        boolean hasWork = hasWork();
        long idleTicks = hasWork ? 0 : idleTicks();
        long waitNanos =
                hasWork
                        ? 0
                        : Math.clamp(
                                nextTickNanos + idleTicks * tickNanos - before,
                                0,
                                pacer.waitNanos(before));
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
            if (event instanceof LoopEvent.Probed) {
                handle(event);
            } else {
                queued.add(event);
            }
        }
        if (woken - nextTickNanos >= 0 && !isTickQueued && !tickPass.hasWork()) {
            isTickQueued = true;
            queued.add(new LoopEvent.Tick());
        }
        long now = woken;
        while (!queued.isEmpty() && now - woken < SLICE_NANOS) {
            handle(queued.remove());
            now = env.clock().nanos();
        }
        long passesBegan = now;
        while (now - passesBegan < SLICE_NANOS && advancePasses()) {
            now = env.clock().nanos();
        }
        finishRound(now);
    }

    private boolean hasWork() {
        boolean hasWork = !queued.isEmpty() || slots.canAdmit();
        for (ReplicaPass pass : passes) {
            hasWork |= pass.hasWork();
        }
        return hasWork;
    }

    /// Takes one step in each pass, and returns whether any had work.
    private boolean advancePasses() {
        boolean hasAdvanced = slots.admitNext(ticks, this::resume);
        for (ReplicaPass pass : passes) {
            hasAdvanced |= pass.advance();
        }
        return hasAdvanced;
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
            case LoopEvent.LeaderWanted(Replica replica) ->
                    deliver(replica, to -> to.needs().wantLeader());
            case LoopEvent.Received(List<GroupMessages> groups) -> receive(groups);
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
            case LoopEvent.SupportChanged _ -> {
                supportChanges++;
                supportPass.request();
            }
            case LoopEvent.Probed(Probe probe) -> probe.pass("raft");
            case LoopEvent.Tick _ -> beginTick();
            case LoopEvent.ProgressAsked asked -> survey.ask(asked.promise());
            case LoopEvent.CommitsAsked asked -> {
                commitsAsked.add(asked.durable());
                commitsDueTick = ticks + 2;
            }
            case LoopEvent.Stop _ -> stopping = true;
        }
    }

    private void receive(List<GroupMessages> groups) {
        int count = Math.min(groups.size(), GROUPS_PER_EVENT_MAX);
        if (count < groups.size()) {
            queued.addFirst(new LoopEvent.Received(groups.subList(count, groups.size())));
        }
        for (int i = 0; i < count; i++) {
            GroupMessages group = groups.get(i);
            deliver(replicas.get(group.group()), to -> to.receive(group));
        }
    }

    /// Delivers an event that concerns only a replica which takes part in its group. One that is leaving does not see it.
    ///
    /// @param replica null if the group is not open here
    private void deliver(@Nullable Replica replica, Consumer<Replica> event) {
        if (replica == null) {
            return;
        }
        if (beginStep(replica)) {
            event.accept(replica);
        }
        touched(replica);
    }

    /// Prepares a replica for a step, and returns whether it still takes part in its group.
    private boolean beginStep(Replica replica) {
        env.tasks().noteStep();
        if (!replica.isLeaving()) {
            replica.supportChanged(supportChanges);
        }
        return !replica.isLeaving();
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
        slots.remove(replica);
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

    private List<Replica> allReplicas() {
        return List.copyOf(replicas.values());
    }

    private void tellSupport(Replica replica) {
        if (beginStep(replica)) {
            markDirty(replica);
            if (!replica.core().isQuiet() || slots.isWaiting(replica)) {
                wake(replica);
            }
        }
    }

    /// Ticks missed while the thread did not run are not made up for: a node that was suspended
    /// must not believe that everybody else was silent.
    private void beginTick() {
        isTickQueued = false;
        nextTickNanos = env.clock().nanos() + tickNanos;
        ticks++;
        tickPass.request();
        if (isLookDue()) {
            lookPass.request();
        }
    }

    private boolean isLookDue() {
        return ticks % TICKS_PER_LOOK_AT_LOG == 0;
    }

    private void tick(Replica replica) {
        beginStep(replica);
        slots.update(replica, ticks);
        if (fallAsleep(replica)) {
            if (replica.hasLogToCompact() && uncompacted.add(replica) && isLookDue()) {
                lookAsleep(replica);
            }
            return;
        }
        replica.tick(config.electionTicks());
        if (isLookDue()) {
            replica.look();
        }
        markDirty(replica);
    }

    private boolean fallAsleep(Replica replica) {
        boolean isAsleep = replica.fallAsleep(slots.isWaiting(replica));
        if (isAsleep) {
            awake.remove(replica);
        }
        return isAsleep;
    }

    /// Looks at the log of a replica without waking it. One that waits for a slot is left out: it
    /// wakes before it falls asleep for good.
    private void lookAsleep(Replica replica) {
        if (awake.contains(replica)
                || slots.isWaiting(replica)
                || !beginStep(replica)
                || !replica.hasLogToCompact()) {
            uncompacted.remove(replica);
            return;
        }
        slots.update(replica, ticks);
        if (!slots.isWaiting(replica)) {
            replica.tick(config.electionTicks());
            replica.look();
        }
        if (replica.core().hasReady()) {
            markDirty(replica);
        }
    }

    /// Makes up for the ticks that a replica has missed without a slot, until it has something to send.
    private void resume(Replica replica, long missedTicks) {
        long ticksMax = 1 + Math.min(missedTicks, 2L * config.electionTicks());
        deliver(
                replica,
                to -> {
                    for (int i = 0; i < ticksMax && !to.core().hasReady(); i++) {
                        to.tick(config.electionTicks());
                    }
                });
    }

    private void touched(Replica replica) {
        markDirty(replica);
        wake(replica);
    }

    private void markDirty(Replica replica) {
        if (replica.markDirty()) {
            dirty.add(replica);
        }
    }

    private void wake(Replica replica) {
        if (replica.wake()) {
            awake.add(replica);
        }
    }

    private void finishRound(long nowNanos) {
        WriteTask task = new WriteTask(this);
        for (Replica replica : dirty) {
            beginStep(replica);
            if (replica.work(taskFor(replica, task))) {
                wake(replica);
                replica.needs().hadOutput();
                slots.noteOutput(replica, ticks);
            }
            slots.update(replica, ticks);
            if (slots.isWaiting(replica)) {
                fallAsleep(replica);
            }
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
        survey.close();
        List<LoopEvent> late = new ArrayList<>(queued);
        while (mailbox.drain(env, late, EVENTS_MAX, 0) > 0 || !late.isEmpty()) {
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
                            LoopEvent.LeaderWanted _,
                            LoopEvent.Tick _,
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
