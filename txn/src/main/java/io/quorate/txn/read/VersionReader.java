package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.Slack;
import io.quorate.common.internal.Backoff;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.lock.LockResolver;
import io.quorate.txn.lock.Resolution;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads committed versions for backups, resolving the locks in its way as a snapshot read does.
public record VersionReader(RegionCalls calls, LockResolver resolver) {
    private static final long BACKOFF_FIRST_NANOS = 2_000_000;
    private static final long BACKOFF_MAX_NANOS = 200_000_000;

    /// See [io.quorate.txn.internal.TransactionManager#export].
    public VersionQuery.Result read(VersionQuery query) {
        Env env = calls.env();
        ByteSlice key = query.range().start();
        Backoff backoff = new Backoff(env, BACKOFF_FIRST_NANOS, BACKOFF_MAX_NANOS);
        List<Timestamp> passedOver = new ArrayList<>();
        long deadline = env.clock().nanos() + Slack.stretch(env, RegionCalls.TIMEOUT_NANOS);
        while (true) {
            List<Timestamp> resolved = List.copyOf(passedOver);
            String why;
            switch (calls.send(
                    key,
                    RegionCalls.TIMEOUT_NANOS,
                    header -> new RegionRequest.Export(header, query, resolved))) {
                case SendResult.Answered(RegionReply.Answer answer) -> {
                    RegionReply.Exported exported =
                            RegionCalls.as(RegionReply.Exported.class, answer);
                    if (!(exported.error() instanceof KeyError.Locked(LockInfo lock))) {
                        Check.that(
                                exported.error() == null,
                                "only a lock stands in the way of a read");
                        return exported.result();
                    }
                    why = resolve(lock, query.until(), passedOver);
                }
                case SendResult.Regroup() -> why = "its range changed";
                case SendResult.Unavailable(String reason) -> why = reason;
                case SendResult.Unknown(String reason) -> why = reason;
            }
            if (why == null) {
                deadline = env.clock().nanos() + Slack.stretch(env, RegionCalls.TIMEOUT_NANOS);
            } else if (env.clock().nanos() - deadline >= 0) {
                throw RegionCalls.unavailable(key, why);
            } else {
                backoff.pause();
            }
        }
    }

    /// Why the lock is still in the way; null if it is not.
    private @Nullable String resolve(LockInfo lock, Timestamp read, List<Timestamp> passedOver) {
        return switch (resolver.resolveForRead(lock, read, false)) {
            case Resolution.Cleared() -> null;
            case Resolution.PassOver() -> {
                passedOver.add(lock.start());
                yield null;
            }
            case Resolution.Held() -> "a transaction is still committing";
            case Resolution.Unreachable(String why) -> why;
            case Resolution.ReadThrough _ ->
                    throw Check.unreachable("this reader reads through no lock");
        };
    }
}
