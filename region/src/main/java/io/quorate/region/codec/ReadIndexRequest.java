package io.quorate.region.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionHeader;
import io.quorate.tso.api.Timestamp;
import java.util.List;

/// Asks leaders to let nothing more commit at or before `read` that is not in their logs yet, and to say up to which
/// entry a replica must have applied to read at that timestamp. Answered by an index for each span, 0 where refused.
public record ReadIndexRequest(Timestamp read, List<Span> spans) {
    public static final Codec<ReadIndexRequest> CODEC =
            new VersionedCodec<>(RegionCodecs.of(ReadIndexRequest::put, ReadIndexRequest::get));

    public static final Codec<List<Long>> REPLY =
            new VersionedCodec<>(
                    RegionCodecs.of(
                            (indexes, out) ->
                                    RegionCodecs.putList(
                                            indexes,
                                            out,
                                            (index, target) -> target.putVarLong(index)),
                            in -> RegionCodecs.getList(in, ByteReader::getVarLong)));

    /// The keys of one region that are to be read.
    public record Span(RegionHeader header, KeyRange range) {}

    private static void put(ReadIndexRequest request, ByteWriter out) {
        RegionCodecs.putTime(request.read, out);
        RegionCodecs.putList(
                request.spans,
                out,
                (span, target) -> {
                    RegionCodecs.putRegionId(span.header().region(), target);
                    RegionCodecs.putEpoch(span.header().epoch(), target);
                    RegionCodecs.putRange(span.range(), target);
                });
    }

    private static ReadIndexRequest get(ByteReader in) {
        return new ReadIndexRequest(
                RegionCodecs.getTime(in),
                RegionCodecs.getList(
                        in,
                        from ->
                                new Span(
                                        new RegionHeader(
                                                RegionCodecs.getRegionId(from),
                                                RegionCodecs.getEpoch(from)),
                                        RegionCodecs.getRange(from))));
    }
}
