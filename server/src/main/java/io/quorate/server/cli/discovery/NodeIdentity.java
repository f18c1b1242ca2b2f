package io.quorate.server.cli.discovery;

import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Disk;
import io.quorate.common.env.MachineDisk;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeDirectory;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.internal.DirectoryOrigin;
import io.quorate.raftstore.internal.recovery.StoreIdentity;
import io.quorate.server.net.GuestCall;
import io.quorate.server.node.ClusterPostgresVersion;
import io.quorate.server.node.JoinService;
import io.quorate.server.recovery.Journal;
import io.quorate.tso.internal.VersionMigration;
import io.quorate.tso.internal.directory.RunningProbe;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out which node of which cluster `quorate node` is to run: from its flags, its data directory and the running
/// nodes. Refuses a wrong cluster, a duplicate and a removed node before anything is changed.
public final class NodeIdentity {
    private static final Logger log = LoggerFactory.getLogger(NodeIdentity.class);
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long NOTICE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// How long a restart waits for the maps of other nodes.
    private static final Duration MAP_WAIT = Duration.ofSeconds(2);

    /// So many nodes are asked for their map at a start.
    private static final int ASKED_MAX = 8;

    /// Marks a directory whose node has been found running on another one. Directory claims do not
    /// cover that case, because a copy has the id of its original.
    private static final String REPLACED = "raft/replaced";

    /// The lock of the storage engine, which a stopping process holds longer than `raft/LOCK`.
    private static final String ENGINE_LOCK = "kv/LOCK";

    /// The time that a stopping process gets to close its port after it has released its directory.
    private static final long PORT_CLOSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Path data;
    private final Disk disk;
    private final Flags flags;
    private final Guest guest;
    private final MachineEnv.Halt onHalt;
    private long nextNoticeNanos = System.nanoTime();

    /// @param id null without `--id`
    /// @param address at which others are to reach the node
    /// @param zone null without `--zone`
    /// @param join may include this node
    /// @param bootstrapRefusal why the node may enter only a cluster that exists; null if it may also
    ///     begin one
    public record Flags(
            @Nullable NodeId id,
            InetSocketAddress listen,
            String address,
            @Nullable String zone,
            Map<NodeId, InetSocketAddress> peers,
            List<InetSocketAddress> join,
            @Nullable String bootstrapRefusal) {
        /// The other nodes in `--join`.
        List<InetSocketAddress> seeds() {
            return join.stream().filter(seed -> !seed.equals(Addresses.parse(address))).toList();
        }

        /// The id that a bootstrap gives this node; null if `--join` does not list it.
        @Nullable NodeId positionInJoin() {
            int index = join.indexOf(Addresses.parse(address));
            return index < 0 ? null : new NodeId(index + 1);
        }
    }

    public record Found(NodeRecord self, NodeDirectory directory) {}

    public NodeIdentity(Path data, Flags flags, Guest guest, MachineEnv.Halt onHalt) {
        this.data = data;
        this.disk = new MachineDisk(data);
        this.flags = flags;
        this.guest = guest;
        this.onHalt = onHalt;
    }

    /// With `--join` and an empty directory it waits for the cluster, or for `quorate init`, without a time limit.
    public Found find() throws IOException {
        checkRecovered();
        NodeDirectory.Stored stored = NodeDirectory.read(disk);
        if (stored != null) {
            return restart(Objects.requireNonNullElse(flags.id(), stored.node()), stored.map());
        }
        NodeId id = flags.id();
        if (id != null && !flags.peers().isEmpty()) {
            return startAmong(id, firstMap(flags.peers()));
        }
        if (flags.join().isEmpty()) {
            throw new IllegalStateException(
                    data + " belongs to no cluster yet; give --join, or --id and --peers");
        }
        // Release 0.1.0 stored no map. A node that has a log never bootstraps another cluster.
        StoreIdentity owner = StoreIdentity.read(disk);
        if (owner != null && owner.node().equals(flags.positionInJoin())) {
            return startAmong(Objects.requireNonNullElse(id, owner.node()), firstMapOfJoin());
        }
        checkUnused();
        return startEmpty();
    }

