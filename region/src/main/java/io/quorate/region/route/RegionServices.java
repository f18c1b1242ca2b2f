package io.quorate.region.route;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network.Service;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionStatus;
import io.quorate.region.codec.CloseRequest;
import io.quorate.region.codec.ReadIndexRequest;
import io.quorate.region.codec.RegionCodecs;
import io.quorate.region.internal.RegionCallCodec;
import java.util.List;

/// The calls that stores answer each other.
public final class RegionServices {
    /// A request to a region.
    public static final Service<RegionCall, RegionReply> REGION =
            new Service<>(
                    "region", RegionCallCodec.around(RegionCodecs.REQUEST), RegionCodecs.REPLY);

    /// Requests to several regions of the asked store, and their replies in the same order.
    public static final Service<List<RegionCall>, List<RegionReply>> BATCH =
            new Service<>("region-batch", framed(REGION.requests()), framed(REGION.replies()));

    /// How long a store works on a [#BATCH]. It is less than the caller waits, so a region that is stuck does not cost the
    /// replies of the others.
    public static final long BATCH_NANOS = 1_500_000_000L;

    /// Which regions meet a range, as far as the asked store knows.
    public static final Service<KeyRange, List<RegionLocation>> LOCATE =
            new Service<>("region-locate", RegionCodecs.LOCATE_REQUEST, RegionCodecs.LOCATE_REPLY);

    /// The first regions that meet a range, as far as the [RegionDirectory] knows.
    public static final Service<KeyRange, List<RegionLocation>> LOOKUP =
            new Service<>("region-lookup", RegionCodecs.LOCATE_REQUEST, RegionCodecs.LOCATE_REPLY);

    /// Regions that the caller leads. Answered by a number that changes when the directory restarts.
    public static final Service<List<RegionLocation>, Long> REPORT =
            new Service<>("region-report", RegionCodecs.LOCATE_REPLY, RegionCodecs.NUMBER);

    /// The asked store's replica of the first key of a range, with the size of its part of the range; empty if it has none.
    public static final Service<KeyRange, List<RegionStatus>> STATUS =
            new Service<>("region-status", RegionCodecs.LOCATE_REQUEST, RegionCodecs.STATUS_REPLY);

    /// For reads on followers.
    public static final Service<ReadIndexRequest, Long> READ_INDEX =
            new Service<>("region-read-index", ReadIndexRequest.CODEC, RegionCodecs.NUMBER);

    /// For stale reads.
    public static final Service<CloseRequest, CloseRequest.Reply> CLOSE =
            new Service<>("region-close", CloseRequest.CODEC, CloseRequest.REPLY);

    private RegionServices() {}

    /// A list of messages, each with its length, so that they can gain components at their ends.
    private static <T> Codec<List<T>> framed(Codec<T> message) {
        return Codecs.list(
                Codecs.<T>of(
                        (value, out) -> out.putBytes(Codecs.encode(message, value)),
                        in -> Codecs.decode(message, in.getBytes())));
    }
}
