package io.quorate.tests.sim.schema;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Clients run [ClientTransaction]s and draw from a sequence on changing gateways, under faults that
/// may outlast a schema lease. In the end the tables must equal the models and pass ADMIN CHECK TABLE.
final class SchemaRun {
    /// By then a commit of unknown outcome has either taken effect or never will.
    private static final Duration IN_DOUBT_MAX = Duration.ofSeconds(25);

    private static final int COMMITS_AFTER_FAULTS = 3;
    private static final int HISTORY_SHOWN = 120;

    private final SimWorld world;
    private final Gateways gateways;
    private final List<String> history = new ArrayList<>();
    private final Set<Long> drawn = new TreeSet<>();
    private long highestDrawn;
    private int schemaChanges;
    private int finished;

    private SchemaRun(SimWorld world) {
        this.world = world;
        this.gateways = new Gateways(world);
    }

    static void run(long seed) {
        try (SimWorld world = new SimWorld(seed)) {
            world.varyShortcuts();
            SchemaRun run = new SchemaRun(world);
            try {
                run.run();
            } catch (AssertionError failure) {
                int end = run.history.size();
                throw new AssertionError(
                        "the last statements:\n"
                                + String.join(
                                        "\n",
                                        run.history.subList(Math.max(0, end - HISTORY_SHOWN), end)),
                        failure);
            }
        }
    }

    private void run() {
        SimRandom random = world.random("run");
        List<String> tables = new ArrayList<>(ClientTransaction.SHARED);
        for (int client = 0; client < ClientTransaction.CLIENTS; client++) {
            tables.add(ClientTransaction.ownTable(client));
        }
        tables.forEach(table -> execute(random, ClientTransaction.create(table)));
        execute(random, "CREATE SEQUENCE s");

        FaultPlan plan = plan(random);
        Faults faults = new Faults(world, Cluster.NODES, plan);
        faults.start();
        for (int i = 0; i < ClientTransaction.CLIENTS; i++) {
            Client client = new Client(i);
            world.env().tasks().start("client " + i, () -> client.work(faults));
        }
        boolean ended =
                world.runUntil(() -> finished == ClientTransaction.CLIENTS, Duration.ofMinutes(6));
        HaltJudge.judge(world, plan);
        assertThat(ended).as("every client makes progress after %s", plan).isTrue();
        execute(random, "ADMIN CHECK TABLE " + String.join(", ", tables));
    }

    private static FaultPlan plan(SimRandom random) {
        if (random.chance(0.5)) {
            return FaultPlan.drawn(random, Duration.ofSeconds(12));
        }
        return new FaultPlan(
                random.chance(0.6)
                        ? List.of(FaultKind.PAUSE)
                        : List.of(FaultKind.PARTITION, FaultKind.KILL),
                Duration.ofSeconds(3),
                Duration.ofSeconds(10),
                Duration.ofSeconds(90));
    }

    private void execute(SimRandom random, String statement) {
        world.run(world.env(), () -> gateways.retry(random, (_, sql) -> sql.execute(statement)));
    }

    private final class Client {
        private final int number;
        private final SimRandom random;
        private Map<ClientTransaction.Key, Integer> rows = Map.of();
        private ClientTransaction running;

        Client(int number) {
            this.number = number;
            this.random = world.random("client " + number);
        }

        void work(Faults faults) {
            int commits = 0;
            while (commits < COMMITS_AFTER_FAULTS || schemaChanges == 0) {
                world.env().tasks().sleepNanos(random.between(1, 600_000_000));
                if (random.chance(0.03)) {
                    gateways.call(random, (node, _) -> new LeaderMover(node, random).move());
                }
                if (random.chance(0.3)) {
                    draw();
                }
                commits += transact() && faults.over() ? 1 : 0;
            }
            assertThat(readAll()).as("rows of client %d", number).isEqualTo(rows);
            finished++;
        }

        private boolean transact() {
            running = null;
            ClientTransaction.Outcome outcome =
                    gateways.call(
                            random,
                            (node, sql) -> {
                                running = begin(node, sql);
                                return running.run();
                            });
            if (outcome == ClientTransaction.Outcome.COMMITTED) {
                rows = running.submitted();
                schemaChanges += running.changedSchema() ? 1 : 0;
                return true;
            }
            if (outcome != ClientTransaction.Outcome.ABORTED
                    && running != null
                    && !running.submitted().equals(rows)) {
                world.env().tasks().sleepNanos(IN_DOUBT_MAX.toNanos());
                var found = readAll();
                assertThat(found)
                        .as("all or nothing for client %d", number)
                        .isIn(rows, running.submitted());
                rows = found;
            }
            return false;
        }

        private void draw() {
            long before = highestDrawn;
            String query =
                    "SELECT nextval('s') FROM generate_series(1, %d)"
                            .formatted(random.chance(0.1) ? 200 : 2);
            for (Object[] row : gateways.retry(random, (_, sql) -> sql.execute(query))) {
                long value = (Long) row[0];
                assertThat(drawn.add(value)).as("%d is drawn once", value).isTrue();
                assertThat(value).as("nextval follows all earlier calls").isGreaterThan(before);
                highestDrawn = Math.max(highestDrawn, value);
            }
        }

        private Map<ClientTransaction.Key, Integer> readAll() {
            return gateways.retry(random, (node, sql) -> begin(node, sql).readAll());
        }

        private ClientTransaction begin(Cluster.Node node, SqlConversation sql) {
            return new ClientTransaction(
                    number,
                    rows,
                    node.env(),
                    sql,
                    random,
                    line ->
                            history.add(
                                    "%d ms, client %d on %s: %s"
                                            .formatted(
                                                    world.nowNanos() / 1_000_000,
                                                    number,
                                                    node.env().node(),
                                                    line)));
        }
    }
}
