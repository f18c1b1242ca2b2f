package io.quorate.tests.clients;

import static io.quorate.tests.clients.Rows.execute;
import static io.quorate.tests.clients.Rows.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.tools.tpcc.Driver;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/// `quorate tpcc` at a tiny scale, through all three nodes.
@ExtendWith(ClusterExtension.class)
@Timeout(120)
class TpccTest {
    private static final String SERIALIZABLE =
            "?options=-c%20default_transaction_isolation=serializable";

    private final TestCluster cluster;
    private final String url;

    TpccTest(TestCluster cluster) {
        this.cluster = cluster;
        url = cluster.url(cluster.ports()).replace("/quorate", "/tpcc");
    }

    @Test
    void conditionsHoldAfterARunAndReportDamage() throws SQLException {
        try (Connection admin = cluster.connect()) {
            execute(admin, "CREATE DATABASE tpcc");
            try (Connection connection = cluster.connect(url, Map.of())) {
                Driver driver =
                        new Driver(
                                new Driver.Config(List.of(url + "?user=quorate"), 1, 0, 1, 1, 1));
                assertThatThrownBy(() -> driver.run(new PrintWriter(new StringWriter())))
                        .hasMessageContaining("run `quorate tpcc load`");
                tpcc(0, url, "load", "--warehouses", "2", "--shrink", "300");
                runOneDeckPerClient(url);
                runOneDeckPerClient(url + SERIALIZABLE);
                assertThat(query(connection, "SELECT count(*) FROM tpcc_history"))
                        .as("200 loaded, and one for each payment however often it was tried")
                        .containsExactly("260");
                assertThat(
                                query(
                                        connection,
                                        """
                                        SELECT name FROM quorate_internal.metrics
                                        WHERE name LIKE 'quorate_network_%' AND value > 0 ORDER BY name\
                                        """))
                        .contains("quorate_network_calls_total", "quorate_network_messages_total");
                assertThat(tpcc(0, url, "check"))
                        .hasSize(12)
                        .allMatch(line -> line.endsWith("holds"));

                damage(connection);
                List<String> verdicts = tpcc(1, url, "check");
                assertThat(verdicts).hasSize(12).allMatch(line -> line.contains("VIOLATED at ("));
                assertThat(verdicts.get(0)).endsWith("VIOLATED at (2)");
                assertThat(verdicts.get(5)).endsWith("VIOLATED at (1, 4, 1)");
            } finally {
                execute(admin, "DROP DATABASE tpcc WITH (FORCE)");
            }
        }
    }

    private static void runOneDeckPerClient(String url) {
        assertThat(tpcc(0, url, "run", "--clients", "3", "--transactions", "23", "--seed", "1"))
                .map(line -> line.replaceFirst("^(\\S+) +(\\d+) .*", "$1 $2"))
                .endsWith(
                        "new-order 30",
                        "payment 30",
                        "order-status 3",
                        "delivery 3",
                        "stock-level 3",
                        "all 69");
    }

    /// Breaks every condition.
    private static void damage(Connection connection) throws SQLException {
        execute(
                connection,
                "UPDATE tpcc_warehouse SET w_ytd = w_ytd + 0.01 WHERE w_id = 2",
                "UPDATE tpcc_district SET d_next_o_id = d_next_o_id + 1 WHERE d_w_id = 1 AND d_id = 2",
                "INSERT INTO tpcc_new_order VALUES (1, 3, 1), (1, 3, 3)",
                "DELETE FROM tpcc_order_line WHERE ol_w_id = 1 AND ol_d_id = 4 AND ol_o_id = 1 AND ol_number = 2",
                "UPDATE tpcc_order_line SET ol_delivery_d = NULL WHERE ol_w_id = 1 AND ol_d_id = 5 AND ol_o_id = 1",
                "UPDATE tpcc_history SET h_d_id = 7 WHERE h_w_id = 1 AND h_d_id = 6",
                "UPDATE tpcc_customer SET c_balance = c_balance + 1 WHERE c_w_id = 1 AND c_d_id = 8 AND c_id = 1");
    }

    private static List<String> tpcc(int status, String url, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addFirst("tpcc");
        all.add("--url=" + url);
        StringWriter out = new StringWriter();
        assertThat(QuorateCommand.run(new PrintWriter(out, true), all.toArray(String[]::new)))
                .as(out::toString)
                .isEqualTo(status);
        return out.toString().lines().toList();
    }
}
