package io.quorate.tests.sim.scale;

import io.quorate.raftstore.api.NodeStatus;
import io.quorate.tests.sim.Cluster;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/// What a cluster has done up to one moment. Two of them give the rates in between.
///
/// @param cpuNanos real, of the thread that runs the world
/// @param work how often each [Work] was charged
record Progress(
        long nanos,
        long cpuNanos,
        long commits,
        long retries,
        Moves moves,
        List<Long> work,
        List<Node> nodes) {

    /// What placement has done. All of it stands still in a cluster at rest.
    ///
    /// @param splits counted by every replica
    record Moves(long transfers, long memberChanges, long splits, long merges) {}

    record Node(long busyNanos, NodeStatus status) {}

    static Progress of(TpccCluster tpcc) {
        List<Cluster.Node> nodes = tpcc.cluster.running();
        return new Progress(
                tpcc.world.nowNanos(),
                ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime(),
                tpcc.commits(),
                tpcc.retries(),
                new Moves(
                        sum(nodes, "quorate_raftstore_placement_transfers_total"),
                        sum(nodes, "quorate_raftstore_placement_changes_total"),
                        sum(nodes, "quorate_region_splits_total"),
                        sum(nodes, "quorate_region_merges_total")),
                Arrays.stream(Work.values()).map(tpcc::count).toList(),
                nodes.stream()
                        .map(node -> new Node(node.env().resourceUse().cpuNanos(), statusOf(node)))
                        .toList());
    }

    long leadingNodes() {
        return nodes.stream().filter(node -> node.status().leaders() > 0).count();
    }

    double commitsPerSecondSince(Progress before) {
        return (commits - before.commits) * 1e9 / (double) (nanos - before.nanos);
    }

    /// One line, with `use%/leaders/replicas/load` for each node.
    String describeSince(Progress before) {
        StringJoiner each = new StringJoiner(" ");
        for (int i = 0; i < nodes.size(); i++) {
            long busyNanos = nodes.get(i).busyNanos() - before.nodes.get(i).busyNanos();
            NodeStatus status = nodes.get(i).status();
            each.add(
                    "%d%%/%d/%d/%d"
                            .formatted(
                                    100 * busyNanos / (nanos - before.nanos),
                                    status.leaders(),
                                    status.replicas(),
                                    status.load()));
        }
        return String.format(
                Locale.ROOT,
                "%.1f commits/s retries=%d transfers=%d changes=%d splits=%d merges=%d cpu=%.1fs | %s",
                commitsPerSecondSince(before),
                retries - before.retries,
                moves.transfers(),
                moves.memberChanges(),
                moves.splits(),
                moves.merges(),
                (double) (cpuNanos - before.cpuNanos) / 1e9,
                each);
    }

    /// How much of each kind of work a commit took.
    String workSince(Progress before) {
        StringJoiner each = new StringJoiner(" ");
        for (Work kind : Work.values()) {
            long count = work.get(kind.ordinal()) - before.work.get(kind.ordinal());
            each.add(
                    String.format(
                            Locale.ROOT,
                            "%s=%.1f",
                            kind,
                            (double) count / (double) (commits - before.commits)));
        }
        return each.toString();
    }

    private static long sum(List<Cluster.Node> nodes, String counter) {
        return nodes.stream()
                .mapToLong(node -> NodeMeter.counterOf(node.env(), counter).sum())
                .sum();
    }

    private static NodeStatus statusOf(Cluster.Node node) {
        return node.raft().nodes().stream()
                .filter(each -> each.node().id().equals(node.id()))
                .findFirst()
                .orElseThrow();
    }
}
