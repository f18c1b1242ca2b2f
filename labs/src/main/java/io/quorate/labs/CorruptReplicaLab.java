package io.quorate.labs;

import static io.quorate.labs.LabCluster.N1;
import static io.quorate.labs.LabCluster.N2;
import static io.quorate.labs.LabCluster.N3;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Disk;
import io.quorate.common.env.NodeId;
import io.quorate.labs.timeline.Timeline;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.internal.inspect.LogEntry;
import io.quorate.raftstore.internal.inspect.RaftMessage;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.internal.maintenance.MaintenanceRequest;
import io.quorate.sim.SimDisk;
import io.quorate.sim.SimWorld;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checksums find bytes that went wrong by accident. They do not stop a node that lies, and neither does Raft.
final class CorruptReplicaLab {
    private static final String READ = "SELECT payee FROM payment WHERE id = ";
    private static final String CHECK = "ADMIN CHECK REPLICAS FROM TABLE payment";

    private static final String PAYEE = "alice";

    /// Differs from [#PAYEE] in the lowest bit of its last byte.
    private static final String FLIPPED = "alicd";

    private static final String NEXT_PAYEE = "bobby";

    /// What the lying leader tells n2 and n3 instead.
    private static final List<String> LIES = List.of("chuck", "trudy");

    private static final List<String> NAMES =
            Stream.concat(Stream.of(PAYEE, FLIPPED, NEXT_PAYEE), LIES.stream()).toList();
    private static final Duration SETTLING = Duration.ofSeconds(2);

    private final SimWorld world;
    private final Timeline timeline;
    private final LabCluster cluster;
    private final LabClient admin;
    private final GroupId region;

    private CorruptReplicaLab(LabRun run) {
        world = run.world();
        timeline = run.timeline();
        cluster = new LabCluster(run, LabCluster.Routing.DIRECT);
        cluster.startPlacement();
        admin = cluster.connect("admin", N1);
        admin.setUp(
                "CREATE TABLE payment (id int PRIMARY KEY, payee text)",
                "ALTER TABLE payment TRANSFER LEADER TO 1");
        region = cluster.watch("payment").getFirst();
        cluster.observer().showColumns(ByteSlice::toUtf8);
        cluster.observer().showFacts(node -> List.of("stored payees: " + storedNames(node)));
        cluster.observer()
                .printRaft(message ->
                        message.entries().stream()
                                .anyMatch(entry -> !nameIn(entry.data()).isEmpty()));
        admin.setUp("INSERT INTO payment VALUES (1, '" + PAYEE + "')");
        world.runFor(SETTLING);
    }

    static void run(LabRun run) {
        CorruptReplicaLab lab = new CorruptReplicaLab(run);
        if (run.isRuleOff()) {
            lab.cluster.tap(lab.new IgnoredChecksums());
            lab.corruptRow();
        } else {
            lab.corruptLog();
            lab.corruptRow();
            lab.lyingLeader();
        }
    }

    private void corruptLog() {
        timeline.part("Payment 1 goes to alice. A bit flips on the disk of n2.");
        cluster.kill(N2);
        flipInLog(N2);
        cluster.restart(N2);
        boolean isFound = cluster.raft(N2).hasDamage();
        timeline.event(
                N2,
                isFound
                        ? "finds a log record whose CRC is wrong, and gives up its replica"
                        : "finds nothing wrong");
        timeline.check("a CRC finds bytes that changed on disk", isFound);
        awaitRebuilt(N2);
        timeline.check("the replica with the corrupt log is repaired", readOn(N2, 1).equals(PAYEE));
    }

    private void corruptRow() {
        timeline.part("A bit flips in the memory of n3, before the row is stored.");
        EngineBatch flipped = new EngineBatch();
        storedRows(N3)
                .forEach((key, value) ->
                        flipped.put(Family.WRITE, key, replace(value, PAYEE, FLIPPED)));
        cluster.engine(N3).write(flipped);
        timeline.fault(N3, "stores " + storedNames(N3));
        timeline.check("a replica cannot notice that by itself", readOn(N3, 1).equals(FLIPPED));
        timeline.explain(
                """
                A local checksum would be computed from the wrong bytes, and match them. Raft compares
                only indexes and terms. It takes a comparison of the replicas' data to find this.
                """);
        boolean isFound = checkReplicas().equals("rebuilding");
        timeline.check("the majority's checksum outvotes the wrong replica", isFound);
        if (isFound) {
            awaitRebuilt(N3);
        }
        timeline.check("the replica with the wrong row is repaired", readOn(N3, 1).equals(PAYEE));
    }

