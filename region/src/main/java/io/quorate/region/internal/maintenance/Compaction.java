package io.quorate.region.internal.maintenance;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Parallel;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.internal.maintenance.MaintenanceRequest.Reply.Status;
import java.util.List;

/// Has nodes rewrite their files without what was deleted.
public final class Compaction {
    /// A day: the caller's cancel ends it, and so does a broken connection.
    private static final long CALL_NANOS = 86_400_000_000_000L;

    private Compaction() {}

    /// On all nodes at once. Throws, after the others are done, if one of them did not compact.
    public static void run(Env env, List<NodeId> nodes, List<KeyRange> ranges) {
        List<Status> results =
                Parallel.map(env, "compact", nodes, node -> runOn(env, node, ranges));
        Cancellation.check();
        for (int i = 0; i < nodes.size(); i++) {
            int node = nodes.get(i).value();
            if (results.get(i) == Status.DISK_FULL) {
                throw new QuorateException(
                                ErrorCode.DISK_FULL,
                                "node " + node + " has no room to compact its files")
                        .withHint("Free disk space on that node first.");
            }
            if (results.get(i) != Status.DONE) {
                throw new QuorateException(
                                ErrorCode.CANNOT_CONNECT_NOW,
                                "node " + node + " did not compact its files")
                        .withHint(
                                "It is down or unreachable, or its log says why. The other nodes are done.");
            }
        }
    }

    private static Status runOn(Env env, NodeId node, List<KeyRange> ranges) {
        for (KeyRange range : ranges) {
            Status status =
                    new MaintenanceRequest.Compact(range).sendTo(node, env, CALL_NANOS).status();
            if (status != Status.DONE) {
                return status;
            }
        }
        return Status.DONE;
    }
}
