package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.region.SplitConfig;
import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.HaltJudge;
import io.quorate.tests.sim.LeaderMover;
import io.quorate.tests.sim.SqlConversation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A client fills new tables with COPY, indexes and rewrites them, while regions split and merge, leaders move, nodes lose
/// power, and followers catch up from the log or from snapshots. An acknowledged table must be whole on every replica, any
/// other whole or absent, and a load must fail with 23505 exactly if it has a duplicate.
final class BulkLoadRun {
    private static final SnapshotConfig EAGER_SNAPSHOTS =
            new SnapshotConfig(2_000, 500, 1_024, 64 << 20, 32, 600_000);

    private static final List<FaultKind> FAULTS =
            List.of(
                    FaultKind.KILL,
                    FaultKind.POWER_LOSS,
                    FaultKind.POWER_LOSS_EVERYWHERE,
                    FaultKind.PARTITION,
                    FaultKind.BAD_NETWORK,
                    FaultKind.BAD_NETWORK,
                    FaultKind.SLOW_DISK);

    private static final List<String> CHANGES =
            List.of(
                    "CREATE INDEX ON %s (v)",
                    "CREATE UNIQUE INDEX CONCURRENTLY ON %s ((-id))",
                    "ALTER TABLE %s ALTER id TYPE bigint",
                    "ALTER TABLE %1$s DROP CONSTRAINT IF EXISTS %1$s_pkey, ADD PRIMARY KEY (u)");

    private static final int ACKNOWLEDGED_MIN = 2;

    private final SimWorld world;
    private final SimRandom random;
    private final Gateways gateways;
    private final List<Table> tables = new ArrayList<>();
    private int acknowledged;
    private boolean isOver;

    private enum Fate {
        COMMITTED,
        ABORTED,
        UNKNOWN
    }

    private record Table(String name, int rows, Fate fate) {}

    private BulkLoadRun(SimWorld world) {
        this.world = world;
        random = world.random("run");
        SplitConfig split =
                new SplitConfig(random.between(6_000, 20_000), 0, 100_000_000L, 500_000_000L);
        SnapshotConfig snapshots = random.chance(0.5) ? EAGER_SNAPSHOTS : SnapshotConfig.STANDARD;
        gateways = new Gateways(world, split, snapshots);
    }

