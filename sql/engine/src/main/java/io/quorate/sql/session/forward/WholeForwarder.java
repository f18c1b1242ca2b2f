package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Network.CallResult;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.row.Keys;
import io.quorate.sql.session.forward.ForwardReply.Ending;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.runner.ForwardedResult;
import io.quorate.sql.session.runner.Route;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.LeafTransactions.Receipt;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Forwards a change that is its whole transaction. The other node commits it, together with a receipt that holds the reply.
final class WholeForwarder {
    private final ForwardingNode node;
    private final SessionScope session;
    private final SessionSequences sequences;
    private final Requests requests;

    WholeForwarder(
            ForwardingNode node,
            SessionScope session,
            SessionSequences sequences,
            Requests requests) {
        this.node = node;
        this.session = session;
        this.sequences = sequences;
        this.requests = requests;
    }

    /// Null if it did not commit and never will. Throws TRANSACTION_RESOLUTION_UNKNOWN if that cannot be found out.
    @Nullable ForwardedResult run(
            Candidate statement,
            Route route,
            Home home,
            Schema schema,
            PlanReport.@Nullable Format explain) {
        boolean isOptimistic = route.locks().is(Route.Locks.AT_COMMIT);
        if (!isOptimistic) {
            statement.plan().contention().noteLockingRun();
        }
        ForwardReply reply =
                send(
                        statement.call(),
                        isOptimistic,
                        home,
                        schema,
                        explain,
                        request -> node.call(home, request));
        if (reply == null) {
            return null;
        }
        statement.notePlacement(reply);
        node.count(reply.results().size(), reply.results().isEmpty());
        if (reply.results().isEmpty()) {
            statement.noteReturned(reply.ending());
            return null;
        }
        return statement.resultOf(reply.results().getFirst(), home.node());
    }

    /// Sends a statement with a receipt, and returns its certain outcome. Null if it could not be sent.
    @Nullable ForwardReply send(
            ForwardRequest.Call call,
            boolean isOptimistic,
            Home home,
            Schema schema,
            PlanReport.@Nullable Format explain,
            Function<ForwardRequest, CallResult<ForwardReply>> transport) {
        Receipt receipt =
                node.leaves().openReceipt(Keys.receiptsNear(home.key(), home.region().range()));
        if (receipt == null) {
            return null;
        }
        ForwardRequest request =
                requests.of(
                        schema,
                        new ForwardRequest.Whole(receipt, isOptimistic),
                        List.of(call),
                        sequences.state(schema),
                        0,
                        explain,
                        home);
        ForwardReply reply = replyOf(transport.apply(request), request, receipt);
        sequences.continueFrom(reply.sequences(), schema);
        if (!reply.results().isEmpty()) {
            reply.addUsageTo(session.usage().tally());
        }
        if (reply.ending() == Ending.COMMITTED) {
            session.transactions().completion().noteCommittedElsewhere();
        }
        return reply;
    }

    private ForwardReply replyOf(
            CallResult<ForwardReply> result, ForwardRequest request, Receipt receipt) {
        if (result instanceof CallResult.Answered<ForwardReply>(ForwardReply reply)
                && reply.ending() != Ending.UNKNOWN) {
            node.leaves()
                    .closeReceipt(
                            receipt,
                            reply.timestamp().equals(Timestamp.ZERO) ? null : reply.timestamp());
            return reply;
        }
        if (result instanceof CallResult.NotSent) {
            node.leaves().closeReceipt(receipt, null);
            return ForwardReply.refusing(request, Ending.FAILED);
        }
        ByteSlice stored = node.leaves().resolve(receipt);
        return stored == null
                ? ForwardReply.refusing(request, Ending.FAILED)
                : ForwardWire.decode(stored);
    }
}
