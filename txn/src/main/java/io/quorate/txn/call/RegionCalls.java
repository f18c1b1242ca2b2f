package io.quorate.txn.call;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.Answer;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionTask;
import io.quorate.region.api.StaleSnapshot;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests to regions as a coordinator makes them.
public final class RegionCalls {
    /// How long one request may take before its region counts as unreachable. A leader election takes
    /// a second or two.
    public static final long TIMEOUT_NANOS = 10_000_000_000L;

    private static final long BACKOFF_FIRST_NANOS = 2_000_000;
    private static final long BACKOFF_MAX_NANOS = 200_000_000;

    private static final Logger log = LoggerFactory.getLogger(RegionCalls.class);

    private final Env env;
    private final RegionClient client;

    public RegionCalls(Env env, RegionClient client) {
        this.env = env;
        this.client = client;
    }

    public Env env() {
        return env;
    }

    /// Sends one request to the region that holds `key`.
    public SendResult send(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionRequest> request) {
        return call(key, timeoutNanos, header -> RegionCall.of(request.apply(header)));
    }

    public SendResult call(
            ByteSlice key, long timeoutNanos, Function<RegionHeader, RegionCall> call) {
        Check.that(timeoutNanos > 0, "a request gets some time");
        return client.call(key, timeoutNanos, call);
    }

    /// Runs tasks on several regions at once, with one first call to each node. See [RegionClient#callAll].
    public <T> List<T> callAll(String name, List<? extends RegionTask<T>> tasks) {
        long bytesMax = 0;
        if (tasks.size() > 1) {
            for (RegionTask<T> task : tasks) {
                bytesMax = Math.max(bytesMax, task.bytes());
            }
        }
        return client.callAll(env, name, Fanout.widthFor(bytesMax), TIMEOUT_NANOS, tasks);
    }

    /// See [RegionClient#sendCommitNotices].
    public boolean sendCommitNotices(Timestamp start, Timestamp commit, List<ByteSlice> keys) {
        return client.sendCommitNotices(start, commit, keys);
    }

    /// See [RegionClient#isLedHere].
    public boolean isLedHere(ByteSlice key) {
        return client.isLedHere(key);
    }

    /// See [RegionClient#readsSlowly].
    public boolean readsSlowly() {
        return client.readsSlowly();
    }

    /// The first key whose region a node leads, according to the route cache; null if there is none.
    public @Nullable ByteSlice firstLedBy(NodeId node, List<ByteSlice> keys) {
        RegionLocation route = null;
        for (ByteSlice key : keys) {
            if (route == null || !route.region().range().contains(key)) {
                route = client.knownRoute(key);
            }
            if (route != null && node.equals(route.leader())) {
                return key;
            }
        }
        return null;
    }

    /// Whether one node leads the regions of all these keys, according to the route cache.
    public boolean haveOneLeader(List<ByteSlice> keys) {
        RegionLocation route = null;
        for (ByteSlice key : keys) {
            if (route == null || !route.region().range().contains(key)) {
                RegionLocation next = client.knownRoute(key);
                NodeId leader = next == null ? null : next.leader();
                if (leader == null || (route != null && !leader.equals(route.leader()))) {
                    return false;
                }
                route = next;
            }
        }
        return true;
    }

    /// See [RegionClient#readNearby].
    public SendResult readNearby(ByteSlice key, Function<RegionHeader, RegionRequest> request) {
        return client.readNearby(key, TIMEOUT_NANOS, request);
    }

    /// See [RegionClient#readSpread].
    public SendResult readSpread(ByteSlice key, Function<RegionHeader, RegionRequest> request) {
        return client.readSpread(key, TIMEOUT_NANOS, request);
    }

    /// See [RegionClient#staleSnapshot].
    public @Nullable StaleSnapshot staleSnapshot() {
        return client.staleSnapshot();
    }

