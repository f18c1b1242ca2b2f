package io.quorate.sql.session;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.sequence.SequenceCache.Values;
import io.quorate.sql.session.forward.ForwardReply;
import io.quorate.sql.session.forward.ForwardReply.ClientError;
import io.quorate.sql.session.forward.ForwardReply.Refusal;
import io.quorate.sql.session.forward.ForwardReply.Result;
import io.quorate.sql.session.forward.ForwardRequest;
import io.quorate.sql.session.forward.ForwardRequest.Call;
import io.quorate.sql.session.forward.ForwardWire;
import io.quorate.sql.session.forward.ForwardedDuplicate;
import io.quorate.sql.session.forward.KeyLeaders;
import io.quorate.sql.session.runner.SequenceState;
import io.quorate.sql.session.runner.SessionSequences;
import io.quorate.txn.internal.LeafTransactions.Leaf;
import io.quorate.txn.internal.LeafTransactions.Whole;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves one [ForwardRequest] in a [Delegate]: runs its statements until one fails, commits if asked,
/// and makes the reply. The delegate keeps nothing of it but plans.
final class DelegateRun {
    private static final Logger log = LoggerFactory.getLogger(DelegateRun.class);

    private final ForwardRequest request;
    private final Delegate delegate;
    private final SessionParts parts;
    private final SessionSequences sequences;
    private final UsageTally tally;
    private final KeyLeaders leaders;
    private final RunLease lease;
    private final DelegateWork work;

    // Of the statements that have succeeded.
    private final List<Result> results = new ArrayList<>();
    private final List<Values> used = new ArrayList<>(0);
    private final List<UsageTally.Count> usage = new ArrayList<>();
    private SequenceState sequenceState;
    private int hiddenRows;

    // Of the statement or commit that has failed. At most one is set.
    private @Nullable Refusal refusal;
    private @Nullable ClientError clientError;

    DelegateRun(
            ForwardRequest request,
            Delegate delegate,
            KeyLeaders leaders,
            RunLease lease,
            DelegateWork work) {
        this.request = request;
        this.delegate = delegate;
        this.leaders = leaders;
        this.lease = lease;
        this.work = work;
        parts = delegate.parts();
        sequences = parts.functions().sequences();
        tally = parts.session().usage().tally();
        sequenceState = request.sequences();
    }

    ForwardReply run() {
        work.takeOverSession();
        try {
            parts.attend(() -> lease.attend(this::runCalls));
            // Outside the delegate's own cancellation, this is that of the gateway's call.
            if (Cancellation.isWanted() || lease.isGivenUp()) {
                Leaf leaf = work.leaf();
                if (leaf != null) {
                    leaf.abandon();
                }
                return reply(false, Long.MAX_VALUE).takenBack(Refusal.PASSING);
            }
            Whole whole = work.whole();
            return whole == null || results.isEmpty()
                    ? reply(false, Long.MAX_VALUE)
                    : commit(whole);
        } finally {
            parts.session().transactions().completion().rollback();
            parts.session().transactions().settlement().forgetEnded();
            parts.workspaces().closeAll();
            parts.claim().endStatement(false);
            parts.claim().release();
            parts.notices().take();
            sequences.discard();
            tally.take();
        }
    }

    /// Runs statements until one fails, or the request has used half of its time or room. Returns
    /// how many have succeeded.
    private int runCalls() {
        Schema schema = parts.session().schema();
        if (schema.version() != request.schemaVersion()) {
            return 0;
        }
        sequences.inherit(request.sequences(), schema);
        long halfLimitNanos = TimeUnit.MILLISECONDS.toNanos(request.limitMillis()) / 2;
        for (Call call : request.calls()) {
            if (!results.isEmpty() && (lease.elapsedNanos() > halfLimitNanos || work.isFull())) {
                break;
            }
            sequences.startJournal();
            try {
                results.add(work.run(call));
            } catch (RuntimeException | Error failure) {
                noteFailure(call, InternalErrors.ofStatement(failure), schema);
                break;
            }
            used.addAll(sequences.endJournal());
            usage.addAll(tally.take());
            sequenceState = sequences.changes(schema);
            hiddenRows = parts.session().transactions().active().hiddenRows();
            Leaf leaf = work.leaf();
            if (leaf != null) {
                leaf.checkpoint();
            }
        }
        return results.size();
    }

