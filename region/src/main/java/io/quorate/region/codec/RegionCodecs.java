package io.quorate.region.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionStatus;
import java.util.List;

/// The codecs of this module's services.
public final class RegionCodecs {
    public static final Codec<RegionRequest> REQUEST = new VersionedCodec<>(new RequestCodec());
    public static final Codec<RegionReply> REPLY =
            new VersionedCodec<>(Codecs.of(RegionReply.class));

    /// A question for the regions in a range, and its answer.
    public static final Codec<KeyRange> LOCATE_REQUEST =
            new VersionedCodec<>(Codecs.of(KeyRange.class));

    public static final Codec<List<RegionLocation>> LOCATE_REPLY =
            new VersionedCodec<>(Codecs.list(RegionLocation.class));
    public static final Codec<List<RegionStatus>> STATUS_REPLY =
            new VersionedCodec<>(Codecs.list(RegionStatus.class));
    public static final Codec<Long> NUMBER =
            new VersionedCodec<>(
                    Codecs.of((value, out) -> out.putLong(value), ByteReader::getLong));

    /// Without a version: part of versioned records.
    public static final Codec<RegionDescriptor> DESCRIPTOR = Codecs.of(RegionDescriptor.class);

    private RegionCodecs() {}
}
