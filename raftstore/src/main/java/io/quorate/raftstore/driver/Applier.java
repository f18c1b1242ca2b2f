package io.quorate.raftstore.driver;

import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Tasks;
import io.quorate.raftstore.api.CommittedEntry;
import io.quorate.raftstore.api.Membership;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.Role;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.internal.BatchingMachine;
import io.quorate.raftstore.liveness.Probe;
import io.quorate.raftstore.snapshot.SnapshotFiles;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// A thread that calls the state machines of its groups, in the order given for each group. Slow work goes to
/// [Workers], and only the later work of the same group waits for it. The entries of all [BatchingMachine]s that are due in
/// a round are applied together.
public final class Applier {
    private static final int TASKS_MAX = 1024;
    private static final long IDLE_NANOS = 3_600_000_000_000L;

    /// How long entries may lie that nobody waits for.
    private static final long UNHURRIED_NANOS = 20_000_000;

    /// So many bytes of one group's entries are slow work.
    private static final long SLOW_BYTES = 128 << 10;

    /// A backlog is applied in steps of about this length, so that the probe can tell an overloaded store from a stuck one.
    private static final long STEP_NANOS = 50_000_000;

    private static final int STEP_ENTRIES_MIN = 8;
    private static final int STEP_ENTRIES_MAX = 4_096;

    private static final String FAILURE =
            "a state machine failed: its state is not known to be right any more";

    private final Env env;
    private final SnapshotFiles files;
    private final String name;
    private final Workers slowAppliers;
    private final Workers installers;
    private final Mailbox<Event> mailbox = new Mailbox<>();
    private final BusyTime busy = new BusyTime();
    private final Queue<Probe> probes = new ConcurrentLinkedQueue<>();
    private boolean stopping;

    /// Whether unhurried entries keep coming, so that they lie until `dueNanos`.
    private boolean isGathering;

    private long dueNanos;

    /// Follows the speed of recent steps, downwards at once.
    private int entriesPerStep = STEP_ENTRIES_MAX;

    /// The groups whose entries a worker is applying, with the work that has arrived since.
    private final Map<Replica, List<Work>> suspended = new LinkedHashMap<>();

    /// Entries that have arrived and are not applied yet. Groups are independent, so each gets one call however their
    /// entries alternate.
    private final Map<Replica, List<Work.Apply>> pending = new LinkedHashMap<>();

    /// The groups in `pending` for whose entries somebody waits.
    private final Set<Replica> urgent = new LinkedHashSet<>();

    sealed interface Event {
        /// The work from one round of a loop.
        record Posted(List<Work> work) implements Event {}

        /// A worker is done with the group's entries.
        record Resume(Replica replica) implements Event {}

        /// A worker has failed, and halts the node.
        record Abort() implements Event {}

        record Probed() implements Event {}

        record Stop() implements Event {}
    }

    sealed interface Work {
        Replica replica();

        /// Committed entries.
        ///
        /// @param promises place by place, who on this node waits for them
        /// @param awaited whether the loop has more to do as soon as they are applied
        record Apply(
                Replica replica,
                List<CommittedEntry> entries,
                List<@Nullable Promise<ProposeResult>> promises,
                boolean awaited)
                implements Work {}

        /// Entries that nobody waits for, as on a follower: while they keep coming, those of some milliseconds are applied
        /// together. Any other work of their group takes them along at once.
        record Unhurried(Apply apply) implements Work {
            @Override
            public Replica replica() {
                return apply.replica();
            }
        }

        record ChangeRole(Replica replica, Role role) implements Work {}

        /// Asks how much of the state is durable by now.
        record AskDurable(Replica replica) implements Work {}

        /// Asks for what was applied to become durable.
        record MakeDurable(Replica replica) implements Work {}

        /// Asks for a picture of the state, with the members of the group as of everything posted
        /// before.
        record TakeSnapshot(
                Replica replica,
                Membership members,
                long index,
                Promise<Optional<SnapshotSource>> result)
                implements Work {}

        /// Replaces the state by a snapshot. It takes its time, on a thread of its own; no other work
        /// for the replica comes before that is done.
        record Install(Replica replica, Key key) implements Work {}

        /// Destroys the state of a replica that left its group, on a thread of its own. It is the replica's last work.
        record Destroy(Replica replica) implements Work {}
    }

    Applier(Env env, String name, SnapshotFiles files, Workers slowAppliers, Workers installers) {
        this.env = env;
        this.name = name;
        this.files = files;
        this.slowAppliers = slowAppliers;
        this.installers = installers;
    }

    Tasks.Task start() {
        return env.tasks().startUrgentLoop(name, this::run);
    }

