package io.quorate.region.codec;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionHeader;
import io.quorate.tso.api.Timestamp;

/// Asks a leader to let nothing more commit at or before `read` that is not in its log yet, and to say up to which
/// entry a replica must have applied to read the range at that timestamp. Answered by that index, or 0 if refused.
public record ReadIndexRequest(Timestamp read, RegionHeader header, KeyRange range) {
    public static final Codec<ReadIndexRequest> CODEC =
            new VersionedCodec<>(Codecs.of(ReadIndexRequest.class));
}
