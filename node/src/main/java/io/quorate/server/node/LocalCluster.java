package io.quorate.server.node;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineDisk;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.MachineEnv.Halt;
import io.quorate.common.env.MachineTasks;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.common.env.Tasks.Task;
import io.quorate.common.env.Turns;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.HeapBudget;
import io.quorate.pgwire.ClientTls;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.server.net.LocalHub;
import io.quorate.tso.internal.directory.DirectoryGuard;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Several nodes in this process, each with a directory of its own below one.
public final class LocalCluster implements AutoCloseable {
    private final LocalHub hub = new LocalHub();
    private final List<QuorateNode> nodes = new ArrayList<>();

    /// Opens a node again on its directory. Null until the cluster has started.
    private @Nullable Function<NodeId, QuorateNode> reopener;

    /// Opens `count` nodes, less those that were decommissioned. One that halts is cut off from the others at once, as if its process had
    /// ended: what it still does for its transactions must not keep their locks alive.
    public static LocalCluster start(
            int count, Path directory, long clusterId, NodeFaults faults, Halt onHalt) {
        return start(
                count,
                directory,
                clusterId,
                faults,
                onHalt,
                HeapBudget.ofThisProcess().connectionsMax());
    }

    /// @param connectionsMax `max_connections` of each node
    public static LocalCluster start(
            int count,
            Path directory,
            long clusterId,
            NodeFaults faults,
            Halt onHalt,
            int connectionsMax) {
        return start(
                count,
                directory,
                clusterId,
                faults,
                onHalt,
                connectionsMax,
                StorageConfig.SHARED_PROCESS);
    }