    /// See [RegionClient#prepareCommit].
    public void prepareCommit(List<Mutation> mutations, long bytes) {
        client.prepareCommit(mutations, bytes);
    }

    /// An answer as the type that its request promises.
    public static <A extends Answer> A as(Class<A> type, Answer answer) {
        Check.that(type.isInstance(answer), "a region answered another question: %s", answer);
        return type.cast(answer);
    }

    /// Items by the region of their keys, and cut into parts of bearable size: views of the list, which must
    /// not change any more. Items come in the order of their keys.
    public <T> List<List<T>> batches(List<T> items, Function<T, ByteSlice> key, Sizer<T> size) {
        return batches(items, key, size, BatchLimit.USUAL);
    }

    public <T> List<List<T>> batches(
            List<T> items, Function<T, ByteSlice> key, Sizer<T> size, BatchLimit limit) {
        List<List<T>> batches = new ArrayList<>();
        KeyRange region = null;
        ByteSlice last = ByteSlice.EMPTY;
        int begin = 0;
        long bytes = 0;
        for (int at = 0; at < items.size(); at++) {
            T item = items.get(at);
            ByteSlice next = key.apply(item);
            Check.that(
                    at == 0 || next.compareTo(last) >= 0, "items come in the order of their keys");
            boolean isElsewhere = region == null || !region.contains(next);
            int itemBytes = size.bytes(item);
            // An oversized item travels alone, so that its request fits a log entry.
            boolean isFull =
                    Math.max(bytes, itemBytes) > limit.bytes() || at - begin >= limit.keys();
            if (isElsewhere || isFull) {
                if (at > begin) {
                    batches.add(items.subList(begin, at));
                }
                begin = at;
                bytes = 0;
            }
            if (isElsewhere) {
                region = client.regionOf(next).range();
            }
            bytes += itemBytes;
            last = next;
            Cancellation.step();
        }
        if (begin < items.size()) {
            batches.add(items.subList(begin, items.size()));
        }
        return batches;
    }

    public List<List<ByteSlice>> batches(List<ByteSlice> keys) {
        return batches(keys, key -> key, ByteSlice::length);
    }

    /// Whether two keys lie in the same region, as far as known now.
    public boolean inOneRegion(ByteSlice one, ByteSlice other) {
        return client.regionOf(one).range().contains(other);
    }

    /// The regions that cover a range, in key order, as far as known now; one at least.
    public List<RegionDescriptor> regionsOf(KeyRange range) {
        List<RegionDescriptor> regions = client.regionsOf(range);
        if (regions.isEmpty()) {
            throw unavailable(range.start(), "no region is known");
        }
        return regions;
    }

    /// The first region (backwards: the last) of a range, as far as known.
    public RegionDescriptor firstRegion(KeyRange range, boolean reverse) {
        Check.that(!range.isEmpty(), "a range that is read has keys");
        return reverse ? client.lastRegionOf(range) : client.regionOf(range.start());
    }

    /// Sends idempotent requests for all keys, region by region, until each is
    /// answered or its time is up. Answered by the first refusal, if there was one.
    public Delivery deliver(
            List<ByteSlice> keys,
            long timeoutNanos,
            BiFunction<RegionHeader, List<ByteSlice>, RegionRequest> request) {
        return deliver(keys, BatchLimit.USUAL, timeoutNanos, request);
    }

