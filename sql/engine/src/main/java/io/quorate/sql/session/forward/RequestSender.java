package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.api.Session.Notification;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.row.Keys;
import io.quorate.sql.session.forward.ForwardReply.Failed;
import io.quorate.sql.session.forward.ForwardReply.Ran;
import io.quorate.sql.session.forward.ForwardReply.Refusal;
import io.quorate.sql.session.forward.ForwardReply.Returned;
import io.quorate.sql.session.forward.ForwardReply.Settled;
import io.quorate.sql.session.forward.ForwardReply.Unknown;
import io.quorate.sql.session.forward.ForwardRequest.Call;
import io.quorate.sql.session.forward.ForwardRequest.RoutedBy;
import io.quorate.sql.session.forward.ForwardRequest.Scope;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.runner.Route;
import io.quorate.sql.session.runner.SequenceState;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.sql.session.state.NoticeQueue;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.SessionClock;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.txn.internal.LeafTransactions.Receipt;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Sends the requests of one session, finds out what came of each, and gives the session the effects
/// of those that count.
final class RequestSender {
    /// How long one statement of a brief request may run.
    private static final long LIMIT_MILLIS = 500;

    /// That limit is also at most `statement_timeout` divided by this.
    private static final int TIMEOUT_PARTS = 16;

    private static final int SESSION_KEY_BYTES_MAX = 8 << 10;

    private final ForwardingNode node;
    private final SessionScope session;
    private final SessionTransaction transactions;
    private final SessionSequences sequences;
    private final NoticeQueue notices;
    private @Nullable SessionKey key;
    private ByteSlice encodedKey = ByteSlice.EMPTY;

    RequestSender(
            ForwardingNode node,
            SessionScope session,
            SessionSequences sequences,
            NoticeQueue notices) {
        this.node = node;
        this.session = session;
        this.sequences = sequences;
        this.notices = notices;
        transactions = session.transactions();
    }

    /// As [#send], for a batch of one statement. A statement that waits for the delegate's memory is
    /// sent again until its turn comes. It holds nothing there in between.
    Settled sendOne(
            Candidate statement,
            Schema schema,
            Route route,
            Home home,
            PlanReport.@Nullable Format explain) {
        boolean hasQueued = false;
        try {
            while (true) {
                Batch batch = new Batch(transactions, schema, route);
                batch.allowQueuing();
                Settled reply = batch.add(statement) ? send(batch, home, explain) : unsent(schema);
                if (!(reply instanceof Returned returned && returned.why() == Refusal.QUEUED)) {
                    return reply;
                }
                hasQueued = true;
                StatementMemory.claim().setQueuedElsewhere(true);
            }
        } finally {
            if (hasQueued) {
                StatementMemory.claim().setQueuedElsewhere(false);
            }
        }
    }

    /// Returns the outcome of a request that could not be sent.
    Returned unsent(Schema schema) {
        return ForwardReply.declined(sequences.state(schema));
    }

    /// Has the delegate run a batch, in the request that its route says. Throws the error in which a
    /// routine run has ended, or TRANSACTION_RESOLUTION_UNKNOWN if a receipt cannot be read.
    Settled send(Batch batch, Home home, PlanReport.@Nullable Format explain) {
        DelegateCall call = new DelegateCall(node, home, notices);
        ForwardReply reply =
                batch.route().commitsItself()
                        ? commitOnDelegate(batch, home, explain, call)
                        : runInLeaf(batch, home, explain, call);
        sequences.continueFrom(reply.remains().sequences(), batch.schema());
        batch.learnFrom(reply);
        return switch (reply) {
            case Ran ran -> {
                accept(ran);
                call.relay(ran.remains().notices());
                yield ran;
            }
            case Failed failed -> {
                node.countForwarded(1);
                call.relay(failed.remains().notices());
                throw failed.error().toException();
            }
            case Returned returned -> {
                if (returned.why() != Refusal.QUEUED) {
                    node.countReturned();
                }
                if (Cancellation.isWanted()) {
                    // No second run will raise them.
                    call.relay(returned.remains().notices());
                }
                call.throwIfInterrupted();
                notices.expectRepetition();
                yield returned;
            }
            case Unknown _ -> throw Check.unreachable("both scopes resolve an unknown outcome");
        };
    }

