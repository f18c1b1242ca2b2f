package io.quorate.sql.optimize.physical;

import static io.quorate.sql.plan.PlanNode.MergeAppend.UNRANKED;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.optimize.metadata.Column;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.partition.PartitionMap;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.calcite.rel.RelNode;

/// Finds the branches of a UNION ALL that follow each other in an order, because they read range
/// partitions whose key begins that order.
final class BranchRanks {
    private BranchRanks() {}

    /// Returns the [ranks][PlanNode.MergeAppend#ranks] of the branches.
    static List<Integer> of(List<RelNode> branches, List<SortKey> order) {
        List<Integer> unranked = Collections.nCopies(branches.size(), UNRANKED);
        List<LogicalScan> scans = new ArrayList<>();
        List<List<TableTree.Step>> paths = new ArrayList<>();
        for (RelNode branch : branches) {
            Column first = new Column(Nodes.logical(branch), order.getFirst().slot()).copied();
            if (first == null || !(first.node() instanceof LogicalScan scan)) {
                return unranked;
            }
            Rel.PartitionOf partition = scan.read().scan().partition();
            if (partition == null) {
                return unranked;
            }
            scans.add(scan);
            paths.add(partition.tree().pathTo(partition.member()));
        }
        int level = forkOf(paths);
        if (level < 0) {
            return unranked;
        }
        List<Integer> ranks = new ArrayList<>();
        for (int i = 0; i < branches.size(); i++) {
            TableTree.Step step = paths.get(i).get(level);
            int rank = step.branch().map().rankOf(step.partition());
            if (rank == PartitionMap.NONE
                    || !beginsWithKey(order, branches.get(i), scans.get(i), step.branch())) {
                ranks.add(UNRANKED);
            } else {
                ranks.add(order.getFirst().descending() ? Integer.MAX_VALUE - rank : rank);
            }
        }
        return ranks;
    }

    /// Returns the most branches that are open at once.
    static long openMax(List<Integer> ranks) {
        Map<Integer, Integer> counts = new TreeMap<>();
        ranks.forEach(rank -> counts.merge(rank, 1, Integer::sum));
        Integer unranked = counts.remove(UNRANKED);
        return (unranked == null ? 0 : unranked)
                + counts.values().stream().mapToLong(Integer::longValue).max().orElse(0);
    }

    /// Returns the first level at which the paths lead to different partitions of one table, or -1.
    private static int forkOf(List<List<TableTree.Step>> paths) {
        for (int level = 0; level < paths.getFirst().size(); level++) {
            TableTree.Step first = paths.getFirst().get(level);
            boolean forks = false;
            for (List<TableTree.Step> path : paths) {
                if (level >= path.size()
                        || path.get(level).branch().table().oid() != first.branch().table().oid()) {
                    return -1;
                }
                forks |= path.get(level).partition() != first.partition();
            }
            if (forks) {
                return level;
            }
        }
        return -1;
    }

    /// Whether the order begins with all columns of the table's partition key, in one direction.
    private static boolean beginsWithKey(
            List<SortKey> order, RelNode branch, LogicalScan scan, TableTree.Branch table) {
        Rel.PartitionOf partition =
                Check.present(scan.read().scan().partition(), "the scan reads a partition");
        if (order.size() < table.keys().size()) {
            return false;
        }
        for (int i = 0; i < table.keys().size(); i++) {
            Column sorted = new Column(Nodes.logical(branch), order.get(i).slot()).copied();
            if (sorted == null
                    || !sorted.node().equals(scan)
                    || order.get(i).descending() != order.getFirst().descending()
                    || !(partition.tree().keys().get(table.keys().get(i))
                            instanceof Expr.ColumnRef key)
                    || partition.member().slots().indexOf(key.slot()) != sorted.slot()) {
                return false;
            }
        }
        return true;
    }
}
