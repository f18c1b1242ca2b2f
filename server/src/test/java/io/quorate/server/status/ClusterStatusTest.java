package io.quorate.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.quorate.common.env.NodeId;
import io.quorate.raftstore.internal.NodeHealth.State;
import io.quorate.raftstore.internal.health.HealthFacts;
import io.quorate.raftstore.internal.health.HealthJudgement;
import io.quorate.raftstore.internal.health.HealthReport.Level;
import io.quorate.raftstore.internal.health.RecoveryPoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What `quorate status` makes of the nodes and their health.
class ClusterStatusTest {
    @Test
    void theWorstFactDecides() {
        assertThat(of("live", "live", "live").level()).isEqualTo(Level.HEALTHY);
        assertThat(of("live", "removed", "removed").level()).isEqualTo(Level.HEALTHY);
        assertThat(of("live", "drained", "recovering").level()).isEqualTo(Level.DEGRADED);
        assertThat(of("live", "live", "dead").level()).isEqualTo(Level.DEGRADED);
        assertThat(of("live", "stalled", "dead").level()).isEqualTo(Level.UNAVAILABLE);
        assertThat(of("live", "unreachable", "dead").level()).isEqualTo(Level.UNAVAILABLE);

        ClusterStatus status = of("live", "live", "live");
        status.nodes().get(1).put("under_replicated", 2);
        assertThat(reread(status).level()).isEqualTo(Level.DEGRADED);
        status.nodes().get(2).put("unavailable", 1);
        assertThat(reread(status).verdict())
                .isEqualTo(
                        "the cluster is unavailable: 3 of 3 members live, 2 under-replicated and 1 unavailable regions");
        assertThat(reread(status).lines())
                .hasSize(5)
                .endsWith("3 of 3 members live, cluster version 2");
    }

    @Test
    void aNodeMayStopOnlyWhileTheOthersAreWhole() {
        assertThat(of("live", "draining", "live", "removed").riskOfStopping(2)).isNull();
        assertThat(of("live", "live", "removed").riskOfStopping(2)).contains("no majority");
        assertThat(of("live", "draining", "live").riskOfStopping(1))
                .isEqualTo("node 2 is draining");
        ClusterStatus status = of("live", "live", "live");
        status.nodes().get(0).put("under_replicated", 1);
        assertThat(reread(status).riskOfStopping(3)).contains("lack replicas");
    }

    @Test
    void onlyAnEndOfABrokenLinkMayStop() {
        ClusterStatus status = of("live", "live", "live");
        String link = "the link between nodes 2 and 3 is broken";
        String disk = "the disk of node 3 is slow (700 ms per sync)";
        status.nodes().get(1).putAll(Map.of("broken_links", "3", "problems", link));
        status.nodes().get(2).putAll(Map.of("broken_links", "2", "problems", disk + "; " + link));
        status = reread(status);

        assertThat(status.level()).isEqualTo(Level.DEGRADED);
        assertThat(status.verdict()).containsOnlyOnce(link).contains(disk);
        assertThat(status.riskOfStopping(1)).isEqualTo(link);
        assertThat(status.riskOfStopping(2)).isNull();
        assertThat(status.riskOfStopping(3)).isNull();
    }

    @Test
    void theLossesComeBetweenTheTableAndItsSummary() throws JsonProcessingException {
        ClusterStatus status = of("live", "live", "live");
        status.nodes().forEach(row -> row.put("zone", "a"));
        status.nodes().getLast().put("zone", "b");
        assertThat(reread(status).lines())
                .endsWith(
                        "survives the loss of: any one node, zone b",
                        "does not survive the loss of: zone a",
                        "3 of 3 members live, cluster version 2");
        assertThat(reread(status).json())
                .contains("\"spare_nodes\" : 1", "\"a\" : \"not survived\"");
    }

    @Test
    void theRecoveryPointIsShownIfTheNodeHasASchedule() throws JsonProcessingException {
        ClusterStatus plain = of("live");
        assertThat(plain.lines()).noneMatch(line -> line.contains("backup"));
        RecoveryPoint point = RecoveryPoint.ofRows(List.of(new RecoveryPoint(70L).row()));
        ClusterStatus status = new ClusterStatus(plain.nodes(), plain.health(), point);
        assertThat(status.lines())
                .contains("a restore from the scheduled backups would lose the last 70 s");
        assertThat(status.json()).contains("\"backup_age_seconds\" : 70");
    }

    private static ClusterStatus reread(ClusterStatus changed) {
        return judged(changed.nodes());
    }

    /// Derives the health from the rows, as a node derives both from the same facts.
    private static ClusterStatus judged(List<Map<String, @Nullable Object>> nodes) {
        List<HealthFacts.Member> members = new ArrayList<>();
        for (Map<String, @Nullable Object> row : nodes) {
            if (row.get("liveness") instanceof String liveness) {
                members.add(
                        new HealthFacts.Member(
                                new NodeId((int) row.get("node")),
                                (String) row.getOrDefault("zone", ""),
                                State.valueOf(liveness.toUpperCase(Locale.ROOT)),
                                false,
                                row.get("broken_links") instanceof String peer
                                        ? List.of(new NodeId(Integer.parseInt(peer)))
                                        : List.of(),
                                (int) row.getOrDefault("under_replicated", 0),
                                (int) row.getOrDefault("unavailable", 0),
                                null,
                                row.get("problems") instanceof String problems
                                        ? List.of(problems.split("; "))
                                        : List.of()));
            }
        }
        return new ClusterStatus(
                nodes, new HealthJudgement(new HealthFacts(members, false)).report(), null);
    }

    private static ClusterStatus of(String... states) {
        List<Map<String, @Nullable Object>> nodes = new ArrayList<>();
        for (String state : states) {
            Map<String, @Nullable Object> node = new LinkedHashMap<>();
            node.put("node", nodes.size() + 1);
            node.put("liveness", state.equals("removed") ? null : state);
            node.put("cluster_version", 2);
            nodes.add(node);
        }
        return judged(nodes);
    }
}
