package io.quorate.server.internal.fault;

import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The faults in effect in a cluster. They act on the nodes whose environment was [wrapped][#wrap].
///
/// Nodes in one JVM share an injector. Separate processes each have one, and all get the same [commands][FaultCommands].
/// For any thread.
public final class FaultInjector {
    /// How often a waiting thread checks whether its fault was repaired.
    static final long POLL_NANOS = 10_000_000L;

    private static final Duration DELAY_MAX = Duration.ofSeconds(10);
    private static final long STALLED = Long.MAX_VALUE;

    private final Map<NodeId, Long> syncNanos = new ConcurrentHashMap<>();
    private final Map<NodeId, Long> pauseNanos = new ConcurrentHashMap<>();
    private final Map<Link, Long> delayNanos = new ConcurrentHashMap<>();
    private final Set<Link> cuts = ConcurrentHashMap.newKeySet();

    private record Link(NodeId from, NodeId to) {
        static Link between(NodeId from, NodeId to) {
            if (from.equals(to)) {
                throw new IllegalArgumentException(
                        "a link needs two different nodes, not node " + from.value() + " twice");
            }
            return new Link(from, to);
        }
    }

    /// The same environment with a disk, a network and threads that are subject to the faults.
    public MachineEnv wrap(MachineEnv env) {
        ThrottledTasks tasks = new ThrottledTasks(env, this);
        return new MachineEnv(
                env.node(),
                env.clock(),
                env.random(),
                new SlowDisk(env, this),
                new ImpairedNetwork(env, tasks, this),
                tasks,
                env.metrics(),
                env.onHalt());
    }

    /// Adds this time to each sync of the node, except for those that the storage engine does itself.
    public void slowDisk(NodeId node, Duration perSync) {
        syncNanos.put(node, checkedNanos(perSync));
    }

    public void stallDisk(NodeId node) {
        syncNanos.put(node, STALLED);
    }

    /// Stops the node's threads for this long and lets them run for a tenth of it, in turns.
    public void slowNode(NodeId node, Duration pause) {
        pauseNanos.put(node, checkedNanos(pause));
    }

    /// Delays one direction of a link.
    public void delay(NodeId from, NodeId to, Duration delay) {
        delayNanos.put(Link.between(from, to), checkedNanos(delay));
    }

    /// Drops the messages, requests and replies in one direction of a link.
    public void cut(NodeId from, NodeId to) {
        cuts.add(Link.between(from, to));
    }

    /// Ends the faults of a node's disk and threads.
    public void repair(NodeId node) {
        syncNanos.remove(node);
        pauseNanos.remove(node);
    }

    public void repairLinks() {
        delayNanos.clear();
        cuts.clear();
    }

    public void repairAll() {
        syncNanos.clear();
        pauseNanos.clear();
        repairLinks();
    }

    public boolean isStalled(NodeId node) {
        return syncNanos(node) == STALLED;
    }

    public boolean isCut(NodeId from, NodeId to) {
        return cuts.contains(new Link(from, to));
    }

    long syncNanos(NodeId node) {
        return syncNanos.getOrDefault(node, 0L);
    }

    long pauseNanos(NodeId node) {
        return pauseNanos.getOrDefault(node, 0L);
    }

    long delayNanos(NodeId from, NodeId to) {
        return delayNanos.getOrDefault(new Link(from, to), 0L);
    }

    private static long checkedNanos(Duration delay) {
        if (delay.isNegative() || delay.compareTo(DELAY_MAX) > 0) {
            throw new IllegalArgumentException(
                    "a delay is 0 to " + DELAY_MAX.toSeconds() + " seconds, not " + delay);
        }
        return delay.toNanos();
    }
}
