package io.quorate.txn.load;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Slack;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.region.api.LoadPage;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RegionRequest;
import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import io.quorate.txn.api.PageLoader;
import io.quorate.txn.call.RegionCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Cuts pages at the borders of regions and sends the parts in key order. A part whose fate is unknown is sent again.
public record RegionLoader(Env env, RegionClient regions, TimestampOracle oracle)
        implements PageLoader {
    private static final long BACKOFF_FIRST_NANOS = 2_000_000;
    private static final long BACKOFF_MAX_NANOS = 200_000_000;

    /// A page of this size belongs to a load that is worth more than one timeout.
    private static final long LARGE_BYTES_MIN = 32 << 10;

    private static final int LARGE_TRIES = 12;

    /// Each page has a start of its own, by which a region tells its repetition from a duplicate. The caller's running
    /// transaction is older, and keeps the safe point below it.
    @Override
    public @Nullable KeyValue load(LoadPage page) {
        return load(page, patiently(page, oracle::next));
    }

    @Override
    public @Nullable KeyValue load(LoadPage page, Timestamp start) {
        List<KeyValue> refused = send(page, start, false);
        return refused.isEmpty() ? null : refused.getFirst();
    }

    @Override
    public List<KeyValue> backfill(LoadPage page, Timestamp snapshot) {
        return send(page, snapshot, true);
    }

    @Override
    public long regionBytesMax() {
        return regions.regionBytesMax();
    }

    @Override
    public void splitAhead(ByteSlice key) {
        regions.splitAhead(key);
    }

    private List<KeyValue> send(LoadPage page, Timestamp start, boolean isShared) {
        List<KeyValue> refused = new ArrayList<>();
        LoadPage rest = page;
        while (rest != null && (isShared || refused.isEmpty())) {
            LoadPage unsent = rest;
            rest = rest.after(patiently(page, () -> sendFront(unsent, start, isShared, refused)));
        }
        return refused;
    }

    /// Sends the rows that lie in the first region, and returns them.
    private LoadPage sendFront(
            LoadPage page, Timestamp start, boolean isShared, List<KeyValue> refused) {
        Backoff backoff = new Backoff(env, BACKOFF_FIRST_NANOS, BACKOFF_MAX_NANOS);
        long deadline = env.clock().nanos() + Slack.stretch(env, RegionCalls.TIMEOUT_NANOS);
        ByteSlice first = page.first();
        while (true) {
            LoadPage part = page.before(regions.regionOf(first).range().end());
            String why;
            switch (regions.send(
                    first,
                    RegionCalls.TIMEOUT_NANOS,
                    header -> new RegionRequest.Load(header, part, start, isShared))) {
                case SendResult.Answered(RegionReply.Answer answer) -> {
                    refused.addAll(refusedIn(answer));
                    return part;
                }
                case SendResult.Regroup() -> why = "its range changed";
                case SendResult.Unavailable(String reason) -> why = reason;
                case SendResult.Unknown(String reason) -> why = reason;
            }
            if (env.clock().nanos() - deadline >= 0 || Cancellation.isWanted()) {
                throw RegionCalls.unavailable(first, why);
            }
            backoff.pause();
        }
    }

    /// Repeats a step for a large page after the region or the oracle has timed out.
    private static <T> T patiently(LoadPage page, Supplier<T> step) {
        for (int left = page.bytes().length() < LARGE_BYTES_MIN ? 1 : LARGE_TRIES; ; left--) {
            try {
                return step.get();
            } catch (QuorateException error) {
                if (left == 1 || error.code() != ErrorCode.CANNOT_CONNECT_NOW) {
                    throw error;
                }
                Cancellation.check();
            }
        }
    }

    private static List<KeyValue> refusedIn(RegionReply.Answer answer) {
        if (answer.error() != null) {
            throw new QuorateException(
                            ErrorCode.SERIALIZATION_FAILURE,
                            "could not load rows: garbage collection has passed the transaction")
                    .withHint("Run the transaction again.");
        }
        return RegionCalls.as(RegionReply.Loaded.class, answer).refused();
    }
}
