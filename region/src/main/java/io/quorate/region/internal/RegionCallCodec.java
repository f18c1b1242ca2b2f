package io.quorate.region.internal;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionRequest.Get;
import io.quorate.region.api.RegionRequest.Prewrite;
import io.quorate.tso.api.Timestamp;

/// Encodes a [RegionCall] for the network: `readsNewest` is bit 62 of the read
/// timestamp, and `drawsTimestamp` is bit 62 of `forUpdate`.
public final class RegionCallCodec {

    private static final long FLAG = 1L << 62;

    private RegionCallCodec() {}

    public static Codec<RegionCall> around(Codec<RegionRequest> requests) {
        return Codecs.mapped(
                Codecs.record(RegionCall.class)
                        .with("request", requests)
                        .without("readsNewest", false)
                        .without("drawsTimestamp", false),
                RegionCallCodec::pack,
                RegionCallCodec::unpack);
    }

    private static RegionCall pack(RegionCall call) {
        if (call.readsNewest() && call.request() instanceof Get get) {
            return call.with(withRead(get, set(get.read())), false, false);
        }
        if (call.drawsTimestamp() && call.request() instanceof Prewrite write) {
            return call.with(RegionCall.withForUpdate(write, set(write.forUpdate())), false, false);
        }
        return call;
    }

    private static RegionCall unpack(RegionCall call) {
        if (call.request() instanceof Get get && isSet(get.read())) {
            return call.with(withRead(get, clear(get.read())), true, false);
        }
        if (call.request() instanceof Prewrite write && isSet(write.forUpdate())) {
            return call.with(
                    RegionCall.withForUpdate(write, clear(write.forUpdate())), false, true);
        }
        return call;
    }

    private static Get withRead(Get get, Timestamp read) {
        return new Get(
                get.header(), get.keys(), get.bytesMax(), read, get.resolved(), get.committed());
    }

    private static boolean isSet(Timestamp timestamp) {
        return (timestamp.value() & FLAG) != 0 && !timestamp.equals(Timestamp.MAX);
    }

    private static Timestamp set(Timestamp timestamp) {
        return new Timestamp(timestamp.value() | FLAG);
    }

    private static Timestamp clear(Timestamp timestamp) {
        return new Timestamp(timestamp.value() & ~FLAG);
    }
}
