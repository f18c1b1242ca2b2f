package io.quorate.sql.ddl.schema;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Parallel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Under which prefixes the temporary tables of sessions have their rows, here and on other nodes: the
/// schema knows nothing of them.
public final class TemporaryRows {
    private static final int VERSION = 1;
    private static final long CALL_NANOS = 1_000_000_000L;

    private final Env env;
    private final Supplier<List<NodeId>> nodes;
    private final Supplier<List<ByteSlice>> own;
    private final Service<Boolean, List<ByteSlice>> service =
            new Service<>("temporary-rows", new Questions(), new Answers());

    /// @param nodes must be up to date: the rows of a node that is left out are deleted
    /// @param own the prefixes of this node's sessions, for any thread
    public TemporaryRows(Env env, Supplier<List<NodeId>> nodes, Supplier<List<ByteSlice>> own) {
        this.env = env;
        this.nodes = nodes;
        this.own = own;
        env.network().serve(service, (_, _) -> own.get());
    }

    /// The prefixes of all nodes; null if one does not answer.
    @Nullable List<ByteSlice> everywhere() {
        List<ByteSlice> all = new ArrayList<>(own.get());
        List<NodeId> others =
                nodes.get().stream().filter(node -> !node.equals(env.node())).toList();
        for (CallResult<List<ByteSlice>> result :
                Parallel.map(
                        env,
                        "temporary-rows",
                        others,
                        node -> env.network().call(node, service, true, CALL_NANOS))) {
            if (!(result instanceof CallResult.Answered<List<ByteSlice>>(List<ByteSlice> theirs))) {
                return null;
            }
            all.addAll(theirs);
        }
        return all;
    }

    /// A question has no content but its version.
    private static final class Questions implements Codec<Boolean> {
        @Override
        public void write(Boolean question, ByteWriter out) {
            out.putByte(VERSION);
        }

        @Override
        public Boolean read(ByteReader in) {
            expectVersion(in);
            return true;
        }
    }

    private static final class Answers implements Codec<List<ByteSlice>> {
        @Override
        public void write(List<ByteSlice> prefixes, ByteWriter out) {
            out.putByte(VERSION);
            out.putVarInt(prefixes.size());
            prefixes.forEach(out::putBytes);
        }

        @Override
        public List<ByteSlice> read(ByteReader in) {
            expectVersion(in);
            int count = in.getCount();
            List<ByteSlice> prefixes = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                prefixes.add(in.getBytes());
            }
            return prefixes;
        }
    }

    private static void expectVersion(ByteReader in) {
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a question for temporary rows of version " + version);
        }
    }
}
