package io.quorate.labs;

import static io.quorate.labs.LabCluster.N1;
import static io.quorate.labs.LabCluster.N2;
import static io.quorate.labs.LabCluster.N3;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimWorld;

/// A gateway cannot tell a lost request from a lost reply. Commits are idempotent, so it asks again; if it never
/// hears back, it says that it does not know.
final class LostReplyLab implements TappedEnv.Tap {
    private static final String DEPOSIT = "UPDATE account SET balance = balance + 10 WHERE id = 1";
    private static final String BALANCE = "SELECT balance FROM account";

    private final Timeline timeline;
    private int repliesToLose;

    private LostReplyLab(Timeline timeline) {
        this.timeline = timeline;
    }

    static void run(SimWorld world, Timeline timeline) {
        LabCluster cluster = new LabCluster(world, timeline, LabCluster.Routing.TAPPED);
        LabClient client = cluster.connect("client", N1);
        client.setUp(
                "CREATE TABLE account (id int PRIMARY KEY, balance int)",
                "INSERT INTO account VALUES (1, 100)");
        cluster.lead("account", N2);
        LostReplyLab lab = new LostReplyLab(timeline);
        cluster.tap(lab);

        timeline.part("One reply is lost. The balance is 100.");
        lab.repliesToLose = 1;
        LabClient.Answer first = client.finish(client.start(DEPOSIT));
        timeline.check(
                "a repeated commit takes effect once",
                first.is("UPDATE 1") && client.run(BALANCE).is("110"));

        timeline.part("Every reply is lost.");
        lab.repliesToLose = Integer.MAX_VALUE;
        LabClient.Answer second = client.finish(client.start(DEPOSIT));
        timeline.check("an unknown outcome is reported as unknown", second.is("ERROR 08007"));

        lab.repliesToLose = 0;
        QuorateException error = second.error();
        LabClient again = cluster.connect("client", N3);
        timeline.event("client", "connects to n3 with the token from the error");
        String status =
                error == null
                        ? ""
                        : again.run("SELECT quorate_txn_status('" + error.detail() + "')").text();
        timeline.check(
                "another node finds out that it committed",
                status.equals("committed") && again.run(BALANCE).is("120"));
    }

    @Override
    public boolean passes(NodeId from, NodeId to, Object request, Object reply) {
        String message = CommitMessages.describe(request, reply);
        if (message == null) {
            return true;
        }
        boolean isLost = repliesToLose > 0;
        if (isLost) {
            repliesToLose--;
        }
        timeline.event(from + ">" + to, message + (isLost ? "; the reply is LOST" : ""));
        return !isLost;
    }
}
