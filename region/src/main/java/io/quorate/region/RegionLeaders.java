package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.internal.Backoff;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionStatus;
import io.quorate.region.merge.ReshapeRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Calls to the leaders of regions for splits and merges. Unlike a client's request, each is meant for one epoch.
record RegionLeaders(Env env, RegionClient client) {
    static final long CALL_NANOS = 3_000_000_000L;

    private static final long SPLIT_NANOS = 2_000_000_000L;

    static RegionHeader headerOf(RegionDescriptor region) {
        return new RegionHeader(region.id(), region.epoch());
    }

    /// The region of a key as its replicas say, not as it is cached.
    RegionStatus locate(ByteSlice key) {
        return client.describe(new KeyRange(key, key.successor())).getFirst();
    }

    /// Null without an answer.
    <Q, R> @Nullable R call(@Nullable NodeId node, Service<Q, R> service, Q request) {
        return node != null
                        && env.network().call(node, service, request, CALL_NANOS)
                                instanceof CallResult.Answered<R>(R answer)
                ? answer
                : null;
    }

    boolean ask(@Nullable NodeId node, ReshapeRequest request) {
        return Boolean.TRUE.equals(call(node, ReshapeRequest.SERVICE, request));
    }

    /// Asks the leader of a region that was just split off to [scatter][ReshapeRequest.Scatter] it.
    void scatter(ByteSlice start, int nodes) {
        if (client.regionOf(start).replicas().size() >= nodes) {
            return;
        }
        Backoff backoff = RegionRouter.newBackoff(env, SPLIT_NANOS);
        do {
            RegionStatus status = locate(start);
            if (status.region().range().start().equals(start)
                    && ask(status.leader(), new ReshapeRequest.Scatter(status.region().id()))) {
                return;
            }
        } while (backoff.tryPause());
    }

    /// Splits a region at ascending keys, unless they no longer lie inside one.
    boolean split(List<ByteSlice> at) {
        Backoff backoff = RegionRouter.newBackoff(env, SPLIT_NANOS);
        do {
            RegionStatus status = locate(at.getFirst());
            KeyRange range = status.region().range();
            if (range.start().equals(at.getFirst()) || !range.contains(at.getLast())) {
                return false;
            }
            if (ask(status.leader(), new ReshapeRequest.Split(headerOf(status.region()), at))) {
                return true;
            }
        } while (backoff.tryPause());
        return false;
    }
}
