package io.quorate.tests.sim.schedules;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.internal.Colocation;
import io.quorate.sim.SimMachine;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.row.KeyParts;
import io.quorate.sql.type.SqlType;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Statements;
import io.quorate.tests.sim.Worker;
import io.quorate.tests.sim.locks.SimulatedDatabase;
import io.quorate.tests.sim.slices.GroupLayout;
import io.quorate.tests.sim.slices.MovingSlices;
import io.quorate.tests.sim.slices.SliceChanges;
import io.quorate.txn.internal.Transaction;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// Splits, moves and merges slices during schedules, and kills nodes between them. A node that dies during a schedule would take
/// row locks along, and fail transactions that commit on PostgreSQL.
final class SlicedCluster {
    private static final int KEYS = 4;
    private static final long THINK_NANOS_MAX = 40_000_000L;

    /// Until a killed node has returned, and its old lock lease has ended.
    private static final Duration FAILURE_LASTS = Duration.ofSeconds(15);

    /// More time for placement before each schedule, until a slice's leader has moved once.
    private static final Duration FIRST_MOVE_WAIT = Duration.ofSeconds(1);

    private final SimWorld world;
    private final Cluster cluster;
    private final MovingSlices slices;
    private final SimRandom random;
    private long failureEndNanos;

    /// The schema with its tables in one group, and without placement by hand. The index makes updates span regions.
    static Schema grouped(Schema schema) {
        List<String> placement =
                List.of(
                        "ALTER TABLE p SET (colocation_group = 'script')",
                        "ALTER TABLE t SET (colocation_group = 'script')",
                        "CREATE INDEX t_slice ON t (id, n)");
        return new Schema(
                schema.tables(),
                schema.definitions(),
                placement,
                schema.inserts(),
                schema.probes());
    }

    SlicedCluster(SimulatedDatabase database) {
        world = database.world();
        cluster = database.cluster();
        random = world.random("sliced schedules");
        slices = new MovingSlices(world, cluster);
        slices.start();
        Cluster.Node first = cluster.node(Cluster.NODES.getFirst());
        new Worker(world, first.env(), "load", THINK_NANOS_MAX, () -> read(first));
    }

    /// Lets placement go on, and sometimes kills a node without sessions. It returns during a later schedule.
    void betweenSchedules() {
        world.runFor(Duration.ofMillis(random.nextInt(500)));
        world.runUntil(() -> changes().leaderMoves() > 0, FIRST_MOVE_WAIT);
        List<NodeId> spares = slices.nodes().subList(Cluster.NODES.size(), slices.nodes().size());
        if (!spares.isEmpty()
                && spares.stream().allMatch(node -> world.machine(node).up())
                && random.chance(0.06)) {
            SimMachine machine = world.machine(spares.get(random.nextInt(spares.size())));
            machine.kill();
            failureEndNanos = world.nowNanos() + FAILURE_LASTS.toNanos();
            world.after(Duration.ofMillis(random.nextInt(3_000)), machine::restart);
        }
    }

    /// Waits until the last kill has no more effect. Returns false if it had none left.
    boolean awaitRecovery() {
        long leftNanos = failureEndNanos - world.nowNanos();
        if (leftNanos > 0) {
            world.runFor(Duration.ofNanos(leftNanos));
        }
        return leftNanos > 0;
    }

    SliceChanges changes() {
        return slices.changes();
    }

    /// Reads one value in all members, below SQL, where it takes no locks that a session could wait for.
    private boolean read(Cluster.Node node) {
        Colocation group = GroupLayout.groupOf(cluster);
        if (group == null) {
            return false;
        }
        ByteSlice value =
                KeyParts.of(SqlType.INT8, ColumnOrder.ASCENDING, 1L + random.nextInt(KEYS));
        Transaction reader = node.transactions().begin(Statements.SNAPSHOT);
        try {
            Statements.run(
                    reader,
                    () ->
                            IntStream.range(0, group.members().size())
                                    .forEach(member ->
                                            reader.statement().get(group.keyOf(member, value))));
            return true;
        } catch (QuorateException error) {
            Statements.checkAborted(error);
            return false;
        } finally {
            reader.rollback();
        }
    }
}
