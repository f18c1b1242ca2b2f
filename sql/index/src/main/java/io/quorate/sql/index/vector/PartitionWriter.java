package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.row.VectorKeys;
import io.quorate.sql.row.VectorKeys.Section;
import io.quorate.txn.internal.StatementAccess;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Changes the partitions of an index in one transaction, and keeps their postings, the locations and the directory in agreement.
final class PartitionWriter {
    private final StoredIndex stored;
    private final StatementAccess statement;
    private final VectorKeys keys;
    private final long oldVersion;
    private final Map<Long, Partition> partitions = new TreeMap<>();
    private long version;

    /// An entry with its rotated point.
    @SuppressWarnings("ArrayRecordComponent") // Members are not compared.
    record Member(ByteSlice reference, int checksum, float[] point) {}

    PartitionWriter(StoredIndex stored, Directory directory) {
        this.stored = stored;
        statement = stored.statement();
        keys = stored.keys();
        oldVersion = directory.head().version();
        version = Math.max(oldVersion + 1, statement.transaction().start().value());
        directory.partitions().forEach(each -> partitions.put(each.id(), each));
    }

    Member memberOf(ByteSlice reference, ByteSlice entry) {
        return new Member(
                reference,
                Location.checksumOf(entry),
                stored.space().rotate(stored.space().pointOfEntry(entry)));
    }

    Partition partition(long id) {
        Partition found = partitions.get(id);
        if (found == null) {
            throw new CorruptBytes("a vector index lacks the partition of a row");
        }
        return found;
    }

    /// Returns the id of a new, empty partition.
    long create(float[] centroid) {
        long id = ++version;
        partitions.put(id, new Partition(id, id, 0, 0, centroid));
        statement.put(keys.key(Section.CENTROIDS, id), StoredIndex.encodeCentroid(centroid));
        return id;
    }

    void drop(long id) {
        if (partition(id).size() != 0) {
            throw new CorruptBytes("a partition of a vector index has the wrong size");
        }
        partitions.remove(id);
        statement.delete(keys.key(Section.CENTROIDS, id));
    }

    /// For each member, the id of the partition with the nearest centroid.
    long[] nearest(List<Member> members) {
        List<Partition> all = List.copyOf(partitions.values());
        int[] positions =
                KMeans.nearest(
                        members.stream().map(Member::point).toList(),
                        all.stream().map(Partition::centroid).toList());
        return Arrays.stream(positions).mapToLong(each -> all.get(each).id()).toArray();
    }

    void addToNearest(List<Member> members) {
        long[] ids = nearest(members);
        for (int i = 0; i < ids.length; i++) {
            add(ids[i], members.get(i));
        }
    }

    /// @param member has no posting
    void add(long id, Member member) {
        Cancellation.step();
        statement.put(
                keys.key(Section.POSTINGS, id, member.reference()),
                Code.ofResidual(member.point(), partition(id).centroid()).encode());
        statement.put(
                keys.key(Section.LOCATIONS, member.reference()),
                new Location(id, member.checksum()).encode());
        count(id, 1, 0);
    }

    /// @param isOutdated whether a user has changed the row; otherwise its posting only moves
    void remove(long id, ByteSlice reference, boolean isOutdated) {
        statement.delete(keys.key(Section.POSTINGS, id, reference));
        statement.delete(keys.key(Section.LOCATIONS, reference));
        count(id, -1, isOutdated ? 1 : 0);
    }

    private void count(long id, int added, int removed) {
        Partition old = partition(id);
        partitions.put(
                id,
                new Partition(
                        id, version, old.size() + added, old.removed() + removed, old.centroid()));
    }

    /// Drops the empty partitions unless entries remain to be assigned, and writes the directory and the head.
    void finish(@Nullable ByteSlice unassignedFrom) {
        if (unassignedFrom == null) {
            List.copyOf(partitions.values()).stream()
                    .filter(each -> each.size() == 0)
                    .forEach(each -> drop(each.id()));
        }
        // An index without partitions starts over, and is trained on the entries that it gets next.
        Head head =
                partitions.isEmpty()
                        ? new Head(version, false, ByteSlice.EMPTY)
                        : new Head(
                                version,
                                unassignedFrom != null
                                        || PartitionSizes.firstUnbalanced(partitions.values())
                                                != null,
                                unassignedFrom);
        statement.delete(keys.key(Section.DIRECTORY, oldVersion));
        statement.put(keys.key(Section.DIRECTORY, version), Directory.encode(partitions.values()));
        statement.put(keys.key(Section.HEAD), head.encode());
    }
}
