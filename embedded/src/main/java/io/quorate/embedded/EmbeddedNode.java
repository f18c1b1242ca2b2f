package io.quorate.embedded;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.MachineTasks;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Turns;
import io.quorate.pgwire.CommitFaults;
import io.quorate.server.internal.fault.FaultInjector;
import io.quorate.server.node.ClusterPostgresVersion;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import io.quorate.server.node.SharedHeap;
import io.quorate.server.node.StorageConfig;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One node, over all its restarts. It keeps its directory and its port.
final class EmbeddedNode {
    static final String HOST = "127.0.0.1";

    private static final long CLUSTER_ID = 1;

    private final NodeId id;
    private final Path directory;
    private final Shared shared;
    private volatile int port;
    private volatile @Nullable Run run;

    /// Whether a stall was injected in this run. It outlasts the repair, which may race with the node's decision to end.
    private volatile boolean wasStalled;

    private volatile boolean hasEndedOnStall;

    /// What the nodes of a cluster have in common.
    ///
    /// @param halts is told when a node stops by itself
    /// @param onStall is run instead if an injected stall of its disk is the reason; it must not block
    record Shared(
            List<NodeId> ids,
            FaultyNetwork network,
            Transport transport,
            FaultInjector injector,
            Turns turns,
            SharedHeap heap,
            StorageConfig storage,
            CommitFaults commits,
            MachineEnv.Halt halts,
            Runnable onStall) {}

    /// Puts a layer between a node and the cluster's network.
    interface Transport {
        Network wrap(NodeId node, Network network);
    }

    private record Run(NodeThreads threads, FaultyNetwork.Port network, QuorateNode node) {}

    EmbeddedNode(NodeId id, Path directory, Shared shared) {
        this.id = id;
        this.directory = directory;
        this.shared = shared;
    }

    NodeId id() {
        return id;
    }

    int port() {
        return port;
    }

    boolean isUp() {
        return run != null;
    }

    boolean isRunning() {
        Run current = run;
        return current != null && !current.threads().isPaused() && !hasEndedOnStall;
    }

    /// In a new cluster it returns only once the other nodes start too.
    void start() {
        start(new CompletableFuture<>());
    }

    /// @param aborted ends the wait for the other nodes when it completes
    void start(CompletableFuture<?> aborted) {
        wasStalled = false;
        hasEndedOnStall = false;
        NodeThreads threads =
                new NodeThreads(
                        new MachineTasks(
                                shared.turns(), cause -> halt(id, "broken invariant", cause)));
        aborted.thenRun(threads::abortStart);
        FaultyNetwork.Port network = shared.network().port(id, threads);
        MachineEnv plain = MachineEnv.of(id, directory, network, shared.turns(), this::halt);
        MachineEnv env =
                new MachineEnv(
                        id,
                        plain.clock(),
                        plain.random(),
                        plain.disk(),
                        shared.transport().wrap(id, network),
                        threads,
                        plain.metrics(),
                        this::halt);
        network.attach(env);
        QuorateNode node = null;
        try {
            node =
                    new QuorateNode(
                            shared.injector().wrap(env),
                            CLUSTER_ID,
                            shared.ids(),
                            NodeFaults.NONE,
                            shared.heap(),
                            null,
                            shared.storage());
            node.listen(new InetSocketAddress(InetAddress.ofLiteral(HOST), port));
            node.injectFaults(shared.commits());
            port = node.port();
            run = new Run(threads, network, node);
        } finally {
            if (run == null) {
                network.detach();
                if (node != null) {
                    node.close();
                }
                threads.end();
            }
        }
    }

    void slowDisk(Duration perSync) {
        requireRun();
        shared.injector().slowDisk(id, perSync);
    }

    void stallDisk() {
        requireRun();
        wasStalled = true;
        shared.injector().stallDisk(id);
    }

    void slowDown(Duration pause) {
        requireRun();
        shared.injector().slowNode(id, pause);
    }

    /// Whether it has ended itself because of an injected stall, and has yet to be [killed][#kill].
    boolean hasEndedOnStall() {
        return isUp() && hasEndedOnStall;
    }

    void pause() {
        requireRun().threads().pause();
    }

    void resume() {
        requireRun().threads().resume();
    }

    ClusterPostgresVersion postgresVersion() {
        return requireRun().node().postgresVersion();
    }

    /// Breaks its clients' connections.
    void dropClients() {
        requireRun().node().dropClients();
    }

    /// Others see what they would after a crash: it is cut off first, and hands nothing over.
    void kill() {
        Run last = requireRun();
        run = null;
        last.network().detach();
        shared.injector().repair(id);
        last.node().dropClients();
        last.threads().resume();
        try {
            last.node().close();
        } finally {
            last.threads().end();
        }
    }

    private void halt(NodeId node, String reason, Throwable cause) {
        Run current = run;
        if (current != null) {
            current.network().detach();
        }
        if (wasStalled && cause instanceof InterruptedIOException) {
            hasEndedOnStall = true;
            shared.onStall().run();
        } else {
            shared.halts().halt(node, reason, cause);
        }
    }

    private Run requireRun() {
        Run current = run;
        if (current == null) {
            throw new IllegalStateException("node " + id.value() + " is down; restart it first");
        }
        return current;
    }
}
