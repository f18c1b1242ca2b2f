package io.quorate.labs;

import static io.quorate.labs.LabCluster.N1;
import static io.quorate.labs.LabCluster.N2;
import static io.quorate.labs.LabCluster.N3;

import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.sim.SimWorld;
import java.util.Map;
import java.util.TreeMap;

/// The tasks of a distributed query read at one timestamp, so a lost node's output can be computed again elsewhere.
final class MapReduceLab implements TappedEnv.Tap {
    private static final String QUERY =
            "SELECT kind, sum(amount) FROM sale JOIN item ON item.id = sale.item GROUP BY kind ORDER BY kind";
    private static final String OUTPUTS = "quorate_sql_stage_outputs_total";

    private final LabCluster cluster;
    private final Timeline timeline;

    /// How many tasks each node has finished.
    private final Map<NodeId, Long> outputs = new TreeMap<>();

    private MapReduceLab(LabCluster cluster, Timeline timeline) {
        this.cluster = cluster;
        this.timeline = timeline;
    }

    static void run(SimWorld world, Timeline timeline) {
        LabCluster cluster = new LabCluster(world, timeline, LabCluster.Routing.DIRECT);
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
        timeline.part(
                "Three nodes hold a third of the sales each. First the gateway n1 computes the answer alone.");
        LabClient.Answer expected = client.finish(client.start(QUERY));

        timeline.part(
                "Now all nodes scan (map), exchange rows by key (shuffle), and join and add (reduce).");
        client.setUp("SET distributed_queries = on");
        MapReduceLab lab = new MapReduceLab(cluster, timeline);
        cluster.tap(lab);
        Promise<LabClient.Answer> query = client.start(QUERY);
        cluster.await("n3 has output", () -> lab.outputs.getOrDefault(N3, 0L) > 0);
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

    @Override
    public boolean passes(NodeId from, NodeId to, Object request, Object reply) {
        if (cluster.isUp(to)) {
            long finished = cluster.metric(to, OUTPUTS);
            if (finished > outputs.getOrDefault(to, 0L)) {
                outputs.put(to, finished);
                timeline.event(
                        to, "has finished " + finished + (finished == 1 ? " task" : " tasks"));
            }
        }
        return true;
    }
}
