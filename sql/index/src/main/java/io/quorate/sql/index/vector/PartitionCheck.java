package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.VectorEntries;
import io.quorate.sql.row.VectorKeys;
import io.quorate.sql.row.VectorKeys.Section;
import io.quorate.txn.internal.StatementAccess;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks the partitions of a vector index against its entries:
///
/// - postings and locations correspond one to one, and the directory counts them;
/// - an assigned entry has the posting that follows from it, or else is in the queue;
/// - a posting has an entry, or else the queue has the deletion.
public final class PartitionCheck {
    private static final int BATCH_ROWS = 256;
    private static final long PENDING_BYTES_MAX = 8 << 20;
    private static final int PENDING_ROW_BYTES = 96;

    private final StoredIndex stored;
    private final Directory directory;
    private final Map<Long, Partition> partitions = new TreeMap<>();
    private final Map<Long, Integer> sizes = new TreeMap<>();

    /// The rows that must be in the queue, with the checksums of the expected records.
    private final Map<ByteSlice, Integer> pending = new TreeMap<>();

    private long pendingBytes;

    private PartitionCheck(StoredIndex stored) {
        this.stored = stored;
        directory = stored.readDirectory(Directory.EMPTY, null);
        directory.partitions().forEach(each -> partitions.put(each.id(), each));
    }

    /// Throws [CorruptBytes] at the first inconsistency.
    public static void run(
            StatementAccess statement, TableDescriptor table, IndexDescriptor index) {
        new PartitionCheck(StoredIndex.open(statement, table, index)).run();
    }

    private void run() {
        long postings = inBatches(Section.POSTINGS, this::checkPostings);
        require(inBatches(Section.LOCATIONS, _ -> {}) == postings, "a location has no posting");
        require(
                inBatches(Section.CENTROIDS, _ -> {}) == partitions.size(),
                "a centroid has no partition");
        partitions.forEach((id, partition) ->
                require(
                        partition.size() == sizes.getOrDefault(id, 0),
                        "a partition has the wrong size"));
        inBatches(Section.ENTRIES, this::checkEntries);
        checkPending();
    }

    /// Returns the number of keys.
    private long inBatches(Section section, Consumer<List<KeyValue>> check) {
        KeyRange rest = stored.keys().range(section);
        for (long count = 0; ; count += BATCH_ROWS) {
            List<KeyValue> batch = stored.first(rest, BATCH_ROWS);
            check.accept(batch);
            if (batch.size() < BATCH_ROWS) {
                return count + batch.size();
            }
            rest = new KeyRange(batch.getLast().key().successor(), rest.end());
        }
    }

    private void checkPostings(List<KeyValue> postings) {
        List<ByteSlice> references = referencesOf(postings);
        List<@Nullable ByteSlice> locations = stored.get(Section.LOCATIONS, references);
        List<@Nullable ByteSlice> entries = stored.get(Section.ENTRIES, references);
        for (int i = 0; i < postings.size(); i++) {
            Partition partition = partitions.get(VectorKeys.numberOf(postings.get(i).key()));
            ByteSlice located = locations.get(i);
            if (partition == null || located == null) {
                throw new CorruptBytes("a posting has no partition or no location");
            }
            Location location = Location.decode(located);
            require(location.partition() == partition.id(), "a posting is not at its location");
            require(
                    directory.head().isAssigned(references.get(i)),
                    "an unassigned entry has a posting");
            sizes.merge(partition.id(), 1, Integer::sum);
            ByteSlice entry = entries.get(i);
            if (entry == null || location.checksum() != Location.checksumOf(entry)) {
                expectQueued(references.get(i), entry == null ? VectorEntries.DELETED : entry);
            } else {
                float[] point = stored.space().rotate(stored.space().pointOfEntry(entry));
                require(
                        Code.ofResidual(point, partition.centroid())
                                .encode()
                                .equals(postings.get(i).value()),
                        "a posting differs from its entry");
            }
        }
    }

    private void checkEntries(List<KeyValue> entries) {
        List<ByteSlice> references = referencesOf(entries);
        List<@Nullable ByteSlice> locations = stored.get(Section.LOCATIONS, references);
        for (int i = 0; i < entries.size(); i++) {
            if (locations.get(i) == null && directory.head().isAssigned(references.get(i))) {
                expectQueued(references.get(i), entries.get(i).value());
            }
        }
    }

    private void expectQueued(ByteSlice reference, ByteSlice record) {
        pending.put(ByteSlice.wrap(reference.toByteArray()), Location.checksumOf(record));
        pendingBytes += PENDING_ROW_BYTES + reference.length();
        if (pendingBytes > PENDING_BYTES_MAX) {
            checkPending();
        }
    }

    private void checkPending() {
        stored.forEach(
                stored.keys().range(Section.QUEUE),
                record ->
                        pending.remove(
                                VectorKeys.referenceOf(record.key()),
                                Location.checksumOf(record.value())));
        require(pending.isEmpty(), "a change of a row is neither in a partition nor in the queue");
        pendingBytes = 0;
    }

    private static List<ByteSlice> referencesOf(List<KeyValue> stored) {
        return stored.stream().map(each -> VectorKeys.referenceOf(each.key())).toList();
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new CorruptBytes(problem);
        }
    }
}
