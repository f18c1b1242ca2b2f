package io.quorate.labs;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.RaftStoreConfig;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.api.ReadResult;
import io.quorate.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Two labs on one Raft group of three replicas.
final class RaftLabs {
    private static final GroupId GROUP = new GroupId(1);

    private final SimWorld world;
    private final Timeline timeline;
    private final List<Replica> replicas = new ArrayList<>();

    private record Replica(NodeId node, Env env, RaftGroup group, Register register) {}

    private RaftLabs(SimWorld world, Timeline timeline) {
        this.world = world;
        this.timeline = timeline;
        timeline.part("Three replicas elect a leader and agree on x = 1.");
        for (NodeId node : LabCluster.NODES) {
            world.machine(node)
                    .start(env -> {
                        Register register =
                                new Register(node, event -> timeline.event(node, event));
                        RaftStore store =
                                new RaftStore(env, RaftStoreConfig.standard(LabCluster.CLUSTER_ID));
                        replicas.add(
                                new Replica(
                                        node,
                                        env,
                                        store.open(GROUP, LabCluster.NODES, register),
                                        register));
                    });
        }
        propose(awaitLeader(null), "x = 1");
        awaitValue("x = 1", null);
    }

    /// An entry is final only once a majority has it. A new leader's log replaces what an old one could not commit.
    static void logConflict(SimWorld world, Timeline timeline) {
        RaftLabs lab = new RaftLabs(world, timeline);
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

        timeline.part("The partition heals.");
        world.network().heal();
        lab.awaitValue("x = 4", null);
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
    static void staleLeader(SimWorld world, Timeline timeline) {
        RaftLabs lab = new RaftLabs(world, timeline);
        Replica old = lab.awaitLeader(null);
        LabCluster.await(world, "the leader has a lease", old.group()::isReadable);
        timeline.event(
                old.node(),
                "reads " + old.register().value() + " under its lease, without a message");

        timeline.part("The leader freezes, as in a long garbage collection.");
        world.machine(old.node()).pause();
        timeline.event(old.node(), "is paused");
        lab.isolate(old);
        Replica next = lab.awaitLeader(old);
        lab.propose(next, "x = 2");
        lab.awaitValue("x = 2", old);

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
                        ? "has a lease"
                        : "gets a read; its lease has expired, so it asks a majority");
        ReadResult result = world.call(old.env(), () -> old.group().readIndex().await());
        boolean refused = result instanceof ReadResult.NotLeader;
        timeline.event(
                old.node(), refused ? "is not confirmed, and refuses the read" : "serves the read");
        timeline.check("it did not serve that value", !hasLease && refused);

        ReadResult fresh = world.call(next.env(), () -> next.group().readIndex().await());
        timeline.event(next.node(), "reads " + next.register().value());
        timeline.check(
                "the new leader serves the new value",
                fresh instanceof ReadResult.Ready && next.register().value().equals("x = 2"));
    }

    private Promise<ProposeResult> propose(Replica leader, String command) {
        GroupStatus before = leader.group().status();
        Promise<ProposeResult> result =
                world.call(
                        leader.env(),
                        () -> leader.group().propose(before.term(), ByteSlice.utf8(command)));
        LabCluster.await(
                world,
                "the entry is appended",
                () -> leader.group().status().lastIndex() > before.lastIndex());
        timeline.event(
                leader.node(),
                "appends index %d of term %d: %s"
                        .formatted(leader.group().status().lastIndex(), before.term(), command));
        return result;
    }

    private void isolate(Replica replica) {
        world.network()
                .partition(
                        List.of(replica.node()),
                        LabCluster.NODES.stream()
                                .filter(node -> !node.equals(replica.node()))
                                .toList());
        timeline.event(replica.node(), "is cut off");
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
                () ->
                        replicas.size() == LabCluster.NODES.size()
                                && others(except)
                                        .allMatch(each -> each.register().value().equals(value)));
    }

    private Stream<Replica> others(@Nullable Replica except) {
        return replicas.stream().filter(each -> each != except);
    }
}
