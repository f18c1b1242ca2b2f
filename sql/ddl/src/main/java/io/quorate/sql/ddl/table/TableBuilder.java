package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TableDraft;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.Validity;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.ddl.backfill.DeferrableKeys;
import io.quorate.sql.ddl.collation.IndexCollations;
import io.quorate.sql.ddl.parameter.WrittenParameters;
import io.quorate.sql.ddl.resolve.ColumnCollations;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.TypeResolver;
import io.quorate.sql.ddl.schema.StoredCodeSession;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TableStatement.ColumnDefinition;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gathers the columns and constraints of a table that is being created, or added to one, and makes
/// the descriptors of it.
public final class TableBuilder {
    private static final Map<String, SqlType> SERIALS =
            Map.of(
                    "smallserial", SqlType.INT2,
                    "serial2", SqlType.INT2,
                    "serial", SqlType.INT4,
                    "serial4", SqlType.INT4,
                    "bigserial", SqlType.INT8,
                    "serial8", SqlType.INT8);

    private final StoredCodeSession session;
    private final LongSupplier newIds;
    private final Schema schema;
    private final String schemaName;
    private final String tableName;
    private final long tableOid;
    private final ObjectNames names;
    private final List<ColumnDescriptor> columns = new ArrayList<>();
    private final List<SequenceDescriptor> sequences = new ArrayList<>();
    private final List<Key> keys = new ArrayList<>();
    private final List<Key> copiedKeys = new ArrayList<>();
    private final List<PendingCheck> checks = new ArrayList<>();
    private final List<PendingIndex> plainIndexes = new ArrayList<>();
    private final List<Constraint.ForeignKey> references = new ArrayList<>();
    private final List<Constraint.Exclude> exclusions = new ArrayList<>();
    private final List<Name> notNullColumns = new ArrayList<>();
    private int nextColumnId = 1;
    private boolean isDeclaredUnlogged;

    /// The columns of parents that the statement has not defined itself so far.
    private final Set<String> inherited = new HashSet<>();

    /// How many columns the statement has defined so far.
    private int definitions;

    /// Those whose parents have different defaults.
    private final Set<String> conflicting = new TreeSet<>();

    /// The oids of the checks that were built with NO INHERIT.
    private final List<Long> noInherit = new ArrayList<>();

    /// A PRIMARY KEY or UNIQUE constraint.
    public record Key(
            @Nullable Name name,
            boolean primary,
            List<String> columns,
            List<String> included,
            Deferral deferral,
            boolean nullsNotDistinct,
            int hashBuckets,
            List<String> hints,
            int position) {
        boolean isRepeatedBy(Key other) {
            return !(primary && other.primary)
                    && columns.equals(other.columns)
                    && included.equals(other.included)
                    && nullsNotDistinct == other.nullsNotDistinct
                    && hashBuckets == other.hashBuckets
                    && deferral == other.deferral;
        }

        /// One constraint for both. The primary key's name counts first, then the first that was written.
        Key mergedWith(Key later) {
            Key kept = later.primary ? later : this;
            Key gone = later.primary ? this : later;
            return new Key(
                    kept.name != null ? kept.name : gone.name,
                    kept.primary,
                    columns,
                    included,
                    deferral,
                    nullsNotDistinct,
                    hashBuckets,
                    kept.hints,
                    kept.position);
        }
    }

    private record PendingCheck(
            @Nullable Name name, Expression condition, boolean noInherit, boolean isEnforced) {}

    /// A copy of an index that serves no constraint.
    private record PendingIndex(
            IndexDescriptor source, List<String> columns, List<String> included) {}

    public TableBuilder(
            StoredCodeSession session,
            LongSupplier newIds,
            Schema schema,
            String schemaName,
            String tableName,
            long tableOid,
            int nextColumnId) {
        this.session = session;
        this.newIds = newIds;
        this.schema = schema;
        this.schemaName = schemaName;
        this.tableName = tableName;
        this.tableOid = tableOid;
        this.nextColumnId = nextColumnId;
        names = new ObjectNames(schema);
    }

