package io.quorate.raftstore.founding;

import io.quorate.common.env.Clock;
import io.quorate.common.env.Disk;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.RandomSource;
import io.quorate.common.env.Shortcut;
import io.quorate.common.env.Tasks;
import io.quorate.common.env.usage.ResourceUse;
import io.quorate.common.metrics.Metrics;
import java.util.function.IntSupplier;

/// A node's environment in which only nodes of the same founding hear each other.
///
/// It keeps the parts of `outer` that every statement asks for many times.
///
/// @param version supplies the active cluster version
public record ClusterEnv(
        Env outer,
        Network network,
        IntSupplier version,
        NodeId node,
        Clock clock,
        Tasks tasks,
        Metrics metrics)
        implements Env {
    public ClusterEnv(Env outer, Network network, IntSupplier version) {
        this(outer, network, version, outer.node(), outer.clock(), outer.tasks(), outer.metrics());
    }

    public static Env of(Env outer, Charter charter, IntSupplier version) {
        return new ClusterEnv(outer, new ClusterNetwork(outer, charter.id()), version);
    }

    /// Returns the text that a cluster appends to the names of its services and topics.
    public static String suffixOf(long charterId) {
        return charterId == 0 ? "" : "@" + Long.toString(charterId, Character.MAX_RADIX);
    }

    @Override
    public boolean allows(Shortcut shortcut) {
        return outer.allows(shortcut);
    }

    @Override
    public int clusterVersion() {
        return version.getAsInt();
    }

    @Override
    public ResourceUse resourceUse() {
        return outer.resourceUse();
    }

    @Override
    public RandomSource random() {
        return outer.random();
    }

    @Override
    public Disk disk() {
        return outer.disk();
    }

    @Override
    public void halt(String reason, Throwable cause) {
        outer.halt(reason, cause);
    }
}
