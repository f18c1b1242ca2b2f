package io.quorate.sql.ddl.schema;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Under which prefixes the temporary tables of sessions have their rows, here and on other nodes: the
/// schema knows nothing of them.
public final class TemporaryRows {
    private static final long CALL_NANOS = 1_000_000_000L;
    private static final Service<Boolean, List<ByteSlice>> SERVICE =
            new Service<>(
                    "temporary-rows",
                    Codecs.versioned(1, Codecs.NOTHING),
                    Codecs.versioned(1, Codecs.list(ByteSlice.class)));

    private final Env env;
    private final Supplier<List<NodeId>> nodes;
    private final Supplier<List<ByteSlice>> own;

    /// @param nodes must be up to date: the rows of a node that is left out are deleted
    /// @param own the prefixes of this node's sessions, for any thread
    public TemporaryRows(Env env, Supplier<List<NodeId>> nodes, Supplier<List<ByteSlice>> own) {
        this.env = env;
        this.nodes = nodes;
        this.own = own;
        env.network().serve(SERVICE, (_, _) -> own.get());
    }

    /// @param isComplete whether all nodes have answered
    record Prefixes(List<ByteSlice> all, boolean isComplete) {}

    /// Collects the prefixes of the nodes that answer.
    Prefixes everywhere() {
        List<ByteSlice> all = new ArrayList<>(own.get());
        List<NodeId> others =
                nodes.get().stream().filter(node -> !node.equals(env.node())).toList();
        Map<NodeId, List<ByteSlice>> replies =
                new Broadcast<>(env, SERVICE, CALL_NANOS).ask(others, true);
        replies.values().forEach(all::addAll);
        return new Prefixes(all, replies.keySet().containsAll(others));
    }
}
