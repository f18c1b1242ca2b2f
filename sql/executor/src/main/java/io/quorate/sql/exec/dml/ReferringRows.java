package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.RowLock;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.constraint.ConstraintChecks.Gone;
import io.quorate.sql.exec.index.AnnouncedChanges;
import io.quorate.sql.exec.index.StoredRow;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.scan.SharedScan;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.TableKeys;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.TableRows.IndexEntry;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The rows that refer to some removed keys through one foreign key. One search finds them for all keys, and [#refresh] keeps
/// them current while actions and triggers write.
///
/// A row belongs to the key of the referenced index that the check of its insertion would look up.
final class ReferringRows {
    /// The limit for all foreign keys that share an account.
    static final long BYTES_MAX = 8 << 20;

    /// What a group takes besides its key and rows, with its invocation and its index range.
    private static final long GROUP_BYTES = 384;

    private final TableKeys.Dependent dependent;
    private final Frame frame;
    private final Account memory;
    private final List<Frame> invocations = new ArrayList<>();

    /// The table or its partitions, by the prefix of their row keys.
    private final Map<ByteSlice, Source> sources = new LinkedHashMap<>();

    // Looked up by key only.
    private final Map<ByteSlice, Group> byReferencedKey = new HashMap<>();
    private final Map<ByteSlice, Group> byRowKey = new HashMap<>();

    private @Nullable TableWriter writer;
    private @Nullable Group last;

    /// The rows that refer to one key.
    static final class Group {
        /// By their keys, in the order of the scan. Each has its key after its columns.
        final Map<ByteSlice, @Nullable Object[]> rows = new LinkedHashMap<>(4);

        /// A mode in which all rows are locked.
        @Nullable RowLock lock;

        /// The group of the next key.
        private @Nullable Group next;

        private boolean isAnnounced;
    }

    /// @param columns decodes only the referring columns
    /// @param positions of those, in the order of the referenced index
    @SuppressWarnings("ArrayRecordComponent") // Sources are not compared.
    private record Source(PlanNode.Scan scan, TableRows columns, int[] positions) {}

    ReferringRows(TableKeys.Dependent dependent, Frame frame, Account memory) {
        this.dependent = dependent;
        this.frame = frame;
        this.memory = memory;
        addSources(dependent.rows());
    }

    private void addSources(PlanNode node) {
        if (node instanceof PlanNode.Scan scan) {
            TableDescriptor root = dependent.table().rows().table();
            TableDescriptor stored = scan.table().table();
            int[] positions = dependent.reference().positions().clone();
            BitSet wanted = new BitSet();
            for (int i = 0; i < positions.length; i++) {
                int id = root.columns().get(positions[i]).id();
                positions[i] = stored.positionOf(Hierarchy.columnIn(stored, root, id).id());
                wanted.set(positions[i]);
            }
            Source earlier =
                    sources.put(
                            scan.table().rowPrefix(),
                            new Source(scan, new TableRows(stored, wanted), positions));
            Check.that(earlier == null, "a search reads each partition once");
        }
        node.inputs().forEach(this::addSources);
    }

    /// Adds a key before the [search][#search], and returns the group that will have its rows. Null if memory is short.
    @Nullable Group add(Gone change) {
        // All keys are encoded as those of one partition of the referenced table.
        ByteSlice key =
                dependent.reference().referenced().prefix(dependent.index(), change.indexValues());
        invocations.add(frame.statement().invoke(change.values()));
        return reserve(GROUP_BYTES + 3L * key.length())
                ? byReferencedKey.computeIfAbsent(key, _ -> appendGroup())
                : null;
    }

    private Group appendGroup() {
        Group group = new Group();
        if (last != null) {
            last.next = group;
        }
        last = group;
        return group;
    }

    /// Returns a writer that [expects][TableWriter#expect] the rows of a group, and those of as many
    /// later groups as fit into a batch. Returns null if the group is not part of such a batch.
    @Nullable TableWriter writerExpecting(Group first) {
        TableWriter shared = writer;
        if (shared != null && !first.isAnnounced && shared.readsIndexes()) {
            List<StoredRow> batch = new ArrayList<>();
            long bytes = 0;
            for (Group group = first; group != null; group = group.next) {
                for (@Nullable Object[] row : group.rows.values()) {
                    bytes += ValueSize.ofRow(row);
                }
                if (batch.size() + group.rows.size() > AnnouncedChanges.BATCH_ROWS_MAX
                        || bytes > AnnouncedChanges.BATCH_BYTES_MAX) {
                    break;
                }
                group.rows.forEach((key, row) -> batch.add(new StoredRow(key, row)));
                group.isAnnounced = true;
            }
            shared.expect(batch);
        }
        return first.isAnnounced ? shared : null;
    }

    /// Fills the groups. False if memory is short, which leaves them incomplete.
    boolean search() {
        for (Source source : sources.values()) {
            if (!SharedScan.read(
                    source.scan(), invocations, row -> place(source, row.key(), row.value()))) {
                return false;
            }
        }
        return true;
    }

    /// The prefixes of the keys that [#refresh] takes.
    Set<ByteSlice> rowPrefixes() {
        return sources.keySet();
    }

    /// Applies a write of the transaction. False if memory is short.
    ///
    /// @param value null for a deletion
    boolean refresh(ByteSlice key, @Nullable ByteSlice value) {
        return place(sourceOf(key), key, value);
    }

    /// Moves a row to the group that it belongs to now, if any.
    private boolean place(Source source, ByteSlice key, @Nullable ByteSlice value) {
        Group group = value == null ? null : groupOf(source, key, value);
        Group before = group == null ? byRowKey.remove(key) : byRowKey.put(key, group);
        if (before != null && before != group) {
            before.rows.remove(key);
        }
        if (group == null || value == null) {
            return true;
        }
        if (before != group) {
            group.lock = null;
        }
        if (writer == null) {
            writer = TableWriter.ofAction(dependent.table(), frame);
        }
        @Nullable Object[] columns = writer.decode(key, value);
        @Nullable Object[] row = Arrays.copyOf(columns, columns.length + 1);
        row[columns.length] = key;
        group.rows.put(key, row);
        return reserve(HeapSize.of(row) + 2L * HeapSize.MAP_ENTRY);
    }

    private @Nullable Group groupOf(Source source, ByteSlice key, ByteSlice value) {
        TableKeys.Reference reference = dependent.reference();
        @Nullable Object[] values =
                ConstraintChecks.values(
                        source.columns().decode(key, value, frame.run().longValues()),
                        source.positions());
        return !GroupKey.hasNull(values) && reference.coerce(values, frame.call().format())
                ? byReferencedKey.get(reference.keyOf(values))
                : null;
    }

    /// Passes on the keys of a row's entries in the unique indexes on plain columns, which its deletion locks.
    void forEachUniqueEntry(ByteSlice key, @Nullable Object[] row, Consumer<ByteSlice> action) {
        PlanNode.Members members = dependent.table().members();
        TableRows rows = sourceOf(key).scan().table();
        TableDescriptor table = rows.table();
        for (IndexDescriptor index : table.secondary()) {
            if (index.unique()
                    && index.isValid()
                    && !index.isPartial()
                    && table.columnsOf(index).stream().noneMatch(ColumnDescriptor::isHidden)) {
                IndexEntry entry =
                        rows.entry(
                                index,
                                members == null
                                        ? row
                                        : TreeWriter.stored(members.tree().memberOf(key), row),
                                key);
                if (entry.mustBeUnique()) {
                    action.accept(entry.key());
                }
            }
        }
    }

    private Source sourceOf(ByteSlice key) {
        return Check.present(
                sources.get(key.slice(0, Keys.INDEX_PREFIX_BYTES)),
                "the search reads the row's table");
    }

    private boolean reserve(long bytes) {
        return memory.heldBytes() + bytes <= BYTES_MAX && memory.tryTake(bytes);
    }
}
