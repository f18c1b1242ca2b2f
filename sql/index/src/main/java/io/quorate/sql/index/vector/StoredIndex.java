package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.VectorEntries;
import io.quorate.sql.row.VectorKeys;
import io.quorate.sql.row.VectorKeys.Section;
import io.quorate.sql.type.SqlType;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.RowCursors;
import io.quorate.txn.internal.ScanOptions;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the keys of a vector index at a statement's snapshot.
record StoredIndex(StatementAccess statement, VectorKeys keys, VectorSpace space) {
    /// So many that only the limit in bytes ends a page.
    private static final int PAGE_ROWS = 16_384;

    /// What one reply of a region and one call of `scan` hold for certain.
    private static final long REQUEST_BYTES = 768 << 10;

    static final long BATCH_BYTES = Transaction.SCAN_EACH_BYTES_MAX * 7 / 8;

    /// An estimate of a posting without its planes.
    private static final int POSTING_BYTES = 48;

    /// For SERIALIZABLE, the statement counts as having read all entries and none of the other keys. So it conflicts with writers
    /// of vectors, and never with maintenance.
    static StoredIndex open(
            StatementAccess statement, TableDescriptor table, IndexDescriptor index) {
        VectorKeys keys = new VectorKeys(table, index);
        statement.transaction().excludeFromValidation(keys.maintained());
        statement.transaction().countAsRead(keys.range(Section.ENTRIES));
        SqlType type = table.columnsOf(index).getFirst().type();
        return new StoredIndex(
                statement, keys, new VectorSpace(type, VectorEntries.orderingOf(index).distance()));
    }

    /// Reads the directory, and in the same round trip the queue.
    ///
    /// @param known any version of the directory. Only the differences from it are read
    /// @param queued takes the queue records of assigned entries; null if the queue is not wanted
    Directory readDirectory(Directory known, @Nullable Consumer<KeyValue> queued) {
        Timestamp snapshot = statement.readTimestamp();
        long knownVersion = known.head().version();
        List<KeyRange> ranges = new ArrayList<>(4);
        ranges.add(keys.range(Section.HEAD));
        ranges.add(
                keys.after(
                        Section.DIRECTORY, snapshot.isBefore(known.readAt()) ? 0 : knownVersion));
        ranges.add(keys.after(Section.CENTROIDS, knownVersion));
        if (queued != null) {
            ranges.add(keys.range(Section.QUEUE));
        }
        List<RowCursor> cursors = statement.scan(ranges, ScanOptions.first(PAGE_ROWS, false));
        try {
            KeyValue storedHead = cursors.get(0).next();
            if (storedHead == null) {
                return Directory.EMPTY;
            }
            Head head = Head.decode(storedHead.value());
            if (queued != null) {
                forEach(
                        cursors.get(3),
                        record -> {
                            if (head.isAssigned(VectorKeys.referenceOf(record.key()))) {
                                queued.accept(record);
                            }
                        });
            }
            if (head.version() == knownVersion) {
                return known;
            }
            KeyValue list = cursors.get(1).next();
            // After a restore, a later snapshot can have an earlier version.
            ByteSlice value =
                    list != null
                            ? list.value()
                            : required(
                                    statement.get(keys.key(Section.DIRECTORY, head.version())),
                                    "its directory");
            return new Directory(head, partitionsOf(value, known, cursors.get(2)), snapshot);
        } finally {
            cursors.forEach(RowCursor::close);
        }
    }

    private List<Partition> partitionsOf(ByteSlice list, Directory known, RowCursor newCentroids) {
        Map<Long, float[]> centroids = new HashMap<>();
        known.partitions().forEach(each -> centroids.put(each.id(), each.centroid()));
        forEach(
                newCentroids,
                each -> {
                    StatementMemory.need((long) centroids.size() * space.pointBytes());
                    centroids.put(
                            VectorKeys.numberOf(each.key()),
                            decodeCentroid(each.value(), new float[space.width()]));
                });
        // An old snapshot has partitions that were dropped before the known version.
        Map<ByteSlice, float[]> missing = new TreeMap<>();
        List<Partition> partitions =
                Directory.decode(
                        list,
                        id -> {
                            float[] centroid = centroids.get(id);
                            if (centroid == null) {
                                centroid = new float[space.width()];
                                missing.put(keys.key(Section.CENTROIDS, id), centroid);
                            }
                            return centroid;
                        });
        Map<ByteSlice, ByteSlice> found = statement.get(List.copyOf(missing.keySet()));
        missing.forEach((key, centroid) ->
                decodeCentroid(required(found.get(key), "a centroid"), centroid));
        return partitions;
    }

