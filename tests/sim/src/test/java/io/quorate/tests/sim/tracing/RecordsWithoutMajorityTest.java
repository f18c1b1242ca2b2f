package io.quorate.tests.sim.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Tasks;
import io.quorate.sql.internal.login.InternalClient;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What the console's sessions read on a node that is cut off.
final class RecordsWithoutMajorityTest {
    private static final String OTHERS_ERRORS =
            "SELECT sqlstate FROM quorate_slow_statement_history('-infinity', 'infinity') WHERE query ~ 'payroll'";

    /// The runs of the failed statement in the history, and the nodes whose latest records show it.
    private static final String FAILURES =
            """
            SELECT (SELECT sum(runs) FROM quorate_slow_statement_history('-infinity', 'infinity') WHERE query ~ 'payroll')
                || ' / ' || (SELECT string_agg(DISTINCT node::text, ',') FROM quorate_internal.slow_statements WHERE query ~ 'payroll')
            """;

    private static final Duration RECONNECTION = Duration.ofSeconds(3);

    private record Reader() implements InternalClient {
        @Override
        public @Nullable InetSocketAddress address() {
            return null;
        }

        @Override
        public void disconnect() {}

        @Override
        public boolean needsMajority() {
            return false;
        }
    }

    @Test
    void aMissedRevokeHoldsAsSoonAsANodeThatKnowsItAnswers() {
        try (Scenario scenario = new Scenario()) {
            Connection admin = scenario.connect(1);
            scenario.world.run(
                    scenario.machine(3).env(), () -> scenario.engine(3).startHistory(() -> false));
            admin.run("CREATE ROLE agent LOGIN IN ROLE pg_monitor; CREATE TABLE t (id int)");
            assertThat(scenario.connect(3).query("TABLE payroll")).contains("42P01");
            assertThat(isConfirmed(scenario)).isTrue();

            cutOffNode3(scenario);
            admin.run("REVOKE pg_monitor FROM agent");
            assertThat(isConfirmed(scenario)).isFalse();
            Connection agent = scenario.logIn(3, "agent", Map.of(), new Reader());
            assertThat(agent.query(OTHERS_ERRORS)).isEqualTo("42P01");
            assertThat(scenario.logIn(3, "quorate", Map.of(), new Reader()).query("TABLE t"))
                    .contains("57P03");

            scenario.world.network().heal();
            assertThat(isConfirmed(scenario)).isTrue();
            assertThat(agent.query(OTHERS_ERRORS)).isEmpty();
        }
    }

    @Test
    void aNodeThatMissedTheCheckShowsNoRecordsWhileThePartitionHeals() {
        try (Scenario scenario = new Scenario()) {
            Connection admin = scenario.connect(1);
            for (int node : List.of(1, 3)) {
                scenario.world.run(
                        scenario.machine(node).env(),
                        () -> scenario.engine(node).startHistory(() -> false));
                assertThat(scenario.connect(node).query("TABLE payroll")).contains("42P01");
            }
            admin.run("CREATE ROLE agent LOGIN IN ROLE pg_monitor");
            Connection reader = scenario.logIn(3, "quorate", Map.of(), new Reader());
            cutOffNode3(scenario);
            admin.run("REVOKE pg_monitor FROM agent");
            Tasks tasks = scenario.machine(3).env().tasks();

            String shown =
                    read(
                            scenario,
                            _ -> {
                                scenario.world.network().heal();
                                tasks.sleepNanos(RECONNECTION.toNanos());
                                return reader.execute(FAILURES);
                            });

            assertThat(shown).isEqualTo("1 / 3");
            String confirmed = read(scenario, _ -> reader.execute(FAILURES));
            assertThat(confirmed).isEqualTo("2 / 1,3");
        }
    }

    private static void cutOffNode3(Scenario scenario) {
        scenario.world
                .network()
                .partition(List.of(new NodeId(3)), List.of(new NodeId(1), new NodeId(2)));
        scenario.world.runFor(Duration.ofSeconds(15));
    }

    private static boolean isConfirmed(Scenario scenario) {
        return read(scenario, isConfirmed -> isConfirmed);
    }

    private static <T> T read(Scenario scenario, Function<Boolean, T> reading) {
        return scenario.world.call(
                scenario.machine(3).env(), () -> scenario.engine(3).readRecords(reading));
    }
}
