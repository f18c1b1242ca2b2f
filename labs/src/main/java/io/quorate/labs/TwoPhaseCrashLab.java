package io.quorate.labs;

import static io.quorate.labs.LabCluster.N1;
import static io.quorate.labs.LabCluster.N2;
import static io.quorate.labs.LabCluster.N3;

import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.TxnStatus;
import io.quorate.sim.SimWorld;
import java.time.Duration;

/// The failure that blocks classic two-phase commit. Here the primary key's replicated record is the decision, so
/// any reader can finish the transaction without its coordinator.
final class TwoPhaseCrashLab implements TappedEnv.Tap {
    private static final String READ = "SELECT balance FROM account ORDER BY id";

    /// More than the 3 s that the locks of a short transaction live. Until then a reader only passes over them.
    private static final Duration LOCK_EXPIRY = Duration.ofSeconds(5);

    /// A reader resolves further locks of an ended transaction in the background.
    private static final Duration BACKGROUND_WORK = Duration.ofSeconds(1);

    private final Timeline timeline;
    private final boolean commitsPrimary;
    private int commits;
    private boolean isDue;
    private boolean isPrimaryRolledBack;
    private boolean hasMetLock;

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
        new TwoPhaseCrashLab(timeline, false).crashBeforeDecision(world, cluster);
        cluster.tap(TappedEnv.Tap.NONE);
        cluster.restart(N1);
        world.runFor(Duration.ofSeconds(5));
        new TwoPhaseCrashLab(timeline, true).crashAfterDecision(cluster);
    }

    private void crashBeforeDecision(SimWorld world, LabCluster cluster) {
        LabClient reader = crashDuringTransfer(cluster);
        world.runFor(LOCK_EXPIRY);
        timeline.event("locks", "have outlived their time to live");
        String balances = reader.finish(reader.start(READ)).text();
        timeline.check(
                "after a crash before the decision, a reader rolls the primary key back",
                isPrimaryRolledBack);

        world.runFor(BACKGROUND_WORK);
        hasMetLock = false;
        String later = reader.run(READ).text();
        timeline.check(
                "both writes are undone, and no lock is left",
                balances.equals("100, 100") && later.equals(balances) && !hasMetLock);
    }

    private void crashAfterDecision(LabCluster cluster) {
        LabClient reader = crashDuringTransfer(cluster);
        timeline.check(
                "a crash after the decision keeps both writes",
                reader.finish(reader.start(READ)).is("70, 130"));
    }

    /// Returns a session on the node that survives. The coordinator stays dead.
    private LabClient crashDuringTransfer(LabCluster cluster) {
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
        cluster.tap(this);
        client.start("COMMIT");
        cluster.await("the commit is under way", () -> isDue);
        cluster.kill(N1);
        cluster.kill(N3);
        cluster.restart(N3);
        return reader;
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
            isPrimaryRolledBack |=
                    reply instanceof RegionReply.Status status
                            && status.status() instanceof TxnStatus.RolledBack;
            hasMetLock |=
                    reply instanceof RegionReply.Answer answer
                            && answer.error() instanceof KeyError.Locked;
        }
        return true;
    }
}
