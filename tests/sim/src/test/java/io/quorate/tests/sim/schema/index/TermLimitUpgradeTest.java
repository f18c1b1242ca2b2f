package io.quorate.tests.sim.schema.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// An inverted index from before cluster version 5 takes only short terms.
final class TermLimitUpgradeTest {
    @AutoClose private final Scenario scenario = new Scenario();

    @Test
    void anOldIndexKeepsItsLimitUntilItIsCreatedAgain() {
        scenario.startWith("short-terms");
        scenario.upgrade();
        Connection client = scenario.connect(2);
        String insert = "INSERT INTO t VALUES (ARRAY[repeat('x', 50000)])";
        assertThat(client.query(insert)).isEqualTo("ERROR 54000");

        client.run("DROP INDEX terms");
        client.run(insert);
        client.run("CREATE INDEX terms ON t USING gin (a)");
        client.run(insert);
        client.run("SET enable_seqscan = off");
        assertThat(client.query("SELECT count(*) FROM t WHERE a @> ARRAY[repeat('x', 50000)]"))
                .isEqualTo("2");
    }
}
