package io.quorate.tso.nodes;

import io.quorate.common.broadcast.Broadcast;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.ClusterMap;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.tso.api.ClusterNodes;
import io.quorate.tso.internal.HoldFile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds the cluster at its version until the operator confirms an upgrade.
///
/// A node with a [HoldFile] registers as if its release ended at the held version. The version rises only when all members
/// support it ([NodeRules]), so one hold suffices, and replicas of older releases keep it without knowing of it.
public final class VersionHold {
    private static final Logger log = LoggerFactory.getLogger(VersionHold.class);
    private static final long ASK_NANOS = 2_000_000_000L;
    private static final long CONFIRM_NANOS = 30_000_000_000L;

    /// Not gated on a cluster version, since it serves before the rise.
    static final Service<Request, Reply> SERVICE =
            new Service<>(
                    "version-hold",
                    Codecs.versioned(1, Request.class),
                    Codecs.versioned(1, Reply.class));

    /// @param confirmed the version that the node is to allow; 0 only asks
    record Request(int confirmed) {}

    /// @param newest the newest version of the node's release
    record Reply(int newest, boolean isHeld) {}

    private final Env env;
    private final NodeRecord self;
    private final ClusterNodes nodes;
    private final Consumer<NodeRecord> register;

    /// A confirmation raises it only in memory. If the version then fails to rise, a restart brings the hold back.
    private volatile int heldVersion;

    /// @param self with all versions of the node's release
    /// @param register records the node in the cluster map, or throws
    public VersionHold(
            Env env, NodeRecord self, ClusterNodes nodes, Consumer<NodeRecord> register) {
        this.env = env;
        this.self = self;
        this.nodes = nodes;
        this.register = register;
        heldVersion = HoldFile.read(env.disk());
        env.network().serve(SERVICE, (_, request) -> answer(request));
    }

    /// The node as the cluster map is to record it.
    public NodeRecord record() {
        int held = heldVersion;
        VersionRange release = self.versions();
        return release.contains(held) && nodes.map().version() <= held
                ? self.withNewestVersion(held)
                : self;
    }

    public boolean isHeld() {
        return !record().equals(self);
    }

    /// As [io.quorate.tso.api.ClusterNodes#holdersAmong].
    public Set<NodeId> holdersAmong(List<NodeId> asked) {
        if (nodes.map().version() >= self.versions().newest()) {
            return Set.of();
        }
        Map<NodeId, Reply> replies = ask(asked, 0, ASK_NANOS);
        replies.values().removeIf(reply -> !reply.isHeld());
        return replies.keySet();
    }

    /// As [io.quorate.tso.api.ClusterNodes#confirmUpgrade]. Each node registers itself, so none is recorded with a
    /// release that it has meanwhile gone back from.
    public boolean confirm() {
        int target = self.versions().newest();
        ClusterMap map = nodes.currentMap();
        if (map.version() >= target) {
            return false;
        }
        Map<NodeId, Reply> replies = ask(map.members(), 0, ASK_NANOS);
        for (NodeId member : map.members()) {
            Reply reply = replies.get(member);
            if (reply == null || reply.newest() < target) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "cannot raise the cluster version to %d: node %d runs an earlier release or does not answer"
                                        .formatted(target, member.value()))
                        .withHint(
                                "Start this release on every node, or decommission a node that is lost.");
            }
        }
        ask(map.members(), target, CONFIRM_NANOS);
        if (nodes.currentMap().version() < target) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "not all nodes have confirmed cluster version " + target)
                    .withHint(
                            "The version may still rise. Run the statement again when all nodes are live.");
        }
        // Spreads the new map, so that the client's next statement finds it on any node.
        ask(map.members(), target, ASK_NANOS);
        return true;
    }

    private Map<NodeId, Reply> ask(List<NodeId> asked, int confirmed, long timeoutNanos) {
        Map<NodeId, Reply> replies =
                new Broadcast<>(env, SERVICE, timeoutNanos).ask(asked, new Request(confirmed));
        Cancellation.check();
        return replies;
    }

    private Reply answer(Request request) {
        if (request.confirmed() > 0) {
            heldVersion = request.confirmed();
            try {
                register.accept(record());
            } catch (QuorateException failure) {
                // The caller learns the outcome from the cluster map.
                log.warn("upgrade not confirmed reason=\"{}\"", failure.message());
            }
        }
        return new Reply(self.versions().newest(), isHeld());
    }
}