    /// Takes the list over.
    void post(List<Work> work) {
        for (Work each : work) {
            if (!(each instanceof Work.Unhurried)) {
                mailbox.post(new Event.Posted(work));
                return;
            }
        }
        mailbox.postWithin(UNHURRIED_NANOS, new Event.Posted(work));
    }

    BusyTime busy() {
        return busy;
    }

    /// Passes the probe at once, or after the current step if that is older than the limit.
    void probe(Probe probe, long limitNanos) {
        if (busy.stepNanos(env.clock().nanos()) < limitNanos) {
            probe.pass(name);
        } else {
            probes.add(probe);
            mailbox.post(new Event.Probed());
        }
    }

    /// Ends the thread after everything posted before is done.
    void stop() {
        mailbox.post(new Event.Stop());
    }

    private void run() {
        List<Event> arrived = new ArrayList<>();
        dueNanos = env.clock().nanos();
        try {
            boolean isSound = true;
            while (isSound && (!stopping || !suspended.isEmpty())) {
                isSound = runRound(arrived);
            }
        } catch (RuntimeException | Error e) {
            env.halt(FAILURE, e);
        }
    }

    /// Waits for events, and applies the entries that are due. Returns false if a worker has failed.
    private boolean runRound(List<Event> arrived) {
        long waitNanos = isGathering ? Math.max(0, dueNanos - env.clock().nanos()) : IDLE_NANOS;
        arrived.clear();
        mailbox.drain(env, arrived, TASKS_MAX, waitNanos);
        beginStep();
        for (Event event : arrived) {
            switch (event) {
                case Event.Posted(List<Work> work) -> handleAll(work);
                case Event.Resume(Replica replica) ->
                        handleAll(
                                Check.present(
                                        suspended.remove(replica),
                                        "a resumed group was suspended"));
                case Event.Abort _ -> {
                    return false;
                }
                case Event.Probed _ -> beginStep();
                case Event.Stop _ -> stopping = true;
            }
        }
        long now = env.clock().nanos();
        if (now - dueNanos >= 0 || stopping) {
            isGathering = pending.size() > urgent.size();
            dueNanos = isGathering ? now + UNHURRIED_NANOS : now;
            urgent.addAll(pending.keySet());
        }
        applyPending(urgent);
        urgent.clear();
        busy.rest(env.clock().nanos());
        return true;
    }

    private void handleAll(List<Work> work) {
        for (Work each : work) {
            handle(each);
        }
    }

    private void beginStep() {
        busy.beginStep(env.clock().nanos());
        for (Probe probe = probes.poll(); probe != null; probe = probes.poll()) {
            probe.pass(name);
        }
    }

    private void handle(Work work) {
        if (!(work instanceof Work.Apply || work instanceof Work.Unhurried)) {
            if (pending.containsKey(work.replica())) {
                urgent.remove(work.replica());
                applyPending(List.of(work.replica()));
            }
        }
        List<Work> waiting = suspended.get(work.replica());
        if (waiting != null) {
            waiting.add(work);
            return;
        }
        switch (work) {
            case Work.Apply apply -> {
                addPending(apply);
                urgent.add(apply.replica());
            }
            case Work.Unhurried(Work.Apply apply) -> addPending(apply);
            case Work.ChangeRole change ->
                    change.replica().stateMachine().roleChanged(change.role());
            case Work.AskDurable ask -> report(ask.replica());
            case Work.MakeDurable flush -> {
                flush.replica().stateMachine().makeDurable();
                report(flush.replica());
            }
            case Work.TakeSnapshot take -> {
                SnapshotSource source = take.replica().stateMachine().snapshot(take.members());
                take.replica().loop().post(new LoopEvent.SnapshotTaken(take, source));
                if (take.replica().loop().isStopped()) {
                    source.close();
                }
            }
            case Work.Install(Replica replica, Key key) ->
                    installers.submit(() -> install(replica, key));
            case Work.Destroy(Replica replica) -> installers.submit(() -> destroy(replica));
        }
    }

    private void addPending(Work.Apply work) {
        pending.computeIfAbsent(work.replica(), _ -> new ArrayList<>()).add(work);
    }

    private void applyPending(Collection<Replica> replicas) {
        List<Work.Apply> step = new ArrayList<>();
        int entries = 0;
        for (Replica replica : replicas) {
            List<Work.Apply> tasks = Check.present(pending.remove(replica), "it has entries");
            if (isSlow(replica, tasks)) {
                suspended.put(replica, new ArrayList<>());
                slowAppliers.submit(() -> applyAside(replica, tasks));
                continue;
            }
            Work.Apply all = joined(replica, tasks);
            int count = all.entries().size();
            if (count > entriesPerStep || !(replica.stateMachine() instanceof BatchingMachine)) {
                applyInSteps(all);
                continue;
            }
            if (entries > 0 && entries + count > entriesPerStep) {
                applyStep(step, entries);
                step.clear();
                entries = 0;
            }
            step.add(all);
            entries += count;
        }
        if (entries > 0) {
            applyStep(step, entries);
        }
    }

