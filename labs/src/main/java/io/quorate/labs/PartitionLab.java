package io.quorate.labs;

import static io.quorate.labs.LabCluster.N1;
import static io.quorate.labs.LabCluster.N2;
import static io.quorate.labs.LabCluster.N3;

import io.quorate.common.env.NodeId;
import io.quorate.labs.timeline.Timeline;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import java.util.List;

/// In a partition the majority goes on. A session on the minority's side chooses between the newest data and an answer.
final class PartitionLab {
    private static final String READ = "SELECT price FROM item";

    private PartitionLab() {}

    static void run(LabRun run) {
        SimWorld world = run.world();
        Timeline timeline = run.timeline();
        LabCluster cluster = new LabCluster(run, LabCluster.Routing.DIRECT);
        LabClient writer = cluster.connect("writer", N1);
        writer.setUp(
                "CREATE TABLE item (id int PRIMARY KEY, price int)",
                "INSERT INTO item VALUES (1, 10)");
        cluster.lead("item", N1);
        cluster.observer().printRaft(message -> !message.isRoutine());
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
        timeline.fault(N3, "is cut off from n1 and n2");
        timeline.check(
                "the majority commits", writer.run("UPDATE item SET price = 20").is("UPDATE 1"));
        timeline.check("a stale read answers with the old value", stale.run(READ).is("10"));
        if (run.isRuleOff()) {
            cluster.tap(new QuorumOfOne());
            timeline.fault(N3, "counts every unanswered request as a yes (rule off)");
            world.runFor(Duration.ofSeconds(10));
        }
        timeline.check(
                "a linearizable read fails rather than return the old value",
                strict.finish(strict.start(READ)).is("ERROR 57P03"));
        timeline.check(
                "the minority cannot write",
                strict.finish(strict.start("UPDATE item SET price = 30")).is("ERROR 57P03"));
        if (run.isRuleOff()) {
            // The lab ends here, since no protocol could merge two committed histories.
            timeline.check(
                    "there is one current price", writer.run(READ).is(strict.run(READ).text()));
            world.runFor(Duration.ofMillis(10));
            timeline.logs("The logs of the two sides:");
            return;
        }
        timeline.explain(
                """
                Any two majorities share a node, so at most one side of a partition can commit. On
                the other side a session must choose between an old answer and none (CAP).
                """);
        stale.run(
                "SELECT price, round(extract(epoch FROM quorate_read_lag()))::int || ' s old' FROM item");

        world.network().heal();
        timeline.event(N3, "is connected again");
        world.runFor(Duration.ofSeconds(10));
        timeline.check(
                "both see the new value after the partition",
                strict.run(READ).is("20") && stale.run(READ).is("20"));
    }

    /// Turns the rule off.
    private static final class QuorumOfOne implements Tap {
        @Override
        public boolean assumesApproval(NodeId node) {
            return node.equals(N3);
        }
    }
}
