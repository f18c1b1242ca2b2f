package io.quorate.labs;

import static io.quorate.labs.LabCluster.N1;
import static io.quorate.labs.LabCluster.N2;
import static io.quorate.labs.LabCluster.N3;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.labs.timeline.Timeline;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// A gateway cannot tell a lost request from a lost reply. Commits are idempotent, so it asks again; if it never
/// hears back, it says that it does not know.
final class LostReplyLab implements Tap {
    private static final String DEPOSIT = "UPDATE account SET balance = balance + 10 WHERE id = 1";
    private static final String BALANCE = "SELECT balance FROM account";

    private final Timeline timeline;
    private final boolean isRuleOff;
    private int repliesToLose;

    private LostReplyLab(LabRun run) {
        timeline = run.timeline();
        isRuleOff = run.isRuleOff();
    }

    static void run(LabRun run) {
        Timeline timeline = run.timeline();
        LabCluster cluster = new LabCluster(run, LabCluster.Routing.TAPPED);
        LabClient client = cluster.connect("client", N1);
        client.setUp(
                "CREATE TABLE account (id int PRIMARY KEY, balance int)",
                "INSERT INTO account VALUES (1, 100)");
        cluster.lead("account", N2);
        client.setUp(BALANCE);
        cluster.observer().printCalls(call -> call.to().equals(N2));
        LostReplyLab lab = new LostReplyLab(run);
        cluster.tap(lab);

        timeline.part("One reply is lost. The balance is 100.");
        timeline.explain(
                """
                Silence can mean that the request was lost, or only its reply. A commit names its
                transaction, so it is safe to send again: the leader finds its own record of it.
                """);

        lab.repliesToLose = 1;
        LabClient.Answer first = client.finish(client.start(DEPOSIT));
        timeline.check(
                "a deposit whose reply is lost takes effect once",
                first.is("UPDATE 1") && client.run(BALANCE).is("110"));
        if (run.isRuleOff()) {
            return;
        }

        timeline.part("Every reply is lost.");
        lab.repliesToLose = Integer.MAX_VALUE;
        LabClient.Answer second = client.finish(client.start(DEPOSIT));
        timeline.check("an unknown outcome is reported as unknown", second.is("ERROR 08007"));
        timeline.explain(
                """
                No number of retries makes the gateway sure. It reports neither success nor failure,
                and gives the client a token to ask with later.
                """);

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
        boolean isLost =
                repliesToLose > 0
                        && endsTransaction(request)
                        && reply instanceof RegionReply.Answer;
        if (isLost) {
            repliesToLose--;
        }
        return !isLost;
    }

    /// With the rule off, a timeout counts as a conflict, after which a gateway runs its statement again.
    @Override
    public @Nullable Object interpret(
            NodeId from, String service, Object request, @Nullable Object reply) {
        if (isRuleOff && reply == null && request instanceof RegionRequest.Prewrite commit) {
            timeline.fault(from, "takes the silence for a failed commit (rule off)");
            return new RegionReply.Prewritten(
                    new KeyError.WriteConflict(commit.primary(), commit.start(), commit.start()),
                    Timestamp.ZERO,
                    null);
        }
        return reply;
    }

    private static boolean endsTransaction(Object request) {
        return (request instanceof RegionRequest.Prewrite commit
                        && CallTexts.isRow(commit.primary()))
                || (request instanceof RegionRequest.Rollback rollback
                        && CallTexts.isRow(rollback.keys().getFirst()));
    }
}