    public Delivery deliver(
            List<ByteSlice> keys,
            BatchLimit limit,
            long timeoutNanos,
            BiFunction<RegionHeader, List<ByteSlice>, RegionRequest> request) {
        long deadline = env.clock().nanos() + Slack.stretch(env, timeoutNanos);
        Backoff backoff = new Backoff(env, BACKOFF_FIRST_NANOS, BACKOFF_MAX_NANOS);
        Deque<List<ByteSlice>> open =
                new ArrayDeque<>(batches(keys, key -> key, ByteSlice::length, limit));
        Delivery first = new Delivery.Done();
        while (!open.isEmpty()) {
            List<ByteSlice> batch = open.removeFirst();
            long left = deadline - env.clock().nanos();
            if (left <= 0) {
                return new Delivery.Unanswered("time is up");
            }
            SendResult sent = send(batch.getFirst(), left, header -> request.apply(header, batch));
            switch (sent) {
                case SendResult.Answered(Answer answer) -> {
                    KeyError error = as(RegionReply.Done.class, answer).error();
                    if (error != null && first instanceof Delivery.Done) {
                        first = new Delivery.Refused(error);
                    }
                }
                case SendResult.Regroup() -> {
                    backoff.pause(left);
                    batches(batch, key -> key, ByteSlice::length, limit)
                            .reversed()
                            .forEach(open::addFirst);
                }
                case SendResult.Unavailable(_) -> {
                    backoff.pause(left);
                    open.addFirst(batch);
                }
                case SendResult.Unknown(_) -> {
                    backoff.pause(left);
                    open.addFirst(batch);
                }
            }
        }
        return first;
    }

    /// As [#deliver], but to all regions at once, and with one call to each node.
    public Delivery deliverAtOnce(
            String name,
            List<ByteSlice> keys,
            long timeoutNanos,
            BiFunction<RegionHeader, List<ByteSlice>, RegionRequest> request) {
        List<Parcel> parcels = new ArrayList<>();
        batches(keys).forEach(batch -> parcels.add(new Parcel(batch, timeoutNanos, request)));
        return callAll(name, parcels).stream()
                .filter(each -> !(each instanceof Delivery.Done))
                .findFirst()
                .orElse(new Delivery.Done());
    }

    /// The keys of one region in [#deliverAtOnce].
    private final class Parcel implements RegionTask<Delivery> {
        /// A commit's log entry has the values too, if they are short.
        private static final int BYTES_PER_KEY = 64;

        private final List<ByteSlice> keys;
        private final long deadlineNanos;
        private final BiFunction<RegionHeader, List<ByteSlice>, RegionRequest> request;

        Parcel(
                List<ByteSlice> keys,
                long timeoutNanos,
                BiFunction<RegionHeader, List<ByteSlice>, RegionRequest> request) {
            this.keys = keys;
            this.deadlineNanos = env.clock().nanos() + Slack.stretch(env, timeoutNanos);
            this.request = request;
        }

        @Override
        public ByteSlice key() {
            return keys.getFirst();
        }

        @Override
        public long bytes() {
            long bytes = 0;
            for (ByteSlice key : keys) {
                bytes += key.length() + BYTES_PER_KEY;
            }
            return bytes;
        }

        @Override
        public RegionCall call(RegionHeader header) {
            return RegionCall.of(request.apply(header, keys));
        }

        @Override
        public Delivery run(Supplier<SendResult> first) {
            if (first.get() instanceof SendResult.Answered(Answer answer)) {
                KeyError error = as(RegionReply.Done.class, answer).error();
                return error == null ? new Delivery.Done() : new Delivery.Refused(error);
            }
            return deliver(keys, deadlineNanos - env.clock().nanos(), request);
        }
    }

    /// The error for a region that does not answer, or was not waited for. The key goes to the log only: the client may
    /// lack the right to read it.
    public static QuorateException unavailable(@Nullable ByteSlice key, String why) {
        if (Cancellation.isWanted()) {
            return Cancellation.error();
        }
        log.info("region does not answer key={} why=\"{}\"", key, why);
        return new QuorateException(ErrorCode.CANNOT_CONNECT_NOW, "a region does not answer")
                .withDetail("Last try: " + why + ".");
    }

    /// How many bytes an item adds to a request.
    public interface Sizer<T> {
        int bytes(T item);
    }

    /// The outcome of [#deliver].
    public sealed interface Delivery {
        record Done() implements Delivery {}

        record Refused(KeyError error) implements Delivery {}

        /// Some requests may have run, or may yet run.
        record Unanswered(String why) implements Delivery {}
    }
}
