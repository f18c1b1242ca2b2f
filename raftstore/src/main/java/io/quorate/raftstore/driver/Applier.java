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
import io.quorate.raftstore.liveness.Probe;
import io.quorate.raftstore.snapshot.SnapshotFiles;
import io.quorate.raftstore.wire.SnapshotRequest.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A thread that calls the state machines of its groups, in the order in which it was told to.
public final class Applier {
    private static final int TASKS_MAX = 1024;
    private static final long IDLE_NANOS = 3_600_000_000_000L;

    /// How long entries may lie that nobody waits for.
    private static final long UNHURRIED_NANOS = 20_000_000;

    private final Env env;
    private final SnapshotFiles files;
    private final int number;
    private final Mailbox<Work> mailbox = new Mailbox<>();
    private final List<Promise<Boolean>> aside = new ArrayList<>();
    private boolean stopping;

    private volatile Busy busy = new Busy(0, false, 0);

    /// @param nanos for how long the thread has worked, without what it began at `sinceNanos` if it is working
    private record Busy(long nanos, boolean isWorking, long sinceNanos) {
        long nanosAt(long nowNanos) {
            return nanos + (isWorking ? nowNanos - sinceNanos : 0);
        }
    }

    /// Entries that have arrived and are not applied yet. Groups are independent, so each gets one call however their
    /// entries alternate.
    private final Map<Replica, List<Work.Apply>> pending = new LinkedHashMap<>();

    /// The groups in `pending` for whose entries somebody waits.
    private final Set<Replica> urgent = new LinkedHashSet<>();

    public sealed interface Work {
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

        record Unhurried(Apply apply) implements Work {}

        record ChangeRole(Replica replica, Role role) implements Work {}

        /// Asks how much of the state is durable by now.
        record AskDurable(Replica replica) implements Work {}

        /// Asks for what was applied to become durable.
        record MakeDurable(Replica replica) implements Work {}

        /// Asks for a picture of the state, with the members of the group as of everything posted
        /// before.
        record TakeSnapshot(Replica replica, Membership members) implements Work {}

        /// Replaces the state by a snapshot. It takes its time, on a thread of its own; no other work
        /// for the replica comes before that is done.
        record Install(Replica replica, Key key) implements Work {}

        /// Destroys the state of a replica that left its group, on a thread of its own. It is the replica's last work.
        record Destroy(Replica replica) implements Work {}

        record Probed(Probe probe) implements Work {}

        record Stop() implements Work {}
    }

    public Applier(Env env, int number, SnapshotFiles files) {
        this.env = env;
        this.files = files;
        this.number = number;
    }

    public Tasks.Task start() {
        return env.tasks().startUrgentLoop("raft-apply-" + number, this::run);
    }

    public void post(Work work) {
        mailbox.post(work);
    }

    /// For entries that nobody waits for, as on a follower: while they keep coming, those of some milliseconds are applied
    /// together. Awaited entries of their group, and work of any other kind, take them along at once.
    void postUnhurried(Work.Apply work) {
        mailbox.postWithin(UNHURRIED_NANOS, new Work.Unhurried(work));
    }

    /// For how long the thread has not waited for work so far.
    public long busyNanos() {
        return busy.nanosAt(env.clock().nanos());
    }

    /// Ends the thread after everything posted before is done.
    public void stop() {
        post(new Work.Stop());
    }

    private void run() {
        List<Work> arrived = new ArrayList<>();
        long dueNanos = env.clock().nanos();
        boolean isBusy = false;
        try {
            while (!stopping) {
                long waitNanos = isBusy ? Math.max(0, dueNanos - env.clock().nanos()) : IDLE_NANOS;
                arrived.clear();
                mailbox.drain(env, arrived, TASKS_MAX, waitNanos);
                Busy working = new Busy(busy.nanos(), true, env.clock().nanos());
                busy = working;
                arrived.forEach(this::handle);
                applyUrgent();
                long now = env.clock().nanos();
                if (now - dueNanos >= 0) {
                    isBusy = !pending.isEmpty();
                    dueNanos = isBusy ? now + UNHURRIED_NANOS : now;
                    applyPending();
                    now = env.clock().nanos();
                }
                busy = new Busy(working.nanosAt(now), false, now);
            }
        } catch (RuntimeException | Error e) {
            env.halt("a state machine failed: its state is not known to be right any more", e);
        }
        aside.forEach(Promise::await);
    }

    private void handle(Work work) {
        if (!(work instanceof Work.Apply || work instanceof Work.Unhurried)) {
            applyPending();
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
                take.replica().loop().post(new LoopEvent.SnapshotTaken(take.replica(), source));
                if (take.replica().loop().isStopped()) {
                    source.close();
                }
            }
            case Work.Install(Replica replica, Key key) ->
                    startAside("install-" + replica.id(), () -> install(replica, key));
            case Work.Destroy(Replica replica) ->
                    startAside("destroy-" + replica.id(), () -> destroy(replica));
            case Work.Probed(Probe probe) -> probe.pass();
            case Work.Stop _ -> stopping = true;
        }
    }

    private void addPending(Work.Apply work) {
        pending.computeIfAbsent(work.replica(), _ -> new ArrayList<>()).add(work);
    }

    private void applyUrgent() {
        for (Replica replica : urgent) {
            apply(replica, Check.present(pending.remove(replica), "an urgent group has entries"));
        }
        urgent.clear();
    }

    private void applyPending() {
        applyUrgent();
        pending.forEach(this::apply);
        pending.clear();
    }

    private void apply(Replica replica, List<Work.Apply> tasks) {
        List<CommittedEntry> entries = tasks.getFirst().entries();
        if (tasks.size() > 1) {
            entries = new ArrayList<>();
            for (Work.Apply task : tasks) {
                entries.addAll(task.entries());
            }
        }
        List<Object> results = replica.stateMachine().apply(entries);
        Check.that(
                results.size() == entries.size(),
                "a state machine gives one result per entry: %d for %d",
                results.size(),
                entries.size());
        replica.appliedTo(entries.getLast().index());
        int place = 0;
        for (Work.Apply task : tasks) {
            for (@Nullable Promise<ProposeResult> promise : task.promises()) {
                if (promise != null) {
                    CommittedEntry entry = entries.get(place);
                    promise.complete(
                            new ProposeResult.Applied(
                                    entry.index(), entry.term(), results.get(place)));
                }
                place++;
            }
        }
        if (tasks.stream().anyMatch(Work.Apply::awaited)) {
            report(replica);
        } else {
            replica.loop().leave(progressOf(replica));
        }
    }

    /// For work that flushes storage, which would hold up all other groups and the liveness probe.
    private void startAside(String name, Runnable work) {
        Promise<Boolean> done = new Promise<>();
        aside.removeIf(Promise::isDone);
        aside.add(done);
        env.tasks()
                .start(
                        name,
                        () -> {
                            try {
                                work.run();
                            } finally {
                                done.complete(true);
                            }
                        });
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
