package io.quorate.region.merge;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.codec.VersionedFields;
import io.quorate.common.env.Network.Service;
import io.quorate.region.api.RegionEpoch;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import java.util.ArrayList;
import java.util.List;

/// What stores ask of each other when they change boundaries by themselves. Answered by whether it was done.
public sealed interface ReshapeRequest {
    Service<ReshapeRequest, Boolean> SERVICE =
            new Service<>(
                    "region-reshape",
                    new VersionedFields<>(
                            "a reshape request", 1, ReshapeRequest::write, ReshapeRequest::read),
                    new VersionedFields<>(
                            "a reshape reply",
                            1,
                            (done, out) -> out.putBoolean(done),
                            ByteReader::getBoolean));

    /// To a leader. Done once the step is committed, whether or not it is void.
    record Log(RegionHeader region, MergeStep step) implements ReshapeRequest {}

    /// To each store: whether it holds both regions at these epochs, and a frozen source durably.
    record Confirm(RegionHeader target, RegionHeader source, boolean isFrozen)
            implements ReshapeRequest {}

    /// To a leader: a split at boundaries that are not manual.
    record Split(RegionHeader region, List<ByteSlice> at) implements ReshapeRequest {}

    private static void write(ReshapeRequest request, ByteWriter out) {
        switch (request) {
            case Log(RegionHeader region, MergeStep step) -> {
                out.putByte(1);
                write(region, out);
                step.write(out);
            }
            case Confirm(RegionHeader target, RegionHeader source, boolean isFrozen) -> {
                out.putByte(2);
                write(target, out);
                write(source, out);
                out.putBoolean(isFrozen);
            }
            case Split(RegionHeader region, List<ByteSlice> at) -> {
                out.putByte(3);
                write(region, out);
                out.putVarInt(at.size());
                at.forEach(out::putBytes);
            }
        }
    }

    private static ReshapeRequest read(ByteReader in) {
        int kind = in.getByte();
        return switch (kind) {
            case 1 -> new Log(readHeader(in), MergeStep.read(in));
            case 2 -> new Confirm(readHeader(in), readHeader(in), in.getBoolean());
            case 3 -> new Split(readHeader(in), readKeys(in));
            default -> throw new CorruptBytes("reshape request of kind " + kind);
        };
    }

    private static void write(RegionHeader header, ByteWriter out) {
        out.putVarLong(header.region().value());
        out.putVarLong(header.epoch().version());
        out.putVarLong(header.epoch().confVersion());
    }

    private static RegionHeader readHeader(ByteReader in) {
        return new RegionHeader(
                new RegionId(in.getVarLong()), new RegionEpoch(in.getVarLong(), in.getVarLong()));
    }

    private static List<ByteSlice> readKeys(ByteReader in) {
        List<ByteSlice> keys = new ArrayList<>();
        for (int left = in.getCount(); left > 0; left--) {
            keys.add(in.getBytes());
        }
        return keys;
    }
}