    private void applyInSteps(Work.Apply all) {
        int total = all.entries().size();
        for (int from = 0; from < total; ) {
            int count = Math.min(entriesPerStep, total - from);
            applyStep(
                    List.of(
                            new Work.Apply(
                                    all.replica(),
                                    all.entries().subList(from, from + count),
                                    all.promises().subList(from, from + count),
                                    all.awaited())),
                    count);
            from += count;
        }
    }

    /// @param tasks one, or several of batching machines
    private void applyStep(List<Work.Apply> tasks, int entries) {
        beginStep();
        if (tasks.size() == 1) {
            apply(tasks.getFirst());
        } else {
            List<BatchingMachine.Part> parts = new ArrayList<>(tasks.size());
            for (Work.Apply task : tasks) {
                parts.add(
                        new BatchingMachine.Part(
                                (BatchingMachine) task.replica().stateMachine(), task.entries()));
            }
            List<List<Object>> results = parts.getFirst().machine().applyAll(parts);
            for (int i = 0; i < tasks.size(); i++) {
                applied(tasks.get(i), results.get(i));
            }
        }
        long nanos = Math.max(1, busy.stepNanos(env.clock().nanos()));
        entriesPerStep =
                Math.clamp(
                        entries * STEP_NANOS / nanos,
                        STEP_ENTRIES_MIN,
                        Math.min(entriesPerStep + entries, STEP_ENTRIES_MAX));
    }

    private static boolean isSlow(Replica replica, List<Work.Apply> tasks) {
        long bytes = 0;
        for (Work.Apply task : tasks) {
            for (CommittedEntry entry : task.entries()) {
                if (replica.stateMachine().isSlow(entry.data())) {
                    return true;
                }
                bytes += entry.data().length();
            }
        }
        return bytes >= SLOW_BYTES && !replica.isOracle();
    }

    private void applyAside(Replica replica, List<Work.Apply> tasks) {
        try {
            apply(joined(replica, tasks));
        } catch (RuntimeException | Error e) {
            mailbox.post(new Event.Abort());
            env.halt(FAILURE, e);
            return;
        }
        mailbox.post(new Event.Resume(replica));
    }

    private static Work.Apply joined(Replica replica, List<Work.Apply> tasks) {
        if (tasks.size() == 1) {
            return tasks.getFirst();
        }
        List<CommittedEntry> entries = new ArrayList<>();
        List<@Nullable Promise<ProposeResult>> promises = new ArrayList<>();
        boolean awaited = false;
        for (Work.Apply task : tasks) {
            entries.addAll(task.entries());
            promises.addAll(task.promises());
            awaited |= task.awaited();
        }
        return new Work.Apply(replica, entries, promises, awaited);
    }

    private static void apply(Work.Apply task) {
        applied(task, task.replica().stateMachine().apply(task.entries()));
    }

    private static void applied(Work.Apply task, List<Object> results) {
        Replica replica = task.replica();
        List<CommittedEntry> entries = task.entries();
        Check.that(
                results.size() == entries.size(),
                "a state machine gives one result per entry: %d for %d",
                results.size(),
                entries.size());
        replica.appliedTo(entries.getLast().index());
        replica.catchUp().taken(entries);
        int place = 0;
        for (@Nullable Promise<ProposeResult> promise : task.promises()) {
            if (promise != null) {
                CommittedEntry entry = entries.get(place);
                promise.complete(
                        new ProposeResult.Applied(entry.index(), entry.term(), results.get(place)));
            }
            place++;
        }
        if (task.awaited()) {
            report(replica);
        } else {
            replica.loop().leave(progressOf(replica));
        }
    }

    private void destroy(Replica replica) {
        try {
            replica.stateMachine().destroy();
        } catch (RuntimeException | Error e) {
            env.halt("the replica of " + replica.id() + " could not be destroyed", e);
            return;
        }
        replica.loop().post(new LoopEvent.MachineDestroyed(replica));
    }

    private void install(Replica replica, Key key) {
        try (SnapshotSource snapshot = files.whole(key)) {
            replica.stateMachine().install(snapshot);
        } catch (RuntimeException | Error e) {
            env.halt("a snapshot of " + key.group() + " could not be installed", e);
            return;
        }
        replica.loop().post(new LoopEvent.Installed(replica, key));
    }

    private static void report(Replica replica) {
        replica.loop().post(progressOf(replica));
    }

    private static LoopEvent.Applied progressOf(Replica replica) {
        return new LoopEvent.Applied(
                replica, replica.appliedIndex(), replica.stateMachine().durableIndex());
    }
}
