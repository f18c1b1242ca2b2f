package io.quorate.tso.internal;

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
import io.quorate.raftstore.api.NodeDirectory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a starting node from a retired cluster version to the oldest supported one, before it opens its data.
///
/// This release writes the formats of that version at once, so the step cannot be undone. It has three parts:
///
/// 1. The node waits until every member runs this release. Until then it changes nothing. A majority would not do, because a
///    hold is stored only on its own node. A hold on the retired version then moves to the new one.
/// 2. It stores the new version in its copy of the cluster map. A member that crashed before this point, or that comes back
///    late, finds that version on a peer and follows without waiting.
/// 3. When the first node registers, the oracle's leader raises the version in the replicated map.
public final class VersionMigration {
    private static final Logger log = LoggerFactory.getLogger(VersionMigration.class);
    private static final int TARGET = VersionRange.SUPPORTED.oldest();
    private static final long ASK_NANOS = 2_000_000_000L;
    private static final long RETRY_NANOS = 200_000_000L;
    private static final int RETRIES_PER_NOTICE = 25;

    /// A node consents by answering. The name includes the target, because release 0.7.0 answers
    /// `migration-consent-6` at every start, even while it holds version 6.
    static final Service<Boolean, Boolean> CONSENT =
            new Service<>(
                    "migration-consent-" + TARGET,
                    Codecs.versioned(1, Codecs.NOTHING),
                    Codecs.versioned(1, Codecs.NOTHING));

    private final Env env;
    private final NodeDirectory directory;
    private final Service<Boolean, ClusterMap> describe;

    /// @param env the machine's, from before the node has found its cluster
    /// @param describe gives a running node's map. This node serves it only after [#run], so an answer with a retired version
    ///     comes from an earlier release
    public VersionMigration(
            Env env, NodeDirectory directory, Service<Boolean, ClusterMap> describe) {
        this.env = env;
        this.directory = directory;
        this.describe = describe;
    }

    /// The error for a start beside a node that still runs at the map's retired version.
    public static QuorateException refusalBeside(ClusterMap running) {
        return new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "other nodes run at cluster version %d, but an upgrade node by node needs version %d"
                                .formatted(running.version(), TARGET))
                .withHint(
                        "Stop all nodes, then start them all with this release. To avoid the outage, start the earlier release here again, and bring the cluster to version 7 first: upgrade node by node to release 0.6.0 and then to 0.7.0 (from version 4 by way of 0.5.0, and from 2 or 3 by way of 0.4.0 too), and confirm a held upgrade with ADMIN UPGRADE CLUSTER.");
    }

    /// Returns once the node is at a supported version, which may take any time. Throws 55000 if another node still runs at
    /// the retired version.
    public void run() {
        if (directory.map().isRetired()) {
            migrate(HoldFile.read(env.disk()));
        } else {
            consent();
        }
        int held = HoldFile.read(env.disk());
        // A late member may have learned the new version from a peer before this step.
        if (held < TARGET) {
            log.warn(
                    "the hold in raft/hold has ended, and the file can be deleted held={} cluster_version={}",
                    held,
                    directory.map().version());
        }
    }

    private void migrate(int held) {
        ClusterMap map = directory.map();
        boolean isHeld = map.version() <= held && held < TARGET;
        consent();
        awaitMembers(VersionRange.SUPPORTED.contains(held));
        if (isHeld) {
            HoldFile.write(env.disk(), TARGET);
            log.warn(
                    "the hold has moved to the oldest supported version; end it with ADMIN UPGRADE CLUSTER from={} to={}",
                    held,
                    TARGET);
        }
        directory.leaveRetiredVersion();
        log.warn("migration done, there is no way back from={} to={}", map.version(), TARGET);
    }

    private void consent() {
        env.network().serve(CONSENT, (_, _) -> true);
    }

    /// @param isOrdered whether the operator has named a supported version, which stands in for the consent of a minority
    private void awaitMembers(boolean isOrdered) {
        for (int retries = 1; !hasPeerMigrated(); retries++) {
            List<NodeId> missing = new ArrayList<>(others());
            missing.removeAll(askOthers(CONSENT).keySet());
            if (missing.isEmpty()) {
                return;
            }
            if (isOrdered && 2 * missing.size() < directory.members().size()) {
                log.warn(
                        "migrating without some members, which ends any hold of theirs nodes={}",
                        missing);
                return;
            }
            if (retries % RETRIES_PER_NOTICE == 0) {
                log.warn(
                        "waiting until all members run this release; to go on without a lost one, start with --hold-version {} missing={}",
                        TARGET,
                        missing);
            }
            Cancellation.check();
            env.tasks().sleepNanos(RETRY_NANOS);
        }
    }

    /// Whether a running member is at a supported version. Throws if those that run are all at a retired one.
    private boolean hasPeerMigrated() {
        List<ClusterMap> running =
                askOthers(describe).values().stream()
                        .filter(map -> map.id() == directory.map().id())
                        .toList();
        if (running.isEmpty()) {
            return false;
        }
        if (running.stream().allMatch(ClusterMap::isRetired)) {
            throw refusalBeside(running.getFirst());
        }
        return true;
    }

    private <R> Map<NodeId, R> askOthers(Service<Boolean, R> service) {
        return new Broadcast<>(env, service, ASK_NANOS).ask(others(), true);
    }

    private List<NodeId> others() {
        return directory.members().stream().filter(node -> !node.equals(env.node())).toList();
    }
}
