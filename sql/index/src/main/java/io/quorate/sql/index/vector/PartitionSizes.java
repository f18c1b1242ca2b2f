package io.quorate.sql.index.vector;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// How many postings a partition should have. The target grows with the square root of the rows, which balances the centroids
/// that a search compares against the postings.

record PartitionSizes(int target) {
    static PartitionSizes forRows(long rows) {
        return new PartitionSizes(Math.clamp((long) Math.sqrt((double) rows) / 3, 100, 1_000));
    }

    static PartitionSizes of(Collection<Partition> partitions) {
        return forRows(partitions.stream().mapToLong(Partition::size).sum());
    }

    /// A partition that is too large, or whose centroid is outdated because it has lost many postings; null if there is none.
    static @Nullable Partition firstUnbalanced(Collection<Partition> partitions) {
        int max = of(partitions).max();
        return partitions.stream()
                .filter(each -> each.size() > max || each.removed() > each.size() / 3)
                .findFirst()
                .orElse(null);
    }

    int max() {
        return 3 * target;
    }

    /// An unbalanced partition with fewer postings is merged into the others.
    int min() {
        return target / 4;
    }
}
