package io.quorate.server.monitor;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Network.Service;
import io.quorate.common.metrics.Latency;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The recent load of one node.
///
/// @param seconds newest first
record NodeLoad(long connections, List<Second> seconds) {
    /// The request is the number of seconds wanted (docs/internals/rpc.md).
    static final Service<Integer, NodeLoad> SERVICE =
            new Service<>("load", new Requests(), new Replies());

    private static final int VERSION = 1;

    /// @param statements by bucket of [Latency]
    record Second(long[] statements, long errors) {
        static Second idle() {
            return new Second(new long[Latency.BUCKETS], 0);
        }

        long count() {
            return Arrays.stream(statements).sum();
        }

        Second plus(Second other) {
            return combined(other, 1);
        }

        Second minus(Second other) {
            return combined(other, -1);
        }

        private Second combined(Second other, int sign) {
            long[] sums = new long[Latency.BUCKETS];
            Arrays.setAll(sums, i -> statements[i] + sign * other.statements[i]);
            return new Second(sums, errors + sign * other.errors);
        }
    }

    private static final class Requests implements Codec<Integer> {
        @Override
        public void write(Integer seconds, ByteWriter out) {
            out.putByte(VERSION);
            out.putVarInt(seconds);
        }

        @Override
        public Integer read(ByteReader in) {
            expectVersion(in);
            return in.getVarInt();
        }
    }

    private static final class Replies implements Codec<NodeLoad> {
        @Override
        public void write(NodeLoad load, ByteWriter out) {
            out.putByte(VERSION);
            out.putVarLong(load.connections());
            out.putVarInt(load.seconds().size());
            for (Second second : load.seconds()) {
                Arrays.stream(second.statements()).forEach(out::putVarLong);
                out.putVarLong(second.errors());
            }
        }

        @Override
        public NodeLoad read(ByteReader in) {
            expectVersion(in);
            long connections = in.getVarLong();
            List<Second> seconds = new ArrayList<>();
            for (int left = in.getCount(); left > 0; left--) {
                long[] statements = new long[Latency.BUCKETS];
                Arrays.setAll(statements, _ -> in.getVarLong());
                seconds.add(new Second(statements, in.getVarLong()));
            }
            return new NodeLoad(connections, seconds);
        }
    }

    private static void expectVersion(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a message about load of version " + version);
        }
    }
}
