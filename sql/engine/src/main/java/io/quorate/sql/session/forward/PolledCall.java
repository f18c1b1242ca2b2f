package io.quorate.sql.session.forward;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import io.quorate.common.trace.TraceLevel;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.state.NoticeQueue;
import org.jspecify.annotations.Nullable;

/// The gateway's call for one routine run. Another thread waits for the reply, while the session's polls the run and passes its notices on.
final class PolledCall {
    private static final long POLL_INTERVAL_NANOS = 250_000_000;
    private static final long POLL_TIMEOUT_NANOS = 1_000_000_000;

    private final ForwardingNode node;
    private final Env env;
    private final Home home;
    private final RoutineWire.Start start;
    private final NoticeQueue notices;
    private final Promise<CallResult<ForwardReply>> result = new Promise<>();
    private long noticesReceived;

    /// Why a notice could not be passed on.
    private @Nullable RuntimeException relayFailure;

    PolledCall(ForwardingNode node, Home home, RoutineWire.Start start, NoticeQueue notices) {
        this.node = node;
        this.home = home;
        this.start = start;
        this.notices = notices;
        env = node.env();
    }

    /// Never throws, since the caller has a receipt or locks to resolve first. [#throwIfInterrupted] must follow.
    CallResult<ForwardReply> send(ForwardRequest request) {
        Cancellation waiting = new Cancellation();
        Trace trace = Trace.current().fork();
        env.tasks()
                .start(
                        "forward",
                        () ->
                                waiting.run(
                                        env,
                                        () ->
                                                trace.run(() ->
                                                        result.complete(
                                                                node.call(
                                                                        home,
                                                                        request.asRoutineRun(
                                                                                start))))));
        try {
            pollUntilDone();
        } catch (RuntimeException failure) {
            relayFailure = failure;
        }
        if (!result.isDone()) {
            Cancellation.ignore(this::cancel);
        }
        if (result.complete(new CallResult.NoAnswer<>("the run was given up"))) {
            waiting.cancel("its gateway has given the run up");
        }
        trace.join();
        return result.await();
    }

    /// Also returns after a cancel, and when the other node has fallen silent.
    private void pollUntilDone() {
        long heardNanos = env.clock().nanos();
        long pauseNanos = POLL_INTERVAL_NANOS;
        while (result.await(env, pauseNanos) == null && !Cancellation.isWanted()) {
            RoutineWire.Notices news = poll(false, POLL_TIMEOUT_NANOS);
            if (news != null) {
                relay(news);
                heardNanos = env.clock().nanos();
            } else if (env.clock().nanos() - heardNanos
                    > Slack.stretch(env, ForwardWire.CALL_NANOS)) {
                node.leaders().doubt(home);
                return;
            }
            // A run that has filled its queue may soon do so again.
            pauseNanos =
                    news != null && news.isFull()
                            ? 0
                            : Math.clamp(
                                    2 * pauseNanos, POLL_INTERVAL_NANOS / 256, POLL_INTERVAL_NANOS);
        }
    }

    /// Waits for the reply too, which names the locks to release.
    private void cancel() {
        boolean isRunning = poll(true, POLL_INTERVAL_NANOS) != null;
        result.await(env, isRunning ? ForwardWire.CALL_NANOS : POLL_INTERVAL_NANOS);
    }

    /// Null unless the run is known to go on. The statement does not wait for a poll, so that is not among its round trips.
    private RoutineWire.@Nullable Notices poll(boolean cancels, long timeoutNanos) {
        RoutineWire.Poll poll = new RoutineWire.Poll(start.id(), noticesReceived, cancels);
        CallResult<RoutineWire.Progress> answer =
                new Trace(TraceLevel.ROUND_TRIPS)
                        .call(() ->
                                env.network()
                                        .call(
                                                home.node(),
                                                RoutineWire.POLL,
                                                poll,
                                                Slack.stretch(env, timeoutNanos)));
        return answer
                        instanceof
                        CallResult.Answered<RoutineWire.Progress>(RoutineWire.Progress progress)
                ? progress.notices()
                : null;
    }

    /// Passes on those that have not come before.
    void relay(RoutineWire.Notices news) {
        long number = news.earlier();
        for (Notice notice : news.list()) {
            if (++number > noticesReceived && relayFailure == null) {
                noticesReceived = number;
                notices.relay(notice);
            }
        }
    }

    /// Throws if the run has no result because this side has ended it.
    void throwIfInterrupted() {
        if (relayFailure != null) {
            throw relayFailure;
        }
        Cancellation.check();
    }
}
