package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.index.vector.PartitionWriter.Member;
import io.quorate.sql.row.VectorKeys.Section;
import io.quorate.sql.type.embedding.FloatKernels;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Replaces an unbalanced partition: splits it, gives it a new centroid, or merges it into the others. As in SPFresh, the postings
/// in and around it then move to their nearest centroids.
///
/// Rebalancing comes to an end, because a split makes no other partition too large, and only users' changes cause a merge.
final class Reclustering {
    /// How many partitions are examined for postings that are nearer to a new centroid.
    private static final int NEIGHBOURS = 32;

    private final StoredIndex stored;
    private final Directory directory;
    private final PartitionWriter writer;
    private final PartitionSizes sizes;

    Reclustering(StoredIndex stored, Directory directory, PartitionWriter writer) {
        this.stored = stored;
        this.directory = directory;
        this.writer = writer;
        sizes = PartitionSizes.of(directory.partitions());
    }

    void replace(Partition old) {
        List<ByteSlice> references = new ArrayList<>();
        stored.readPostings(
                List.of(old),
                (_, block) ->
                        IntStream.range(0, block.size())
                                .mapToObj(block::reference)
                                .forEach(references::add));
        List<Member> members = membersOf(references);
        references.forEach(each -> writer.remove(old.id(), each, false));
        writer.drop(old.id());
        if (members.isEmpty()
                || (members.size() < sizes.min() && directory.partitions().size() > 1)) {
            writer.addToNearest(members);
            return;
        }
        List<float[]> centroids = new ArrayList<>();
        long[] homes = new long[members.size()];
        for (KMeans.Cluster cluster :
                KMeans.cluster(
                        members.stream().map(Member::point).toList(),
                        Math.max(1, members.size() / sizes.target()))) {
            long id = writer.create(cluster.centroid());
            centroids.add(cluster.centroid());
            cluster.members().forEach(each -> homes[each] = id);
        }
        long[] nearest = writer.nearest(members);
        for (int i = 0; i < homes.length; i++) {
            Member member = members.get(i);
            // Moves among the new partitions could undo the split.
            boolean isOlder = nearest[i] <= directory.head().version();
            writer.add(
                    isOlder && shouldMove(member, homes[i], nearest[i]) ? nearest[i] : homes[i],
                    member);
        }
        reassignNeighbours(old, centroids);
    }

    private void reassignNeighbours(Partition old, List<float[]> centroids) {
        List<Partition> neighbours =
                directory.sortedBy(other -> leastDistance(other, centroids)).stream()
                        .filter(each -> each.id() != old.id())
                        .limit(NEIGHBOURS)
                        .toList();
        Map<ByteSlice, Long> homes = new TreeMap<>();
        stored.readPostings(
                neighbours,
                (partition, block) -> {
                    for (float[] centroid : centroids) {
                        Code offset = Code.ofResidual(centroid, partition.centroid());
                        for (int i = 0; i < block.size() && homes.size() < sizes.max(); i++) {
                            if (block.isNearerTo(i, offset)) {
                                homes.put(block.reference(i), partition.id());
                            }
                        }
                    }
                });
        List<Member> members = membersOf(List.copyOf(homes.keySet()));
        long[] nearest = writer.nearest(members);
        for (int i = 0; i < nearest.length; i++) {
            Member member = members.get(i);
            long home = Check.present(homes.get(member.reference()), "it was found in a partition");
            if (shouldMove(member, home, nearest[i])) {
                writer.remove(home, member.reference(), false);
                writer.add(nearest[i], member);
            }
        }
    }

    private static double leastDistance(float[] point, List<float[]> centroids) {
        return centroids.stream()
                .mapToDouble(each -> FloatKernels.squaredDistance(point, each))
                .min()
                .orElseThrow();
    }

    private boolean shouldMove(Member member, long from, long to) {
        return writer.partition(to).size() < sizes.max()
                && FloatKernels.squaredDistance(member.point(), writer.partition(to).centroid())
                        < FloatKernels.squaredDistance(
                                member.point(), writer.partition(from).centroid());
    }

    /// Reads the present entries, and leaves out the deleted ones.
    private List<Member> membersOf(List<ByteSlice> references) {
        List<@Nullable ByteSlice> entries = stored.get(Section.ENTRIES, references);
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            ByteSlice entry = entries.get(i);
            if (entry != null) {
                members.add(writer.memberOf(references.get(i), entry));
            }
        }
        return members;
    }
}
