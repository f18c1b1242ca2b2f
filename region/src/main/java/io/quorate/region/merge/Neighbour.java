package io.quorate.region.merge;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.VersionedFields;
import io.quorate.common.env.Network.Service;
import io.quorate.region.api.RegionDescriptor;
import io.quorate.region.codec.RegionCodecs;
import java.util.Optional;

/// What a region's leader tells its left neighbour, which decides whether the two merge.
///
/// @param isManual see [MergeState#isManual]
/// @param idleNanos since the region was last split or busy
public record Neighbour(RegionDescriptor region, boolean isManual, long bytes, long idleNanos) {
    private static final Codec<Optional<Neighbour>> CODEC =
            new VersionedFields<>(
                    "a neighbour",
                    1,
                    (answer, out) -> {
                        out.putBoolean(answer.isPresent());
                        answer.ifPresent(neighbour -> {
                            RegionCodecs.DESCRIPTOR.write(neighbour.region, out);
                            out.putBoolean(neighbour.isManual);
                            out.putVarLong(neighbour.bytes);
                            out.putVarLong(neighbour.idleNanos);
                        });
                    },
                    in ->
                            in.getBoolean()
                                    ? Optional.of(
                                            new Neighbour(
                                                    RegionCodecs.DESCRIPTOR.read(in),
                                                    in.getBoolean(),
                                                    in.getVarLong(),
                                                    in.getVarLong()))
                                    : Optional.empty());

    /// Asked with a region's id. Empty unless the store has led it for some rounds and it is in no merge.
    public static final Service<Long, Optional<Neighbour>> SERVICE =
            new Service<>("region-neighbour", RegionCodecs.NUMBER, CODEC);
}
