package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.Statements;
import io.quorate.txn.api.GarbageConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Clients on all nodes book entries for random tenants while slices split and move, and links fail. Their routes are stale most
/// of the time. Each booking that succeeded is stored once, and none that failed.
@Scaled
class MovingSlicesTest {
    private static final int TENANTS = 8;
    private static final int DISTURBANCES = 10;

    private static final String SCHEMA =
            """
            CREATE TABLE tenants (id int PRIMARY KEY, booked int)
            CREATE TABLE entries (tenant int REFERENCES tenants, id int, counted bool, PRIMARY KEY (tenant, id))
            CREATE UNIQUE INDEX ON entries (tenant, id DESC)
            INSERT INTO tenants SELECT i, 0 FROM generate_series(1, 8) i
            CREATE FUNCTION book(entry int, owner int) RETURNS int LANGUAGE sql AS \
            'UPDATE tenants SET booked = booked + 1 WHERE id = owner; INSERT INTO entries VALUES (owner, entry, true) RETURNING id'
            """;

    @Test
    void noBookingIsLostOrRepeated() {
        new SeedRunner(1, 40)
                .run(seed -> {
                    try (SimWorld world = new SimWorld(seed)) {
                        new Run(world).run();
                    }
                });
    }

    private static final class Run {
        private final SimWorld world;
        private final SimRandom random;
        private final Engines engines = new Engines(new GarbageConfig(600_000, 60_000_000_000L));
        private final Cluster cluster;
        private final Set<Long> booked = new TreeSet<>();
        private final Set<Long> unknown = new TreeSet<>();
        private long entries;
        private boolean isOver;

        Run(SimWorld world) {
            this.world = world;
            random = world.random("bookings");
            cluster = new Cluster(world, engines::start);
        }

        void run() {
            assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
            SCHEMA.lines().forEach(this::administer);
            List<Promise<Boolean>> clients =
                    cluster.running().stream().map(this::startClient).toList();
            for (int i = 0; i < DISTURBANCES; i++) {
                disturb();
                world.runFor(Duration.ofMillis(random.between(50, 300)));
            }
            isOver = true;
            assertThat(
                            world.runUntil(
                                    () -> clients.stream().allMatch(Promise::isDone),
                                    Duration.ofMinutes(2)))
                    .isTrue();

            List<Long> stored =
                    administer("SELECT id FROM entries").stream()
                            .map(row -> (Long) row[0])
                            .toList();
            assertThat(stored.stream().filter(id -> !unknown.contains(id)).sorted())
                    .containsExactlyElementsOf(booked);
            assertThat(
                            administer(
                                    "SELECT FROM tenants t WHERE booked <> (SELECT count(*) FROM entries WHERE tenant = t.id AND counted)"))
                    .isEmpty();
            assertThat(administer("ADMIN CHECK TABLE entries")).isEmpty();
            assertThat(cluster.everCounted("quorate_sql_forwarded_total")).isPositive();
            assertThat(world.halts()).isEmpty();
        }

        private void disturb() {
            int tenant = 1 + random.nextInt(TENANTS);
            NodeId node = Cluster.NODES.get(random.nextInt(Cluster.NODES.size()));
            switch (random.nextInt(5)) {
                case 0 -> administer("ALTER TABLE tenants SPLIT AT (" + tenant + ")");
                case 1 ->
                        administer(
                                "ALTER TABLE entries SPLIT AT (" + tenant + ", " + entries + ")");
                case 2 -> administer("ALTER TABLE tenants SCATTER");
                case 3 ->
                        administer(
                                "ALTER TABLE entries TRANSFER LEADER OF ("
                                        + tenant
                                        + ") TO "
                                        + node.value());
                default -> {
                    world.network().cut(node, new NodeId(node.value() % Cluster.NODES.size() + 1));
                    world.runFor(Duration.ofMillis(random.between(20, 200)));
                    world.network().heal();
                }
            }
        }

        private List<Object[]> administer(String statement) {
            Cluster.Node node = cluster.running().getFirst();
            return world.call(
                    node.env(),
                    () -> {
                        try (SqlConversation sql = engines.converse(node)) {
                            return sql.execute(statement);
                        }
                    });
        }

        private Promise<Boolean> startClient(Cluster.Node node) {
            Promise<Boolean> done = new Promise<>();
            node.env()
                    .tasks()
                    .start(
                            "client",
                            () -> {
                                try (SqlConversation sql = engines.converse(node)) {
                                    while (!isOver) {
                                        book(sql);
                                        node.env().tasks().sleepNanos(20_000_000);
                                    }
                                }
                                done.complete(true);
                            });
            return done;
        }

        /// One statement, or a pipeline for one or several tenants. Each returns the id of its entry.
        private void book(SqlConversation sql) {
            int count = random.nextInt(4) == 0 ? 2 + random.nextInt(10) : 1;
            int first = random.nextInt(TENANTS);
            boolean callsFunction = random.nextInt(2) == 0;
            int step = callsFunction ? 0 : random.nextInt(2);
            List<Long> ids = IntStream.range(0, count).mapToObj(_ -> ++entries).toList();
            List<String> statements = new ArrayList<>();
            for (long id : ids) {
                int tenant = (first + step * statements.size()) % TENANTS + 1;
                statements.add(
                        (callsFunction
                                        ? "SELECT book(%d, %d)"
                                        : "INSERT INTO entries (id, tenant) VALUES (%d, %d) RETURNING id")
                                .formatted(id, tenant));
            }
            try {
                assertThat(sql.pipeline(statements).stream().map(rows -> (Long) rows.getFirst()[0]))
                        .containsExactlyElementsOf(ids);
                booked.addAll(ids);
            } catch (QuorateException error) {
                if (error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                    unknown.addAll(ids);
                } else {
                    Statements.checkAborted(error);
                }
            }
        }
    }
}
