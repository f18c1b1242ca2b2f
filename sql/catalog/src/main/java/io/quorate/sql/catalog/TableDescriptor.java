package io.quorate.sql.catalog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.catalog.copy.IdMap;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.catalog.statistics.TermStatistics;
import io.quorate.sql.catalog.upgrade.ComputedData;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table at one moment.
///
/// @param oid `pg_class.oid` and the first number of its keys
/// @param version grows with every committed change of the table, statistics and write blocks aside
/// @param compatibleSince the oldest version whose writers may still commit
/// @param columns in order of their position, hidden ones last, without dropped ones; they count as used for `nextColumnId`
/// @param primary the index that holds the rows
/// @param secondary further indexes, also those being built or dropped
/// @param foreignKeys what its rows refer to
/// @param triggers by name, the order in which they fire
/// @param blockedIn the schema version in which a running change blocked writes; 0 if they are allowed
/// @param query of a materialised view; null for every other table
/// @param partitioning null unless its partitions share its storage
/// @param statistics what the planner knows of the rows; null if nothing
/// @param replicas how many its rows are to have; 0 for the cluster's default
/// @param disabledForeignKeys the oids of the keys, from or to this table, that neither check nor act on changes of its rows
/// @param rowsChangedIn the last version that was made under the ALTER lock, and so may have changed rows; 0 for none
/// @param modifiersChecked whether the upgrade need not look for columns that an earlier release made too narrow
/// @param isReference whether every node keeps a copy of it
/// @param notNulls one for each NOT NULL column if its database names those constraints; otherwise empty
/// @param computed how far its indexes and rows are known to agree with corrected built-ins
/// @param hints its storage parameters that are only shown, as `name=value`
/// @param isUnlogged whether publications leave it out. Its rows are as durable as any others
public record TableDescriptor(
        long oid,
        String schema,
        String name,
        int version,
        int compatibleSince,
        List<ColumnDescriptor> columns,
        IndexDescriptor primary,
        List<IndexDescriptor> secondary,
        List<CheckDescriptor> checks,
        List<ForeignKeyDescriptor> foreignKeys,
        List<TriggerDescriptor> triggers,
        int nextColumnId,
        long blockedIn,
        @Nullable MaterializedQuery query,
        @Nullable Partitioning partitioning,
        @Nullable TableStatistics statistics,
        int replicas,
        Inheritance inheritance,
        RowSecurity rowSecurity,
        TablePlacement placement,
        List<Long> disabledForeignKeys,
        int rowsChangedIn,
        boolean modifiersChecked,
        boolean isReference,
        List<NotNullDescriptor> notNulls,
        ComputedData computed,
        List<String> hints,
        boolean isUnlogged)
        implements Relation, CatalogObject.InSchema {

    /// A table's row type has the table's oid, and arrays of it that oid plus this.
    public static final long ARRAY_OID_OFFSET = 1L << 29;

    /// The first cluster version that set [#modifiersChecked] in new tables.
    private static final int MODIFIERS_CHECKED_SINCE = 5;

    /// The cluster version from which computed indexes have records.
    private static final int INDEX_RECORDS_SINCE = 6;

    public TableDescriptor {
        columns = List.copyOf(columns);
        secondary = List.copyOf(secondary);
        checks = List.copyOf(checks);
        notNulls = List.copyOf(notNulls);
        hints = List.copyOf(hints);
        foreignKeys = List.copyOf(foreignKeys);
        disabledForeignKeys = List.copyOf(disabledForeignKeys);
        triggers = List.copyOf(triggers);
        Check.that(
                primary.primary() && primary.unique(), "the primary index is primary and unique");
    }

    /// The expressions of its partition key, and of the keys of partitions that share its storage.
    public List<String> partitionKeys() {
        return partitioning == null ? inheritance.keys() : partitioning.allKeys();
    }

    /// Lists the partitions that share its storage, until the upgrade converts them.
    public List<Partitioning.Partition> sharedPartitions() {
        return partitioning == null ? List.of() : partitioning.all().toList();
    }

    /// Whether its rows are in partitions that are tables.
    @Override
    public boolean isPartitioned() {
        return inheritance.key() != null;
    }

    /// Whether changes of its rows run the checks or actions of a foreign key from or to it.
    public boolean enforces(ForeignKeyDescriptor key) {
        return key.isEnforced() && !disabledForeignKeys.contains(key.oid());
    }

    /// Whether it has a NOT ENFORCED check or foreign key of this name.
    public boolean hasNotEnforced(String constraint) {
        return checks.stream()
                        .anyMatch(each -> each.name().equals(constraint) && !each.isEnforced())
                || foreignKeys.stream()
                        .anyMatch(each -> each.name().equals(constraint) && !each.isEnforced());
    }

    public boolean writesBlocked() {
        return blockedIn != 0;
    }

    /// Whether rows and index entries written with that version of the table are valid in this one.
    public boolean acceptsWritesOf(int writerVersion) {
        return compatibleSince <= writerVersion && writerVersion <= version;
    }

    /// Whether the check of a foreign key that was planned with another version reads and locks the right keys of this one. A
    /// partition may have left its table in between.
    public boolean acceptsChecksOf(TableDescriptor planned) {
        return version == planned.version
                || (!planned.inheritance.isPartition()
                        && foreignKeys.containsAll(planned.foreignKeys)
                        && acceptsReadsOf(planned));
    }

    /// Whether this version maintains all columns and indexes that a plan for another version may read.
    public boolean acceptsReadsOf(TableDescriptor planned) {
        // VALIDATE CONSTRAINT sets a column's NOT NULL while statements run.
        return planned.columns.stream()
                        .allMatch(each ->
                                columns.contains(each) || columns.contains(each.withNotNull(true)))
                && IndexDescriptor.includes(validIndexes(), planned.validIndexes());
    }

    /// Returns the index of the PRIMARY KEY constraint, or null if the table has none.
    public @Nullable IndexDescriptor primaryKey() {
        return hasHiddenRowId()
                ? secondary.stream().filter(IndexDescriptor::isPrimaryKey).findAny().orElse(null)
                : primary;
    }

    /// Returns the ids of the primary key's columns, or none if the table has no such key.
    public List<Integer> primaryKeyColumnIds() {
        IndexDescriptor key = primaryKey();
        return key == null ? List.of() : key.columnIds();
    }

    /// Whether it still has a key that it was created with. One that is added or rebuilt later gets a storage number.
    public boolean hasOriginalKey() {
        return indexes().stream()
                .anyMatch(index -> index.storage() == 0 && !index.columnIds().isEmpty());
    }

    /// Returns the newest cluster version with whose built-ins an index is known to agree, unless
    /// it is [listed as outdated][ComputedData#isOutdated]. Returns 0 if none is known.
    public int builtInsOf(IndexDescriptor index) {
        int known = computed.indexesVersion();
        if (index.attribute(IndexAttribute.Recorded.class) != null) {
            return Math.max(known, INDEX_RECORDS_SINCE);
        }
        // The upgrade never marks a table with an original key, so its creation did.
        return modifiersChecked && hasOriginalKey()
                ? Math.max(known, MODIFIERS_CHECKED_SINCE)
                : known;
    }

    /// Whether rows are ordered by a hidden row id, because the primary key is absent or deferrable.
    public boolean hasHiddenRowId() {
        return primary.columnIds().isEmpty();
    }

    /// Whether a new row is judged at once, without a look at other rows than those with its keys.
    public boolean isCheckedByItself() {
        return isCheckedByItself(false);
    }

    /// @param isReplica whether the session has the replica role, in which foreign keys and ordinary triggers do nothing
    public boolean isCheckedByItself(boolean isReplica) {
        return (isReplica
                        ? triggers.stream()
                                .noneMatch(
                                        each -> each.firesOn(TriggerDescriptor.Event.INSERT, true))
                        : foreignKeys.stream().noneMatch(ForeignKeyDescriptor::isEnforced)
                                && triggers.isEmpty())
                && exclusions().isEmpty()
                && indexes().stream().noneMatch(index -> index.deferral().isDeferrable());
    }

    /// `table` or `materialized view`, as messages call it.
    @Override
    public String kind() {
        return query == null ? "table" : "materialized view";
    }

    /// Where the column with that id stands among [#columns()]; -1 where it was dropped.
    public int positionOf(int columnId) {
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).id() == columnId) {
                return i;
            }
        }
        return -1;
    }

    public @Nullable ColumnDescriptor column(String columnName) {
        for (ColumnDescriptor column : columns) {
            if (!column.isHidden() && column.name().equals(columnName)) {
                return column;
            }
        }
        return null;
    }

    /// Those that users see; they come first in [#columns()].
    public List<ColumnDescriptor> visibleColumns() {
        int count = columns.size();
        while (count > 0 && columns.get(count - 1).isHidden()) {
            count--;
        }
        return columns.subList(0, count);
    }

    @Override
    public TypeDescriptor.CompositeType rowType() {
        List<SqlType.Field> fields =
                visibleColumns().stream()
                        .map(column -> new SqlType.Field(column.id(), column.name(), column.type()))
                        .toList();
        List<TypeDescriptor.FieldDomain> domains =
                visibleColumns().stream()
                        .filter(column -> column.domain() != 0)
                        .map(column -> new TypeDescriptor.FieldDomain(column.id(), column.domain()))
                        .toList();
        return new TypeDescriptor.CompositeType(
                oid, oid + ARRAY_OID_OFFSET, schema, name, fields, nextColumnId, oid, domains);
    }

    /// Without the hidden columns that no index needs.
    public TableDescriptor withoutUnusedColumns() {
        List<ColumnDescriptor> kept = new ArrayList<>(columns);
        kept.removeIf(column ->
                column.isHidden()
                        && secondary.stream().noneMatch(index -> index.isAbout(column.id())));
        return kept.size() == columns.size() ? this : withColumns(kept, nextColumnId);
    }

    public ColumnDescriptor columnById(int columnId) {
        return columns.get(positionOf(columnId));
    }

    public List<String> columnNames(List<Integer> columnIds) {
        return columnIds.stream().map(id -> columnById(id).name()).toList();
    }

    /// The positions among [#columns()] of the columns that an index goes by.
    public int[] positionsOf(IndexDescriptor index) {
        int[] positions = new int[index.columnIds().size()];
        for (int i = 0; i < positions.length; i++) {
            positions[i] = positionOf(index.columnIds().get(i));
        }
        return positions;
    }

    /// All that an index is made over: what it goes by, then what it includes.
    public List<ColumnDescriptor> columnsOf(IndexDescriptor index) {
        return Stream.concat(index.columnIds().stream(), index.includedIds().stream())
                .map(id -> columns.get(positionOf(id)))
                .toList();
    }

    /// The indexes of its EXCLUDE constraints.
    public List<IndexDescriptor> exclusions() {
        return secondary.stream().filter(IndexDescriptor::isExclusion).toList();
    }

    /// Every index, the primary one first.
    public List<IndexDescriptor> indexes() {
        List<IndexDescriptor> all = new ArrayList<>();
        all.add(primary);
        all.addAll(secondary);
        return all;
    }

    /// The indexes that queries and constraints may rely on, the primary one first.
    public List<IndexDescriptor> validIndexes() {
        List<IndexDescriptor> valid = indexes();
        valid.removeIf(index -> !index.isValid());
        return valid;
    }

    /// The index with that oid; null if it is none of this table's.
    public @Nullable IndexDescriptor index(long indexOid) {
        for (IndexDescriptor index : indexes()) {
            if (index.oid() == indexOid) {
                return index;
            }
        }
        return null;
    }

    /// Null if the column is missing, takes nulls, or has a NOT NULL without a name.
    public @Nullable NotNullDescriptor notNullOn(String columnName) {
        ColumnDescriptor column = column(columnName);
        return column == null
                ? null
                : notNulls.stream()
                        .filter(each -> each.columnId() == column.id())
                        .findAny()
                        .orElse(null);
    }

    /// Whether new rows need a value in a column. Under a NOT VALID constraint, old ones may lack it.
    public boolean rejectsNull(ColumnDescriptor column) {
        return column.notNull()
                || notNulls.stream().anyMatch(each -> each.columnId() == column.id());
    }

    /// Returns the first column whose NOT NULL a new row violates, or null if there is none.
    public @Nullable ColumnDescriptor violatedNotNull(@Nullable Object[] row) {
        int first = 0;
        while (first < row.length && (row[first] != null || !columns.get(first).notNull())) {
            first++;
        }
        for (int i = 0; i < notNulls.size(); i++) {
            if (!notNulls.get(i).validated()) {
                int position = positionOf(notNulls.get(i).columnId());
                if (position < first && row[position] == null) {
                    first = position;
                }
            }
        }
        return first < row.length ? columns.get(first) : null;
    }

    /// Whether the table's children get a column's NOT NULL.
    public boolean handsDownNotNull(ColumnDescriptor column) {
        NotNullDescriptor named = notNullOn(column.name());
        return named == null ? column.notNull() : !named.noInherit();
    }

    public @Nullable NotNullDescriptor notNullNamed(String constraint) {
        return notNulls.stream()
                .filter(each -> each.name().equals(constraint))
                .findAny()
                .orElse(null);
    }

    public ColumnDescriptor columnOf(NotNullDescriptor notNull) {
        return columns.get(positionOf(notNull.columnId()));
    }

    /// The next version, which accepts the same writers.
    public TableDescriptor withNotNulls(List<NotNullDescriptor> newNotNulls) {
        return sameVersion()
                .set(TableDescriptor::notNulls)
                .to(newNotNulls)
                .build()
                .compatibleWith(this);
    }

    /// With `changed` in place of the one that has its oid.
    public TableDescriptor withNotNull(NotNullDescriptor changed) {
        return withNotNulls(
                notNulls.stream()
                        .map(each -> each.oid() == changed.oid() ? changed : each)
                        .toList());
    }

    /// Whether a CHECK, NOT NULL or FOREIGN KEY has that oid.
    boolean hasConstraint(long constraintOid) {
        return checks.stream().anyMatch(check -> check.oid() == constraintOid)
                || notNulls.stream().anyMatch(each -> each.oid() == constraintOid)
                || foreignKeys.stream().anyMatch(key -> key.oid() == constraintOid);
    }

    /// The next version of this table, to be changed.
    public TableDraft change() {
        return new TableDraft(this);
    }

    /// @param newNextColumnId above every number that was ever used
    /// Discards the statistics of columns whose values change their form.
    public TableDescriptor withColumns(List<ColumnDescriptor> newColumns, int newNextColumnId) {
        return change().columns(newColumns)
                .nextColumnId(newNextColumnId)
                .statistics(statistics == null ? null : statisticsFor(newColumns, statistics))
                .build();
    }

    /// Returns the part of statistics gathered under this descriptor that is valid for a later version's columns.
    public TableStatistics statisticsFor(List<ColumnDescriptor> later, TableStatistics gathered) {
        Map<Integer, SqlType> types = new HashMap<>();
        later.forEach(column -> types.put(column.id(), column.type()));
        Set<Integer> valid = new HashSet<>();
        for (ColumnDescriptor column : columns) {
            if (haveSameForm(column.type(), types.get(column.id()))) {
                valid.add(column.id());
            }
        }
        return gathered.restrictedTo(valid::contains);
    }

    /// Whether two types differ at most in names and modifiers. A composite value in memory holds its fields by position.
    private static boolean haveSameForm(SqlType type, @Nullable SqlType other) {
        if (other == null
                || !type.sameTypeAs(other)
                || type.fields().size() != other.fields().size()) {
            return false;
        }
        for (int i = 0; i < type.fields().size(); i++) {
            SqlType.Field field = type.fields().get(i);
            SqlType.Field counterpart = other.fields().get(i);
            if (field.number() != counterpart.number()
                    || !haveSameForm(field.type(), counterpart.type())) {
                return false;
            }
        }
        SqlType element = type.element();
        return element == null || haveSameForm(element, other.element());
    }

    /// The table as it acts on rows that have values for these columns.
    public TableDescriptor withoutDefaultsOf(List<ColumnDescriptor> given) {
        Set<ColumnDescriptor> assigned = Set.copyOf(given);
        return withColumns(
                columns.stream()
                        .map(each -> assigned.contains(each) ? each.withDefault(null) : each)
                        .toList(),
                nextColumnId);
    }

    public TableDescriptor withPrimary(IndexDescriptor newPrimary) {
        return change().primary(newPrimary).build();
    }

    public TableDescriptor withSecondary(List<IndexDescriptor> newSecondary) {
        return change().secondary(newSecondary).build();
    }

    public TableDescriptor withChecks(List<CheckDescriptor> newChecks) {
        return change().checks(newChecks).build();
    }

    public TableDescriptor withForeignKeys(List<ForeignKeyDescriptor> newForeignKeys) {
        return change().foreignKeys(newForeignKeys).build();
    }

    public TableDescriptor withInheritance(Inheritance newInheritance) {
        return change().inheritance(newInheritance).build();
    }

    public @Nullable TriggerDescriptor trigger(String triggerName) {
        return triggers.stream()
                .filter(each -> each.name().equals(triggerName))
                .findFirst()
                .orElse(null);
    }

    /// Whether it [stands for a view][ViewDescriptor#asTable] whose triggers carry out changes. No stored table does.
    public boolean hasInsteadTriggers() {
        return !triggers.isEmpty()
                && triggers.stream()
                        .anyMatch(each -> each.timing() == TriggerDescriptor.Timing.INSTEAD_OF);
    }

    /// See [TriggerDescriptor#rewritesUpdates].
    public boolean rewritesUpdates() {
        return !triggers.isEmpty()
                && triggers.stream().anyMatch(TriggerDescriptor::rewritesUpdates);
    }

    /// With `trigger` in place of the one that has its oid, if any.
    public TableDescriptor withTrigger(TriggerDescriptor trigger) {
        List<TriggerDescriptor> all = new ArrayList<>(withoutTrigger(trigger.oid()).triggers);
        all.add(trigger);
        all.sort(Comparator.comparing(each -> ByteSlice.utf8(each.name())));
        return change().triggers(all).build();
    }

    public TableDescriptor withoutTrigger(long triggerOid) {
        return change().triggers(
                        triggers.stream().filter(each -> each.oid() != triggerOid).toList())
                .build();
    }

    public TableDescriptor withRowSecurity(RowSecurity security) {
        return change().rowSecurity(security).build();
    }

    @Override
    public String noun() {
        return kind();
    }

    @Override
    public TableDescriptor withName(String newSchema, String newName) {
        return change().schema(newSchema).name(newName).build();
    }

    public TableDescriptor withName(String newName) {
        return change().name(newName).build();
    }

    public TableDescriptor withSchema(String newSchema) {
        return change().schema(newSchema).build();
    }

    /// With `column` in place of the column that has its id.
    public TableDescriptor withColumn(ColumnDescriptor column) {
        List<ColumnDescriptor> changed = new ArrayList<>(columns);
        changed.set(positionOf(column.id()), column);
        return withColumns(changed, nextColumnId);
    }

    /// With `index` in place of the secondary index that has its oid.
    public TableDescriptor withIndex(IndexDescriptor index) {
        return withSecondary(
                secondary.stream().map(each -> each.oid() == index.oid() ? index : each).toList());
    }

    /// Without a secondary index and the hidden columns that only it needs.
    public TableDescriptor withoutIndex(long indexOid) {
        return withSecondary(secondary.stream().filter(each -> each.oid() != indexOid).toList())
                .withoutUnusedColumns();
    }

    /// As the successor of `previous` that accepts the same writers.
    public TableDescriptor compatibleWith(TableDescriptor previous) {
        return sameVersion()
                .set(TableDescriptor::version)
                .to(previous.version + 1)
                .set(TableDescriptor::compatibleSince)
                .to(previous.compatibleSince)
                .build();
    }

    /// The same version, accepting no writers of older ones.
    public TableDescriptor withoutOlderWriters() {
        return sameVersion().set(TableDescriptor::compatibleSince).to(version).build();
    }

    /// The same version, noting that its transaction may also have changed rows.
    public TableDescriptor withChangedRows() {
        return sameVersion().set(TableDescriptor::rowsChangedIn).to(version).build();
    }

    /// The same version, with [#modifiersChecked] set.
    public TableDescriptor withModifiersChecked() {
        return withState(blockedIn, statistics, true, computed);
    }

    /// The same version, with another [#computed].
    public TableDescriptor withComputed(ComputedData newComputed) {
        return withState(blockedIn, statistics, modifiersChecked, newComputed);
    }

    /// Keeps the version: rows written before a block are valid after it, unless a change commits.
    public TableDescriptor withBlockedIn(long schemaVersion) {
        return withState(schemaVersion, statistics, modifiersChecked, computed);
    }

    /// Of a column of an index; null if the index is ordered, or ANALYZE has not seen its terms.
    public @Nullable TermStatistics termStatistics(IndexDescriptor index, int column) {
        IndexAttribute.Inverted inverted = index.attribute(IndexAttribute.Inverted.class);
        if (statistics == null || inverted == null) {
            return null;
        }
        for (TermStatistics terms : statistics.terms()) {
            if (terms.columnId() == index.columnIds().get(column)
                    && terms.operatorClass().equals(inverted.classes().get(column).name())) {
                return terms;
            }
        }
        return null;
    }

    /// The same version of the table: nobody who writes to it need care.
    public TableDescriptor withStatistics(@Nullable TableStatistics newStatistics) {
        return withState(blockedIn, newStatistics, modifiersChecked, computed);
    }

    /// The same version with these hidden columns too, for one statement.
    public TableDescriptor withSystemColumns(Collection<VersionColumn> wanted) {
        if (wanted.isEmpty()) {
            return this;
        }
        List<ColumnDescriptor> all = new ArrayList<>(columns);
        wanted.stream()
                .filter(column -> positionOf(column.id()) < 0)
                .forEach(column -> all.add(column.descriptor()));
        return sameVersion().set(TableDescriptor::columns).to(all).build();
    }

    public List<VersionColumn> systemColumns() {
        return Stream.of(VersionColumn.values())
                .filter(column -> positionOf(column.id()) >= 0)
                .toList();
    }

    /// Whether the two are equal apart from write blocks, statistics and the upgrade's records.
    public boolean hasDefinitionOf(TableDescriptor other) {
        return version == other.version
                && other.equals(
                        withState(
                                other.blockedIn,
                                other.statistics,
                                other.modifiersChecked,
                                other.computed));
    }

    /// Replaces the components that are no part of the table's definition.
    private TableDescriptor withState(
            long newBlockedIn,
            @Nullable TableStatistics newStatistics,
            boolean newModifiersChecked,
            ComputedData newComputed) {
        return new TableDescriptor(
                oid,
                schema,
                name,
                version,
                compatibleSince,
                columns,
                primary,
                secondary,
                checks,
                foreignKeys,
                triggers,
                nextColumnId,
                newBlockedIn,
                query,
                partitioning,
                newStatistics,
                replicas,
                inheritance,
                rowSecurity,
                placement,
                disabledForeignKeys,
                rowsChangedIn,
                newModifiersChecked,
                isReference,
                notNulls,
                newComputed,
                hints,
                isUnlogged);
    }

    private RecordCopy<TableDescriptor> sameVersion() {
        return RecordCopy.of(this);
    }

    /// The same table, its rows and index entries under another number: a table yet to be filled.
    public TableDescriptor withStorage(long storage) {
        List<IndexDescriptor> moved = new ArrayList<>();
        int place = 1;
        for (IndexDescriptor index : secondary) {
            moved.add(index.withStorage(storage, ++place));
        }
        return change().primary(primary.withStorage(storage, 1))
                .secondary(moved)
                .statistics(null)
                .build();
    }

    public boolean hasConstraint(String name) {
        return checks().stream().anyMatch(check -> check.name().equals(name))
                || notNullNamed(name) != null
                || foreignKeys().stream().anyMatch(key -> key.name().equals(name))
                || indexes().stream().anyMatch(index -> name.equals(index.constraint()));
    }

    @Override
    public TableDescriptor renumbered(IdMap ids) {
        return RecordCopy.of(this)
                .map(TableDescriptor::oid, ids::id)
                .mapEach(TableDescriptor::columns, each -> each.renumbered(ids))
                .map(TableDescriptor::primary, old -> old.renumbered(ids))
                .mapEach(TableDescriptor::secondary, each -> each.renumbered(ids))
                .mapEach(TableDescriptor::checks, each -> each.renumbered(ids))
                .mapEach(TableDescriptor::notNulls, each -> each.renumbered(ids))
                .mapEach(TableDescriptor::foreignKeys, each -> each.renumbered(ids))
                .mapEach(TableDescriptor::disabledForeignKeys, ids::id)
                .mapEach(TableDescriptor::triggers, each -> each.renumbered(ids))
                .map(TableDescriptor::query, old -> old.renumbered(ids))
                .map(TableDescriptor::partitioning, old -> old.renumbered(ids))
                .map(TableDescriptor::inheritance, old -> old.renumbered(ids))
                .map(TableDescriptor::rowSecurity, old -> old.renumbered(ids))
                .map(TableDescriptor::computed, old -> old.renumbered(ids))
                .build();
    }
}
