package io.quorate.labs;

import static io.quorate.labs.LabCluster.N1;
import static io.quorate.labs.LabCluster.N2;
import static io.quorate.labs.LabCluster.N3;

import io.quorate.common.env.NodeId;
import io.quorate.region.api.RegionRequest;
import io.quorate.sim.SimWorld;
import java.time.Duration;

/// The failure that blocks classic two-phase commit. Here the primary key's replicated record is the decision, so
/// any reader can finish the transaction without its coordinator.
final class TwoPhaseCrashLab implements TappedEnv.Tap {
    private final Timeline timeline;
    private final boolean commitsPrimary;
    private int commits;
    private boolean isDue;

    private TwoPhaseCrashLab(Timeline timeline, boolean commitsPrimary) {
        this.timeline = timeline;
        this.commitsPrimary = commitsPrimary;
    }

    static void run(SimWorld world, Timeline timeline) {
        LabCluster cluster = new LabCluster(world, timeline, LabCluster.Routing.TAPPED);
        cluster.connect("admin", N1)
                .setUp(
                        "CREATE TABLE account (id int PRIMARY KEY, balance int)",
                        "INSERT INTO account VALUES (1, 100), (2, 100)",
                        "ALTER TABLE account SPLIT AT (2)");
        String before = transfer(cluster, timeline, false);
        timeline.check(
                "a crash before the primary key commits undoes both writes",
                before.equals("100, 100"));
        cluster.tap(TappedEnv.Tap.NONE);
        cluster.restart(N1);
        world.runFor(Duration.ofSeconds(5));
        String after = transfer(cluster, timeline, true);
        timeline.check("a crash after it commits keeps both writes", after.equals("70, 130"));
    }

    /// Returns the balances that a reader finds while the coordinator stays dead.
    private static String transfer(LabCluster cluster, Timeline timeline, boolean commitsPrimary) {
        cluster.lead("account", N2, N3);
        LabClient client = cluster.connect("client", N1);
        LabClient reader = cluster.connect("reader", N2);
        // A SERIALIZABLE transaction that has read a range cannot use async commit.
        client.setUp(
                "SET transaction_mode = optimistic",
                "BEGIN ISOLATION LEVEL SERIALIZABLE",
                "SELECT sum(balance) FROM account",
                "UPDATE account SET balance = balance - 30 WHERE id = 1",
                "UPDATE account SET balance = balance + 30 WHERE id = 2");

        timeline.part(
                "n1 moves 30 from account 1 (on n2) to account 2 (on n3), and dies "
                        + (commitsPrimary ? "after" : "before")
                        + " the decision.");
        TwoPhaseCrashLab lab = new TwoPhaseCrashLab(timeline, commitsPrimary);
        cluster.tap(lab);
        client.start("COMMIT");
        cluster.await("the commit is under way", () -> lab.isDue);
        cluster.kill(N1);
        cluster.kill(N3);
        cluster.restart(N3);
        return reader.finish(reader.start("SELECT balance FROM account ORDER BY id")).text();
    }

    @Override
    public boolean sends(NodeId from, NodeId to, Object request) {
        if (request instanceof RegionRequest.Commit commit
                && from.equals(N1)
                && CommitMessages.isRow(commit.keys().getFirst())) {
            isDue = !commitsPrimary || commits > 0;
            return !isDue;
        }
        return true;
    }

    @Override
    public boolean passes(NodeId from, NodeId to, Object request, Object reply) {
        String message = CommitMessages.describe(request, reply);
        if (message != null) {
            timeline.event(from + ">" + to, message);
            commits += request instanceof RegionRequest.Commit ? 1 : 0;
        }
        return true;
    }
}
