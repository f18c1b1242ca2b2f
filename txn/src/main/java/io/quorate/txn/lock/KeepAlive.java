package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Slack;
import io.quorate.common.internal.StripedLock;
import io.quorate.common.internal.StripedLock.Stripe;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionReply.Answer;
import io.quorate.region.api.RegionRequest;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.RegionCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/// Prolongs the locks of this node's running transactions, by their primaries, so that nobody takes a
/// slow transaction for a dead one. One task looks after all of them, and ends when there are none.
public final class KeepAlive {
    /// The life of a lock when it is taken: enough for a commit, and at least twice what a change of
    /// the oracle's leader may move time.
    public static final long FIRST_TTL_MILLIS = 3_000;

    /// The life of a lock after a heartbeat.
    public static final long TTL_MILLIS = 20_000;

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final long TICK_NANOS = 500 * NANOS_PER_MILLI;
    private static final long FIRST_BEAT_NANOS = 1_000 * NANOS_PER_MILLI;
    private static final long BEAT_NANOS = 10_000 * NANOS_PER_MILLI;
    private static final long CALL_NANOS = 5_000 * NANOS_PER_MILLI;
    private static final int STRIPES = 16;

    private final RegionCalls calls;
    private final Env env;
    private final StripedLock<SortedMap<Timestamp, Watched>> watched =
            new StripedLock<>(STRIPES, _ -> new TreeMap<>());

    /// Set under any stripe and cleared under all, so the task never ends while a transaction is watched.
    private final AtomicBoolean running = new AtomicBoolean();

    public KeepAlive(RegionCalls calls) {
        this.calls = calls;
        this.env = calls.env();
    }

    /// The TTL of a lock that is taken now, counted from its transaction's start.
    public static long firstTtlMillis(Env env, TransactionAge age) {
        return age.millis() + Slack.stretchMillis(env, FIRST_TTL_MILLIS);
    }

    private record Watched(TransactionAge age, ByteSlice primary, long nextBeatNanos) {
        Timestamp start() {
            return age.start();
        }

        Watched beatingAt(long nanos) {
            return new Watched(age, primary, nanos);
        }
    }

    /// Keeps the transaction alive from now on until [#forget]. Does nothing if it is watched already.
    public void watch(TransactionAge age, ByteSlice primary) {
        watch(age, primary, env.clock().nanos());
    }

    /// The same for a primary that may have been locked as early as `lockedNanos`, and has used up part of its first TTL.
    public void watch(TransactionAge age, ByteSlice primary, long lockedNanos) {
        boolean startTask;
        long first = lockedNanos + Slack.stretch(env, FIRST_BEAT_NANOS);
        try (Stripe<SortedMap<Timestamp, Watched>> stripe = watched.lock(age.start().value())) {
            stripe.part().putIfAbsent(age.start(), new Watched(age, primary, first));
            startTask = !running.get() && !running.getAndSet(true);
        }
        if (startTask) {
            Priority.SYSTEM.start(env.tasks(), "keep-alive", this::run);
        }
    }

    public void forget(Timestamp start) {
        try (Stripe<SortedMap<Timestamp, Watched>> stripe = watched.lock(start.value())) {
            stripe.part().remove(start);
        }
    }

    private void run() {
        while (true) {
            env.tasks().sleepNanos(TICK_NANOS);
            List<Watched> due = takeDue();
            if (due.isEmpty() && stopIfIdle()) {
                return;
            }
            for (Watched transaction : due) {
                Priority.SYSTEM.start(env.tasks(), "heartbeat", () -> beat(transaction));
            }
        }
    }

    private List<Watched> takeDue() {
        long now = env.clock().nanos();
        List<Watched> due = new ArrayList<>();
        watched.forEach(part -> {
            part.values().removeIf(entry -> entry.age().isOverLimit());
            part.replaceAll((_, entry) -> {
                if (entry.nextBeatNanos() - now > 0) {
                    return entry;
                }
                due.add(entry);
                return entry.beatingAt(now + BEAT_NANOS + Slack.nanos(env));
            });
        });
        return due;
    }

    private boolean stopIfIdle() {
        watched.lockAll();
        try {
            running.set(false);
            watched.forEach(part -> running.compareAndSet(false, !part.isEmpty()));
            return !running.get();
        } finally {
            watched.unlockAll();
        }
    }

    private void beat(Watched transaction) {
        long ttlMillis = firstTtlMillis(env, transaction.age()) + TTL_MILLIS - FIRST_TTL_MILLIS;
        SendResult sent =
                calls.send(
                        transaction.primary(),
                        CALL_NANOS,
                        header ->
                                new RegionRequest.TxnHeartbeat(
                                        header,
                                        transaction.primary(),
                                        transaction.start(),
                                        ttlMillis));
        switch (sent) {
            case SendResult.Answered(Answer answer) -> {
                if (answer.error() instanceof KeyError.LockNotFound) {
                    // Its prewrite may be on the way, or the transaction may have another primary
                    // by now.
                    beatSoon(transaction.start());
                }
            }
            case SendResult.Regroup() -> beatSoon(transaction.start());
            case SendResult.Unavailable _ -> beatSoon(transaction.start());
            case SendResult.Unknown _ -> beatSoon(transaction.start());
        }
    }

    private void beatSoon(Timestamp start) {
        long now = env.clock().nanos();
        try (Stripe<SortedMap<Timestamp, Watched>> stripe = watched.lock(start.value())) {
            stripe.part().computeIfPresent(start, (_, entry) -> entry.beatingAt(now));
        }
    }
}
