package io.quorate.server.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.NodeId;
import io.quorate.raftstore.internal.NodeHealth.State;
import io.quorate.raftstore.internal.health.HealthFacts;
import io.quorate.raftstore.internal.health.HealthJudgement;
import io.quorate.raftstore.internal.health.RecoveryPoint;
import io.quorate.server.status.ClusterStatus;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// What `quorate status` prints into a pipe, where scripts read it.
final class StatusCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void aHealthyClusterGivesOnlyTheTableAndItsSummary() throws IOException {
        report(State.LIVE, State.LIVE, State.LIVE);

        assertThat(out.toString().lines())
                .containsExactly(
                        "node  liveness",
                        "1     live",
                        "2     live",
                        "3     live",
                        "3 of 3 members live, cluster version 6");
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void standardErrorBeginsWithTheVerdict() throws IOException {
        report(State.LIVE, State.LIVE, State.UNREACHABLE);

        assertThat(out.toString().lines()).hasSize(5);
        assertThat(err.toString()).startsWith("quorate: the cluster is degraded");
    }

    private void report(State... states) throws IOException {
        List<Map<String, @Nullable Object>> rows = new ArrayList<>();
        List<HealthFacts.Member> members = new ArrayList<>();
        for (State state : states) {
            int node = rows.size() + 1;
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            row.put("node", node);
            row.put("liveness", state.name().toLowerCase(Locale.ROOT));
            row.put("cluster_version", 6);
            rows.add(row);
            members.add(
                    new HealthFacts.Member(
                            new NodeId(node), "", state, false, List.of(), 0, 0, null, List.of()));
        }
        ClusterStatus status =
                new ClusterStatus(
                        rows,
                        new HealthJudgement(new HealthFacts(members, false)).report(),
                        new RecoveryPoint(70L));
        StatusCommand command = new StatusCommand();
        new CommandLine(command)
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .parseArgs();
        assertThat(command.report(status)).isZero();
    }
}