    private static ByteSlice required(@Nullable ByteSlice value, String part) {
        if (value == null) {
            throw new CorruptBytes("a vector index lacks " + part);
        }
        return value;
    }

    static ByteSlice encodeCentroid(float[] centroid) {
        ByteBuffer bytes = ByteBuffer.allocate(centroid.length * Float.BYTES);
        bytes.asFloatBuffer().put(centroid);
        return ByteSlice.wrap(bytes.array());
    }

    private static float[] decodeCentroid(ByteSlice value, float[] target) {
        if (value.length() != target.length * Float.BYTES) {
            throw new CorruptBytes("a centroid has the wrong length");
        }
        value.asByteBuffer().asFloatBuffer().get(target);
        return target;
    }

    /// Reads the postings of partitions by parallel requests, a few megabytes at a time.
    void readPostings(List<Partition> partitions, BiConsumer<Partition, PostingBlock> visitor) {
        List<Partition> sorted = new ArrayList<>(partitions);
        sorted.sort(Comparator.comparingLong(Partition::id));
        for (int from = 0, to = 0; from < sorted.size(); from = to) {
            long bytes = storedBytes(sorted.get(to++));
            while (to < sorted.size() && bytes + storedBytes(sorted.get(to)) <= BATCH_BYTES) {
                bytes += storedBytes(sorted.get(to++));
            }
            readBatch(sorted.subList(from, to), visitor);
        }
    }

    long storedBytes(Partition partition) {
        return partition.size() * (POSTING_BYTES + (long) Long.BYTES * Code.words(space.width()));
    }

    private void readBatch(List<Partition> batch, BiConsumer<Partition, PostingBlock> visitor) {
        long largest = batch.stream().mapToLong(this::storedBytes).reduce(1, Math::max);
        List<RowCursor> cursors =
                statement.scan(
                        batch.stream()
                                .map(each -> KeyRange.prefix(keys.key(Section.POSTINGS, each.id())))
                                .toList(),
                        ScanOptions.first(PAGE_ROWS, false)
                                .withRangesPerRequest(
                                        Math.clamp(REQUEST_BYTES / largest, 1, batch.size())));
        try {
            for (int i = 0; i < batch.size(); i++) {
                List<KeyValue> postings = new ArrayList<>();
                forEach(cursors.get(i), postings::add);
                visitor.accept(
                        batch.get(i),
                        new PostingBlock(batch.get(i).version(), postings, space.width()));
            }
        } finally {
            cursors.forEach(RowCursor::close);
        }
    }

    /// The entries or locations of rows, by position. The caller bounds their number.
    List<@Nullable ByteSlice> get(Section section, List<ByteSlice> references) {
        List<ByteSlice> wanted = references.stream().map(each -> keys.key(section, each)).toList();
        return Check.present(statement.get(wanted, Long.MAX_VALUE), "there is no limit");
    }

    List<KeyValue> first(KeyRange range, int rowsMax) {
        return RowCursors.take(statement.scan(range, false, rowsMax), rowsMax);
    }

    void forEach(KeyRange range, Consumer<KeyValue> visitor) {
        try (RowCursor cursor = statement.scan(range, false, PAGE_ROWS)) {
            forEach(cursor, visitor);
        }
    }

    private static void forEach(RowCursor cursor, Consumer<KeyValue> visitor) {
        for (KeyValue each = cursor.next(); each != null; each = cursor.next()) {
            Cancellation.step();
            visitor.accept(each);
        }
    }
}
