package io.quorate.labs;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.labs.timeline.Timeline;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.LeaderLease;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.api.ReadResult;
import io.quorate.raftstore.internal.inspect.LogEntry;
import io.quorate.raftstore.internal.inspect.RaftMessage;
import io.quorate.raftstore.internal.inspect.ReplicaView;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Two labs on one Raft group of three replicas.
final class RaftLabs {
    private static final GroupId GROUP = new GroupId(1);

    /// Long enough for the last acknowledgements to arrive.
    private static final Duration SETTLING = Duration.ofMillis(20);

    /// The rate of a clock that all but stands still.
    private static final double STOPPED = 1e-6;

    private final SimWorld world;
    private final Timeline timeline;
    private final List<Replica> replicas = new ArrayList<>();
    private final Observer observer;
    private Tap tap = Tap.NONE;

    private record Replica(NodeId node, Env env, RaftGroup group, Register register) {
        boolean hasLease() {
            LeaderLease lease = group.lease();
            return lease != null && lease.holds(env.clock().bootNanos());
        }
    }

    private RaftLabs(LabRun run) {
        world = run.world();
        timeline = run.timeline();
        observer = new Observer(world, timeline);
        observer.watch(GROUP, "Raft group");
        observer.showContents(ByteSlice::toUtf8);
        observer.showFacts(this::factsOf);
        observer.printRaft(message -> !message.isRoutine());
        for (NodeId node : LabCluster.NODES) {
            world.machine(node).start(machine -> open(new TappedEnv(machine, observer, () -> tap)));
        }
        LabCluster.await(
                world, "the nodes start", () -> replicas.size() == LabCluster.NODES.size());
        timeline.part("Three replicas elect a leader and agree on x = 1.");
        timeline.explain(
                """
                An entry is written [index/term content], so 2/t1 is index 2 from the leader of term
                1. Each new leader first appends a no-op.
                """);
        propose(awaitLeader(null), "x = 1");
        awaitValue("x = 1", null);
        world.runFor(SETTLING);
    }

    private void open(Env env) {
        NodeId node = env.node();
        Register register = new Register(node, event -> timeline.event(node, event));
        RaftStore store = new RaftStore(env, RaftStoreConfig.standard(LabCluster.CLUSTER_ID));
        replicas.add(
                new Replica(node, env, store.open(GROUP, LabCluster.NODES, register), register));
        observer.started(node, store, null);
    }

    private List<String> factsOf(NodeId node) {
        Replica replica =
                replicas.stream()
                        .filter(each -> each.node().equals(node))
                        .findFirst()
                        .orElseThrow();
        String value = replica.register().value();
        return List.of(
                "applied: " + (value.isEmpty() ? "nothing" : value),
                "lease: " + (replica.hasLease() ? "valid" : "none"));
    }

    /// An entry is final only once a majority has it. A new leader's log replaces what an old one could not commit.
    static void logConflict(LabRun run) {
        SimWorld world = run.world();
        Timeline timeline = run.timeline();
        RaftLabs lab = new RaftLabs(run);
        Replica old = lab.awaitLeader(null);
        timeline.part("The leader is cut off, and goes on appending.");
        lab.isolate(old);
        // The next leader's first entry is an empty one, which takes the place of the first of
        // these.
        lab.propose(old, "x = 2");
        Promise<ProposeResult> lost = lab.propose(old, "x = 3");
        long index = old.group().status().lastIndex();
        Replica next = lab.awaitLeader(old);
        lab.propose(next, "x = 4");
        lab.awaitValue("x = 4", old);
        timeline.check(
                "two leaders wrote different entries at index " + index,
                "x = 4".equals(next.register().commands().get(index)));

        world.runFor(SETTLING);
        timeline.part("The partition heals.");
        timeline.logs("The logs before the repair:");
        timeline.explain(
                """
                The old leader's last entries reached no majority, so no client was told that they
                are committed. The logs are equally long: only the terms show that they differ.
                """);
        if (run.isRuleOff()) {
            lab.tap = new IgnoredTerms(old, timeline);
        }
        world.network().heal();
        lab.awaitRepair(old, index - 1);
        timeline.logs("The logs afterwards:");
        timeline.check(
                "the old leader's entries were never acknowledged",
                !(lost.peek() instanceof ProposeResult.Applied));
        timeline.check(
                "all replicas applied the same entries",
                lab.replicas.stream()
                        .allMatch(each ->
                                each.register().commands().equals(next.register().commands())));
    }