    private Found restart(NodeId id, ClusterMap stored) throws IOException {
        NodeDirectory directory = NodeDirectory.open(disk, id, stored);
        checkNotReplaced(id);
        checkJoin(stored);
        ClusterMap newest = newestMap(id, stored);
        checkAllowed(id, newest);
        GuestCall.Result<ClusterMap> probe = probe(id, newest);
        if (isAnswered(probe)) {
            markIfReplaced(id, newest);
        }
        checkNotRunning(id, newest, probe);
        directory.learn(newest);
        return new Found(record(id, newest), directory);
    }

    /// Marks this directory if another process acts as its node on another directory. A service
    /// manager repeats a refused start, which would otherwise succeed at that process's next stop.
    ///
    /// Two processes answer at the node's address without making this directory out of date: the
    /// directory's own previous process while it stops, and an empty node that waits for admission.
    private void markIfReplaced(NodeId id, ClusterMap map) throws IOException {
        try (Closeable _ = disk.lock("raft/LOCK")) {
            if (disk.exists(ENGINE_LOCK)) {
                disk.lock(ENGINE_LOCK).close();
            }
            LockSupport.parkNanos(PORT_CLOSE_NANOS);
            if (probe(id, map) instanceof GuestCall.Answered<ClusterMap>(ClusterMap theirs)
                    && theirs.isReplicated()
                    && theirs.id() == map.id()
                    && hasOpenedReplicas(id, map, RunningProbe.of(DirectoryOrigin.read(disk)))) {
                disk.open(REPLACED).close();
                disk.syncDirectory("raft");
            }
        }
    }

    private <Q, R> boolean hasOpenedReplicas(NodeId id, ClusterMap map, RunningProbe<Q, R> probe) {
        return guest.ask(Addresses.parse(addressOf(id, map)), id, probe.service(), probe.request())
                instanceof GuestCall.Answered;
    }

    private void checkNotReplaced(NodeId id) throws IOException {
        if (disk.exists(REPLACED)) {
            throw new IllegalStateException(
                    "%s is out of date, because node %d has since run on another directory; to go back to this copy regardless, stop the other for good and delete %s"
                            .formatted(data, id.value(), data.resolve(REPLACED)));
        }
    }

    /// Refuses a `--join` that leads only to another cluster. One that names a known node is right, whatever runs there now.
    private void checkJoin(ClusterMap stored) {
        List<String> known = stored.nodes().values().stream().map(NodeRecord::address).toList();
        if (flags.join().isEmpty()
                || flags.seeds().stream().map(Addresses::text).anyMatch(known::contains)) {
            return;
        }
        Map<InetSocketAddress, ClusterMap> maps = replicatedMaps(askSeeds());
        if (!maps.isEmpty() && maps.values().stream().noneMatch(map -> map.id() == stored.id())) {
            throw new IllegalStateException(
                    "%s belongs to another cluster than the node at %s; correct --join, or use an empty data directory"
                            .formatted(data, Addresses.text(maps.keySet().iterator().next())));
        }
    }

    private Found startAmong(NodeId id, ClusterMap first) throws IOException {
        ClusterMap newest = newestMap(id, first);
        checkAdmitted(id, newest);
        boolean hasLog = DirectoryOrigin.read(disk).hasLog();
        if (!hasLog && !newest.isReplicated() && flags.bootstrapRefusal() != null) {
            throw new IllegalStateException(flags.bootstrapRefusal());
        }
        // An empty directory must reach the oracle's leader, which may have joined later.
        ClusterMap initial = hasLog ? first : newest;
        return new Found(record(id, newest), NodeDirectory.open(disk, id, initial));
    }

    private static ClusterMap firstMap(Map<NodeId, InetSocketAddress> nodes) {
        List<NodeRecord> records = new ArrayList<>();
        nodes.forEach((id, address) -> records.add(NodeRecord.of(id, Addresses.text(address), "")));
        return ClusterMap.of(records);
    }

    private ClusterMap firstMapOfJoin() {
        Map<NodeId, InetSocketAddress> nodes = new TreeMap<>();
        flags.join().forEach(address -> nodes.put(new NodeId(nodes.size() + 1), address));
        return firstMap(nodes);
    }

