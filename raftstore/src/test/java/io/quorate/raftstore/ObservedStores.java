package io.quorate.raftstore;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Mailbox;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.founding.ClusterEnv;
import io.quorate.raftstore.raft.message.Message;
import io.quorate.raftstore.wire.GroupMessages;
import io.quorate.raftstore.wire.RaftBatch;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Simulated stores that all hold the same groups, led by node 1, with a record of what they send.
final class ObservedStores implements AutoCloseable {
    final SimWorld world = new SimWorld(1);
    final List<Sent> sent = new ArrayList<>();
    private final Map<Integer, RaftStore> stores = new TreeMap<>();
    private final Map<String, ListMachine> machines = new TreeMap<>();

    record Sent(GroupId group, Message message, Priority priority) {}

    ObservedStores(RaftStoreConfig config, int nodes, List<GroupId> groups) {
        this(nodes, groups, config.withSegments(4 << 20, 256 << 10));
    }

    /// Starts stores whose log segments have the size that `config` gives.
    static ObservedStores withOwnSegments(RaftStoreConfig config, int nodes, List<GroupId> groups) {
        return new ObservedStores(nodes, groups, config);
    }

    private ObservedStores(int nodes, List<GroupId> groups, RaftStoreConfig config) {
        world.network().quality(new LinkQuality(200_000, 200_000, 0, 0, 0, 0));
        List<NodeId> voters = IntStream.rangeClosed(1, nodes).mapToObj(NodeId::new).toList();
        for (NodeId node : voters) {
            world.machine(node)
                    .start(env -> {
                        RaftStore store =
                                new RaftStore(
                                        new ClusterEnv(
                                                env,
                                                new Tap(env.network(), sent),
                                                env::clusterVersion),
                                        config);
                        stores.put(node.value(), store);
                        groups.forEach(
                                group -> store.open(group, voters, state(node.value(), group)));
                    });
        }
        world.runFor(Duration.ofSeconds(4));
        for (int node : stores.keySet()) {
            groups.forEach(group -> group(node, group).transferLeadership(voters.getFirst()));
        }
        world.runFor(Duration.ofSeconds(1));
    }

    static List<GroupId> groups(int count, int stride) {
        return IntStream.range(0, count)
                .mapToObj(each -> new GroupId(2 + (long) each * stride))
                .toList();
    }

    SimMachine machine(int node) {
        return world.machine(new NodeId(node));
    }

    RaftStore store(int node) {
        return Objects.requireNonNull(stores.get(node));
    }

    RaftGroup group(int node, GroupId group) {
        return Objects.requireNonNull(store(node).group(group));
    }

    ListMachine state(int node, GroupId group) {
        return machines.computeIfAbsent(
                node + " " + group, _ -> new ListMachine(new Mailbox<>(), true));
    }

    Promise<ProposeResult> propose(GroupId id, int bytes) {
        RaftGroup group = group(1, id);
        return group.propose(group.status().term(), ByteSlice.utf8("x".repeat(bytes)));
    }

    void commit(GroupId group, int bytes) {
        Promise<ProposeResult> result = propose(group, bytes);
        world.runUntil(result::isDone, Duration.ofSeconds(1));
        assertThat(result.peek()).isInstanceOf(ProposeResult.Applied.class);
    }

    boolean hasCaughtUp(int node, GroupId group) {
        return state(node, group).appliedIndex() == state(1, group).appliedIndex();
    }

    void awaitCatchUp(int node, List<GroupId> groups) {
        assertThat(
                        world.runUntil(
                                () -> groups.stream().allMatch(group -> hasCaughtUp(node, group)),
                                Duration.ofMinutes(3)))
                .as("catches up")
                .isTrue();
        for (GroupId group : groups) {
            assertThat(state(node, group).applied()).isEqualTo(state(1, group).applied());
        }
    }

    long metric(int node, String name) {
        return machine(node)
                .env()
                .metrics()
                .snapshot()
                .getOrDefault("quorate_raftstore_" + name, 0L);
    }

    @Override
    public void close() {
        world.close();
        assertThat(world.halts()).isEmpty();
    }

    private record Tap(Network inner, List<Sent> sent) implements Network {
        @Override
        public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
            inner.serve(service, handler);
        }

        @Override
        public <M> void listen(Topic<M> topic, Receiver<M> receiver) {
            inner.listen(topic, receiver);
        }

        @Override
        public <Q, R> CallResult<R> call(
                NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
            return inner.call(to, service, request, timeoutNanos);
        }

        @Override
        public <M> void send(NodeId to, Topic<M> topic, M message) {
            if (message instanceof RaftBatch batch) {
                for (GroupMessages part : batch.groups()) {
                    part.messages()
                            .forEach(each ->
                                    sent.add(new Sent(part.group(), each, Priority.current())));
                }
            }
            inner.send(to, topic, message);
        }
    }
}
