package io.quorate.labs;

import io.quorate.common.check.Check;
import io.quorate.common.env.Promise;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// On a hot row, pessimistic transactions wait and optimistic ones fail and repeat. Neither loses an update.
final class ContentionLab {
    private static final String INCREMENT = "UPDATE counter SET n = n + 1 WHERE id = 1";
    private static final int CLIENTS = 6;
    private static final int INCREMENTS = 10;

    private final SimWorld world;
    private final Timeline timeline;
    private final List<LabClient> clients = new ArrayList<>();

    private ContentionLab(SimWorld world, Timeline timeline) {
        this.world = world;
        this.timeline = timeline;
        LabCluster cluster = new LabCluster(world, timeline, LabCluster.Routing.DIRECT);
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(
                    cluster.connect(
                            "T" + (i + 1), LabCluster.NODES.get(i % LabCluster.NODES.size())));
        }
        clients.getFirst()
                .setUp(
                        "CREATE TABLE counter (id int PRIMARY KEY, n int)",
                        "INSERT INTO counter VALUES (1, 0)");
    }

    static void run(SimWorld world, Timeline timeline) {
        ContentionLab lab = new ContentionLab(world, timeline);
        timeline.check(
                "the second optimistic transaction fails at COMMIT",
                lab.collide("optimistic").equals("did not wait, ERROR 40001"));
        timeline.check("optimistic transactions repeat under load", lab.load() > 0);
        timeline.check(
                "the second pessimistic transaction waits and commits",
                lab.collide("pessimistic").equals("waited, COMMIT"));
        timeline.check("pessimistic transactions never repeat", lab.load() == 0);
    }

    /// Returns what happened to the second of two overlapping increments.
    private String collide(String mode) {
        clients.forEach(client -> client.setUp("SET transaction_mode = " + mode));
        LabClient first = clients.get(0);
        LabClient second = clients.get(1);
        first.setUp("BEGIN");
        second.setUp("BEGIN");
        timeline.part("transaction_mode = " + mode);
        first.run(INCREMENT);
        Promise<LabClient.Answer> update = second.start(INCREMENT);
        world.runFor(Duration.ofMillis(100));
        boolean waited = !update.isDone();
        first.finish(first.start("COMMIT"));
        second.finish(update);
        return (waited ? "waited, " : "did not wait, ") + second.run("COMMIT").text();
    }

    /// Returns how many transactions had to be repeated.
    private int load() {
        LabClient first = clients.getFirst();
        first.setUp("UPDATE counter SET n = 0");
        long startNanos = world.nowNanos();
        List<Promise<Integer>> runs =
                clients.stream()
                        .map(client -> client.inBackground(() -> increment(client)))
                        .toList();
        LabCluster.await(
                world, "the clients finish", () -> runs.stream().allMatch(Promise::isDone));
        int repeats = runs.stream().mapToInt(run -> Check.present(run.peek(), "it is done")).sum();
        timeline.event(
                "all",
                "%d clients commit %d increments each in %d ms, with %d retries"
                        .formatted(
                                CLIENTS,
                                INCREMENTS,
                                (world.nowNanos() - startNanos) / 1_000_000,
                                repeats));
        timeline.check(
                "no increment is lost",
                first.run("SELECT n FROM counter").is(Integer.toString(CLIENTS * INCREMENTS)));
        return repeats;
    }

    private static int increment(LabClient client) {
        int repeats = 0;
        for (int done = 0; done < INCREMENTS; ) {
            client.execute("BEGIN");
            client.execute(INCREMENT);
            if (client.execute("COMMIT").is("COMMIT")) {
                done++;
            } else {
                repeats++;
            }
        }
        return repeats;
    }
}
