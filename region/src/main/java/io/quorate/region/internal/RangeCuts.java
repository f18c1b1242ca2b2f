package io.quorate.region.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Slack;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.format.VersionKey;
import java.util.List;

/// Asks a store for keys that cut a range into parts, which a backup reads in parallel.
public final class RangeCuts {
    public static final Service<KeyRange, List<ByteSlice>> SERVICE =
            new Service<>(
                    "range-cuts",
                    Codecs.versioned(1, KeyRange.class),
                    Codecs.list(ByteSlice.class));

    /// The least size of a part on disk.
    private static final long PART_BYTES = 48 << 20;

    private static final long CALL_NANOS = 1_000_000_000L;

    private RangeCuts() {}

    /// Returns ascending keys. There are none if the store does not answer, which only costs speed.
    public static List<ByteSlice> of(Env env, NodeId store, KeyRange range) {
        long timeoutNanos = Slack.shortenIfSilent(env, store, CALL_NANOS);
        return env.network().call(store, SERVICE, range, timeoutNanos)
                        instanceof CallResult.Answered<List<ByteSlice>>(List<ByteSlice> keys)
                ? keys
                : List.of();
    }

    /// Answers a call from the engine of the regions.
    public static List<ByteSlice> in(StorageEngine engine, KeyRange range) {
        KeyRange versionKeys = FamilyRanges.of(Family.WRITE, range);
        return engine
                .cutKeys(Family.WRITE, versionKeys.start(), versionKeys.end(), PART_BYTES)
                .stream()
                .map(prefix -> SizeLimits.boundaryOf(VersionKey.userKeyOf(prefix)))
                .toList();
    }
}