    /// The delegate commits the reply together with the writes, in a receipt that is chosen here.
    private ForwardReply commitOnDelegate(
            Batch batch, Home home, PlanReport.@Nullable Format explain, DelegateCall call) {
        Receipt receipt =
                node.leaves().openReceipt(Keys.receiptsNear(home.key(), home.region().range()));
        if (receipt == null) {
            // This node may be cut off, and could not learn the outcome then.
            return unsent(batch.schema());
        }
        boolean isOptimistic = batch.route().locks().is(Route.Locks.AT_COMMIT);
        ForwardRequest request =
                requestFor(batch, new ForwardRequest.Whole(receipt, isOptimistic), home, explain);
        ForwardReply reply = call.send(request, false);
        if (!(reply instanceof Unknown)) {
            node.leaves().closeReceipt(receipt, reply.remains().spareTimestamp());
            return reply;
        }
        // This aborts the transaction unless it has committed, so a late delegate cannot commit.
        ByteSlice stored = node.leaves().resolve(receipt);
        return stored == null
                ? ForwardReply.declined(request.sequences())
                : Codecs.decode(ForwardWire.REPLY, stored);
    }

    /// Only the root commits, so a leaf that it does not adopt has had no effect.
    private ForwardReply runInLeaf(
            Batch batch, Home home, PlanReport.@Nullable Format explain, DelegateCall call) {
        try (LeafFork fork = new LeafFork(node, session, batch)) {
            ForwardRequest request = requestFor(batch, fork.open(), home, explain);
            ForwardReply reply = call.send(request, fork.sharesLocks());
            if (Cancellation.isWanted()) {
                // The delegate may have finished before the cancel reached it.
                fork.discard(reply);
                return reply.takenBack(Refusal.PASSING);
            }
            if (fork.adopt(reply) || reply instanceof Returned) {
                return reply;
            }
            // The next brief leaf would probably miss a write of its root again.
            boolean isUnsuited = reply instanceof Ran && !request.isRoutineRun();
            return reply.takenBack(isUnsuited ? Refusal.UNSUITED : Refusal.PASSING);
        }
    }

    /// Gives the session what the statements did outside their transaction.
    void accept(Ran ran) {
        node.countForwarded(ran.results().size());
        session.usage().tally().addAll(ran.usage());
        if (ran.isCommitted()) {
            transactions.completion().noteCommittedElsewhere();
        }
        ForwardReply.ClientError commitError = ran.commitError();
        if (commitError != null) {
            transactions.completion().noteCommitFailedElsewhere(commitError.toException());
        }
        for (Notification each : ran.notifications()) {
            transactions.channels().send(each.channel(), each.payload());
        }
    }

    private ForwardRequest requestFor(
            Batch batch, Scope scope, Home home, PlanReport.@Nullable Format explain) {
        List<Call> calls = new ArrayList<>(batch.statements().size());
        for (Candidate statement : batch.statements()) {
            calls.add(statement.call());
        }
        return request(
                batch,
                calls,
                scope,
                sequences.state(batch.schema()),
                explain,
                new RoutedBy(home.key(), home.region().epoch().version()));
    }

    ForwardRequest request(
            Batch batch,
            List<Call> calls,
            Scope scope,
            SequenceState sequenceState,
            PlanReport.@Nullable Format explain,
            @Nullable RoutedBy routedBy) {
        SessionClock clock = transactions.clock();
        return new ForwardRequest(
                new ForwardRequest.Id(session.login().processId(), node.env().clock().nanos()),
                sessionKey(),
                batch.schema().version(),
                clock.transactionMicros(),
                clock.statementMicros(),
                clock.nowMicros(),
                transactions.locks().holdsAdvisoryLocks(),
                sequenceState,
                scope,
                batch.isRoutineRun() ? ForwardRequest.NO_LIMIT : limitMillis(),
                batch.mayQueue(),
                transactions.settlement().acceptance(),
                calls,
                explain,
                routedBy);
    }

    /// How long a statement of a brief request may take, and again the look-ahead before it.
    long limitMillis() {
        long timeoutMillis = session.settings().forStatements().timeoutMillis();
        return timeoutMillis == 0
                ? LIMIT_MILLIS
                : Math.clamp(timeoutMillis / TIMEOUT_PARTS, 1, LIMIT_MILLIS);
    }

    /// Whether the session's settings are small enough to go with each request.
    boolean canDescribeSession() {
        return sessionKey().length() <= SESSION_KEY_BYTES_MAX;
    }

    @SuppressWarnings("ReferenceEquality") // The map stays the same while nothing changes.
    private ByteSlice sessionKey() {
        long role = session.principal().oid();
        SortedMap<String, String> settings = session.settings().forDelegate();
        boolean hasTemporary = session.schema().temporaryNamespace() != null;
        if (key == null
                || key.role() != role
                || key.hasTemporary() != hasTemporary
                || key.settings() != settings) {
            key = new SessionKey(session.login().database(), role, hasTemporary, settings);
            encodedKey = Codecs.encode(SessionKey.CODEC, key);
        }
        return encodedKey;
    }
}
