package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.index.vector.PartitionWriter.Member;
import io.quorate.sql.row.VectorKeys;
import io.quorate.sql.row.VectorKeys.Section;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Brings the partitions of one index up to date with its entries, in steps of bounded size. For one thread.
///
/// Each step is a transaction with one snapshot. All steps write the head, so those of several nodes exclude each other. None writes a
/// key that a running user transaction could write: it only reads entries, and deletes the queue records of committed transactions.
public final class Rebalancer {
    private static final int BATCH_ROWS_MAX = 2_048;
    private static final int BATCH_BYTES_MAX = 3 << 20;
    private static final long SAMPLE_BYTES_MAX =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 32);
    private static final int SAMPLES_PER_CENTROID_MIN = 16;

    /// As the last step read it.
    private Directory directory = Directory.EMPTY;

    /// The indexes that need a step, found in one round trip.
    ///
    /// @param indexes by ascending prefix
    public static List<VectorKeys> due(StatementAccess statement, List<VectorKeys> indexes) {
        List<KeyRange> ranges =
                indexes.stream()
                        .flatMap(keys ->
                                Stream.of(Section.HEAD, Section.QUEUE, Section.ENTRIES)
                                        .map(keys::range))
                        .toList();
        Iterator<List<KeyValue>> fronts =
                Check.present(statement.scan(ranges, 1, Long.MAX_VALUE), "there is no limit")
                        .iterator();
        List<VectorKeys> due = new ArrayList<>();
        for (VectorKeys keys : indexes) {
            List<KeyValue> head = fronts.next();
            boolean hasQueue = !fronts.next().isEmpty();
            boolean hasEntries = !fronts.next().isEmpty();
            if (hasQueue
                    || (head.isEmpty()
                            ? hasEntries
                            : Head.decode(head.getFirst().value()).hasWork())) {
                due.add(keys);
            }
        }
        return due;
    }

    /// Counts the records of an index's queue, up to a maximum.
    public static int countQueued(StatementAccess statement, VectorKeys keys, int recordsMax) {
        try (RowCursor queue = statement.scan(keys.range(Section.QUEUE), false, recordsMax)) {
            int count = 0;
            while (count < recordsMax && queue.next() != null) {
                count++;
            }
            return count;
        }
    }

    /// Makes the writes of the next step, which the caller commits. Returns false if nothing is left to do.
    ///
    /// @param until the queue records of transactions that started later are left alone
    public boolean step(
            StatementAccess statement,
            TableDescriptor table,
            IndexDescriptor index,
            Timestamp until) {
        StoredIndex stored = StoredIndex.open(statement, table, index);
        VectorKeys keys = stored.keys();
        directory = stored.readDirectory(directory, null);
        KeyRange queue =
                new KeyRange(keys.key(Section.QUEUE), keys.key(Section.QUEUE, until.value()));
        boolean hasPartitions = !directory.partitions().isEmpty();
        boolean needsTraining =
                !hasPartitions && !stored.first(keys.range(Section.ENTRIES), 1).isEmpty();
        if (!needsTraining && !directory.head().hasWork() && stored.first(queue, 1).isEmpty()) {
            return false;
        }
        // With the lock, the loser of a race fails before it has done the work.
        statement.lock(List.of(keys.key(Section.HEAD)), RowLock.NO_KEY_UPDATE, WaitPolicy.WAIT);
        PartitionWriter writer = new PartitionWriter(stored, directory);
        Partition unbalanced = PartitionSizes.firstUnbalanced(directory.partitions());
        ByteSlice unassignedFrom = directory.head().unassignedFrom();
        if (needsTraining) {
            train(stored, writer);
        } else if (unbalanced != null) {
            new Reclustering(stored, directory, writer).replace(unbalanced);
        } else if (hasPartitions && unassignedFrom != null) {
            unassignedFrom = assign(stored, unassignedFrom, writer);
        } else {
            drain(stored, queue, writer);
        }
        writer.finish(unassignedFrom);
        return true;
    }

    /// Creates the first partitions from a reservoir sample of the entries. If the sample is too small for enough of them, splits
    /// add the others.
    private static void train(StoredIndex stored, PartitionWriter writer) {
        VectorSpace space = stored.space();
        long capacity = SAMPLE_BYTES_MAX / space.pointBytes();
        List<float[]> sample = new ArrayList<>();
        long[] rows = {0};
        stored.forEach(
                stored.keys().range(Section.ENTRIES),
                entry -> {
                    rows[0]++;
                    long place = Long.remainderUnsigned(VectorSpace.noise(rows[0]), rows[0]);
                    if (sample.size() < capacity) {
                        sample.add(space.pointOfEntry(entry.value()));
                    } else if (place < capacity) {
                        sample.set((int) place, space.pointOfEntry(entry.value()));
                    }
                });
        long count =
                Math.min(
                        rows[0] / PartitionSizes.forRows(rows[0]).target(),
                        sample.size() / SAMPLES_PER_CENTROID_MIN);
        KMeans.cluster(sample, (int) Math.max(1, count))
                .forEach(each -> writer.create(space.rotate(each.centroid())));
    }

    /// Gives a batch of entries their first postings. Returns where the next batch begins, or null after the last.
    private static @Nullable ByteSlice assign(
            StoredIndex stored, ByteSlice from, PartitionWriter writer) {
        List<Member> members =
                stored.first(stored.keys().entriesFrom(from), batchRows(stored)).stream()
                        .map(each ->
                                writer.memberOf(VectorKeys.referenceOf(each.key()), each.value()))
                        .toList();
        writer.addToNearest(members);
        return members.size() < batchRows(stored)
                ? null
                : members.getLast().reference().successor();
    }

    /// Deletes a batch of queue records, and makes the postings of their rows agree with the present entries. The queue is not in
    /// commit order, so the records' own vectors may be outdated.
    private static void drain(StoredIndex stored, KeyRange queue, PartitionWriter writer) {
        List<KeyValue> records = stored.first(queue, batchRows(stored));
        List<ByteSlice> references =
                records.stream()
                        .map(each -> VectorKeys.referenceOf(each.key()))
                        .distinct()
                        .toList();
        List<@Nullable ByteSlice> entries = stored.get(Section.ENTRIES, references);
        List<@Nullable ByteSlice> locations = stored.get(Section.LOCATIONS, references);
        List<Member> added = new ArrayList<>();
        for (int i = 0; i < references.size(); i++) {
            ByteSlice entry = entries.get(i);
            ByteSlice located = locations.get(i);
            if (located != null) {
                Location location = Location.decode(located);
                if (entry != null && location.checksum() == Location.checksumOf(entry)) {
                    continue;
                }
                writer.remove(location.partition(), references.get(i), true);
            }
            if (entry != null) {
                added.add(writer.memberOf(references.get(i), entry));
            }
        }
        writer.addToNearest(added);
        records.forEach(each -> stored.statement().delete(each.key()));
    }

    private static int batchRows(StoredIndex stored) {
        return Math.min(BATCH_ROWS_MAX, BATCH_BYTES_MAX / stored.space().pointBytes());
    }
}
