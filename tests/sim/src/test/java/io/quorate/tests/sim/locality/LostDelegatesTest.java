package io.quorate.tests.sim.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.sim.DiskSpeed;
import io.quorate.sim.LinkQuality;
import io.quorate.sim.SimWorld;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.Engines;
import io.quorate.tests.sim.SeedRunner;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Each kind of forwarded request meets a fault at a random moment. It must still return its result,
/// change each row once, and raise each notice once. One node leads the table and the oracle.
@Scaled
class LostDelegatesTest {
    private static final long ONE_WAY_NANOS = 100_000;
    private static final int ROWS = 36;
    private static final List<String> IDS =
            IntStream.rangeClosed(1, ROWS).mapToObj(Integer::toString).toList();
    private static final String UPDATE = "UPDATE item SET n = n + 1 WHERE id %s RETURNING id";
    private static final String BODY =
            """
            LANGUAGE plpgsql AS $$BEGIN FOR i IN 1..36 LOOP
            UPDATE item SET n = n + 1 WHERE id = i; RAISE NOTICE '%%', i; ids := concat_ws(' ', ids, i); %s
            END LOOP; END$$
            """;

    /// The statements add 1 to each row, and return the ids.
    private enum Request {
        WHOLE(false, List.of(UPDATE.formatted("< 99"))),
        LEAF(true, List.of(UPDATE.formatted("< 99"))),
        PIPELINE(true, IDS.stream().map(id -> UPDATE.formatted("= " + id)).toList()),
        WHOLE_FUNCTION(false, List.of("SELECT bumped(NULL)")),
        FUNCTION_IN_LEAF(true, List.of("SELECT bumped(NULL)")),
        WHOLE_CALL(false, List.of("CALL bump(NULL)")),
        CALL_IN_LEAF(true, List.of("CALL bump(NULL)")),
        CALL_WITH_COMMITS(false, List.of("CALL bump_in_batches(NULL)"));

        final boolean isInBlock;

        @SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
        final List<String> statements;

        Request(boolean isInBlock, List<String> statements) {
            this.isInBlock = isInBlock;
            this.statements = statements;
        }

        boolean raisesNotices() {
            return !statements.getFirst().startsWith("UPDATE");
        }
    }

    @Test
    void aRequestWhoseReplyIsLostCountsOnce() {
        new SeedRunner(1, 100).run(seed -> check(seed, Run::loseReplies));
    }

    @Test
    void aRequestWhoseDelegateDiesCountsOnce() {
        new SeedRunner(1, 100).run(seed -> check(seed, Run::killDelegate));
    }

    private static void check(long seed, Consumer<Run> fault) {
        try (SimWorld world = new SimWorld(seed)) {
            Run run = new Run(world);
            for (Request request : Request.values()) {
                run.check(request, fault);
            }
            assertThat(run.delayed).as("requests that the fault has held up").isGreaterThan(3);
            assertThat(world.halts()).isEmpty();
        }
    }

    private static final class Run {
        private final SimWorld world;
        private final Random random;
        private final Engines engines = new Engines();
        private final Cluster cluster;
        private NodeId leader = Cluster.NODES.getFirst();
        private NodeId gateway = leader;
        private int bumps;
        private int delayed;

        Run(SimWorld world) {
            this.world = world;
            random = new Random(world.seed() * 0x9E3779B97F4A7C15L);
            cluster = new Cluster(world, engines::start);
            Cluster.NODES.forEach(node -> world.machine(node).diskSpeed(new DiskSpeed(0, 0, 0)));
            world.network().quality(new LinkQuality(ONE_WAY_NANOS, ONE_WAY_NANOS, 0, 0, 0, 0));
            NodeClient owner = connectTo(leader);
            owner.run("CREATE TABLE item (id int PRIMARY KEY, n int)");
            owner.run("INSERT INTO item SELECT i, 0 FROM generate_series(1, " + ROWS + ") i");
            owner.run("CREATE FUNCTION bumped(INOUT ids text) " + BODY.formatted(""));
            owner.run("CREATE PROCEDURE bump(INOUT ids text) " + BODY.formatted(""));
            owner.run(
                    "CREATE PROCEDURE bump_in_batches(INOUT ids text) "
                            + BODY.formatted("IF i % 12 = 0 THEN COMMIT; END IF;"));
        }

