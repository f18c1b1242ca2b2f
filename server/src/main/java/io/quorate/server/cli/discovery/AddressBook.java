package io.quorate.server.cli.discovery;

import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.server.net.TcpNetwork;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Tells a node's network where the other members may be: at their addresses in `--peers`, in the cluster map, and as announced.
///
/// Registering a new address needs a majority, which may itself depend on that address. So a node that has moved announces its
/// address to all that it knows of, until the map has it. The replies pass on the announcements of others.
public final class AddressBook implements AutoCloseable {
    static final Network.Service<Announcement, Announcement> ANNOUNCE =
            new Network.Service<>(
                    "cluster-addresses",
                    Codecs.versioned(1, Announcement.class),
                    Codecs.versioned(1, Announcement.class));

    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// @param cluster the id of the sender's map
    record Announcement(@Fixed long cluster, List<Location> locations) {}

    record Location(NodeId node, String address) {}

    private final Env env;
    private final TcpNetwork network;
    private final NodeDirectory directory;
    private final NodeIdentity.Flags flags;
    private final Guest guest;
    private final Promise<Boolean> closed = new Promise<>();

    /// Addresses of other nodes that the map does not have yet. Guarded by this object's monitor.
    private final Set<Location> announced = new LinkedHashSet<>();

    public AddressBook(
            Env env,
            TcpNetwork network,
            NodeDirectory directory,
            NodeIdentity.Flags flags,
            Guest guest) {
        this.env = env;
        this.network = network;
        this.directory = directory;
        this.flags = flags;
        this.guest = guest;
        directory.subscribe(_ -> updateNetwork());
        network.serve(
                ANNOUNCE,
                (_, theirs) -> {
                    learn(theirs);
                    return announcement();
                });
        env.tasks().start("announce-address", this::announceUntilRegistered);
    }

    @Override
    public void close() {
        closed.complete(true);
    }

    private void announceUntilRegistered() {
        while (!closed.isDone() && !isRegistered(own(), directory.map())) {
            if (directory.map().isReplicated()) {
                List<InetSocketAddress> all =
                        routes().values().stream().reduce(flags.seeds(), Addresses::union);
                Guest.replies(guest.askAll(all, ANNOUNCE, announcement()))
                        .values()
                        .forEach(this::learn);
            }
            closed.await(env, ROUND_NANOS);
        }
    }

    private synchronized Announcement announcement() {
        List<Location> locations = new ArrayList<>(announced);
        locations.add(own());
        return new Announcement(directory.map().id(), locations);
    }

    private synchronized void learn(Announcement theirs) {
        if (theirs.cluster() == directory.map().id()) {
            announced.addAll(theirs.locations());
            updateNetwork();
        }
    }

    private synchronized void updateNetwork() {
        ClusterMap map = directory.map();
        announced.removeIf(each ->
                each.node().equals(env.node())
                        || map.isRemoved(each.node())
                        || isRegistered(each, map));
        network.setRoutes(routes());
    }

    private synchronized Map<NodeId, List<InetSocketAddress>> routes() {
        Map<NodeId, List<InetSocketAddress>> routes =
                Addresses.ofOthers(env.node(), directory.map(), flags.peers());
        for (Location each : announced) {
            routes.merge(each.node(), List.of(Addresses.parse(each.address())), Addresses::union);
        }
        return routes;
    }

    private Location own() {
        return new Location(env.node(), flags.address());
    }

    private static boolean isRegistered(Location location, ClusterMap map) {
        NodeRecord node = map.nodes().get(location.node());
        return map.isReplicated() && node != null && node.address().equals(location.address());
    }
}
