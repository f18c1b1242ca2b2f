package io.quorate.tests.sim.statements;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.common.error.QuorateException;
import io.quorate.tests.sim.schema.Scenario;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Conflicts and outcome tokens give a role no access to the rows and transactions of others.
class TransactionGuardsTest {
    private final Scenario cluster = new Scenario();
    private final Scenario.Connection owner = cluster.connect(1);
    private final Scenario.Connection low = cluster.connect(2);

    TransactionGuardsTest() {
        owner.run("CREATE TABLE acc (token text PRIMARY KEY, n int); CREATE TABLE note (n int)");
        owner.run("INSERT INTO acc VALUES ('SECRET', 1); CREATE ROLE low");
        owner.run("GRANT SELECT (n), UPDATE (n) ON acc TO low; GRANT INSERT ON note TO low");
        low.run("SET ROLE low");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void noConflictShowsTheKeyOfItsRow() {
        low.run("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT sum(n) FROM acc");
        low.run("INSERT INTO note VALUES (1)");
        owner.run("UPDATE acc SET n = 2");
        assertFailsWithoutKey("COMMIT", "40001");

        low.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT sum(n) FROM acc");
        owner.run("UPDATE acc SET n = 3");
        assertFailsWithoutKey("UPDATE acc SET n = 4", "40001");

        owner.run("BEGIN; UPDATE acc SET n = 5");
        assertFailsWithoutKey("ROLLBACK; SELECT n FROM acc FOR UPDATE NOWAIT", "55P03");
        assertFailsWithoutKey("SET lock_timeout = 50; UPDATE acc SET n = 6", "55P03");
    }

    private void assertFailsWithoutKey(String script, String state) {
        assertThat(low.query(script)).isEqualTo("ERROR " + state);
        QuorateException error = low.lastError();
        assertThat(error.message() + error.detail() + error.hint())
                .doesNotContain("SECRET", ByteSlice.utf8("SECRET").toString());
    }

    @Test
    void askingForTheOutcomeOfARunningTransactionLeavesItAlone() {
        for (String mode : List.of("pessimistic", "optimistic")) {
            String status = statusCall(beginOwner(mode));
            assertThat(low.query(status)).isEqualTo("in progress");
            owner.run("UPDATE acc SET n = 7; COMMIT");
            assertThat(low.query(status)).isEqualTo("committed");
        }
    }

    @Test
    void aTransactionSurvivesTheQuestionWhileItsNodeStallsBriefly() {
        cluster.moveLeaderTo(3);
        String status = statusCall(beginOwner("pessimistic"));
        cluster.machine(1).pause();
        Promise<String> asked = low.start(status);
        cluster.world.runFor(Duration.ofMillis(1_500));
        cluster.machine(1).resume();
        assertThat(cluster.promptly(asked)).isEqualTo("in progress");
        owner.run("UPDATE acc SET n = 7; COMMIT");
    }

    @Test
    void aTransactionThatEndedOrLostItsNodeIsAborted() {
        String rolledBack = statusCall(beginOwner("pessimistic"));
        owner.run("ROLLBACK");
        assertThat(low.query(rolledBack)).isEqualTo("aborted");
        String lost = statusCall(beginOwner("pessimistic"));
        cluster.machine(1).kill();
        assertThat(cluster.within(Duration.ofSeconds(10), low.start(lost))).isEqualTo("aborted");
    }

    /// Returns the start timestamp.
    private long beginOwner(String mode) {
        owner.run("SET transaction_mode = " + mode);
        owner.run("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1 FROM acc");
        return Long.parseLong(owner.query("SELECT txid_current()"));
    }

    private String statusCall(long start) {
        return "SELECT quorate_txn_status('%s%s')"
                .formatted(HexFormat.of().toHexDigits(start), cluster.keyContaining("SECRET"));
    }
}