    private void noteFailure(Call call, QuorateException error, Schema schema) {
        if (reportToClient(error)) {
            sequenceState = sequences.changes(schema);
            return;
        }
        log.debug("statement goes back to its gateway sqlstate={}", error.sqlState());
        sequences.putBack(sequences.endJournal(), schema);
        sequenceState =
                new SequenceState(
                        sequenceState.current(),
                        sequenceState.lastOid(),
                        sequences.changes(schema).drawn());
        if (work.isQueued()) {
            refusal = Refusal.QUEUED;
        } else {
            refusal = isLikelyAgain(error) ? Refusal.UNSUITED : Refusal.PASSING;
        }
        if (refusal == Refusal.UNSUITED) {
            delegate.forget(call);
        }
    }

    /// Puts the error of a routine run into the reply. False if the gateway has to find out by a run of its own.
    private boolean reportToClient(QuorateException error) {
        clientError = work.forClient(error);
        return clientError != null;
    }

    /// Whether the next run would be refused too. A schema change passes.
    private boolean isLikelyAgain(QuorateException error) {
        if (Restart.of(error) == Restart.NEEDS_GATEWAY) {
            return error.code() != ErrorCode.SERIALIZATION_FAILURE;
        }
        return work.isLikelyAgain(error);
    }

    /// Commits the writes and the reply together: the receipt holds the reply, and is the primary key.
    private ForwardReply commit(Whole whole) {
        boolean writes = whole.transaction().hasWrites();
        boolean isOptimistic = whole.transaction().isOptimistic();
        try {
            if (writes) {
                ForwardReply stored = reply(true, DelegateWork.RECEIPT_BYTES_MAX);
                whole.putReceipt(Codecs.encode(ForwardWire.REPLY, stored));
            }
            parts.attend(() ->
                    lease.attend(() -> {
                        lease.limitCommit();
                        return parts.runner().commits().commit();
                    }));
            usage.addAll(tally.take());
            // The commit may have corrected the route.
            return reply(writes, Long.MAX_VALUE);
        } catch (QuorateException error) {
            if (reportToClient(error)) {
                return reply(false, Long.MAX_VALUE);
            }
            log.debug("commit goes back to its gateway sqlstate={}", error.sqlState());
            ForwardReply failed = reply(false, Long.MAX_VALUE);
            if (error.code() == ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN) {
                return new ForwardReply.Unknown(failed.remains());
            }
            boolean lostRow =
                    Restart.of(error) == Restart.NEWER_ROW
                            && isOptimistic
                            && results.getFirst().affectedRows() == 1;
            return failed.takenBack(lostRow ? Refusal.CONFLICT : Refusal.PASSING);
        }
    }

    private ForwardReply reply(boolean isCommitted, long noticeBytesMax) {
        Leaf leaf = work.leaf();
        Whole whole = work.whole();
        ForwardReply.Remains remains =
                new ForwardReply.Remains(
                        sequenceState,
                        lease.undelivered(noticeBytesMax),
                        leaf == null ? null : leaf.delta(ForwardedDuplicate::encode),
                        whole == null ? null : whole.unusedTimestamp(),
                        request.routedBy() == null
                                ? null
                                : leaders.correctionOf(request.routedBy()),
                        work.isMisplaced());
        if (results.isEmpty()) {
            return clientError != null
                    ? new ForwardReply.Failed(clientError, remains)
                    : new ForwardReply.Returned(
                            refusal == null ? Refusal.PASSING : refusal, remains);
        }
        return new ForwardReply.Ran(
                List.copyOf(results),
                refusal,
                isCommitted,
                // A routine run has one statement, so an error after a result is that of the
                // commit.
                clientError,
                List.copyOf(used),
                hiddenRows,
                work.tableLocks(),
                List.copyOf(usage),
                work.notifications(),
                work.nestedTables(),
                remains);
    }
}