    /// Stores nothing until the cluster or `quorate init` has said which node this is.
    private Found startEmpty() throws IOException {
        // An order that was stored without its map must not apply to a cluster that the node joins.
        new OrderedVersion(disk).store(ClusterPostgresVersion.DEFAULT);
        for (int attempt = 0; ; attempt++) {
            Map<InetSocketAddress, ClusterMap> maps = replicatedMaps(askSeeds());
            Found found = maps.isEmpty() ? awaitInit() : enter(maps, attempt);
            if (found != null) {
                return found;
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    /// Returns null if a cluster answers first.
    private @Nullable Found awaitInit() throws IOException {
        try (InitListener listener = new InitListener(data, flags, guest, onHalt)) {
            while (true) {
                InitListener.Order order = listener.await(RETRY_NANOS);
                if (order != null) {
                    NodeId id = order.id();
                    // With this map stored, a restart continues the bootstrap.
                    ClusterMap first = firstMapOfJoin();
                    checkWritable();
                    new OrderedVersion(disk).store(order.postgresVersion());
                    NodeDirectory.store(disk, id, first);
                    return new Found(record(id, first), NodeDirectory.open(disk, id, first));
                }
                Map<InetSocketAddress, GuestCall.Result<ClusterMap>> results = askSeeds();
                if (!replicatedMaps(results).isEmpty()) {
                    return null;
                }
                List<String> reasons =
                        new ArrayList<>(List.of(data + " is empty, and no cluster answers"));
                reasons.addAll(Guest.failures(results));
                if (flags.positionInJoin() != null) {
                    reasons.add(
                            "if the cluster is new, %srun `quorate init`, and otherwise check the volumes"
                                    .formatted(
                                            flags.bootstrapRefusal() == null
                                                    ? ""
                                                    : "start again with QUORATE_PASSWORD and "));
                }
                notice(String.join("; ", reasons));
            }
        }
    }

    /// Takes a place in a running cluster; null if that is not possible yet.
    private @Nullable Found enter(Map<InetSocketAddress, ClusterMap> maps, int attempt) {
        List<InetSocketAddress> running = List.copyOf(maps.keySet());
        ClusterMap map =
                Collections.max(maps.values(), Comparator.comparingLong(ClusterMap::revision));
        if (maps.values().stream().anyMatch(other -> other.id() != map.id())) {
            notice(
                    "the nodes at "
                            + running.stream().map(Addresses::text).toList()
                            + " belong to different clusters");
            return null;
        }
        if (map.isRetired()) {
            throw VersionMigration.refusalBeside(map);
        }
        NodeId id = flags.id();
        return id == null ? join(running.get(attempt % running.size()), map) : rebuild(id, map);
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

    /// Joins as a new node, or rebuilds the member that has this address. The oracle is asked in both cases, because `map` may
    /// not show yet that the member was removed.
    private @Nullable Found join(InetSocketAddress seed, ClusterMap map) {
        checkWritable();
        String zone = Objects.requireNonNullElse(flags.zone(), "");
        JoinService.Request request =
                new JoinService.Request(flags.address(), zone, VersionRange.SUPPORTED);
        if (!(guest.ask(seed, null, JoinService.JOIN, request)
                instanceof GuestCall.Answered<JoinService.Reply>(JoinService.Reply reply))) {
            notice("the node at " + Addresses.text(seed) + " is not ready");
            return null;
        }
        return switch (reply) {
            case JoinService.Admitted(NodeId id, ClusterMap current) ->
                    new Found(record(id, current), NodeDirectory.open(disk, id, current));
            case JoinService.Refused refused when refused.isFinal() ->
                    rebuild(memberAtOwnAddress(map, refused), map);
            case JoinService.Refused refused -> {
                notice(
                        data
                                + " is empty, and the cluster at "
                                + Addresses.text(seed)
                                + " has no majority: "
                                + refused.message());
                yield null;
            }
        };
    }

    /// Throws the refusal if no member has this node's address.
    private NodeId memberAtOwnAddress(ClusterMap map, JoinService.Refused refused) {
        List<NodeId> members =
                map.nodes().values().stream()
                        .filter(node -> node.isMember() && node.address().equals(flags.address()))
                        .map(NodeRecord::id)
                        .toList();
        if (members.isEmpty()) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE, refused.message())
                    .withHint(refused.hint());
        }
        if (members.size() > 1) {
            throw new IllegalStateException(
                    "the nodes %s have all run at %s; say with --id which one to rebuild"
                            .formatted(members, flags.address()));
        }
        log.warn(
                "the data directory is empty, so the node is rebuilt from its peers node={}",
                members.getFirst());
        return members.getFirst();
    }

    /// Asks the other nodes in `--join` for their maps. Throws if they all refuse the connection.
    private Map<InetSocketAddress, GuestCall.Result<ClusterMap>> askSeeds() {
        Cancellation.check();
        Map<InetSocketAddress, GuestCall.Result<ClusterMap>> results =
                guest.askAll(flags.seeds(), JoinService.DESCRIBE, true);
        if (Guest.isRefusedByAll(results)) {
            throw new IllegalStateException("cannot join at " + Guest.failures(results).getFirst());
        }
        return results;
    }

    private static Map<InetSocketAddress, ClusterMap> replicatedMaps(
            Map<InetSocketAddress, GuestCall.Result<ClusterMap>> results) {
        Map<InetSocketAddress, ClusterMap> maps = Guest.replies(results);
        maps.values().removeIf(map -> !map.isReplicated());
        return maps;
    }

    private void notice(String reason) {
        if (System.nanoTime() - nextNoticeNanos >= 0) {
            nextNoticeNanos = System.nanoTime() + NOTICE_NANOS;
            log.warn("waiting to join reason=\"{}\"", reason);
        }
    }

    /// The newest map of this cluster that other nodes have. It does not wait for nodes that are slow to answer. Throws
    /// if all that answer run at a retired version.
    private ClusterMap newestMap(NodeId self, ClusterMap known) {
        List<InetSocketAddress> others =
                Addresses.ofOthers(self, known, flags.peers()).values().stream()
                        .reduce(flags.seeds(), Addresses::union);
        List<InetSocketAddress> asked = others.stream().limit(ASKED_MAX).toList();
        List<ClusterMap> running =
                replicatedMaps(guest.askAll(asked, JoinService.DESCRIBE, true, MAP_WAIT))
                        .values()
                        .stream()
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

    private void checkAdmitted(NodeId id, ClusterMap map) {
        checkAllowed(id, map);
        checkNotRunning(id, map, probe(id, map));
    }

    private static void checkAllowed(NodeId id, ClusterMap map) {
        QuorateException refusal = map.migrated().refusal(id, VersionRange.SUPPORTED);
        if (refusal != null) {
            throw refusal;
        }
    }

    /// Calls the node at its registered address. This process does not listen yet, so whatever answers is another one.
    private GuestCall.Result<ClusterMap> probe(NodeId id, ClusterMap map) {
        String address = addressOf(id, map);
        return address.isEmpty()
                ? new GuestCall.Unreachable<>("it has no address")
                : guest.ask(Addresses.parse(address), id, JoinService.DESCRIBE, true);
    }

    /// Empty if the map has none.
    private static String addressOf(NodeId id, ClusterMap map) {
        NodeRecord recorded = map.nodes().get(id);
        return recorded == null ? "" : recorded.address();
    }

    private static boolean isAnswered(GuestCall.Result<ClusterMap> probe) {
        return probe instanceof GuestCall.Answered || probe instanceof GuestCall.NotReady;
    }

    private static void checkNotRunning(
            NodeId id, ClusterMap map, GuestCall.Result<ClusterMap> probe) {
        if (isAnswered(probe)) {
            throw new IllegalStateException(
                    "node %d is already running at %s; stop it first, or add a new node with an empty data directory and --join, without --id"
                            .formatted(id.value(), addressOf(id, map)));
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
            names.removeIf(name -> name.startsWith(OrderedVersion.FILE));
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
