package io.quorate.tests.sim.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Tasks;
import io.quorate.common.error.QuorateException;
import io.quorate.region.SplitConfig;
import io.quorate.sim.FaultKind;
import io.quorate.sim.FaultPlan;
import io.quorate.sim.Faults;
import io.quorate.sim.SimRandom;
import io.quorate.sim.SimWorld;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.HaltJudge;
import io.quorate.tests.sim.SeedRunner;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.schema.ClientTransaction;
import io.quorate.tests.sim.schema.Gateways;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A database subscribes to another beside running writers, while nodes and connections fail. Its accounts must always balance, and
/// its tables end equal. The ledger has no key, so it would show a repeated transaction or copy.
@Scaled
class SubscriptionSimTest {
    private static final List<String> TABLES =
            List.of("account", "note", "part", "parent", "child", "audit", "ledger");

    /// The kinds of [FeedWorkload] that add no table or column.
    private static final int[] KINDS = {0, 1, 2, 3, 4, 5, 7, 9, 10, 11, 12, 13, 14, 15, 16};

    @Test
    void everyTransactionIsAppliedOnceUnderFaults() {
        new SeedRunner(1, 100)
                .run(seed -> {
                    try (SimWorld world = new SimWorld(seed)) {
                        world.varyLongValues();
                        new Run(world).run();
                    }
                });
    }

    private static final class Run {
        private final SimWorld world;
        private final SimRandom random;
        private final Gateways gateways;
        private final FeedWorkload workload = new FeedWorkload();
        private boolean isWriting;
        private boolean isOver;

        Run(SimWorld world) {
            this.world = world;
            random = world.random("run");
            gateways = Gateways.withHolds(world, SplitConfig.STANDARD);
            SimPublisher.serve(gateways, () -> isWriting && random.chance(0.003));
        }

        void run() {
            world.run(world.env(), () -> gateways.retry(random, this::subscribe));
            FaultPlan plan =
                    new FaultPlan(
                            List.of(
                                    FaultKind.KILL,
                                    FaultKind.POWER_LOSS,
                                    FaultKind.PARTITION,
                                    FaultKind.PAUSE,
                                    FaultKind.BAD_NETWORK),
                            Duration.ofSeconds(Tier.size(8, 30)),
                            Duration.ofSeconds(4),
                            Duration.ofSeconds(4));
            Faults faults = new Faults(world, Cluster.NODES, plan);
            faults.start();
            isWriting = true;
            List<Tasks.Task> clients =
                    List.of(
                            repeat("quorate", sql -> FeedWorkload.transfer(sql, random)),
                            repeat(
                                    "quorate",
                                    sql ->
                                            sql.execute(
                                                    "INSERT INTO ledger VALUES (1, 1), (2, -1)")),
                            repeat(
                                    "quorate",
                                    sql ->
                                            workload.change(
                                                    KINDS[random.nextInt(KINDS.length)],
                                                    sql,
                                                    random)),
                            repeat("standby", this::useStandby));
            world.env()
                    .tasks()
                    .start(
                            "judge",
                            () -> {
                                while (!faults.over()) {
                                    world.env().tasks().sleepNanos(200_000_000);
                                }
                                isWriting = false;
                                clients.forEach(Tasks.Task::join);
                                isOver = gateways.retry(random, this::compare);
                            });
            boolean ended = world.runUntil(() -> isOver, Duration.ofMinutes(4));
            HaltJudge.judge(world, plan);
            assertThat(ended).as("the subscription catches up after %s", plan).isTrue();
        }

        private boolean subscribe(Cluster.Node node, SqlConversation sql) {
            FeedWorkload.create(sql);
            FeedWorkload.script(
                    sql,
                    "CREATE TABLE ledger (k int, v int); CREATE DATABASE standby TEMPLATE quorate; INSERT INTO ledger SELECT generate_series(1, 50), 0");
            try (SqlConversation standby = gateways.converse(node, "standby")) {
                return FeedWorkload.script(
                        standby,
                        "DELETE FROM account; CREATE SUBSCRIPTION s CONNECTION '' PUBLICATION everything WITH (disable_on_error)");
            }
        }

        private void useStandby(SqlConversation sql) {
            assertThat(
                            sql.execute(
                                            "SELECT coalesce(sum(v), 0) FROM (SELECT v FROM account UNION ALL SELECT v FROM ledger) t")
                                    .getFirst())
                    .containsExactly(0L);
            sql.execute(
                    switch (random.nextInt(12)) {
                        case 0 -> "CREATE INDEX IF NOT EXISTS by_value ON account (v)";
                        case 1 -> "ALTER TABLE ledger ADD IF NOT EXISTS own serial";
                        default -> "UPDATE account SET v = v WHERE k = " + random.nextInt(30);
                    });
        }

        private boolean compare(Cluster.Node node, SqlConversation sql) {
            try (SqlConversation standby = gateways.converse(node, "standby")) {
                SubscriptionRulesTest.awaitApplied(sql, standby);
                for (String table : TABLES) {
                    String rows = "SELECT k::text, md5(v::text) FROM " + table + " ORDER BY 1, 2";
                    assertThat(standby.execute(rows))
                            .as(table)
                            .containsExactlyElementsOf(sql.execute(rows));
                }
                standby.execute("ADMIN CHECK TABLE account");
                return true;
            }
        }

        private Tasks.Task repeat(String database, Consumer<SqlConversation> step) {
            return world.env()
                    .tasks()
                    .start(
                            "client",
                            () -> {
                                while (isWriting) {
                                    gateways.call(
                                            random,
                                            (node, _) -> {
                                                try (SqlConversation sql =
                                                        gateways.converse(node, database)) {
                                                    step.accept(sql);
                                                } catch (QuorateException error) {
                                                    if (!error.sqlState().equals("08007")) {
                                                        ClientTransaction.requireAbort(error);
                                                    }
                                                }
                                                return true;
                                            });
                                    world.env().tasks().sleepNanos(random.between(1, 400_000_000));
                                }
                            });
        }
    }
}