    private void lyingLeader() {
        timeline.part(
                "The leader n1 lies: it tells each follower something else (a Byzantine fault).");
        cluster.tap(new Equivocation());
        boolean isAcknowledged =
                admin.run("INSERT INTO payment VALUES (2, '" + NEXT_PAYEE + "')").is("INSERT 0 1");
        world.runFor(SETTLING);
        timeline.logs("The logs agree in every index and term:");
        timeline.check(
                "one liar makes two honest replicas commit different rows",
                isAcknowledged && List.of(readOn(N2, 2), readOn(N3, 2)).equals(LIES));
        timeline.check(
                "checksums show the difference, but not who is right",
                checkReplicas().equals("inconsistent"));
        timeline.explain(
                """
                Raft assumes that nodes may stop, but never lie. Followers believe their leader and do not
                compare what it told them, and a liar can send a correct checksum of wrong bytes. Two
                majorities of three may share only the liar. To survive f liars, protocols such as PBFT
                need 3f + 1 nodes, authenticated messages, and a round in which the replicas compare.
                """);
    }

    private String checkReplicas() {
        return admin.run(CHECK).rows().getFirst().get(1);
    }

    /// Reads from the node's own replica.
    private String readOn(NodeId node, int payment) {
        LabClient reader = cluster.connect("reader" + node.value(), node);
        reader.setUp("SET read_consistency = follower");
        return reader.run(READ + payment).text();
    }

    private void awaitRebuilt(NodeId node) {
        cluster.await(
                node + " votes again",
                () -> {
                    RaftGroup group = cluster.raft(node).group(region);
                    return group != null && group.status().voters().contains(node);
                });
        timeline.event(node, "has a new replica, copied from a peer");
        world.runFor(SETTLING);
    }

    private void flipInLog(NodeId node) {
        SimDisk disk = world.machine(node).disk();
        for (String path : disk.files()) {
            try (Disk.DiskFile file = disk.open(path)) {
                ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
                file.read(bytes, 0);
                int start = latin1(ByteSlice.wrap(bytes.array())).indexOf(PAYEE);
                if (start >= 0) {
                    disk.flipBit(path, start + PAYEE.length() - 1L, 0);
                    timeline.fault(
                            node,
                            "has %s in place of %s at byte %d of %s"
                                    .formatted(FLIPPED, PAYEE, start, path));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private String storedNames(NodeId node) {
        return storedRows(node).values().stream()
                .map(CorruptReplicaLab::nameIn)
                .collect(Collectors.joining(", "));
    }

    /// The records of the node's engine that contain a payee.
    private Map<ByteSlice, ByteSlice> storedRows(NodeId node) {
        Map<ByteSlice, ByteSlice> rows = new TreeMap<>();
        try (EngineSnapshot snapshot = cluster.engine(node).snapshot();
                EngineSnapshot.Cursor cursor =
                        snapshot.cursor(Family.WRITE, ByteSlice.EMPTY, null)) {
            for (cursor.seekToFirst(); cursor.valid(); cursor.next()) {
                if (!nameIn(cursor.value()).isEmpty()) {
                    rows.put(cursor.key(), cursor.value());
                }
            }
        }
        return rows;
    }

    private static String nameIn(ByteSlice bytes) {
        return NAMES.stream().filter(latin1(bytes)::contains).findFirst().orElse("");
    }

    /// All names are equally long, so the bytes stay well-formed.
    private static ByteSlice replace(ByteSlice bytes, String name, String other) {
        return ByteSlice.wrap(
                latin1(bytes).replace(name, other).getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String latin1(ByteSlice bytes) {
        return new String(bytes.toByteArray(), StandardCharsets.ISO_8859_1);
    }

    private final class Equivocation implements Tap {
        @Override
        public RaftMessage outgoing(NodeId from, NodeId to, RaftMessage message) {
            message.entries()
                    .forEach(entry -> cluster.observer().holds(from, message.group(), entry));
            String lie = LIES.get(to.equals(N2) ? 0 : 1);
            return message.withEntries(entry ->
                    new LogEntry(
                            entry.index(), entry.term(), replace(entry.data(), NEXT_PAYEE, lie)));
        }
    }

    /// Turns the rule off.
    private final class IgnoredChecksums implements Tap {
        @Override
        public @Nullable Object interpret(
                NodeId from, String service, Object request, @Nullable Object reply) {
            if (reply instanceof MaintenanceRequest.Reply done && !done.checksum().isEmpty()) {
                timeline.fault(from, "ignores that checksum (rule off)");
                return MaintenanceRequest.Reply.of(done.status());
            }
            return reply;
        }
    }
}
