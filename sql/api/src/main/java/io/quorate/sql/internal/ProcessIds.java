package io.quorate.sql.internal;

import io.quorate.common.env.NodeId;

/// The values of `pg_backend_pid()`, which contain the session's node.
public final class ProcessIds {
    private static final int SESSIONS_PER_NODE = 1 << 20;

    /// So many node ids fit into a positive process id; higher ones wrap around.
    private static final int NODE_SLOTS = 1 << 11;

    private ProcessIds() {}

    /// @param count how many sessions the node had before
    public static int of(NodeId node, int count) {
        return node.value() % NODE_SLOTS * SESSIONS_PER_NODE
                + Math.floorMod(count, SESSIONS_PER_NODE);
    }

    public static boolean isOn(NodeId node, int processId) {
        return node.value() % NODE_SLOTS == processId / SESSIONS_PER_NODE;
    }
}
