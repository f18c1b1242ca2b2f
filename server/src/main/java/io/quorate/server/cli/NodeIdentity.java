package io.quorate.server.cli;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Disk;
import io.quorate.common.env.MachineDisk;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.server.net.GuestCall;
import io.quorate.server.net.PeerTls;
import io.quorate.server.node.JoinService;
import io.quorate.server.recovery.Journal;
import io.quorate.tso.internal.VersionMigration;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out which node of which cluster `quorate node` is to run: from its flags, its data directory and the running
/// nodes. Refuses a wrong cluster, a duplicate and a removed node before anything is changed.
final class NodeIdentity {
    private static final Logger log = LoggerFactory.getLogger(NodeIdentity.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int RETRIES_PER_NOTICE = 50;

    /// So many nodes are asked for their map at a start.
    private static final int ASKED_MAX = 8;

    private final Path data;
    private final Disk disk;
    private final long networkId;
    private final Flags flags;
    private final PeerTls tls;

    /// @param id null without `--id`
    /// @param address at which others are to reach the node
    /// @param zone null without `--zone`
    record Flags(
            @Nullable NodeId id,
            String address,
            @Nullable String zone,
            Map<NodeId, InetSocketAddress> peers,
            List<InetSocketAddress> join) {}

    record Found(NodeRecord self, NodeDirectory directory) {}

    NodeIdentity(Path data, long networkId, Flags flags, PeerTls tls) {
        this.tls = tls;
        this.data = data;
        this.disk = new MachineDisk(data);
        this.networkId = networkId;
        this.flags = flags;
    }

    /// With `--join` and an empty directory it waits for the cluster without a time limit.
    Found find() {
        checkRecovered();
        NodeDirectory.Stored stored = NodeDirectory.read(disk);
        if (stored != null) {
            return restart(Objects.requireNonNullElse(flags.id(), stored.node()), stored.map());
        }
        NodeId id = flags.id();
        if (id != null && !flags.peers().isEmpty()) {
            return startWithPeers(id);
        }
        if (flags.join().isEmpty()) {
            throw new IllegalStateException(
                    data + " belongs to no cluster yet; give --join, or --id and --peers");
        }
        checkUnused();
        ClusterMap map = awaitMap();
        if (map.isRetired()) {
            throw VersionMigration.refusalBeside(map);
        }
        return id == null ? join() : rebuild(id, map);
    }

    private Found restart(NodeId id, ClusterMap stored) {
        NodeDirectory directory = NodeDirectory.open(disk, id, stored);
        for (InetSocketAddress seed : flags.join()) {
            ClusterMap theirs = describe(seed);
            if (theirs != null && theirs.isReplicated() && theirs.id() != stored.id()) {
                throw new IllegalStateException(
                        "%s belongs to another cluster than the node at %s; correct --join, or use an empty data directory"
                                .formatted(data, Addresses.text(seed)));
            }
        }
        ClusterMap newest = newestMap(id, stored);
        checkAdmitted(id, newest);
        directory.learn(newest);
        return new Found(record(id, newest), directory);
    }

    private Found startWithPeers(NodeId id) {
        ClusterMap seed =
                ClusterMap.of(
                        flags.peers().entrySet().stream()
                                .map(peer ->
                                        NodeRecord.of(
                                                peer.getKey(), Addresses.text(peer.getValue()), ""))
                                .toList());
        ClusterMap newest = newestMap(id, seed);
        checkAdmitted(id, newest);
        return new Found(record(id, newest), NodeDirectory.open(disk, id, seed));
    }

    private Found rebuild(NodeId id, ClusterMap map) {
        if (!map.nodes().containsKey(id)) {
            throw new IllegalStateException(
                    "the cluster has no node "
                            + id.value()
                            + "; to add a new node, leave out --id");
        }
        checkAdmitted(id, map);
        return new Found(record(id, map), NodeDirectory.open(disk, id, map));
    }

    private Found join() {
        checkWritable();
        String zone = Objects.requireNonNullElse(flags.zone(), "");
        JoinService.Request request =
                new JoinService.Request(flags.address(), zone, VersionRange.SUPPORTED);
        for (int attempt = 0; ; attempt++) {
            switch (ask(JoinService.JOIN, request, attempt)) {
                case JoinService.Admitted(NodeId id, ClusterMap map) -> {
                    return new Found(record(id, map), NodeDirectory.open(disk, id, map));
                }
                case JoinService.Refused refused when refused.isFinal() ->
                        throw new QuorateException(
                                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                        refused.message())
                                .withHint(refused.hint());
                case JoinService.Refused refused ->
                        log.warn("waiting to join reason=\"{}\"", refused.message());
                case null -> LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    private ClusterMap awaitMap() {
        for (int attempt = 0; ; attempt++) {
            ClusterMap map = ask(JoinService.DESCRIBE, true, attempt);
            if (map != null && map.isReplicated()) {
                return map;
            }
            if (map != null) {
                notice(attempt, "the cluster is waiting for a majority");
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    /// Asks one of the `--join` addresses; null if it does not answer.
    private <Q, R> @Nullable R ask(Network.Service<Q, R> service, Q request, int attempt) {
        InetSocketAddress seed = flags.join().get(attempt % flags.join().size());
        switch (new GuestCall(networkId, seed, null, tls).call(service, request)) {
            case GuestCall.Answered<R>(R reply) -> {
                return reply;
            }
            case GuestCall.Refused<R>(String why) -> throw cannotJoin(seed, why);
            case GuestCall.NotReady<R> _ -> notice(attempt, Addresses.text(seed) + " is starting");
            case GuestCall.Unreachable<R>(String why) ->
                    notice(attempt, Addresses.text(seed) + ": " + why);
        }
        return null;
    }

    private static void notice(int attempt, String reason) {
        if (attempt % RETRIES_PER_NOTICE == 0) {
            log.warn("waiting to join reason=\"{}\"", reason);
        }
    }

    /// The map of the node at a `--join` address; null if it does not answer.
    private @Nullable ClusterMap describe(InetSocketAddress seed) {
        return switch (new GuestCall(networkId, seed, null, tls).call(JoinService.DESCRIBE, true)) {
            case GuestCall.Answered<ClusterMap>(ClusterMap map) -> map;
            case GuestCall.Refused<ClusterMap>(String why) -> throw cannotJoin(seed, why);
            case GuestCall.NotReady<ClusterMap> _, GuestCall.Unreachable<ClusterMap> _ -> null;
        };
    }

    private static IllegalStateException cannotJoin(InetSocketAddress seed, String why) {
        return new IllegalStateException("cannot join at " + Addresses.text(seed) + ": " + why);
    }

    /// The newest map of this cluster that other nodes have. It does not wait for nodes that are slow to answer. Throws
    /// if all that answer run at a retired version.
    private ClusterMap newestMap(NodeId self, ClusterMap known) {
        Map<NodeId, InetSocketAddress> others = Addresses.ofOthers(self, known, flags.peers());
        List<InetSocketAddress> asked =
                Stream.concat(flags.join().stream(), others.values().stream())
                        .limit(ASKED_MAX)
                        .toList();
        Queue<ClusterMap> maps = new ConcurrentLinkedQueue<>();
        CountDownLatch answered = new CountDownLatch(asked.size());
        for (InetSocketAddress address : asked) {
            Thread.startVirtualThread(() -> {
                if (new GuestCall(networkId, address, null, tls).call(JoinService.DESCRIBE, true)
                        instanceof GuestCall.Answered<ClusterMap>(ClusterMap map)) {
                    maps.add(map);
                }
                answered.countDown();
            });
        }
        try {
            if (!answered.await(2, TimeUnit.SECONDS)) {
                log.info("starting without the maps of slow nodes count={}", answered.getCount());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        List<ClusterMap> running =
                maps.stream()
                        .filter(ClusterMap::isReplicated)
                        .filter(map -> !known.isReplicated() || map.id() == known.id())
                        .toList();
        // If this node's own map is past that version, they have only missed the rise.
        boolean isPast = known.isReplicated() && !known.isRetired();
        if (!isPast && !running.isEmpty() && running.stream().allMatch(ClusterMap::isRetired)) {
            throw VersionMigration.refusalBeside(running.getFirst());
        }
        return running.stream()
                .filter(map -> map.revision() > known.revision())
                .max(Comparator.comparingLong(ClusterMap::revision))
                .orElse(known);
    }

    /// This process does not listen yet, so whatever answers under its id is another one.
    private void checkAdmitted(NodeId id, ClusterMap map) {
        QuorateException refusal = map.migrated().refusal(id, VersionRange.SUPPORTED);
        if (refusal != null) {
            throw refusal;
        }
        NodeRecord recorded = map.nodes().get(id);
        if (recorded == null || recorded.address().isEmpty()) {
            return;
        }
        GuestCall.Result<ClusterMap> probe =
                new GuestCall(networkId, Addresses.parse(recorded.address()), id, tls)
                        .call(JoinService.DESCRIBE, true);
        if (probe instanceof GuestCall.Answered || probe instanceof GuestCall.NotReady) {
            throw new IllegalStateException(
                    "node %d is already running at %s; stop it first, or add a new node with an empty data directory and --join, without --id"
                            .formatted(id.value(), recorded.address()));
        }
    }

    private NodeRecord record(NodeId id, ClusterMap map) {
        NodeRecord recorded = map.nodes().get(id);
        return NodeRecord.of(
                id,
                flags.address(),
                Objects.requireNonNullElse(flags.zone(), recorded == null ? "" : recorded.zone()));
    }

    private void checkRecovered() {
        try {
            Journal journal = Journal.read(disk);
            if (journal != null && journal.step() != Journal.Step.DONE) {
                throw new IllegalStateException(
                        "the recovery into "
                                + data
                                + " is not finished; run the same `quorate recover` again");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void checkUnused() {
        try {
            List<String> names = new ArrayList<>(disk.list(""));
            names.addAll(disk.list("raft"));
            names.removeAll(
                    List.of("lost+found", "raft", "LOCK", "cluster.new", "fault-injection"));
            if (!names.isEmpty()) {
                throw new IllegalStateException(
                        data
                                + " is not empty; a new node needs an empty directory, and data of an"
                                + " earlier release must be started once with --id and --peers");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void checkWritable() {
        try {
            disk.lock("raft/LOCK").close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
