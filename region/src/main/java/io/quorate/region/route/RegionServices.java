package io.quorate.region.route;

import io.quorate.common.env.Network.Service;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionStatus;
import io.quorate.region.codec.CloseRequest;
import io.quorate.region.codec.ReadIndexRequest;
import io.quorate.region.codec.RegionCodecs;
import io.quorate.region.internal.RegionCall;
import io.quorate.region.internal.RegionCallCodec;
import java.util.List;

/// The calls that stores answer each other.
public final class RegionServices {
    /// A request to a region.
    public static final Service<RegionCall, RegionReply> REGION =
            new Service<>(
                    "region", RegionCallCodec.around(RegionCodecs.REQUEST), RegionCodecs.REPLY);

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
}
