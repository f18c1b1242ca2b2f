package io.quorate.tests.sim.schema;

import static org.assertj.core.api.SoftAssertions.assertSoftly;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The Raft entries of a migration's statements, on three nodes. A schema version takes one for its commit and one
/// for all nodes' leases. Ids are logged ahead.
final class SchemaChangeWritesTest {
    @Test
    void aVersionCostsOneOracleWrite() {
        Map<String, Long> limits = new LinkedHashMap<>();
        limits.put(
                "CREATE TABLE t# (id serial PRIMARY KEY, code text UNIQUE, n int CHECK (n > 0), up int)",
                2L);
        limits.put("CREATE INDEX ON t# (up)", 4L);
        limits.put("ALTER TABLE t# ADD FOREIGN KEY (up) REFERENCES t0", 4L);
        limits.put("COMMENT ON TABLE t# IS 'one'", 2L);
        Map<String, Long> least = new LinkedHashMap<>();
        try (Scenario scenario = new Scenario()) {
            Scenario.Connection connection = scenario.connect(1);
            scenario.connect(2).run("SELECT 1");
            scenario.connect(3).run("SELECT 1");
            // The cheapest run counts: in others a lease is renewed, or the oracle raises its
            // limit.
            for (int run = 0; run < 5; run++) {
                for (String statement : limits.keySet()) {
                    long before = proposals(scenario);
                    connection.run(statement.replace("#", String.valueOf(run)));
                    least.merge(statement, proposals(scenario) - before, Math::min);
                }
            }
        }
        assertSoftly(softly ->
                limits.forEach((statement, limit) ->
                        softly.assertThat(least.get(statement)).as(statement).isEqualTo(limit)));
    }

    private static long proposals(Scenario scenario) {
        return IntStream.rangeClosed(1, 3)
                .mapToLong(node -> scenario.metric(node, "quorate_raftstore_proposals_total"))
                .sum();
    }
}
