package io.quorate.tests.cluster.soak;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.tests.cluster.GrowingCluster;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.net.URI;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chains of a full backup and three incremental ones. Each must succeed, since no fault outlasts the command's retries.
final class Backups {
    private static final int CHAIN = 4;

    private final String url;
    private final String location;
    private final Orders orders;
    private final Journal journal;
    private int taken;
    private volatile Orders.@Nullable Acknowledged beforeNewest;

    Backups(List<String> urls, Path location, Orders orders, Journal journal) {
        this.url = ofAllHosts(urls);
        this.location = location.toString();
        this.orders = orders;
        this.journal = journal;
    }

    void step() {
        Orders.Acknowledged before = orders.acknowledged();
        boolean isFull = taken++ % CHAIN == 0;
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "backup",
                                location,
                                "--url",
                                url,
                                "--keep-history",
                                "10m",
                                "--retain",
                                "10m"));
        if (!isFull) {
            command.add("--incremental");
        }
        journal.note("a backup begins");
        journal.check(
                "backup " + taken,
                () -> {
                    String output = GrowingCluster.command(command.toArray(String[]::new));
                    journal.note(output.replaceAll("read .*\n", "").strip());
                    beforeNewest = before;
                    journal.count(isFull ? "backups: full" : "backups: incremental", 1);
                });
    }

    /// Restores the newest backup into a new cluster, and checks the data there.
    void assertRestores(Path directory) throws SQLException {
        Orders.Acknowledged expected = beforeNewest;
        assertThat(expected).as("a backup was taken").isNotNull();
        try (NodeProcesses restored =
                new NodeProcesses(QuorateCommand.class.getName(), 1, directory, null)) {
            journal.note(
                    GrowingCluster.command(
                            "restore", location, "--url", ofAllHosts(restored.urls())));
            String restoredUrl = SoakTest.patientUrls(restored).getFirst();
            Audit.assertConditions(restoredUrl);
            expected.assertPresent(restoredUrl);
            Audit.checkTables(restoredUrl);
            journal.count(
                    "backups: acknowledged orders found after the restore",
                    expected.orders().size());
        }
    }

    private static String ofAllHosts(List<String> urls) {
        return urls.stream()
                .map(one -> URI.create(one.substring("jdbc:".length())).getAuthority())
                .collect(joining(",", "postgresql://quorate@", "/quorate"));
    }
}