    /// A leader may be deposed without knowing it. It reads only under a lease, or after a majority has confirmed it.
    static void staleLeader(LabRun run) {
        SimWorld world = run.world();
        Timeline timeline = run.timeline();
        RaftLabs lab = new RaftLabs(run);
        Replica old = lab.awaitLeader(null);
        LabCluster.await(world, "the leader has a lease", old.group()::isReadable);
        timeline.event(
                old.node(),
                "reads " + old.register().value() + " under its lease, without a message");

        timeline.part("The leader freezes, as in a long garbage collection.");
        world.machine(old.node()).pause();
        timeline.fault(old.node(), "is paused");
        if (run.isRuleOff()) {
            world.machine(old.node()).clock().runAtRate(STOPPED);
            timeline.fault(old.node(), "measures its lease with a clock that stops too (rule off)");
        }
        timeline.explain(
                """
                A lease is the followers' promise to elect nobody else for a while. They wait until
                it has run out by their own clocks, and the leader must stop reading before then.
                """);

        lab.isolate(old);
        Replica next = lab.awaitLeader(old);
        lab.propose(next, "x = 2");
        lab.awaitValue("x = 2", old);
        world.runFor(SETTLING);

        world.machine(old.node()).clock().runAtRate(1);
        world.machine(old.node()).resume();
        boolean believes = old.group().status().leading();
        timeline.event(
                old.node(),
                "wakes up with "
                        + old.register().value()
                        + (believes ? ", and believes that it leads" : ""));
        timeline.check(
                "the deposed leader held a stale value",
                believes && old.register().value().equals("x = 1"));
        boolean hasLease = old.group().isReadable();
        timeline.event(
                old.node(),
                hasLease
                        ? "gets a read, and finds its lease valid"
                        : "gets a read; its lease has expired, so it needs a majority's confirmation");
        boolean refused =
                !hasLease
                        && world.call(old.env(), () -> old.group().readIndex().await())
                                instanceof ReadResult.NotLeader;
        timeline.event(
                old.node(),
                refused
                        ? "is not confirmed, and refuses the read"
                        : "serves the read: " + old.register().value());
        timeline.check("it did not serve that value", refused);

        ReadResult fresh = world.call(next.env(), () -> next.group().readIndex().await());
        timeline.event(next.node(), "reads " + next.register().value());
        timeline.check(
                "the new leader serves the new value",
                fresh instanceof ReadResult.Ready && next.register().value().equals("x = 2"));
    }

    /// Waits until the replica has committed as much as it holds now, and reports whether it replaced entries from `first` on.
    private void awaitRepair(Replica replica, long first) {
        ReplicaView log = new ReplicaView(replica.group());
        long last = log.lastIndex();
        long oldTerm = log.termAt(first);
        LabCluster.await(
                world,
                "the old leader follows",
                () -> log.termAt(first) != oldTerm || log.commitIndex() >= last);
        if (log.termAt(first) != oldTerm) {
            timeline.event(
                    replica.node(),
                    "had term %d at index %d, the leader term %d: truncates indexes %d to %d, and takes the leader's"
                            .formatted(oldTerm, first, log.termAt(first), first, last));
        }
        LabCluster.await(
                world, "it applies its log", () -> replica.register().commands().containsKey(last));
        world.runFor(SETTLING);
    }

    private Promise<ProposeResult> propose(Replica leader, String command) {
        GroupStatus before = leader.group().status();
        timeline.event(leader.node(), "is asked to write " + command);
        Promise<ProposeResult> result =
                world.call(
                        leader.env(),
                        () -> leader.group().propose(before.term(), ByteSlice.utf8(command)));
        LabCluster.await(
                world,
                "the entry is appended",
                () -> leader.group().status().lastIndex() > before.lastIndex());
        observer.holds(
                leader.node(),
                GROUP,
                new LogEntry(before.lastIndex() + 1, before.term(), ByteSlice.utf8(command)));
        return result;
    }

    private void isolate(Replica replica) {
        world.network()
                .partition(
                        List.of(replica.node()),
                        LabCluster.NODES.stream()
                                .filter(node -> !node.equals(replica.node()))
                                .toList());
        timeline.fault(replica.node(), "is cut off");
    }

    private Replica awaitLeader(@Nullable Replica except) {
        LabCluster.await(
                world,
                "a leader is elected",
                () -> others(except).anyMatch(each -> each.register().leads()));
        return others(except).filter(each -> each.register().leads()).findFirst().orElseThrow();
    }

    private void awaitValue(String value, @Nullable Replica except) {
        LabCluster.await(
                world,
                value + " is applied",
                () -> others(except).allMatch(each -> each.register().value().equals(value)));
    }

    private Stream<Replica> others(@Nullable Replica except) {
        return replicas.stream().filter(each -> each != except);
    }

    /// Turns the comparison of terms off: to the follower, each entry seems to have the term of its own entry at that index.
    private record IgnoredTerms(Replica follower, Timeline timeline) implements Tap {
        @Override
        public RaftMessage incoming(NodeId to, RaftMessage message) {
            return to.equals(follower.node()) ? message.withEntries(this::withOwnTerm) : message;
        }

        private LogEntry withOwnTerm(LogEntry entry) {
            long own = new ReplicaView(follower.group()).termAt(entry.index());
            if (own == 0 || own == entry.term()) {
                return entry;
            }
            timeline.fault(
                    follower.node(),
                    "has term %d at index %d, the leader term %d, but calls that a match (rule off)"
                            .formatted(own, entry.index(), entry.term()));
            return new LogEntry(entry.index(), own, entry.data());
        }
    }
}
