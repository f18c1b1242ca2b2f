package io.quorate.region.merge;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network.Service;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.codec.RegionCodecs;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What a region's leader tells its left neighbour, which decides whether the two merge.
///
/// @param isManual see [MergeState#isManual]
/// @param idleNanos since the region was last split or busy
public record Neighbour(RegionDescriptor region, boolean isManual, long bytes, long idleNanos) {
    record Reply(@Nullable Neighbour neighbour) {}

    private static final Codec<Optional<Neighbour>> CODEC =
            Codecs.mapped(
                    Codecs.versioned(1, Reply.class),
                    answer -> new Reply(answer.orElse(null)),
                    reply -> Optional.ofNullable(reply.neighbour()));

    /// Asked with a region's id. Empty unless the store has led it for some rounds and it is in no merge.
    public static final Service<Long, Optional<Neighbour>> SERVICE =
            new Service<>("region-neighbour", RegionCodecs.NUMBER, CODEC);
}
