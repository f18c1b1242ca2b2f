package io.quorate.tso;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.tso.batch.SharedRounds;
import io.quorate.tso.internal.OracleContact;
import io.quorate.tso.rpc.TsoReply;
import io.quorate.tso.rpc.TsoRequest;
import java.util.concurrent.atomic.AtomicLong;

/// The oracle as the threads of one node see it: one request is in flight, and it fetches timestamps
/// for everybody who came before it left. Where the oracle is on this node, each draws his own: waiting
/// for each other would cost more.
final class OracleClient implements TimestampOracle, OracleContact {
    private static final int CALLERS_MAX = 10_000;
    private static final int STEP = 2;

    private final OracleChannel channel;
    private final SharedRounds<Drawn> rounds;

    /// The greatest value this node was given.
    private final AtomicLong last = new AtomicLong();

    OracleClient(Env env, OracleChannel channel) {
        this.rounds = new SharedRounds<>(env, CALLERS_MAX, this::draw);
        this.channel = channel;
    }

    @Override
    public Timestamp next() {
        SharedRounds.Share<Drawn> share =
                channel.isLedHere() ? new SharedRounds.Share<>(draw(1), 0) : rounds.join();
        if (share == null) {
            throw Cancellation.error();
        }
        return switch (share.result()) {
            case Drawn.Range(long first) -> new Timestamp(first + (long) STEP * share.position());
            case Drawn.Failed(QuorateException error) ->
                    throw new QuorateException(error.code(), error.message(), error);
        };
    }

    @Override
    public Timestamp lastSeen() {
        return new Timestamp(last.get());
    }

    @Override
    public boolean answeredLately() {
        return channel.answeredLately();
    }

    private Drawn draw(int count) {
        long before = last.get();
        TsoReply reply;
        try {
            reply = channel.ask(new TsoRequest.GetTimestamps(count));
        } catch (QuorateException error) {
            return new Drawn.Failed(error);
        }
        Check.that(reply instanceof TsoReply.Timestamps, "asked for timestamps, told %s", reply);
        TsoReply.Timestamps range = (TsoReply.Timestamps) reply;
        long first = range.first().value();
        Check.that(range.count() == count, "as many timestamps as asked for");
        Check.that((first & 1) == 0, "the oracle hands out even values, not %s", first);
        Check.that(first > before, "timestamps grow, but %s follows %s", first, before);
        last.accumulateAndGet(first + (long) STEP * (count - 1), Math::max);
        return new Drawn.Range(first);
    }

    private sealed interface Drawn {
        record Range(long first) implements Drawn {}

        record Failed(QuorateException error) implements Drawn {}
    }
}
