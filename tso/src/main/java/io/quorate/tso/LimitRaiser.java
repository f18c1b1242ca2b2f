package io.quorate.tso;

import io.quorate.common.check.Check;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.meta.MetaCommand;
import io.quorate.tso.meta.MetaResult;
import io.quorate.tso.oracle.LeaderTerm;
import io.quorate.tso.oracle.TimestampAllocator;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicates the oracle's limit ahead of its time, about once a second. While that is slow, the limit lies further ahead and
/// several entries are in flight, so that no timestamp waits for a disk.
final class LimitRaiser {
    private static final Logger log = LoggerFactory.getLogger(LimitRaiser.class);

    private static final long STEP_MILLIS =
            TimestampAllocator.WINDOW_MILLIS - TimestampAllocator.EXTEND_MILLIS;
    private static final long FAST_NANOS = TimestampAllocator.EXTEND_MILLIS * 1_000_000 / 2;

    private final Env env;
    private final OracleReplica replica;

    /// The term of the last entry if that was fast, and otherwise none.
    private volatile long fastTerm = LeaderTerm.NOT_LEADING;

    /// Guards the fields below. Proposals are made under it, so that their results arrive in order.
    private final ReentrantLock lock = new ReentrantLock();

    private Promise<Boolean> nextResult = new Promise<>();
    private int inFlight;
    private long proposedMillis;

    /// Whether the log last said that the oracle's time is not the wall time.
    private boolean isSkewLogged;

    LimitRaiser(Env env, OracleReplica replica) {
        this.env = env;
        this.replica = replica;
    }

    /// How much further ahead the limit has to be. A successor's time jumps to the limit, so slow stores that this group does not
    /// wait for add nothing.
    long slackMillis() {
        return fastTerm == replica.term().term() ? 0 : Slack.oracleWindowMillis(env);
    }

    /// Proposes a limit unless a similar one is in flight. The result says whether the next entry to end has raised the limit.
    Promise<Boolean> raise(long inTerm, long limitMillis) {
        ClockHistory.Sample sample = replica.term().sample();
        if (sample == null) {
            return Promise.completed(false);
        }
        lock.lock();
        try {
            Promise<Boolean> result = nextResult;
            if (inFlight == 0 || limitMillis - proposedMillis >= STEP_MILLIS) {
                propose(inTerm, limitMillis, sample);
            }
            return result;
        } finally {
            lock.unlock();
        }
    }

    private void propose(long inTerm, long limitMillis, ClockHistory.Sample sample) {
        inFlight++;
        proposedMillis = limitMillis;
        logSkew(sample);
        MetaCommand command = new MetaCommand.RaiseLimitAt(limitMillis, sample);
        long beganNanos = env.clock().nanos();
        replica.group()
                .propose(inTerm, Codecs.encode(MetaCommand.CODEC, command))
                .whenDone(result -> ended(inTerm, beganNanos, result));
    }

    private void ended(long inTerm, long beganNanos, ProposeResult result) {
        lock.lock();
        try {
            inFlight--;
            fastTerm =
                    env.clock().nanos() - beganNanos < FAST_NANOS ? inTerm : LeaderTerm.NOT_LEADING;
            nextResult.complete(limitRaised(inTerm, result));
            nextResult = new Promise<>();
        } finally {
            lock.unlock();
        }
    }

    private void logSkew(ClockHistory.Sample sample) {
        if (sample.isSkewed() && !isSkewLogged) {
            log.warn(
                    "the oracle's time is not known to match the wall time, so reads and restores as of"
                            + " these times are refused offset_ms={} clocks_disagree={}",
                    sample.offsetMillis(),
                    sample.isDisputed());
        } else if (!sample.isSkewed() && isSkewLogged) {
            log.warn("the oracle's time matches the wall time again");
        }
        isSkewLogged = sample.isSkewed();
    }

    private boolean limitRaised(long inTerm, ProposeResult result) {
        if (result instanceof ProposeResult.Applied applied) {
            Check.that(
                    applied.result() instanceof MetaResult.LimitRaised,
                    "raising the limit is answered by the limit");
            replica.term()
                    .limitRaised(inTerm, ((MetaResult.LimitRaised) applied.result()).limitMillis());
            return true;
        }
        return false;
    }
}
