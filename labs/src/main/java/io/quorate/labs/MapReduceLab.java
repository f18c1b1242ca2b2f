package io.quorate.labs;

import static io.quorate.labs.LabCluster.N1;
import static io.quorate.labs.LabCluster.N2;
import static io.quorate.labs.LabCluster.N3;

import io.quorate.common.env.Promise;
import io.quorate.labs.timeline.Timeline;
import java.util.List;

/// The tasks of a distributed query read at one timestamp, so a lost node's output can be computed again elsewhere.
final class MapReduceLab {
    private static final String QUERY =
            "SELECT kind, sum(amount) FROM sale JOIN item ON item.id = sale.item GROUP BY kind ORDER BY kind";
    private static final String OUTPUTS = "quorate_sql_stage_outputs_total";

    private MapReduceLab() {}

    static void run(LabRun run) {
        Timeline timeline = run.timeline();
        LabCluster cluster = new LabCluster(run, LabCluster.Routing.DIRECT);
        LabClient client = cluster.connect("client", N1);
        client.setUp(
                "CREATE TABLE item (id int PRIMARY KEY, kind int)",
                "CREATE TABLE sale (id int PRIMARY KEY, item int, amount int)",
                "INSERT INTO item SELECT i, i % 3 FROM generate_series(0, 99) i",
                "INSERT INTO sale SELECT i, i % 100, i FROM generate_series(0, 599) i",
                "ALTER TABLE sale SPLIT AT (0), (200), (400)",
                "ANALYZE",
                "SET distributed_queries = off");
        cluster.lead("sale", N1, N1, N2, N3);
        cluster.observer()
                .showFacts(node -> List.of("finished tasks: " + cluster.metric(node, OUTPUTS)));
        cluster.observer()
                .printCalls(call ->
                        call.service().equals(CallTexts.STAGES)
                                && call.request().toString().startsWith("Run"));
        timeline.part(
                "Three nodes hold a third of the sales each. First the gateway n1 computes the answer alone.");
        LabClient.Answer expected = client.finish(client.start(QUERY));

        timeline.part(
                "Now all nodes scan (map), exchange rows by key (shuffle), and join and add (reduce).");
        client.setUp("SET distributed_queries = on");

        timeline.explain(
                """
                A task is named stage.number. Its output stays on its node, and dies with it. All
                tasks read at one timestamp, so another attempt elsewhere gives the same rows.
                """);

        Promise<LabClient.Answer> query = client.start(QUERY);
        cluster.await("n3 has output", () -> cluster.metric(N3, OUTPUTS) > 0);
        timeline.event(N3, "has finished a task");
        cluster.kill(N3);
        LabClient.Answer answer = client.finish(query);

        long tasks = cluster.metric(N1, "quorate_sql_stage_tasks_total");
        long attempts = cluster.metric(N1, "quorate_sql_stage_attempts_total");
        timeline.event(N1, "made %d attempts for %d tasks".formatted(attempts, tasks));
        timeline.check(
                "the answer is the same", expected.error() == null && answer.is(expected.text()));
        timeline.check("tasks ran again", attempts > tasks);
        timeline.check(
                "the query did not start over",
                cluster.metric(N1, "quorate_sql_stage_failures_total") == 0
                        && cluster.metric(N1, OUTPUTS) + cluster.metric(N2, OUTPUTS) <= tasks);
    }
}
