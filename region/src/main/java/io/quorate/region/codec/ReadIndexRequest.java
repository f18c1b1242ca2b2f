package io.quorate.region.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionHeader;
import io.quorate.tso.api.Timestamp;

/// Asks a leader to let nothing more commit at or before `read` that is not in its log yet, and to say up to which
/// entry a replica must have applied to read the range at that timestamp. Answered by that index, or 0 if refused.
public record ReadIndexRequest(Timestamp read, RegionHeader header, KeyRange range) {
    public static final Codec<ReadIndexRequest> CODEC =
            new VersionedCodec<>(RegionCodecs.of(ReadIndexRequest::put, ReadIndexRequest::get));

    private static void put(ReadIndexRequest request, ByteWriter out) {
        RegionCodecs.putTime(request.read, out);
        RegionCodecs.putRegionId(request.header.region(), out);
        RegionCodecs.putEpoch(request.header.epoch(), out);
        RegionCodecs.putRange(request.range, out);
    }

    private static ReadIndexRequest get(ByteReader in) {
        return new ReadIndexRequest(
                RegionCodecs.getTime(in),
                new RegionHeader(RegionCodecs.getRegionId(in), RegionCodecs.getEpoch(in)),
                RegionCodecs.getRange(in));
    }
}