    /// How many ids a table of these elements takes with its own, unless LIKE adds to them or keys repeat.
    public static int idsOf(List<TableStatement.TableElement> elements) {
        int count = 1;
        for (TableStatement.TableElement element : elements) {
            if (element instanceof ColumnDefinition column) {
                count += serialType(column) == null ? 0 : 1;
                count += (int) column.constraints().stream().filter(TableBuilder::takesId).count();
            } else if (element instanceof TableStatement.TableConstraint) {
                count++;
            }
        }
        return count;
    }

    private static boolean takesId(Constraint constraint) {
        return constraint instanceof Constraint.Key
                || constraint instanceof Constraint.Check
                || constraint instanceof Constraint.ForeignKey
                || constraint instanceof Constraint.Identity;
    }

    /// Null unless the column is a `serial` of some size.
    public static @Nullable SqlType serialType(ColumnDefinition definition) {
        return definition.type() == null || definition.type().isArray()
                ? null
                : SERIALS.get(definition.type().name().last().toLowerCase(Locale.ROOT));
    }

    public void column(ColumnDefinition definition) {
        String name = definition.name().text();
        int known = positionOf(name);
        if (!inherited.contains(name)) {
            refuseTaken(name, definition.position());
        }

        if (definition.type() == null) {
            options(definition);
            return;
        }
        int id = known < 0 ? nextColumnId++ : columns.get(known).id();
        SqlType serial = serialType(definition);
        boolean isSerial = serial != null;
        SqlType type =
                serial != null
                        ? serial
                        : TypeResolver.resolve(definition.type(), schema, session.searchPath());
        TypeDescriptor made = TypeResolver.made(definition.type(), schema, session.searchPath());
        ColumnDescriptor column =
                ColumnDescriptor.of(id, name, type)
                        .withNotNull(isSerial)
                        .withDomain(
                                TypeResolver.declaredOid(
                                        definition.type(), schema, session.searchPath()))
                        .withCollation(
                                ColumnCollations.of(definition.collation(), type, made, session))
                        .withDimensions(definition.type().arrayBounds().size());
        ColumnClauses.check(definition, tableName);
        if (isSerial) {
            column = column.withDefault(nextOf(ownSequence(column, type, List.of())));
        }
        for (Constraint constraint : definition.constraints()) {
            column = constrain(column, constraint);
        }
        add(column, known);
    }

    private int positionOf(String name) {
        return columns.stream().map(ColumnDescriptor::name).toList().indexOf(name);
    }

    /// @param known the position of the inherited column that it is merged with; -1 for none
    private void add(ColumnDescriptor column, int known) {
        if (known < 0) {
            definitions++;
            columns.add(column);
            return;
        }
        ColumnDescriptor above = columns.get(known);
        String name = column.name();
        if (known == definitions++) {
            session.notice("00000", "merging column \"" + name + "\" with inherited definition");
        } else {
            session.notice(
                    "00000",
                    "moving and merging column \"" + name + "\" with inherited definition",
                    "User-specified column moved to the position of the inherited column.");
        }
        requireSameType(above, column, "column");
        inherited.remove(name);
        columns.set(known, overridden(above, column.withId(above.id())));
    }

