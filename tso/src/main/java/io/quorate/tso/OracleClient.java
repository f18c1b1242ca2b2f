package io.quorate.tso;

import io.quorate.common.broadcast.SharedRounds;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Trace;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.trace.Step;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.tso.batch.SpareTimestamps;
import io.quorate.tso.oracle.LeaseGrace;
import io.quorate.tso.rpc.TsoReply;
import io.quorate.tso.rpc.TsoRequest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The oracle as the threads of one node see it: one request is in flight, and it fetches timestamps
/// for everybody who came before it left. Where the oracle is on this node, each draws his own: waiting
/// for each other would cost more.
final class OracleClient implements TimestampOracle {
    private static final int CALLERS_MAX = 10_000;
    private static final int STEP = 2;

    /// Keeps a failing round short. A caller waits for the round in flight and then for its own, so
    /// rounds that each took the whole timeout would double it.
    private static final int ROUND_ATTEMPTS_MAX = 8;

    /// Ends a round whose attempts each wait for their timeout.
    private static final long ROUND_NANOS_MAX = 1_000_000_000L;

    private final Env env;
    private final OracleChannel channel;
    private final LeaseGrace grace;
    private final SpareTimestamps spares;
    private final SharedRounds<Drawn> rounds;

    /// The greatest value this node was given or told of, without the spares that are left.
    private final AtomicLong last = new AtomicLong();

    private final AtomicLong safePoint = new AtomicLong();

    /// The rounds that have failed since the last answer.
    private final AtomicInteger failedRounds = new AtomicInteger();

    OracleClient(Env env, OracleChannel channel) {
        this.rounds = new SharedRounds<>(env, CALLERS_MAX, this::drawWithSpares);
        this.env = env;
        this.grace = new LeaseGrace(env);
        this.spares = new SpareTimestamps(env.clock());
        this.channel = channel;
    }

    @Override
    public Timestamp next() {
        Trace trace = Trace.current();
        long mark = trace.begin(env);
        try {
            return drawUntilTimeout();
        } finally {
            trace.end(env, mark, Step.TIMESTAMP);
        }
    }

    private Timestamp drawUntilTimeout() {
        long beganNanos = env.clock().nanos();
        while (true) {
            SharedRounds.Share<Drawn> share =
                    channel.isLedHere() ? new SharedRounds.Share<>(draw(1, 0), 0) : rounds.join();
            if (share == null) {
                throw Cancellation.error();
            }
            switch (share.result()) {
                case Drawn.Range(long first) -> {
                    return new Timestamp(first + (long) STEP * share.position());
                }
                case Drawn.Failed(QuorateException error) -> {
                    long spentNanos = env.clock().nanos() - beganNanos;
                    if (error.code() != ErrorCode.CANNOT_CONNECT_NOW
                            || spentNanos >= Slack.stretch(env, OracleChannel.PATIENCE_NANOS)) {
                        throw new QuorateException(error.code(), error.message(), error);
                    }
                }
            }
        }
    }

    @Override
    public Timestamp lastSeen() {
        return new Timestamp(last.get());
    }

    @Override
    public void noteSeen(Timestamp issued) {
        last.accumulateAndGet(issued.value(), Math::max);
    }

    @Override
    public boolean answeredLately() {
        return channel.answeredLately();
    }

    @Override
    public Timestamp leaseTime() {
        Timestamp trusted = grace.trustedTime();
        return trusted != null ? trusted : next();
    }

    @Override
    public Consumer<Timestamp> beginRequest() {
        return grace.beginRequest();
    }

    @Override
    public @Nullable Timestamp takeSpare() {
        if (channel.isLedHere()) {
            return null;
        }
        spares.discardUpTo(lastSeen());
        Timestamp spare = spares.take();
        if (spare != null) {
            last.accumulateAndGet(spare.value(), Math::max);
        }
        return spare;
    }

    @Override
    public @Nullable Timestamp oldestSpare() {
        return spares.peek();
    }

    @Override
    public boolean expectSpare() {
        return !channel.isLedHere() && spares.expect();
    }

    @Override
    public void discardSparesUpTo(Timestamp timestamp) {
        spares.discardUpTo(timestamp);
    }

    @Override
    public Timestamp knownSafePoint() {
        return new Timestamp(safePoint.get());
    }

    @Override
    public void learnSafePoint(Timestamp stored) {
        if (stored.value() > safePoint.get()) {
            safePoint.accumulateAndGet(stored.value(), Math::max);
        }
    }

    @Override
    public Marks raiseMarks(Marks marks) {
        TsoReply reply = channel.ask(new TsoRequest.RaiseMarks(marks));
        Check.that(reply instanceof TsoReply.MarksRaised, "raised the marks, told %s", reply);
        return ((TsoReply.MarksRaised) reply).marks();
    }

    private Drawn drawWithSpares(int callers) {
        long askedNanos = env.clock().bootNanos();
        int spareCount = spares.nextCount();
        Drawn drawn = draw(callers, spareCount);
        if (drawn instanceof Drawn.Range(long first)) {
            spares.refill(
                    new Timestamp(first + (long) STEP * (callers - 1)), spareCount, askedNanos);
        }
        return drawn;
    }

    private Drawn draw(int callers, int spareCount) {
        int count = callers + spareCount;
        Consumer<Timestamp> answered = grace.beginRequest();
        long before = last.get();
        TsoReply reply;
        try {
            reply =
                    channel.ask(
                            new TsoRequest.GetTimestamps(count),
                            failedRounds.get(),
                            ROUND_ATTEMPTS_MAX,
                            ROUND_NANOS_MAX);
        } catch (QuorateException error) {
            failedRounds.incrementAndGet();
            return new Drawn.Failed(error);
        }
        if (failedRounds.get() != 0) {
            failedRounds.set(0);
        }
        Check.that(reply instanceof TsoReply.Timestamps, "asked for timestamps, told %s", reply);
        TsoReply.Timestamps range = (TsoReply.Timestamps) reply;
        long first = range.first().value();
        Check.that(range.count() == count, "as many timestamps as asked for");
        Check.that((first & 1) == 0, "the oracle hands out even values, not %s", first);
        Check.that(first > before, "timestamps grow, but %s follows %s", first, before);
        last.accumulateAndGet(first + (long) STEP * (callers - 1), Math::max);
        Timestamp stored = range.safePoint();
        if (stored != null) {
            learnSafePoint(stored);
        }
        answered.accept(range.first());
        return new Drawn.Range(first);
    }

    private sealed interface Drawn {
        record Range(long first) implements Drawn {}

        record Failed(QuorateException error) implements Drawn {}
    }
}
