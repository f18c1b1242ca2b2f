package io.quorate.labs;

import static io.quorate.labs.LabCluster.N1;
import static io.quorate.labs.LabCluster.N2;
import static io.quorate.labs.LabCluster.N3;

import io.quorate.common.env.NodeId;
import io.quorate.labs.timeline.Timeline;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.TxnStatus;
import io.quorate.sim.SimWorld;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The failure that blocks classic two-phase commit. Here the primary key's replicated record is the decision, so
/// any reader can finish the transaction without its coordinator.
final class TwoPhaseCrashLab implements Tap {
    /// Reads a short range, so that the regions reply with rows instead of running the query.
    private static final String READ =
            "SELECT balance FROM account WHERE id BETWEEN 1 AND 2 ORDER BY id";

    /// More than the 3 s that the locks of a short transaction live. Until then a reader only passes over them.
    private static final Duration LOCK_EXPIRY = Duration.ofSeconds(5);

    /// A reader resolves further locks of an ended transaction in the background.
    private static final Duration BACKGROUND_WORK = Duration.ofSeconds(1);

    private final Timeline timeline;
    private final boolean commitsPrimary;
    private final boolean isRuleOff;
    private int commits;
    private boolean isDue;
    private boolean isPrimaryRolledBack;
    private boolean hasMetLock;

    private TwoPhaseCrashLab(LabRun run, boolean commitsPrimary) {
        this.timeline = run.timeline();
        this.isRuleOff = run.isRuleOff();
        this.commitsPrimary = commitsPrimary;
    }

    static void run(LabRun run) {
        SimWorld world = run.world();
        Timeline timeline = run.timeline();
        LabCluster cluster = new LabCluster(run, LabCluster.Routing.TAPPED);
        cluster.connect("admin", N1)
                .setUp(
                        "CREATE TABLE account (id int PRIMARY KEY, balance int)",
                        "INSERT INTO account VALUES (1, 100), (2, 100)",
                        "ALTER TABLE account SPLIT AT (2)");
        if (!run.isRuleOff()) {
            new TwoPhaseCrashLab(run, false).crashBeforeDecision(world, cluster);
            timeline.skipMessages();
            cluster.tap(Tap.NONE);
            cluster.restart(N1);
            world.runFor(Duration.ofSeconds(5));
        }
        new TwoPhaseCrashLab(run, true).crashAfterDecision(cluster);
        compareProtocols(timeline);
    }

    private static void compareProtocols(Timeline timeline) {
        timeline.part("When does classic two-phase commit need an administrator?");
        timeline.explain(
                """
                A participant that has voted yes may neither commit nor abort by itself. If the
                coordinator dies together with a participant, the others cannot tell whether that
                one was told to commit. They keep their locks until the coordinator returns. If its
                log is lost, or the wait is too long, an administrator must decide by hand. A wrong
                guess commits half a transaction, as --break shows.
                """);
        timeline.part("What would three-phase commit mend?");
        timeline.explain(
                """
                It adds a pre-commit round, so that nobody commits before all know that all voted
                yes. After a crash the survivors can then decide alone: commit if one of them has a
                pre-commit, else abort. That mends the blocking, provided that a silent node is
                really dead. It does not mend a partition or a long pause: a side with a pre-commit
                commits, while the other aborts. And every commit pays for the extra round. The lab
                three-phase shows both.
                """);
        timeline.part("What does Quorate do instead?");
        timeline.explain(
                """
                The decision is a record at the primary key, which Raft replicates. Any reader can
                look it up, or write an abort there once the locks have expired. A transaction stays
                in doubt only while that region has no majority.
                """);
    }

    private void crashBeforeDecision(SimWorld world, LabCluster cluster) {
        LabClient reader = crashDuringTransfer(cluster);
        world.runFor(LOCK_EXPIRY);
        timeline.event("", "the locks have outlived their time to live");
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
        reader.setUp(READ);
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
        timeline.explain(
                commitsPrimary
                        ? "Both accounts hold 100. The commit of the primary, row 1, is the decision. Row 2 never hears of it."
                        : "Both accounts hold 100. The coordinator n1 prewrites both rows, but its commit never arrives.");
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
                && CallTexts.isRow(commit.keys().getFirst())) {
            isDue = !commitsPrimary || commits > 0;
            return !isDue;
        }
        return true;
    }

    @Override
    public boolean passes(NodeId from, NodeId to, Object request, Object reply) {
        if (reply instanceof RegionReply.Answer answer) {
            commits +=
                    request instanceof RegionRequest.Commit commit
                                    && CallTexts.isRow(commit.keys().getFirst())
                            ? 1
                            : 0;
            isPrimaryRolledBack |=
                    reply instanceof RegionReply.Status status
                            && status.status() instanceof TxnStatus.RolledBack;
            hasMetLock |=
                    answer.error() instanceof KeyError.Locked(LockInfo lock)
                            && CallTexts.isRow(lock.key());
        }
        return true;
    }

    /// With the rule off, a reader decides as an impatient administrator might.
    @Override
    public @Nullable Object guess(NodeId from, Object request) {
        if (isRuleOff && request instanceof RegionRequest.CheckTxnStatus) {
            timeline.fault(
                    from,
                    "does not ask the primary, and guesses that the transaction aborted (rule off)");
            return new RegionReply.Status(null, new TxnStatus.RolledBack());
        }
        return null;
    }
}
