package io.quorate.embedded;

import static io.quorate.embedded.Sql.failure;
import static io.quorate.embedded.Sql.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.junit.QuorateTest;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.LongTier;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each test leaves its faults to the extension, and creates the same table in its own database.
@QuorateTest
@DefaultTier
class FaultsTest {
    private final QuorateCluster cluster;
    private final DataSource database;

    FaultsTest(QuorateCluster cluster, DataSource database) {
        this.cluster = cluster;
        this.database = database;
    }

    @BeforeEach
    void createTable(DataSource same) throws SQLException {
        run(
                same,
                "CREATE TABLE \"my item\" (id int PRIMARY KEY); INSERT INTO \"my item\" VALUES (1)");
    }

    @Test
    void dataOutlivesItsLeaderAndReachesItAfterARestart() throws SQLException {
        int leader = cluster.leaderOf("\"my item\"");
        try (Connection doomed = cluster.dataSource(leader).getConnection()) {
            cluster.kill(leader);
            assertThat(failure(doomed, "SELECT 1")).isEqualTo("08006");
        }
        assertThat(cluster.leaderOf("\"my item\"")).isNotEqualTo(leader);
        run(database, "INSERT INTO \"my item\" VALUES (2)");
        cluster.restart(leader);
        assertThat(run(cluster.dataSource(leader), "SELECT sum(id) FROM \"my item\""))
                .isEqualTo("3");
    }

    @Test
    void aPausedNodeAnswersOnlyAfterItResumes() throws Exception {
        try (Connection frozen = cluster.dataSource(1).getConnection();
                ExecutorService client = Executors.newSingleThreadExecutor()) {
            cluster.pause(1);
            Future<String> sum =
                    client.submit(() -> run(frozen, "SELECT sum(id) FROM \"my item\""));
            run(database, "INSERT INTO \"my item\" VALUES (2)");
            assertThat(sum).isNotDone();
            cluster.resume(1);
            assertThat(sum.get()).isEqualTo("3");
        }
    }

    @Test
    void aPartitionedNodeDoesNotAnswerButTheOthersDo() throws SQLException {
        try (Connection cutOff = cluster.dataSource(1).getConnection()) {
            run(cutOff, "SET statement_timeout = 200");
            cluster.partition(1);
            run(database, "INSERT INTO \"my item\" VALUES (2)");
            assertThat(failure(cutOff, "SELECT sum(id) FROM \"my item\"")).isIn("57014", "57P03");
        }
    }

    @Test
    void aHealedNodeAnswersAgain() throws SQLException {
        cluster.partition(1);
        run(database, "INSERT INTO \"my item\" VALUES (2)");
        cluster.heal();
        assertThat(run(cluster.dataSource(1), "SELECT sum(id) FROM \"my item\"")).isEqualTo("3");
    }

    @Test
    void theUrlLeadsPastAKilledNode() throws SQLException {
        String url = cluster.jdbcUrl();
        cluster.kill(1);
        try (Connection connection = DriverManager.getConnection(url)) {
            assertThat(run(connection, "SELECT sum(id) FROM \"my item\"")).isEqualTo("1");
        }
    }

    @Test
    void aMajorityCommitsBesideAStalledDisk() throws SQLException {
        int leader = cluster.leaderOf("\"my item\"");
        int stalled = leader % QuorateCluster.NODES + 1;
        cluster.stallDisk(stalled);
        run(database, "INSERT INTO \"my item\" VALUES (2)");
        cluster.restart(stalled);
        assertThat(run(cluster.dataSource(stalled), "SELECT sum(id) FROM \"my item\""))
                .isEqualTo("3");
    }

    @Test
    @LongTier
    void aNodeWithAStalledDiskEndsAndIsRecovered() throws SQLException {
        int leader = cluster.leaderOf("\"my item\"");
        try (Connection doomed = cluster.dataSource(leader).getConnection()) {
            run(doomed, "BEGIN; SELECT 1");
            cluster.stallDisk(leader);
            assertThat(failure(doomed, "SELECT pg_sleep(120)")).isEqualTo("08006");
        }
        run(database, "INSERT INTO \"my item\" VALUES (2)");
        cluster.recover();
        assertThat(run(cluster.dataSource(leader), "SELECT sum(id) FROM \"my item\""))
                .isEqualTo("3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"slow disk", "slow node", "slow links", "one way", "partial"})
    @LongTier
    @Timeout(120)
    void leadersLeaveANodeThatIsWorseOff(String fault) throws SQLException {
        int leader = cluster.leaderOf("\"my item\"");
        int next = leader % QuorateCluster.NODES + 1;
        int third = next % QuorateCluster.NODES + 1;
        Duration delay = Duration.ofMillis(300);
        switch (fault) {
            case "slow disk" -> cluster.slowDisk(leader, delay);
            case "slow node" -> cluster.slowNode(leader, delay);
            case "slow links" ->
                    List.of(next, third).forEach(peer -> cluster.slowLink(leader, peer, delay));
            case "one way" -> cluster.cutOneWay(leader, next);
            default -> cluster.cutLink(leader, next);
        }
        while (cluster.leaderOf("\"my item\"") == leader
                && !Thread.currentThread().isInterrupted()) {
            run(cluster.dataSource(third), "SELECT pg_sleep(0.5)");
        }
        run(cluster.dataSource(next), "INSERT INTO \"my item\" VALUES (2)");
        assertThat(run(cluster.dataSource(third), "SELECT sum(id) FROM \"my item\""))
                .isEqualTo("3");
    }

    @Test
    void aCommitWhoseReplyIsDroppedHasHappened() throws SQLException {
        for (String write :
                List.of(
                        "INSERT INTO \"my item\" VALUES (2)",
                        "BEGIN; INSERT INTO \"my item\" VALUES (4); COMMIT")) {
            try (Connection connection = database.getConnection()) {
                cluster.dropNextCommitReply();
                run(connection, "TABLE \"my item\"");
                assertThat(failure(connection, write)).isEqualTo("08006");
            }
        }
        assertThat(run(database, "SELECT sum(id) FROM \"my item\"")).isEqualTo("7");
    }

    @Test
    void injectedConflictsRollBackAsManyTransactionsAsAsked() throws SQLException {
        String block = "BEGIN; INSERT INTO \"my item\" VALUES (2); COMMIT";
        try (Connection connection = database.getConnection()) {
            cluster.failNextCommits(2);
            run(connection, "INSERT INTO \"my item\" VALUES (4)");
            assertThat(failure(connection, block)).isEqualTo("40001");
            assertThat(failure(connection, block)).isEqualTo("40001");
            run(connection, block);
            assertThat(run(connection, "SELECT sum(id) FROM \"my item\"")).isEqualTo("7");
        }
    }

    @Test
    void badArgumentsAreExplained() {
        assertThatThrownBy(() -> cluster.kill(0)).hasMessage("the nodes are 1 to 3, not 0");
        assertThatThrownBy(() -> cluster.cutLink(2, 2)).hasMessageContaining("two different nodes");
        assertThatThrownBy(() -> cluster.slowDisk(1, Duration.ofMillis(-1)))
                .hasMessageContaining("0 to 10 seconds");
        assertThatThrownBy(() -> cluster.slowLink(1, 2, Duration.ofDays(1)))
                .hasMessageContaining("0 to 10 seconds");
        assertThatThrownBy(() -> cluster.killLeaderOf("missing"))
                .hasMessageContaining("does not exist");
        assertThatThrownBy(() -> cluster.leaderOf("t; DROP TABLE \"my item\""))
                .isInstanceOf(IllegalStateException.class);
    }
}