        void check(Request request, Consumer<Run> fault) {
            NodeClient client = connectFarFromLeader();
            // The third run has the cached plan and knows its node. It shows how long a run takes.
            long tookNanos = 0;
            for (int run = 0; run < 3; run++) {
                long forwarded = forwarded(client);
                tookNanos = runOnce(request, client, () -> {});
                assertThat(run < 2 || forwarded(client) > forwarded)
                        .as("%s is forwarded", request)
                        .isTrue();
            }

            Duration untilFault = Duration.ofNanos(random.nextLong(1, tookNanos - ONE_WAY_NANOS));
            Runnable strike =
                    () -> {
                        world.runFor(untilFault);
                        fault.accept(this);
                    };
            delayed += runOnce(request, client, strike) > 2 * tookNanos ? 1 : 0;
            assertThat(connectTo(gateway).run("SELECT DISTINCT n FROM item"))
                    .as("%s", request)
                    .isEqualTo("" + bumps);
        }

        /// Runs the statements, checks their answer, and commits. Returns how long the answer took.
        private long runOnce(Request request, NodeClient client, Runnable meanwhile) {
            client.begin(request.isInBlock);
            long beganNanos = world.nowNanos();
            Promise<Long> tookNanos = new Promise<>();
            Promise<String> result = client.startPipeline(request.statements);
            result.whenDone(_ -> tookNanos.complete(world.nowNanos() - beganNanos));
            meanwhile.run();
            assertThat(world.runUntil(tookNanos::isDone, Duration.ofMinutes(1))).isTrue();
            assertThat(result.peek()).as("%s", request).isEqualTo(String.join(" ", IDS));
            assertThat(client.sql.takeNotices())
                    .as("%s", request)
                    .isEqualTo(request.raisesNotices() ? IDS : List.of());
            if (request.isInBlock) {
                client.run("COMMIT");
            }
            bumps++;
            world.runFor(Duration.ofMillis(20));
            return tookNanos.await();
        }

        void loseReplies() {
            world.network().cut(leader, gateway);
            world.runFor(Duration.ofMillis(50));
            world.network().heal();
        }

        /// The node comes back at once, or stays silent until its gateway has given up.
        void killDelegate() {
            boolean staysAway = random.nextBoolean();
            if (staysAway) {
                world.network()
                        .partition(
                                List.of(leader),
                                Cluster.NODES.stream()
                                        .filter(node -> !node.equals(leader))
                                        .toList());
            }
            cluster.losePowerAndRestart(leader);
            world.runFor(Duration.ofSeconds(staysAway ? 5 : 0));
            world.network().heal();
        }

        private NodeClient connectFarFromLeader() {
            NodeClient any = connectTo(gateway);
            world.run(any.env, () -> cluster.node(gateway).tso().oracle().next());
            leader = cluster.node(gateway).tso().leader();
            any.run("ALTER TABLE item TRANSFER LEADER TO " + leader.value());
            world.runFor(Duration.ofSeconds(4));
            gateway = new NodeId((leader.value() + random.nextInt(2)) % 3 + 1);
            NodeClient client = connectTo(gateway);
            client.run("SELECT FROM item WHERE id = 1");
            return client;
        }

        private NodeClient connectTo(NodeId node) {
            assertThat(world.runUntil(cluster::isOpen, Duration.ofMinutes(1))).isTrue();
            return new NodeClient(world, engines, cluster.node(node));
        }

        private static long forwarded(NodeClient client) {
            return client.env.metrics().counter("quorate_sql_forwarded_total").sum();
        }
    }
}