    static void run(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            world.varyLongValues();
            new BulkLoadRun(world).run();
        }
    }

    private void run() {
        FaultPlan plan =
                new FaultPlan(
                        FAULTS,
                        Duration.ofSeconds(6),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(2));
        Faults faults = new Faults(world, Cluster.NODES, plan);
        faults.start();
        world.env().tasks().start("leader mover", this::moveLeaders);
        world.env()
                .tasks()
                .start(
                        "loader",
                        () -> {
                            while (!faults.over() || acknowledged < ACKNOWLEDGED_MIN) {
                                loadTable();
                                world.env().tasks().sleepNanos(random.between(1, 500_000_000));
                            }
                            isOver = true;
                        });
        boolean ended = world.runUntil(() -> isOver, Duration.ofMinutes(6));
        HaltJudge.judge(world, plan);
        assertThat(ended).as("every load ends after %s", plan).isTrue();
        assertThat(gateways.everCounted("quorate_region_ingested_pages_total")).isPositive();
        world.run(world.env(), () -> tables.forEach(this::judge));
    }

    private void moveLeaders() {
        SimRandom own = world.random("leader mover");
        while (!isOver) {
            world.env().tasks().sleepNanos(own.between(1, 300_000_000));
            gateways.call(own, (node, _) -> new LeaderMover(node, own).move());
        }
    }

    private void loadTable() {
        String name = "t" + tables.size();
        int rows = 2 + random.nextInt(200);
        List<Integer> ids = new ArrayList<>(IntStream.range(0, rows).boxed().toList());
        int inOrder = random.chance(0.5) ? rows : random.nextInt(rows);
        Collections.shuffle(ids.subList(inOrder, rows), new Random(random.nextLong()));
        boolean hasDuplicate = random.chance(0.2);
        if (hasDuplicate) {
            ids.add(random.nextInt(rows), random.nextInt(rows));
        }
        Fate fate = gateways.call(random, (_, sql) -> load(sql, name, ids, hasDuplicate));
        tables.add(new Table(name, rows, fate == null ? Fate.UNKNOWN : fate));
        if (fate == Fate.COMMITTED) {
            acknowledged++;
            String change = CHANGES.get(random.nextInt(CHANGES.size())).formatted(name);
            gateways.call(random, (_, sql) -> change(sql, change));
        }
    }

    /// The entries of `u` do not tell its value, unlike those of an integer.
    private Fate load(SqlConversation sql, String name, List<Integer> ids, boolean hasDuplicate) {
        int firstCopy = random.chance(0.5) ? ids.size() : random.nextInt(ids.size());
        try {
            sql.execute("BEGIN");
            sql.execute(
                    "CREATE TABLE %s (id int %s, u numeric UNIQUE, v text)"
                            .formatted(name, random.chance(0.6) ? "PRIMARY KEY" : ""));
            sql.copyIn("COPY " + name + " FROM STDIN", text(ids.subList(0, firstCopy)));
            sql.copyIn("COPY " + name + " FROM STDIN", text(ids.subList(firstCopy, ids.size())));
            assertThat(hasDuplicate).as("a duplicate is refused").isFalse();
            sql.execute("COMMIT");
            return Fate.COMMITTED;
        } catch (QuorateException error) {
            String state = error.code().sqlState();
            if (state.equals("08007")) {
                return Fate.UNKNOWN;
            }
            if (hasDuplicate && state.equals("23505")) {
                int id =
                        ids.stream()
                                .filter(each -> ids.indexOf(each) != ids.lastIndexOf(each))
                                .findFirst()
                                .orElseThrow();
                assertThat(error.detail())
                        .isIn(
                                "Key (id)=(" + id + ") already exists.",
                                "Key (u)=(-" + id + ".50) already exists.");
            } else {
                ClientTransaction.requireAbort(error);
            }
            return Fate.ABORTED;
        }
    }

    private static String text(List<Integer> ids) {
        return ids.stream()
                .map(id -> id + "\t-" + id + ".50\t" + valueOf(id) + "\n")
                .collect(Collectors.joining());
    }

    /// Some are too long for a write record.
    private static String valueOf(int id) {
        return ("v" + id).repeat(id % 17 == 0 ? 150 : 1);
    }

    private static boolean change(SqlConversation sql, String statement) {
        try {
            sql.execute(statement);
            return true;
        } catch (QuorateException error) {
            if (!error.code().sqlState().matches("08007|55000")) {
                ClientTransaction.requireAbort(error);
            }
            return false;
        }
    }

    private void judge(Table table) {
        String lookup = "SELECT FROM pg_class WHERE relname = '" + table.name() + "'";
        boolean exists = !gateways.retry(random, (_, sql) -> sql.execute(lookup)).isEmpty();
        if (table.fate() != Fate.UNKNOWN) {
            assertThat(exists).as("%s exists", table).isEqualTo(table.fate() == Fate.COMMITTED);
        }
        if (!exists) {
            return;
        }
        gateways.retry(random, (_, sql) -> sql.execute("ADMIN CHECK TABLE " + table.name()));
        List<String> expected =
                IntStream.range(0, table.rows()).mapToObj(id -> id + " " + valueOf(id)).toList();
        for (int read = 0; read < Cluster.NODES.size(); read++) {
            List<Object[]> rows =
                    gateways.retry(
                            random,
                            (_, sql) -> {
                                sql.execute("SET read_consistency = follower");
                                return sql.execute(
                                        "SELECT id, v FROM " + table.name() + " ORDER BY id");
                            });
            assertThat(rows.stream().map(row -> row[0] + " " + row[1]))
                    .as("%s", table)
                    .isEqualTo(expected);
        }
    }
}