    /// @param storage of each node
    public static LocalCluster start(
            int count,
            Path directory,
            long clusterId,
            NodeFaults faults,
            Halt onHalt,
            int connectionsMax,
            StorageConfig storage) {
        LocalCluster cluster = new LocalCluster();
        try {
            cluster.open(count, directory, clusterId, faults, onHalt, connectionsMax, storage);
        } catch (RuntimeException | Error e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    /// The newest cluster map that the first `count` nodes have stored.
    public static ClusterMap storedMap(Path directory, int count) {
        ClusterMap newest = ClusterMap.EMPTY;
        for (int number = 1; number <= count; number++) {
            NodeDirectory.Stored stored =
                    NodeDirectory.read(new MachineDisk(directory.resolve("n" + number)));
            if (stored != null && stored.map().revision() > newest.revision()) {
                newest = stored.map();
            }
        }
        return newest;
    }

    private LocalCluster() {}

    private void open(
            int count,
            Path directory,
            long clusterId,
            NodeFaults faults,
            Halt onHalt,
            int connectionsMax,
            StorageConfig storage) {
        DataPermissions.restrict(directory);
        List<NodeId> ids = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            ids.add(new NodeId(number));
        }
        ids.removeIf(storedMap(directory, count)::isRemoved);
        SharedHeap heap = SharedHeap.of(ids.size());
        Turns turns = Turns.withScheduler();
        Halt cutOff =
                (node, reason, cause) -> {
                    hub.leave(node);
                    onHalt.halt(node, reason, cause);
                };
        Function<NodeId, Env> machine =
                id ->
                        MachineEnv.of(
                                id, directory.resolve(id.toString()), hub.join(id), turns, cutOff);
        Function<Env, QuorateNode> opener =
                env -> new QuorateNode(env, clusterId, ids, faults, heap, connectionsMax, storage);
        List<Env> machines = ids.stream().map(machine).toList();
        DirectoryGuard.requireCurrent(
                machines.stream().collect(Collectors.toMap(Env::node, Env::disk)));
        // No node counts these threads as its load. Their failures arrive as outcomes.
        openAll(new MachineTasks(turns, _ -> {}), machines, opener);
        reopener = machine.andThen(opener);
        nodes.sort(Comparator.comparing(QuorateNode::id));
    }

    /// Opens all nodes at once, since new ones wait for each other. The first failure cancels the other starts, which may be
    /// waiting for that node. It is thrown when all have ended, so every node that runs by then is listed for [#close].
    private void openAll(Tasks tasks, List<Env> machines, Function<Env, QuorateNode> opener) {
        Cancellation starts = new Cancellation();
        List<Task> threads = new ArrayList<>();
        List<Future<QuorateNode>> outcomes = new ArrayList<>();
        // Platform threads, because cancellable work on a virtual one would take a CPU slot.
        CompletionService<QuorateNode> opening =
                new ExecutorCompletionService<>(
                        start -> threads.add(tasks.startLoop("open-node", start)));
        try {
            for (Env env : machines) {
                outcomes.add(opening.submit(() -> starts.call(env, () -> opener.apply(env))));
            }
            machines.forEach(_ -> awaitNext(opening));
        } catch (RuntimeException | Error failure) {
            starts.cancel("another node has failed to start");
            machines.forEach(env -> hub.leave(env.node()));
            throw failure;
        } finally {
            threads.forEach(Task::join);
            outcomes.stream()
                    .filter(outcome -> outcome.state() == Future.State.SUCCESS)
                    .forEach(outcome -> nodes.add(outcome.resultNow()));
        }
    }

    private static void awaitNext(CompletionService<QuorateNode> opening) {
        try {
            opening.take().get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof QuorateException refused) {
                throw refused;
            }
            throw new IllegalStateException("a node does not open: " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while nodes open", e);
        }
    }

    /// Serves PostgreSQL clients: each node at the first free port from `firstPort` on, or at exactly
    /// `firstPort`, the next, and so on where `exact`. Port 0 means any.
    public List<Integer> listen(String host, int firstPort, boolean exact) {
        return listen(host, firstPort, exact, null);
    }

    /// @param tls null to offer clients none
    public List<Integer> listen(
            String host, int firstPort, boolean exact, @Nullable ClientTls tls) {
        int next = firstPort;
        List<Integer> ports = new ArrayList<>();
        for (QuorateNode node : nodes) {
            next = Ports.listen(node, host, next, exact, tls);
            ports.add(node.port());
            next = firstPort == 0 ? 0 : next + 1;
        }
        return ports;
    }

    public List<QuorateNode> nodes() {
        return List.copyOf(nodes);
    }

    /// Stops a node as the others would see a crash: it is cut off first, and hands nothing over.
    public synchronized void kill(QuorateNode node) {
        nodes.remove(node);
        hub.leave(node.id());
        node.dropClients();
        node.close();
    }

    /// Starts a [killed][#kill] node on its data. It does not listen for clients yet.
    public synchronized QuorateNode restart(NodeId id) {
        QuorateNode node = Objects.requireNonNull(reopener).apply(id);
        nodes.add(node);
        nodes.sort(Comparator.comparing(QuorateNode::id));
        return node;
    }

    /// Clients end first, on all nodes at once, so that none waits for a node that is closed already.
    @Override
    public synchronized void close() {
        nodes.stream().map(QuorateNode::startEndingClients).toList().forEach(Task::join);
        for (QuorateNode node : nodes.reversed()) {
            hub.leave(node.id());
            node.close();
        }
        nodes.clear();
    }

    private static final class Ports {
        private static final int TRIES = 100;

        static int listen(
                QuorateNode node, String host, int port, boolean exact, @Nullable ClientTls tls) {
            for (int tried = 0; ; tried++) {
                try {
                    node.listen(new InetSocketAddress(host, port + tried), tls);
                    return node.port();
                } catch (RuntimeException | Error e) {
                    throw e;
                } catch (Exception taken) {
                    if (exact || tried >= TRIES) {
                        throw new IllegalStateException(
                                "port "
                                        + (port + tried)
                                        + " is taken; choose another with --pg-port",
                                taken);
                    }
                }
            }
        }
    }
}
