package io.quorate.labs;

import static io.quorate.labs.LabCluster.N1;
import static io.quorate.labs.LabCluster.N2;
import static io.quorate.labs.LabCluster.N3;

import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.List;

/// In a partition the majority goes on. A session on the minority's side chooses between the newest data and an answer.
final class PartitionLab {
    private static final String READ = "SELECT price FROM item";

    private PartitionLab() {}

    static void run(SimWorld world, Timeline timeline) {
        LabCluster cluster = new LabCluster(world, timeline, LabCluster.Routing.DIRECT);
        LabClient writer = cluster.connect("writer", N1);
        writer.setUp(
                "CREATE TABLE item (id int PRIMARY KEY, price int)",
                "INSERT INTO item VALUES (1, 10)");
        cluster.lead("item", N1);
        LabClient strict = cluster.connect("strict", N3);
        LabClient stale = cluster.connect("stale", N3);
        world.runFor(Duration.ofSeconds(5));

        timeline.part(
                "The price is 10. The writer is on n1; the sessions strict and stale are on n3.");
        stale.run("SET read_consistency = stale");
        stale.run("SET max_staleness = '5min'");
        timeline.event(
                "stale", "has raised the bound from 10 s, so that it outlasts the partition");
        world.network().partition(List.of(N3), List.of(N1, N2));
        timeline.event(N3, "is cut off from n1 and n2");
        timeline.check(
                "the majority commits", writer.run("UPDATE item SET price = 20").is("UPDATE 1"));
        timeline.check("a stale read answers with the old value", stale.run(READ).is("10"));
        timeline.check(
                "a linearizable read fails instead",
                strict.finish(strict.start(READ)).is("ERROR 57P03"));
        timeline.check(
                "the minority cannot write",
                strict.finish(strict.start("UPDATE item SET price = 30")).is("ERROR 57P03"));
        stale.run(
                "SELECT price, round(extract(epoch FROM quorate_read_lag()))::int || ' s old' FROM item");

        world.network().heal();
        timeline.event(N3, "is connected again");
        world.runFor(Duration.ofSeconds(10));
        timeline.check(
                "both see the new value after the partition",
                strict.run(READ).is("20") && stale.run(READ).is("20"));
    }
}
