package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Kills the leader of a hot row as by `kill -9`, again and again, while [HotAccounts] pays.
@Scaled
final class HotRowsKillTest {
    private static final int NODES = 3;
    private static final int PAYMENTS_PER_PHASE = 100;
    private static final String LEADERS =
            "SELECT leader FROM quorate_internal.table_regions WHERE table_name = 'till' AND leader IS NOT NULL";

    @Test
    void theBooksSurviveKillsOfTheLeader(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws SQLException, InterruptedException {
        int kills = Integer.getInteger("quorate.kills", Tier.size(2, 50));
        try (NodeProcesses nodes =
                        new NodeProcesses(
                                QuorateCommand.class.getName(), NODES, directory, null, true);
                HotAccounts accounts = new HotAccounts(nodes.urls(), Duration.ZERO)) {
            for (int kill = 0; kill < kills; kill++) {
                accounts.awaitPayments(PAYMENTS_PER_PHASE);
                int leader = leaderIndex(nodes.urls().get(kill % NODES));
                if (kill % 2 == 1) {
                    // The commits that the leader appends from now on die with it.
                    nodes.isolate(leader);
                }
                nodes.kill(leader);
                nodes.heal();
                accounts.awaitPayments(PAYMENTS_PER_PHASE);
                nodes.restart(leader);
                nodes.awaitReady(leader);
                accounts.check(nodes.urls().get(leader));
                assertThat(nodes.halts()).isEmpty();
            }
            Sql.execute(nodes.urls().getFirst(), "ADMIN CHECK TABLE till, payment");
            System.out.printf("%d kills: %s%n", kills, accounts);
        }
    }

    private static int leaderIndex(String url) {
        AtomicInteger index = new AtomicInteger();
        Await.until(
                "the accounts have a leader",
                () -> {
                    List<Long> leaders = Sql.longs(url, LEADERS);
                    index.set(leaders.isEmpty() ? -1 : leaders.getFirst().intValue() - 1);
                    return index.get() >= 0;
                });
        return index.get();
    }
}
