package io.quorate.server.monitor;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.OwnCodec;
import io.quorate.common.env.Network.Service;
import io.quorate.common.metrics.Latency;
import java.util.Arrays;
import java.util.List;

/// The recent load of one node.
///
/// @param seconds newest first
record NodeLoad(long connections, List<Second> seconds) {
    /// The request is the number of seconds wanted (docs/internals/rpc.md).
    static final Service<Integer, NodeLoad> SERVICE =
            new Service<>(
                    "load",
                    Codecs.versioned(1, Integer.class),
                    Codecs.versioned(1, NodeLoad.class));

    /// @param statements by bucket of [Latency]
    @OwnCodec
    record Second(long[] statements, long errors) {
        static final Codec<Second> CODEC =
                Codecs.record(Second.class)
                        .with(
                                "statements",
                                Codecs.of(NodeLoad::writeBuckets, NodeLoad::readBuckets));

        static Second idle() {
            return new Second(new long[Latency.BUCKETS], 0);
        }

        long count() {
            return Arrays.stream(statements).sum();
        }

        Second plus(Second other) {
            long[] sums = new long[Latency.BUCKETS];
            Arrays.setAll(sums, i -> statements[i] + other.statements[i]);
            return new Second(sums, errors + other.errors);
        }
    }

    private static void writeBuckets(long[] buckets, ByteWriter out) {
        Arrays.stream(buckets).forEach(out::putVarLong);
    }

    private static long[] readBuckets(ByteReader in) {
        long[] buckets = new long[Latency.BUCKETS];
        Arrays.setAll(buckets, _ -> in.getVarLong());
        return buckets;
    }
}
