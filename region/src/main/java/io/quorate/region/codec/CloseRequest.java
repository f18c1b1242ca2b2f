package io.quorate.region.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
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
            new VersionedCodec<>(RegionCodecs.of(CloseRequest::put, CloseRequest::get));

    public static final Codec<Reply> REPLY =
            new VersionedCodec<>(RegionCodecs.of(Reply::put, Reply::get));

    /// A position in a store's log of regions that ceased to be quiet.
    ///
    /// @param incarnation changes when the store restarts
    public record Cursor(long incarnation, long position) {
        public static final Cursor NONE = new Cursor(0, 0);

        private static void put(Cursor cursor, ByteWriter out) {
            out.putLong(cursor.incarnation);
            out.putVarLong(cursor.position);
        }

        private static Cursor get(ByteReader in) {
            return new Cursor(in.getLong(), in.getVarLong());
        }
    }

    /// @param index the read index; 0 where refused
    /// @param isQuiet whether it also holds for later timestamps, until a reply names the region as woken
    public record Answer(long index, boolean isQuiet) {}

    /// @param isContinuous false if the store cannot follow the request's cursor; then all regions count as woken
    /// @param woken the regions that ceased to be quiet since the request's cursor
    /// @param answers one for each region of the request
    public record Reply(
            Cursor cursor, boolean isContinuous, List<RegionId> woken, List<Answer> answers) {
        private static void put(Reply reply, ByteWriter out) {
            Cursor.put(reply.cursor, out);
            out.putBoolean(reply.isContinuous);
            RegionCodecs.putList(reply.woken, out, RegionCodecs::putRegionId);
            RegionCodecs.putList(
                    reply.answers,
                    out,
                    (answer, target) -> {
                        target.putVarLong(answer.index());
                        target.putBoolean(answer.isQuiet());
                    });
        }

        private static Reply get(ByteReader in) {
            return new Reply(
                    Cursor.get(in),
                    in.getBoolean(),
                    RegionCodecs.getList(in, RegionCodecs::getRegionId),
                    RegionCodecs.getList(
                            in, from -> new Answer(from.getVarLong(), from.getBoolean())));
        }
    }

    private static void put(CloseRequest request, ByteWriter out) {
        RegionCodecs.putTime(request.timestamp, out);
        Cursor.put(request.cursor, out);
        RegionCodecs.putList(
                request.regions,
                out,
                (header, target) -> {
                    RegionCodecs.putRegionId(header.region(), target);
                    RegionCodecs.putEpoch(header.epoch(), target);
                });
    }

    private static CloseRequest get(ByteReader in) {
        return new CloseRequest(
                RegionCodecs.getTime(in),
                Cursor.get(in),
                RegionCodecs.getList(
                        in,
                        from ->
                                new RegionHeader(
                                        RegionCodecs.getRegionId(from),
                                        RegionCodecs.getEpoch(from))));
    }
}
