package io.quorate.region.api;

import io.quorate.common.codec.Tag;
import io.quorate.common.env.NodeId;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Why a region could not look at a request. All but [Undetermined] mean that nothing happened.
public sealed interface RegionError extends RegionReply {
    @Tag(32)
    record NotLeader(@Nullable NodeId leader) implements RegionError {}

    /// The borders changed; `current` are the regions that now hold the asked one's keys, as far as
    /// this store knows.
    @Tag(33)
    record EpochNotMatch(List<RegionDescriptor> current) implements RegionError {}

    @Tag(34)
    record RegionNotFound(RegionId region) implements RegionError {}

    @Tag(35)
    record KeyNotInRegion(RegionDescriptor region) implements RegionError {}

    /// Too much is in flight, or the leader is not ready yet: try again after a moment.
    @Tag(36)
    record ServerBusy(String why) implements RegionError {}

    /// The leader's disk has no room: it only reads until there is some.
    @Tag(38)
    record DiskFull() implements RegionError {}

    /// A read at a timestamp before `collected`, where versions may be gone.
    @Tag(39)
    record Forgotten(Timestamp collected) implements RegionError {}

    /// A write was proposed, then leadership was lost: it may yet be applied.
    @Tag(37)
    record Undetermined() implements RegionError {}
}
