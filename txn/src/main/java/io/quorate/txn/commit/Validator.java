package io.quorate.txn.commit;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Slack;
import io.quorate.common.internal.Backoff;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionTask;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.RegionCalls;
import io.quorate.txn.internal.AgeLimit;
import io.quorate.txn.lock.LockResolver;
import io.quorate.txn.lock.Resolution;
import io.quorate.txn.reference.ReferenceCopies;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Validates the reads of a SERIALIZABLE transaction at its commit timestamp, in all regions at once.
///
/// Its writes are prewritten by then. A transaction that overwrites one of its reads either has a version or a lock
/// there, which is found, or prewrites after the validation and so gets a later timestamp. Commit timestamps are
/// therefore a serial order.
///
/// A lock in the way is pushed past the commit timestamp, as by any reader. Two validating transactions could push each
/// other for ever, so the younger one waits for the older one instead, briefly, and then gives up.
record Validator(
        RegionCalls calls,
        LockResolver resolver,
        ReferenceCopies copies,
        Timestamp start,
        List<KeyRange> reads,
        Timestamp snapshot) {
    private static final long BACKOFF_FIRST_NANOS = 1_000_000;
    private static final long BACKOFF_MAX_NANOS = 100_000_000;

    /// Why the transaction cannot commit at that timestamp; null if it can.
    @Nullable AbortReason validate(Timestamp commit) {
        List<KeyRange> parts = new ArrayList<>();
        for (KeyRange span : reads) {
            if (!copies.isUnchanged(span, snapshot, commit)) {
                calls.regionsOf(span).forEach(region -> parts.add(region.range().intersect(span)));
            }
        }
        List<Batch> batches = new ArrayList<>();
        for (List<KeyRange> spans : calls.batches(parts, KeyRange::start, Validator::bytesOf)) {
            batches.add(new Batch(spans, commit));
        }
        return calls.callAll("validate", batches).stream()
                .flatMap(Optional::stream)
                .findFirst()
                .orElse(null);
    }

    private static int bytesOf(KeyRange span) {
        return 2 * span.start().length();
    }

    /// Spans that lay in one region when they were grouped.
    private final class Batch implements RegionTask<Optional<AbortReason>> {
        private final Deque<KeyRange> open;
        private final Timestamp commit;
        private final List<Timestamp> passedOver = new ArrayList<>();
        private final Backoff backoff =
                new Backoff(calls.env(), BACKOFF_FIRST_NANOS, BACKOFF_MAX_NANOS);
        private long progressNanos = calls.env().clock().nanos();

        Batch(List<KeyRange> spans, Timestamp commit) {
            this.open = new ArrayDeque<>(spans);
            this.commit = commit;
        }

        @Override
        public ByteSlice key() {
            return open.getFirst().start();
        }

        @Override
        public long bytes() {
            return open.stream().mapToLong(Validator::bytesOf).sum();
        }

        @Override
        public RegionCall call(RegionHeader header) {
            return RegionCall.of(
                    new RegionRequest.Validate(
                            header,
                            List.copyOf(open),
                            start,
                            snapshot,
                            commit,
                            List.copyOf(passedOver)));
        }

        @Override
        public boolean endsWith(RegionReply.Answer answer) {
            return answer instanceof RegionReply.Validated done
                    && done.error() == null
                    && done.resumeAt() == null;
        }

        @Override
        public Optional<AbortReason> run(Supplier<SendResult> first) {
            AbortReason refusal = judge(first.get());
            while (refusal == null && !open.isEmpty()) {
                refusal = judge(calls.call(key(), RegionCalls.TIMEOUT_NANOS, this::call));
            }
            return Optional.ofNullable(refusal);
        }

        private @Nullable AbortReason judge(SendResult sent) {
            return switch (sent) {
                case SendResult.Answered(RegionReply.Answer answer) ->
                        judge(RegionCalls.as(RegionReply.Validated.class, answer));
                case SendResult.Regroup() -> pause("the region was split");
                case SendResult.Unavailable(String why) -> new AbortReason.Unreachable(why);
                case SendResult.Unknown(String why) -> pause(why);
            };
        }

        private @Nullable AbortReason judge(RegionReply.Validated answer) {
            return switch (answer.error()) {
                case null -> {
                    advanceTo(answer.resumeAt());
                    yield null;
                }
                case KeyError.Locked(LockInfo lock) -> resolve(lock);
                case KeyError.WriteConflict(ByteSlice key, _, _) ->
                        new AbortReason.ReadChanged(key);
                case KeyError.TooOld _ -> new AbortReason.RolledBack(AgeLimit.COLLECTED);
                case KeyError other ->
                        throw Check.unreachable("a validation is not answered by " + other);
            };
        }

        private void advanceTo(@Nullable ByteSlice resumeAt) {
            progressNanos = calls.env().clock().nanos();
            if (resumeAt == null) {
                open.clear();
                return;
            }
            while (!open.getFirst().contains(resumeAt)) {
                open.removeFirst();
            }
            open.addFirst(new KeyRange(resumeAt, open.removeFirst().end()));
        }

        private @Nullable AbortReason resolve(LockInfo lock) {
            boolean yields = resolver.isValidating(lock) && lock.start().isBefore(start);
            if (yields && waitedNanos() < LockResolver.VALIDATION_GRACE_NANOS) {
                backoff.pause(LockResolver.VALIDATION_GRACE_NANOS - waitedNanos());
                return null;
            }
            Resolution resolution =
                    yields
                            ? resolver.resolveForWrite(lock, List.of(lock.key()))
                            : resolver.resolveForRead(lock, commit, false);
            return switch (resolution) {
                case Resolution.Cleared() -> null;
                case Resolution.PassOver() -> {
                    passedOver.add(lock.start());
                    yield null;
                }
                case Resolution.ReadThrough _ -> new AbortReason.ReadChanged(lock.key());
                case Resolution.Held() ->
                        yields
                                ? new AbortReason.ReadChanged(lock.key())
                                : pause("another transaction is still committing");
                case Resolution.Unreachable(String why) -> pause(why);
            };
        }

        /// Null where there is time for another try.
        private @Nullable AbortReason pause(String why) {
            if (waitedNanos() >= Slack.stretch(calls.env(), RegionCalls.TIMEOUT_NANOS)) {
                return new AbortReason.Unreachable(why);
            }
            backoff.pause();
            return null;
        }

        private long waitedNanos() {
            return calls.env().clock().nanos() - progressNanos;
        }
    }
}
