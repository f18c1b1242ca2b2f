package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sim.SimWorld;
import io.quorate.tests.sim.SqlConversation;
import io.quorate.tests.sim.schema.Gateways;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Plans for values above those that ANALYZE saw. The test is simulated, because the planner waits
/// only briefly for the end of an index.
final class GrownColumnsSimTest {
    private static final String KEYS_READ = "Keys Read: ";
    private static final String NEWEST =
            "SELECT * FROM event WHERE at > %d ORDER BY id DESC LIMIT 5";

    @ParameterizedTest
    @ValueSource(strings = {"(at)", "(at DESC, id)", "(at) WITH (hash_buckets = 4)"})
    void newRowsAreEstimatedFromTheEndOfTheirIndex(String index) {
        simulate(sql -> {
            sql.execute("CREATE TABLE event (id int PRIMARY KEY, at int, note text)");
            sql.execute("CREATE INDEX ON event " + index);
            sql.execute("INSERT INTO event SELECT g, nullif(g, 7) FROM generate_series(1, 5000) g");
            sql.execute("ANALYZE event");
            sql.execute("INSERT INTO event SELECT g, g FROM generate_series(5001, 5900) g");

            assertThat(keysRead(sql, NEWEST.formatted(5000))).isLessThanOrEqualTo(25);
            assertThat(keysRead(sql, NEWEST.formatted(5897))).isLessThanOrEqualTo(25);
            assertThat(keysRead(sql, NEWEST.formatted(5900))).isZero();
        });
    }

    private static void simulate(Consumer<SqlConversation> client) {
        try (SimWorld world = new SimWorld(1)) {
            Gateways gateways = new Gateways(world);
            world.run(
                    world.env(),
                    () ->
                            gateways.call(
                                    world.random("client"),
                                    (_, sql) -> {
                                        client.accept(sql);
                                        return true;
                                    }));
        }
    }

    private static long keysRead(SqlConversation sql, String query) {
        return sql.execute("EXPLAIN ANALYZE " + query).stream()
                .map(row -> (String) row[0])
                .filter(line -> line.contains(KEYS_READ))
                .mapToLong(line ->
                        Long.parseLong(line.replaceAll(".*" + KEYS_READ + "(\\d+).*", "$1")))
                .findFirst()
                .orElseThrow();
    }
}
