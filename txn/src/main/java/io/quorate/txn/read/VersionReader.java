package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Slack;
import io.quorate.common.internal.Backoff;
import io.quorate.common.version.ClusterFeature;
import io.quorate.region.api.ExportedPages;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.lock.LockResolver;
import io.quorate.txn.lock.Resolution;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads committed versions for backups, resolving the locks in its way as a snapshot read does.
public record VersionReader(RegionCalls calls, LockResolver resolver) {
    private static final long BACKOFF_FIRST_NANOS = 2_000_000;
    private static final long BACKOFF_MAX_NANOS = 200_000_000;

    /// See [io.quorate.txn.internal.TransactionManager#export].
    public VersionQuery.Result read(VersionQuery query) {
        RegionReply.Answer answer =
                ask(
                        query,
                        false,
                        (header, passed) -> new RegionRequest.Export(header, query, passed));
        return RegionCalls.as(RegionReply.Exported.class, answer).result();
    }

    /// See [io.quorate.txn.internal.TransactionManager#exportPages].
    public ExportedPages readPages(VersionQuery query, int roomBytes) {
        Env env = calls.env();
        if (!ClusterFeature.BACKUP_PAGES.isActive(env)) {
            return Cancellation.callAsMaintenance(env, () -> ExportedPages.of(read(query)));
        }
        BiFunction<RegionHeader, List<Timestamp>, RegionRequest> request =
                (header, passed) -> new RegionRequest.ExportPages(header, query, passed, roomBytes);
        RegionReply.Answer answer = Priority.BULK.call(() -> ask(query, true, request));
        return RegionCalls.as(RegionReply.Pages.class, answer).pages();
    }

    /// Returns an answer without an error.
    ///
    /// @param allowsFollower whether a follower is asked first
    /// @param request is given the transactions whose locks it may pass over
    private RegionReply.Answer ask(
            VersionQuery query,
            boolean allowsFollower,
            BiFunction<RegionHeader, List<Timestamp>, RegionRequest> request) {
        Env env = calls.env();
        ByteSlice key = query.range().start();
        Backoff backoff = new Backoff(env, BACKOFF_FIRST_NANOS, BACKOFF_MAX_NANOS);
        List<Timestamp> passedOver = new ArrayList<>();
        boolean isSpread = allowsFollower;
        LockInfo lastMet = null;
        long deadline = env.clock().nanos() + Slack.stretch(env, RegionCalls.TIMEOUT_NANOS);
        while (true) {
            List<Timestamp> resolved = List.copyOf(passedOver);
            Function<RegionHeader, RegionRequest> next = header -> request.apply(header, resolved);
            String why;
            switch (isSpread
                    ? calls.readSpread(key, next)
                    : calls.send(key, RegionCalls.TIMEOUT_NANOS, next)) {
                case SendResult.Answered(RegionReply.Answer answer) -> {
                    if (!(answer.error() instanceof KeyError.Locked(LockInfo lock))) {
                        Check.that(
                                answer.error() == null, "only a lock stands in the way of a read");
                        return answer;
                    }
                    // A follower that lags may report a resolved lock for as long as it does.
                    isSpread &= !lock.equals(lastMet);
                    lastMet = lock;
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