    /// What a partition says of a column of its parent.
    private void options(ColumnDefinition definition) {
        String name = definition.name().text();
        int known = positionOf(name);
        if (known < 0) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_COLUMN, "column \"" + name + "\" does not exist");
        }
        ColumnDescriptor above = columns.get(known);
        if (definition.collation() != null
                && Collations.differ(
                        above.type(),
                        above.collation(),
                        ColumnCollations.of(definition.collation(), above.type(), null, session),
                        schema)) {
            session.notice(
                    "01000", "COLLATE has no effect: a partition has its parent's collation");
        }
        ColumnDescriptor column = above.generated(ColumnDescriptor.Generation.NONE, null);
        for (Constraint constraint : definition.constraints()) {
            if (constraint instanceof Constraint.Identity
                    || constraint instanceof Constraint.Generated) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        (constraint instanceof Constraint.Identity ? "identity" : "generated")
                                + " columns are not supported on partitions");
            }
            column = constrain(column, constraint);
        }
        ColumnClauses.check(definition, tableName);
        inherited.remove(name);
        columns.set(known, overridden(above, column));
    }

    private ColumnDescriptor overridden(ColumnDescriptor above, ColumnDescriptor own) {
        ColumnDescriptor merged = own.withNotNull(own.notNull() || above.notNull());
        if (own.expressionSql() == null) {
            return merged.generated(above.generation(), above.expressionSql());
        }
        if (above.isGenerated()) {
            throw new QuorateException(
                    ErrorCode.INVALID_COLUMN_DEFINITION,
                    own.isGenerated()
                            ? "child column \"%s\" specifies generation expression"
                                    .formatted(own.name())
                            : "column \"%s\" inherits from generated column but specifies %s"
                                    .formatted(
                                            own.name(),
                                            own.identity() == Identity.NONE
                                                    ? "default"
                                                    : "identity"));
        }
        conflicting.remove(own.name());
        return merged;
    }

    /// Takes over the columns of a parent, before the table's own. Identities stay with the parent.
    public void inherit(TableDescriptor parent) {
        for (ColumnDescriptor each : parent.visibleColumns()) {
            ColumnDescriptor column =
                    (each.identity() == Identity.NONE
                                    ? StoredExpressions.copied(each, session)
                                    : each.withIdentity(Identity.NONE).withDefault(null))
                            .withMissing(null)
                            .withNotNull(parent.handsDownNotNull(each));
            int known = positionOf(column.name());
            if (known < 0) {
                columns.add(column.withId(nextColumnId++));
                inherited.add(column.name());
                continue;
            }
            ColumnDescriptor first = columns.get(known);
            session.notice(
                    "00000",
                    "merging multiple inherited definitions of column \"" + column.name() + "\"");
            requireSameType(first, column, "inherited column");
            if (first.isGenerated() != column.isGenerated()) {
                throw new QuorateException(
                        ErrorCode.DATATYPE_MISMATCH,
                        "inherited column \"" + column.name() + "\" has a generation conflict");
            }
            if (first.expressionSql() != null
                    && column.expressionSql() != null
                    && !isSameInParent(first.expressionSql(), column.expressionSql(), parent)) {
                conflicting.add(column.name());
            }
            columns.set(
                    known,
                    first.withNotNull(first.notNull() || column.notNull())
                            .withDefault(
                                    first.expressionSql() == null
                                            ? column.expressionSql()
                                            : first.expressionSql()));
        }
    }

    /// An earlier parent's expression differs if it reads a column that this parent lacks or has with another type.
    private boolean isSameInParent(String earlier, String own, TableDescriptor parent) {
        for (ColumnDescriptor column : columns) {
            ColumnDescriptor inParent = parent.column(column.name());
            if ((inParent == null || !inParent.hasTypeOf(column))
                    && StoredExpressions.namesColumn(earlier, column.name())) {
                return false;
            }
        }
        return session.definitions().areSame(earlier, own, parent);
    }

    private void requireSameType(ColumnDescriptor first, ColumnDescriptor second, String noun) {
        if (!first.hasTypeOf(second)) {
            throw new QuorateException(
                            ErrorCode.DATATYPE_MISMATCH,
                            noun + " \"" + first.name() + "\" has a type conflict")
                    .withDetail(first.type().format() + " versus " + second.type().format());
        }
        if (Collations.mismatch(first.type(), first.collation(), second.collation(), schema)) {
            throw Collations.conflict(
                    noun + " \"" + first.name() + "\" has a collation conflict",
                    first.collation(),
                    second.collation(),
                    schema);
        }
    }

    /// The ids of the columns that only parents define.
    public List<Integer> inheritedColumns() {
        return columns.stream()
                .filter(column -> inherited.contains(column.name()))
                .map(ColumnDescriptor::id)
                .toList();
    }

    private void refuseTaken(String columnName, int position) {
        if (columns.stream().anyMatch(column -> column.name().equals(columnName))) {
            throw new QuorateException(
                            ErrorCode.DUPLICATE_COLUMN,
                            "column \"" + columnName + "\" specified more than once")
                    .withPosition(position);
        }
    }

    /// A column taken over from elsewhere; its number is given here.
    void copiedColumn(ColumnDescriptor source, int position) {
        ColumnDescriptor column = StoredExpressions.copied(source, session);
        if (inherited.contains(column.name())) {
            add(column, positionOf(column.name()));
            return;
        }
        refuseTaken(column.name(), position);
        columns.add(column.withId(nextColumnId++));
    }

    /// An identity column with a sequence like another.
    void copiedIdentity(
            ColumnDescriptor column, Identity identity, SequenceDescriptor like, int position) {
        refuseTaken(column.name(), position);
        ColumnDescriptor numbered = column.withId(nextColumnId++);
        String name = names.choose(schemaName, tableName, column.name(), "seq");
        SequenceDescriptor sequence =
                like.copyFor(newIds.getAsLong(), tableOid, numbered.id())
                        .withSchema(schemaName)
                        .withName(name)
                        .withUnlogged(isUnlogged());
        sequences.add(sequence);
        columns.add(
                numbered.withNotNull(true).withDefault(nextOf(sequence)).withIdentity(identity));
    }

    void copiedCheck(Name name, Expression stored, boolean isNoInherit, boolean isEnforced) {
        Expression condition = session.definitions().builtInNames().qualifyHidden(stored);
        checks.add(new PendingCheck(name, condition, isNoInherit, isEnforced));
    }

    void copiedKey(Key key) {
        copiedKeys.add(key);
    }

    void copiedIndex(IndexDescriptor source, List<String> indexColumns, List<String> included) {
        plainIndexes.add(new PendingIndex(source, indexColumns, included));
    }

    /// A constraint of the table.
    public void constraint(Constraint constraint) {
        switch (constraint) {
            case Constraint.Key key -> key(key, key.columns().stream().map(Name::text).toList());
            case Constraint.Check check -> check(check);
            case Constraint.ForeignKey key -> references.add(key);
            case Constraint.Exclude exclude -> exclusions.add(exclude);
            case Constraint.NotNullOn written ->
                    notNullColumns.add(DeclaredNotNulls.columnOf(written));

            case Constraint.NotNull _,
                    Constraint.Null _,
                    Constraint.Default _,
                    Constraint.Generated _,
                    Constraint.StorageHint _,
                    Constraint.Identity _ ->
                    throw DdlErrors.unsupported(
                            "this constraint on a table", constraint.position());
        }
    }

    public static Deferral deferral(Constraint.Deferral written) {
        return switch (written) {
            case NOT_DEFERRABLE -> Deferral.NOT_DEFERRABLE;
            case DEFERRABLE -> Deferral.INITIALLY_IMMEDIATE;
            case INITIALLY_DEFERRED -> Deferral.INITIALLY_DEFERRED;
        };
    }

    private void check(Constraint.Check check) {
        checks.add(
                new PendingCheck(
                        check.name(), check.condition(), check.noInherit(), !check.notEnforced()));
    }

    /// The table with the marks of the checks that [#buildChecks] has made.
    public TableDescriptor withNoInherit(TableDescriptor table) {
        Inheritance marked = table.inheritance();
        for (long check : noInherit) {
            marked = marked.withNoInherit(check);
        }
        return noInherit.isEmpty() ? table : table.withInheritance(marked);
    }

    public List<SequenceDescriptor> sequences() {
        return sequences;
    }

    /// They are added once the table exists.
    public List<Constraint.Exclude> exclusions() {
        return exclusions;
    }

    public List<ColumnDescriptor> columns() {
        return columns;
    }

    public List<Key> keys() {
        return keys;
    }

    /// The new table, without its checks, and with its defaults not bound yet.
    public TableDescriptor build() {
        for (String name : conflicting) {
            throw new QuorateException(
                            ErrorCode.INVALID_COLUMN_DEFINITION,
                            "column \"" + name + "\" inherits conflicting default values")
                    .withHint("To resolve the conflict, specify a default explicitly.");
        }
        notNullColumns.forEach(name -> setNotNull(name.text()));
        List<Key> all = Stream.concat(keys.stream(), copiedKeys.stream()).toList();
        Key primaryKey = null;
        for (Key key : all) {
            if (key.primary() && primaryKey != null) {
                throw secondPrimaryKey(tableName, key.position());
            }
            primaryKey = key.primary() ? key : primaryKey;
        }
        if (primaryKey != null) {
            primaryKey.columns().stream()
                    .filter(name -> positionOf(name) >= 0)
                    .forEach(this::setNotNull);
        }
        int keyId = 1;
        IndexDescriptor primary =
                primaryKey == null
                        ? IndexDescriptor.hiddenPrimary(keyId++)
                        : DeferrableKeys.indexFor(
                                index(primaryKey, keyId++, columns), columns, session);
        List<IndexDescriptor> secondary = new ArrayList<>();
        if (!primary.primary()) {
            secondary.add(primary.withStorage(0, keyId++));
            primary = IndexDescriptor.hiddenPrimary(1);
        }
        for (Key key : all) {
            if (!key.primary()) {
                secondary.add(index(key, keyId++, columns));
            }
        }
        for (PendingIndex index : plainIndexes) {
            secondary.add(plainIndex(index, keyId++));
        }
        TableDescriptor table =
                new TableDraft(tableOid, schemaName, tableName)
                        .unlogged(isUnlogged())
                        .columns(columns)
                        .primary(primary)
                        .secondary(secondary)
                        .nextColumnId(nextColumnId)
                        .build();
        return session.changes().markedAsNew(table);
    }

    static QuorateException secondPrimaryKey(String table, int position) {
        return new QuorateException(
                        ErrorCode.INVALID_TABLE_DEFINITION,
                        "multiple primary keys for table \"" + table + "\" are not allowed")
                .withPosition(position);
    }

    public List<CheckDescriptor> buildChecks(TableDescriptor table) {
        return checks.stream().map(check -> buildCheck(check, table)).toList();
    }

    private CheckDescriptor buildCheck(PendingCheck check, TableDescriptor table) {
        Name written = check.name();
        // A check is named after its column if it has just one, wherever it stands.
        Set<String> named = Trees.columnNames(check.condition());
        String column = named.size() == 1 ? named.iterator().next() : "";
        String name = written != null ? written.text() : defaultName(column, "check", table);
        CheckDescriptor built =
                new CheckDescriptor(
                        newIds.getAsLong(),
                        name,
                        session.definitions().check(check.condition(), table),
                        check.isEnforced() ? Validity.VALID : Validity.NOT_ENFORCED);
        if (check.noInherit()) {
            if (table.isPartitioned()) {
                throw new QuorateException(
                        ErrorCode.INVALID_TABLE_DEFINITION,
                        "cannot add NO INHERIT constraint to partitioned table \""
                                + table.name()
                                + "\"");
            }
            noInherit.add(built.oid());
        }
        return built;
    }

    /// The foreign keys of a table that is there in all other respects.
    public List<ForeignKeyDescriptor> buildReferences(TableDescriptor itself, Schema schema) {
        return references.stream().map(each -> buildReference(each, itself, schema)).toList();
    }

    private ForeignKeyDescriptor buildReference(
            Constraint.ForeignKey written, TableDescriptor itself, Schema schema) {
        Name name = written.name();
        String columnNames =
                written.columns().stream().map(Name::text).collect(Collectors.joining("_"));
        return ForeignKeys.resolve(
                written,
                itself,
                ForeignKeys.referenced(written, itself, schema, session),
                schema,
                newIds.getAsLong(),
                name != null ? name.text() : defaultName(columnNames, "fkey", itself));
    }

    /// Chooses the name of a check or foreign key.
    private String defaultName(String columnNames, String label, TableDescriptor table) {
        String name;
        do {
            name = names.chooseConstraint(schemaName, tableName, columnNames, label);
            // The table may have gained constraints since this builder was made.
        } while (table.hasConstraint(name) || isWritten(name));
        return name;
    }

    /// Chooses the name of a key, which its index shares.
    private String keyName(String columnNames, String label) {
        String name;
        do {
            name = names.choose(schemaName, tableName, columnNames, label);
        } while (schema.hasConstraint(schemaName, name) || isWritten(name));
        return name;
    }

    /// Whether the statement gives this name to a check or foreign key.
    private boolean isWritten(String name) {
        return Stream.concat(
                        checks.stream().flatMap(each -> Stream.ofNullable(each.name())),
                        references.stream().flatMap(each -> Stream.ofNullable(each.name())))
                .anyMatch(written -> written.text().equals(name));
    }

    private IndexDescriptor plainIndex(PendingIndex index, int keyId) {
        IndexDescriptor source = index.source();
        List<Integer> ids =
                index.columns().stream().map(name -> columnOf(name, columns, 0).id()).toList();
        String name =
                names.choose(
                        schemaName, tableName, joined(index.columns(), index.included()), "idx");
        IndexDescriptor copy =
                new IndexDescriptor(
                                newIds.getAsLong(),
                                keyId,
                                name,
                                source.isDistinct(),
                                false,
                                ids,
                                null)
                        .including(includedIds(index.included(), columns, 0))
                        .withOrders(source.orders())
                        .withNullsNotDistinct(source.nullsNotDistinct());
        for (IndexAttribute attribute : source.withoutIcuVersion().attributes()) {
            copy = copy.with(attribute);
        }
        return copy;
    }

    /// The index behind a key constraint over these columns.
    IndexDescriptor index(Key key, int keyId, List<ColumnDescriptor> of) {
        return index(newIds.getAsLong(), key, keyId, of);
    }

    IndexDescriptor index(long indexOid, Key key, int keyId, List<ColumnDescriptor> of) {
        List<Integer> ids = new ArrayList<>();
        for (String name : key.columns()) {
            ColumnDescriptor column = columnOf(name, of, key.position());
            requireIndexable(column);
            ids.add(column.id());
        }
        if (ids.stream().distinct().count() < ids.size()) {
            throw new QuorateException(
                            ErrorCode.DUPLICATE_COLUMN,
                            "column appears twice in "
                                    + (key.primary() ? "primary key" : "unique")
                                    + " constraint")
                    .withPosition(key.position());
        }
        Name written = key.name();
        String name;
        if (written != null) {
            name = names.take(schemaName, written.text());
        } else if (key.primary()) {
            name = keyName("", "pkey");
        } else {
            name = keyName(joined(key.columns(), key.included()), "key");
        }
        return new IndexDescriptor(indexOid, keyId, name, true, key.primary(), ids, name)
                .withOrders(
                        key.columns().stream()
                                .map(each ->
                                        IndexCollations.inKey(
                                                columnOf(each, of, key.position()),
                                                key.primary(),
                                                session))
                                .toList())
                .withDeferral(key.deferral())
                .withNullsNotDistinct(key.nullsNotDistinct())
                .withHashBuckets(key.hashBuckets())
                .withOptions(key.hints())
                .including(includedIds(key.included(), of, key.position()));
    }

    /// Joins the columns of an index for its default name.
    private static String joined(List<String> ofIndex, List<String> included) {
        List<String> all = Stream.concat(ofIndex.stream(), included.stream()).toList();
        return String.join("_", IndexDescriptor.columnNames(all));
    }

    private static List<Integer> includedIds(
            List<String> names, List<ColumnDescriptor> of, int position) {
        return names.stream().map(name -> columnOf(name, of, position).id()).toList();
    }

    /// 42704 for a type whose values have no order.
    static void requireIndexable(ColumnDescriptor column) {
        if (column.type().kind() == TypeKind.RECORD) {
            throw DdlErrors.unsupported("an index on a composite type", 0);
        }
        if (!Datums.isComparable(column.type())) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT,
                            "data type "
                                    + column.type().format()
                                    + " has no default operator class for access method \"btree\"")
                    .withHint(
                            "You must specify an operator class for the index or define a default"
                                    + " operator class for the data type.");
        }
    }

    private static ColumnDescriptor columnOf(String name, List<ColumnDescriptor> of, int position) {
        for (ColumnDescriptor column : of) {
            if (column.name().equals(name)) {
                return column;
            }
        }
        throw new QuorateException(
                        ErrorCode.UNDEFINED_COLUMN,
                        "column \"" + name + "\" named in key does not exist")
                .withPosition(position);
    }

    private void setNotNull(String name) {
        int position = positionOf(name);
        if (position < 0) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_COLUMN,
                    "column \"%s\" of relation \"%s\" does not exist".formatted(name, tableName));
        }
        columns.set(position, columns.get(position).withNotNull(true));
    }

    private ColumnDescriptor constrain(ColumnDescriptor column, Constraint constraint) {
        return switch (constraint) {
            case Constraint.NotNull _, Constraint.NotNullOn _ -> column.withNotNull(true);
            case Constraint.StorageHint clause -> {
                StorageHints.acceptOfColumn(clause.hint(), session);
                yield column;
            }
            case Constraint.Null _ -> column;
            case Constraint.Default value ->
                    column.withDefault(StoredExpressions.draft(value.value()));
            case Constraint.Check check -> {
                check(check);
                yield column;
            }
            case Constraint.Key key -> {
                key(key, List.of(column.name()));
                yield column;
            }
            case Constraint.Identity identity -> identity(column, identity);
            case Constraint.Generated generated -> generated(column, generated);
            case Constraint.ForeignKey key -> {
                references.add(key.on(new Name(column.name(), 0)));
                yield column;
            }
            case Constraint.Exclude exclude ->
                    throw DdlErrors.unsupported("EXCLUDE", exclude.position());
        };
    }

    private ColumnDescriptor generated(ColumnDescriptor column, Constraint.Generated generated) {
        if (generated.isVirtual()) {
            session.notice("01000", "virtual generated column \"" + column.name() + "\" is stored");
        }
        return column.generated(
                ColumnDescriptor.Generation.STORED, StoredExpressions.draft(generated.value()));
    }

    private void key(Constraint.Key key, List<String> keyColumns) {
        if (key.usingIndex() != null) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cannot use an existing index in CREATE TABLE")
                    .withPosition(key.position());
        }

        WrittenParameters parameters =
                WrittenParameters.ofNewIndex(key.storage(), "btree", session);
        StorageHints.acceptTablespace(key.tablespace(), session);
        add(
                new Key(
                        key.name(),
                        key.primary(),
                        keyColumns,
                        key.include().stream().map(Name::text).toList(),
                        deferral(key.deferral()),
                        key.nullsNotDistinct(),
                        parameters.buckets(),
                        parameters.applyTo(List.of()),
                        key.position()));
    }

    /// A key that repeats another of the same statement makes no second index.
    private void add(Key key) {
        for (int i = 0; i < keys.size(); i++) {
            if (keys.get(i).isRepeatedBy(key)) {
                keys.set(i, keys.get(i).mergedWith(key));
                return;
            }
        }
        keys.add(key);
    }

    /// With a sequence of its own.
    public ColumnDescriptor identity(ColumnDescriptor column, Constraint.Identity identity) {

        SequenceDescriptor sequence = ownSequence(column, column.type(), identity.options());
        return column.withNotNull(true)
                .withDefault(nextOf(sequence))
                .withIdentity(identity.always() ? Identity.ALWAYS : Identity.BY_DEFAULT);
    }

    private SequenceDescriptor ownSequence(
            ColumnDescriptor column, SqlType type, List<Constraint.SequenceOption> options) {

        QualifiedName written = SequenceBuilder.nameOf(options, schemaName);
        String name =
                written == null
                        ? names.choose(schemaName, tableName, column.name(), "seq")
                        : names.take(schemaName, written.last());
        SequenceDescriptor sequence =
                SequenceBuilder.build(
                                newIds.getAsLong(),
                                schemaName,
                                name,
                                type,
                                options,
                                tableOid,
                                column.id())
                        .withUnlogged(
                                UnloggedRelations.ofIdentity(
                                        options, isUnlogged(), schemaName, session));
        sequences.add(sequence);
        return sequence;
    }

    /// Makes a new table unlogged, with the sequences of the columns that follow.
    public void declareUnlogged() {
        isDeclaredUnlogged = true;
    }

    private boolean isUnlogged() {
        TableDescriptor existing = session.changes().known().table(tableOid);
        return existing == null ? isDeclaredUnlogged : existing.isUnlogged();
    }

    private static String nextOf(SequenceDescriptor sequence) {
        return "nextval(" + BoundSql.constant(SqlType.REGCLASS, sequence.oid()) + ")";
    }
}
