package io.quorate.region.codec;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Fixed;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.tso.api.Timestamp;
import java.util.List;

/// Asks a store to close a timestamp: for the named regions, as a [ReadIndexRequest] for all their keys does, and for
/// every region that it has called quiet before.
///
/// @param cursor from the store's last reply
public record CloseRequest(Timestamp timestamp, Cursor cursor, List<RegionHeader> regions) {
    public static final Codec<CloseRequest> CODEC =
            new VersionedCodec<>(Codecs.of(CloseRequest.class));

    public static final Codec<Reply> REPLY = new VersionedCodec<>(Codecs.of(Reply.class));

    /// A position in a store's log of regions that ceased to be quiet.
    ///
    /// @param incarnation changes when the store restarts
    public record Cursor(@Fixed long incarnation, long position) {
        public static final Cursor NONE = new Cursor(0, 0);
    }

    /// @param index the read index; 0 where refused
    /// @param isQuiet whether it also holds for later timestamps, until a reply names the region as woken
    public record Answer(long index, boolean isQuiet) {}

    /// @param isContinuous false if the store cannot follow the request's cursor; then all regions count as woken
    /// @param woken the regions that ceased to be quiet since the request's cursor
    /// @param answers one for each region of the request
    public record Reply(
            Cursor cursor, boolean isContinuous, List<RegionId> woken, List<Answer> answers) {}
}
