package io.quorate.server.cli.discovery;

import io.quorate.raftstore.api.ClusterMap;
import io.quorate.server.net.GuestCall;
import io.quorate.server.node.ClusterPostgresVersion;
import io.quorate.server.node.JoinService;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Tells waiting nodes to bootstrap a cluster, unless one of them belongs to a cluster already.
///
/// Every node must answer first, because a silent one may hold the only copy of the data. Each node stores the order, and the
/// nodes then agree on the cluster by themselves, so the procedure can be interrupted and repeated.
public final class Initializer {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final Guest guest;
    private final List<InetSocketAddress> nodes;
    private final int postgresVersion;
    private boolean hasBegun;

    public Initializer(Guest guest, List<InetSocketAddress> nodes, int postgresVersion) {
        ClusterPostgresVersion.check(postgresVersion);
        if (nodes.isEmpty() || Set.copyOf(nodes).size() < nodes.size()) {
            throw new IllegalStateException("--join must name each of the first nodes once");
        }
        this.guest = guest;
        this.nodes = nodes;
        this.postgresVersion = postgresVersion;
    }

    /// Returns once the cluster exists: true if this call has begun it. Throws if a node refuses, or the time is over.
    public boolean run(Duration timeout) {
        long beganNanos = System.nanoTime();
        while (true) {
            Map<InetSocketAddress, GuestCall.Result<ClusterMap>> results =
                    guest.askAll(nodes, JoinService.DESCRIBE, true);
            if (Guest.isRefusedByAll(results)) {
                throw new IllegalStateException(
                        "cannot bootstrap at " + Guest.failures(results).getFirst());
            }
            Map<InetSocketAddress, ClusterMap> maps = Guest.replies(results);
            if (maps.values().stream().anyMatch(ClusterMap::isReplicated)) {
                return hasBegun;
            }
            // A node with a map that is not replicated is bootstrapping already.
            List<InetSocketAddress> waiting =
                    nodes.stream().filter(node -> !maps.containsKey(node)).toList();
            List<String> missing = send(waiting, false);
            if (missing.isEmpty()) {
                hasBegun |= !waiting.isEmpty();
                missing = send(waiting, true);
            }
            if (System.nanoTime() - beganNanos > timeout.toNanos()) {
                throw new IllegalStateException(
                        hasBegun || missing.isEmpty()
                                ? "the bootstrap has begun, but not finished; check that the nodes reach each other, and repeat the command"
                                : "nothing was done, because a node that does not answer may hold data: "
                                        + String.join("; ", missing));
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    /// Returns a description of each node that did not answer.
    private List<String> send(List<InetSocketAddress> receivers, boolean begins) {
        List<String> names = nodes.stream().map(Addresses::text).toList();
        Map<InetSocketAddress, GuestCall.Result<InitListener.Reply>> results =
                new LinkedHashMap<>();
        for (InetSocketAddress node : receivers) {
            InitListener.Request request =
                    new InitListener.Request(names, nodes.indexOf(node) + 1, begins);
            results.put(
                    node,
                    postgresVersion == ClusterPostgresVersion.DEFAULT
                            ? guest.ask(node, null, InitListener.INIT, request)
                            : guest.ask(
                                    node,
                                    null,
                                    InitListener.INIT_VERSIONED,
                                    new InitListener.VersionedRequest(request, postgresVersion)));
        }
        Guest.replies(results)
                .forEach((node, reply) -> {
                    if (reply.refusal() != null) {
                        throw new IllegalStateException(
                                "cannot bootstrap at "
                                        + Addresses.text(node)
                                        + ": "
                                        + reply.refusal());
                    }
                });
        return Guest.failures(results);
    }
}
