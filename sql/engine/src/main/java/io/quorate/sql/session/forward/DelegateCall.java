package io.quorate.sql.session.forward;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import io.quorate.common.memory.StatementMemory;
import io.quorate.common.trace.TraceLevel;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.session.forward.ForwardReply.Notices;
import io.quorate.sql.session.forward.ForwardReply.Remains;
import io.quorate.sql.session.forward.ForwardReply.Unknown;
import io.quorate.sql.session.forward.ForwardWire.Poll;
import io.quorate.sql.session.forward.ForwardWire.Progress;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.state.NoticeQueue;
import org.jspecify.annotations.Nullable;

/// Carries one request to its delegate, and waits for the reply. Once that takes long, it polls the
/// delegate, which shows each side that the other lives, and carries notices and a cancel.
final class DelegateCall {
    private static final long POLL_INTERVAL_NANOS = 250_000_000;
    private static final long POLL_TIMEOUT_NANOS = 1_000_000_000;

    private final ForwardingNode node;
    private final Env env;
    private final Home home;
    private final NoticeQueue notices;
    private long noticesReceived;

    /// Why a notice could not be passed on.
    private @Nullable RuntimeException relayFailure;

    DelegateCall(ForwardingNode node, Home home, NoticeQueue notices) {
        this.node = node;
        this.home = home;
        this.notices = notices;
        env = node.env();
    }

    /// Returns the reply, or [Unknown] if none comes. Never throws, since the caller has a receipt
    /// or locks to resolve first. [#throwIfInterrupted] must follow unless the reply has results.
    ///
    /// @param leavesLocks whether the request may take locks that only its reply can name
    ForwardReply send(ForwardRequest request, boolean leavesLocks) {
        if (!request.isRoutineRun() && !leavesLocks) {
            // It ends by itself, and a cancel need not wait for it. That spares it a thread.
            return node.call(home, request);
        }
        Promise<ForwardReply> reply = new Promise<>();
        Cancellation waiting = new Cancellation();
        Trace trace = Trace.current().fork();
        Runnable call = () -> trace.run(() -> reply.complete(node.call(home, request)));
        env.tasks().start("forward", () -> waiting.run(env, call));
        try {
            pollUntilDone(request, reply);
        } catch (RuntimeException failure) {
            relayFailure = failure;
        }
        if (!reply.isDone()) {
            Cancellation.ignore(() -> cancel(request, reply));
        }
        if (!reply.isDone() && reply.complete(new Unknown(Remains.none(request.sequences())))) {
            node.leaders().doubt(home);
            waiting.cancel("its gateway has given the request up");
        }
        trace.join();
        return reply.await();
    }

    /// Also returns after a cancel, and when the delegate has fallen silent.
    private void pollUntilDone(ForwardRequest request, Promise<ForwardReply> reply) {
        long heardNanos = env.clock().nanos();
        long pauseNanos = POLL_INTERVAL_NANOS;
        while (reply.await(env, pauseNanos) == null && !Cancellation.isWanted()) {
            // The delegate may wait for a lock whose holder waits for memory on this node.
            StatementMemory.claim().standAside();
            Progress progress = poll(request, false, POLL_TIMEOUT_NANOS);
            if (progress.isRunning()) {
                relay(progress.notices());
                heardNanos = env.clock().nanos();
            } else if (env.clock().nanos() - heardNanos
                    > Slack.stretch(env, ForwardWire.SILENCE_NANOS)) {
                return;
            }
            // A run that has filled its queue may soon do so again.
            pauseNanos =
                    progress.notices().isFull()
                            ? 0
                            : Math.clamp(
                                    2 * pauseNanos, POLL_INTERVAL_NANOS / 256, POLL_INTERVAL_NANOS);
        }
    }

    /// Waits for the reply too, which names the locks to release.
    private void cancel(ForwardRequest request, Promise<ForwardReply> reply) {
        boolean isRunning = poll(request, true, POLL_INTERVAL_NANOS).isRunning();
        reply.await(env, isRunning ? ForwardWire.SILENCE_NANOS : POLL_INTERVAL_NANOS);
    }

    /// The statement does not wait for a poll, so that is not among its round trips.
    private Progress poll(ForwardRequest request, boolean cancels, long timeoutNanos) {
        Poll poll = new Poll(request.id(), noticesReceived, cancels);
        long stretchedNanos = Slack.stretch(env, timeoutNanos);
        CallResult<Progress> answer =
                new Trace(TraceLevel.ROUND_TRIPS)
                        .call(() ->
                                env.network()
                                        .call(home.node(), ForwardWire.POLL, poll, stretchedNanos));
        return answer instanceof CallResult.Answered<Progress>(Progress progress)
                ? progress
                : Progress.NONE;
    }

    /// Passes the notices on that have not come before.
    void relay(Notices news) {
        long number = news.earlier();
        for (Notice notice : news.list()) {
            if (++number > noticesReceived && relayFailure == null) {
                noticesReceived = number;
                notices.relay(notice);
            }
        }
    }

    /// Throws if the request has no result because this side has ended it.
    void throwIfInterrupted() {
        if (relayFailure != null) {
            throw relayFailure;
        }
        Cancellation.check();
    }
}
