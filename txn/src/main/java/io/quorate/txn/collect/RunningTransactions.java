package io.quorate.txn.collect;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.tso.api.Timestamp;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The transactions that run on a node, and, by asking, on the others.
public final class RunningTransactions {
    private static final long CALL_NANOS = 1_000_000_000L;
    private static final int VERSION = 1;

    /// What a node is asked: nothing.
    private record Question() {}

    private final Env env;
    private final Service<Question, Timestamp> service =
            new Service<>("oldest-transaction", new Questions(), new Answers());

    /// How many started at each timestamp: stale readers share theirs.
    private final Map<Timestamp, Integer> starts = new ConcurrentHashMap<>();

    public RunningTransactions(Env env) {
        this.env = env;
        env.network().serve(service, (_, _) -> oldest());
        env.metrics()
                .gauge(
                        "quorate_txn_running",
                        () -> starts.values().stream().mapToLong(count -> count).sum());
    }

    public void began(Timestamp start) {
        starts.merge(start, 1, Integer::sum);
    }

    public void ended(Timestamp start) {
        starts.computeIfPresent(start, (_, count) -> count == 1 ? null : count - 1);
    }

    /// When the oldest one on a node started, [Timestamp#MAX] if none runs; null if the node does not
    /// answer.
    @Nullable Timestamp oldestOn(NodeId node) {
        if (node.equals(env.node())) {
            return oldest();
        }
        return env.network().call(node, service, new Question(), CALL_NANOS)
                        instanceof CallResult.Answered<Timestamp>(Timestamp oldest)
                ? oldest
                : null;
    }

    private Timestamp oldest() {
        Timestamp oldest = Timestamp.MAX;
        for (Timestamp start : starts.keySet()) {
            if (start.isBefore(oldest)) {
                oldest = start;
            }
        }
        return oldest;
    }

    private static final class Questions implements Codec<Question> {
        @Override
        public void write(Question question, ByteWriter out) {
            out.putByte(VERSION);
        }

        @Override
        public Question read(ByteReader in) {
            expectVersion(in);
            return new Question();
        }
    }

    private static final class Answers implements Codec<Timestamp> {
        @Override
        public void write(Timestamp oldest, ByteWriter out) {
            out.putByte(VERSION);
            out.putLong(oldest.value());
        }

        @Override
        public Timestamp read(ByteReader in) {
            expectVersion(in);
            return new Timestamp(in.getLong());
        }
    }

    private static void expectVersion(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a question for the oldest transaction of version " + version);
        }
    }
}
