package io.quorate.sql.ddl;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.Derived;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.database.Extensions;
import io.quorate.sql.ddl.hierarchy.TreeIndexes;
import io.quorate.sql.ddl.legacy.PartitionChanges;
import io.quorate.sql.ddl.online.ConcurrentIndexes.Target;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.UserTypes;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.ViewDependencies;
import io.quorate.sql.ddl.table.Dependents;
import io.quorate.sql.ddl.table.ExclusionChanges;
import io.quorate.sql.ddl.table.IndexChanges;
import io.quorate.sql.ddl.table.PartitionKeys;
import io.quorate.sql.ddl.table.TableChanges;
import io.quorate.sql.ddl.textsearch.ConfigurationChanges;
import io.quorate.sql.parse.ast.ObjectStatement.Drop;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.textsearch.Dictionary;
import io.quorate.sql.textsearch.catalog.TextSearchCatalog;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One DROP statement: finds what it names, then what depends on that, and takes away both or none.
final class Drops {
    private final Drop statement;
    private final PartitionChanges partitions;
    private final DdlSession session;
    private final SchemaTransaction changes;
    private final Map<Long, TableDescriptor> tables = new LinkedHashMap<>();
    private final Map<Long, TablePart> parts = new LinkedHashMap<>();
    private final Map<Long, ViewDescriptor> views = new LinkedHashMap<>();
    private final Map<Long, SequenceDescriptor> sequences = new LinkedHashMap<>();
    private final List<NamespaceDescriptor> namespaces = new ArrayList<>();
    private final Map<Long, TypeDescriptor> types = new LinkedHashMap<>();
    private final Set<DatabaseDescriptor.Extension> extensions = new LinkedHashSet<>();
    private final Set<TextSearchDescriptor> configurations = new LinkedHashSet<>();
    private final Map<Long, CollationDescriptor> collations = new LinkedHashMap<>();
    private final List<ColumnOf> columns = new ArrayList<>();
    private final Dependents dependents;

    /// A column that goes with its type.
    private record ColumnOf(long table, String name) {}

    Drops(Drop statement, PartitionChanges partitions, DdlSession session) {
        this.partitions = partitions;
        this.statement = statement;
        this.session = session;
        this.changes = session.changes();
        this.dependents = new Dependents(session);
    }

    void run() {
        for (QualifiedName name : statement.names()) {
            boolean found =
                    switch (statement.kind()) {
                        case TABLE, VIEW, MATERIALIZED_VIEW -> findRelation(name);
                        case INDEX -> dropIndex(name);
                        case SEQUENCE -> findSequence(name);
                        case SCHEMA -> findNamespace(name.last());
                        case TYPE, DOMAIN -> findType(name);
                        case COLLATION -> findCollation(name);
                        case EXTENSION -> findExtension(name.last());
                        case TEXT_SEARCH_CONFIGURATION -> findConfiguration(name);
                        // The only rules are those that define views.
                        case RULE -> {
                            if (!statement.ifExists() || name.last().equals("_RETURN")) {
                                throw DdlErrors.unsupported("DROP RULE", statement.position());
                            }
                            yield false;
                        }
                        default ->
                                throw DdlErrors.unsupported(
                                        "DROP " + statement.kind().sql(), statement.position());
                    };
            if (!found) {
                missing(name);
            }
        }
        if (!tables.isEmpty()
                || !parts.isEmpty()
                || !views.isEmpty()
                || !sequences.isEmpty()
                || !namespaces.isEmpty()
                || !extensions.isEmpty()
                || !configurations.isEmpty()
                || !collations.isEmpty()
                || !types.isEmpty()) {
            dropFound();
        }
    }

    private boolean findExtension(String name) {
        DatabaseDescriptor.Extension extension = changes.known().database().extension(name);
        if (extension != null) {
            extensions.add(extension);
        }
        return extension != null;
    }

    private boolean findConfiguration(QualifiedName name) {
        TextSearchDescriptor configuration = new ConfigurationChanges(session).find(name);
        if (configuration != null) {
            configurations.add(configuration);
        }
        return configuration != null;
    }

    private void addUsersOfUnaccent(Schema schema) {
        if (extensions.contains(new TextSearchCatalog(schema).unaccent())) {
            for (TextSearchDescriptor each : schema.database().searchConfigurations()) {
                if (each.uses(Dictionary.Unaccenting.OID) && configurations.add(each)) {
                    dependents.add(described(each), "text search dictionary unaccent");
                }
            }
        }
    }

    private String described(TextSearchDescriptor configuration) {
        return new ConfigurationChanges(session).described(configuration);
    }

    private boolean findCollation(QualifiedName name) {
        CollationDescriptor collation =
                CollationNames.find(name, changes.known(), session.searchPath());
        if (collation == null) {
            return false;
        }
        if (collation.isPredefined()) {
            throw new QuorateException(
                    ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                    "cannot drop "
                            + described(collation)
                            + " because it is required by the database system");
        }
        collations.put(collation.oid(), collation);
        return true;
    }

    private String described(CollationDescriptor collation) {
        return "collation "
                + CollationNames.quoted(
                        collation.collation(), changes.known(), session.searchPath());
    }

    /// The columns and domains of a collation go with it, and so do the expressions, indexes and views that use it.
    private void addUses(CollationDescriptor collation, Schema schema) {
        String on = described(collation);
        Collation used = collation.collation();
        for (TypeDescriptor.DomainType domain :
                schema.mentioning(collation.oid(), TypeDescriptor.DomainType.class)) {
            if (used.equals(domain.collation())
                    && types.putIfAbsent(domain.oid(), domain) == null) {
                dependents.going(domain.oid());
                dependents.add("type " + session.shown(domain.schema(), domain.name()), on);
                addUses(domain, schema);
            }
        }
        for (TableDescriptor table : schema.mentioning(collation.oid(), TableDescriptor.class)) {
            List<ColumnDescriptor> found =
                    table.visibleColumns().stream()
                            .filter(column ->
                                    used.equals(column.collation())
                                            && !columns.contains(
                                                    new ColumnOf(table.oid(), column.name())))
                            .toList();
            addIfPartitionedBy(table, found, schema, on);
            if (!tables.containsKey(table.oid()) && table.query() == null) {
                found.forEach(column -> addColumn(table, column, on));
            }
        }
        dependents.addUsers(collation.oid(), 0, on);
    }

    private boolean findType(QualifiedName name) {
        TypeDescriptor type =
                changes.known()
                        .findType(ObjectNames.schemaOf(name), name.last(), session.searchPath());
        if (type == null) {
            return false;
        }
        if (statement.kind() == ObjectKind.DOMAIN && !(type instanceof TypeDescriptor.DomainType)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "\"" + name.last() + "\" is not a domain");
        }
        if (type instanceof TypeDescriptor.ExtensionType provided) {
            String extension = "extension " + provided.extension().name();
            throw new QuorateException(
                            ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                            "cannot drop type %s because %s requires it"
                                    .formatted(
                                            session.shown(type.schema(), type.name()), extension))
                    .withHint("You can drop " + extension + " instead.");
        }
        types.put(type.oid(), type);
        return true;
    }

    /// The columns of a type go with it, and so do the expressions and views that use it.
    private void addUses(TypeDescriptor type, Schema schema) {
        String on = "type " + session.shown(type.schema(), type.name());
        addColumns(type, schema, on);
        dependents.addUsers(type.oid(), 0, on);
    }

    /// The columns, attributes and domains of a type.
    private void addColumns(TypeDescriptor type, Schema schema, String on) {
        for (TableDescriptor table : schema.mentioning(type.oid(), TableDescriptor.class)) {
            addIfPartitionedBy(table, UserTypes.columnsOf(type, table), schema, on);
        }
        for (TableDescriptor table : schema.mentioning(type.oid(), TableDescriptor.class)) {
            if (tables.containsKey(table.oid()) || table.query() != null) {
                continue;
            }
            for (ColumnDescriptor column : UserTypes.columnsOf(type, table)) {
                boolean isArray =
                        column.type().oid() == type.arrayOid()
                                || column.domain() == type.arrayOid();
                addColumn(table, column, isArray ? on + "[]" : on);
            }
        }
        for (TypeDescriptor other : schema.mentioning(type.oid(), TypeDescriptor.class)) {
            if (other instanceof TypeDescriptor.CompositeType composite
                    && !types.containsKey(other.oid())) {
                addFields(composite, type, on);
            } else if (other instanceof TypeDescriptor.DomainType domain
                    && (domain.domain() == type.oid()
                            || domain.domain() == type.arrayOid()
                            || other.type().oid() == type.oid()
                            || other.type().oid() == type.arrayOid())
                    && types.putIfAbsent(other.oid(), other) == null) {
                dependents.going(other.oid());
                dependents.add("type " + session.shown(other.schema(), other.name()), on);
                addUses(other, schema);
            }
        }
    }

    private void addColumn(TableDescriptor table, ColumnDescriptor column, String on) {
        String described = "column " + column.name() + " of table " + session.shown(table);
        dependents.add(described, on);
        columns.add(new ColumnOf(table.oid(), column.name()));
        dependents.going(table, column.name());
        dependents.addUsers(table.oid(), column.id(), described);
    }

    /// A table cannot lose a column of its partition key, so it goes as a whole.
    private void addIfPartitionedBy(
            TableDescriptor table, List<ColumnDescriptor> going, Schema schema, String on) {
        if (table.isPartitioned()
                && going.stream().anyMatch(column -> PartitionKeys.isInKey(table, column.name()))
                && tables.putIfAbsent(table.oid(), table) == null) {
            dependents.going(table.oid());
            dependents.add(session.described(table), on);
            addDependents(table, schema);
        }
    }

    private void addFields(TypeDescriptor.CompositeType composite, TypeDescriptor type, String on) {
        for (SqlType.Field field : composite.fields()) {
            long domain = composite.domainOf(field.number());
            long oid = domain == 0 ? field.type().oid() : domain;
            if (oid == type.oid() || oid == type.arrayOid()) {
                dependents.add(
                        "column " + field.name() + " of composite type " + composite.name(), on);
                if (statement.cascade()) {
                    throw DdlErrors.unsupported(
                            "DROP TYPE … CASCADE of a type that another type has a column of",
                            statement.position());
                }
            }
        }
    }

    private boolean findNamespace(String name) {
        Schema schema = changes.known();
        NamespaceDescriptor namespace = schema.namespace(name);
        if (namespace != null) {
            namespaces.add(namespace);
            return true;
        }

        if (schema.hasNamespace(name)) {
            throw new QuorateException(
                    ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                    "cannot drop schema "
                            + name
                            + " because it is required by the database system");
        }
        return false;
    }

    /// Everything in a schema, in the order in which it was made.
    private void addContents(NamespaceDescriptor namespace, Schema schema) {
        String name = namespace.name();
        Map<Long, Runnable> contents = new TreeMap<>();
        String on = "schema " + name;
        for (TableDescriptor table : schema.tables()) {
            if (table.schema().equals(name) && tables.putIfAbsent(table.oid(), table) == null) {
                contents.put(
                        table.oid(),
                        () -> {
                            dependents.add(session.described(table), on);
                            addDependents(table, schema);
                        });
            }
        }
        for (TablePart part : schema.parts()) {
            if (part.schema().equals(name) && !part.table().schema().equals(name)) {
                parts.put(part.oid(), part);
                contents.put(
                        part.oid(),
                        () -> {
                            dependents.add(session.described(part), on);
                            addUsers(part);
                        });
            }
        }
        for (ViewDescriptor view : schema.views()) {
            if (view.schema().equals(name) && views.putIfAbsent(view.oid(), view) == null) {
                contents.put(
                        view.oid(),
                        () -> {
                            dependents.add("view " + session.shown(view), on);
                            addUsers(view);
                        });
            }
        }
        for (TypeDescriptor type : schema.types()) {
            if (type.schema().equals(name) && types.putIfAbsent(type.oid(), type) == null) {
                String shown = session.shown(name, type.name());
                contents.put(type.oid(), () -> dependents.add("type " + shown, on));
            }
        }
        for (SequenceDescriptor sequence : schema.sequences()) {
            if (sequence.schema().equals(name) && !tables.containsKey(sequence.ownerTable())) {
                sequences.put(sequence.oid(), sequence);
                contents.put(sequence.oid(), () -> dependents.add(described(sequence), on));
            }
        }
        for (DatabaseDescriptor.Extension extension : schema.database().extensions()) {
            if (extension.namespace() == namespace.oid() && extensions.add(extension)) {
                contents.put(
                        extension.oid(), () -> dependents.add("extension " + extension.name(), on));
            }
        }
        for (TextSearchDescriptor each : schema.database().searchConfigurations()) {
            if (each.namespace() == namespace.oid() && configurations.add(each)) {
                contents.put(each.oid(), () -> dependents.add(described(each), on));
            }
        }
        for (CollationDescriptor collation : schema.collations()) {
            if (collation.schema().equals(name)) {
                collations.put(collation.oid(), collation);
                contents.put(collation.oid(), () -> dependents.add(described(collation), on));
            }
        }
        contents.keySet().forEach(dependents::going);
        for (RoutineDescriptor routine : schema.routines()) {
            if (routine.schema().equals(name)) {
                contents.put(routine.oid(), () -> dependents.add(routine, on));
            }
        }
        contents.values().forEach(Runnable::run);
        dependents.addUsers(namespace.oid(), 0, on);
    }

    private boolean findRelation(QualifiedName name) {
        Relation found =
                changes.known().find(ObjectNames.schemaOf(name), name.last(), session.searchPath());
        if (found == null) {
            return false;
        }
        String kind = statement.kind().sql().toLowerCase(Locale.ROOT);
        if (!(found instanceof SystemView) && !found.kind().equals(kind)) {
            throw new QuorateException(
                            ErrorCode.WRONG_OBJECT_TYPE, "\"" + name.last() + "\" is not a " + kind)
                    .withHint(
                            "Use DROP "
                                    + found.kind().toUpperCase(Locale.ROOT)
                                    + " to remove a "
                                    + found.kind()
                                    + ".");
        }
        switch (found) {
            case TableDescriptor table -> {
                tables.put(table.oid(), table);
                addPartitions(table, changes.known());
            }
            case TablePart part -> parts.put(part.oid(), part);
            case ViewDescriptor view -> views.put(view.oid(), view);
            case SystemView view ->
                    throw new QuorateException(
                            ErrorCode.INSUFFICIENT_PRIVILEGE,
                            "permission denied: \"" + view.name() + "\" is a system catalog");
        }
        return true;
    }

    /// Partitions go with their table, wherever they are.
    private void addPartitions(TableDescriptor table, Schema schema) {
        Hierarchy.withPartitions(table, schema)
                .forEach(each -> tables.putIfAbsent(each.oid(), each));
    }

    private void dropFound() {
        Schema schema = changes.known();
        Stream.of(tables, views, types).forEach(named -> named.keySet().forEach(dependents::going));
        List.copyOf(tables.values()).forEach(table -> addDependents(table, schema));
        Set<Long> going = new HashSet<>(parts.keySet());
        for (TablePart part : parts.isEmpty() ? List.<TablePart>of() : schema.parts()) {
            if (going.contains(part.oid()) || going.contains(part.parent())) {
                going.add(part.oid());
                addUsers(part);
            }
        }
        views.values().forEach(view -> addUsers(view));
        namespaces.forEach(namespace -> addContents(namespace, schema));
        List.copyOf(types.values()).forEach(type -> addUses(type, schema));
        collations.values().forEach(collation -> addUses(collation, schema));
        sequences
                .values()
                .forEach(sequence -> dependents.addUsers(sequence.oid(), 0, described(sequence)));
        extensions.forEach(each -> dependents.addUsers(each.oid(), 0, "extension " + each.name()));
        AvailableExtension.typesIn(schema).stream()
                .filter(type -> extensions.contains(type.extension()))
                .forEach(type -> addUses(type, schema));
        addUsersOfUnaccent(schema);
        configurations.forEach(each -> dependents.addUsers(each.oid(), 0, described(each)));
        if (extensions.stream()
                .map(AvailableExtension::of)
                .anyMatch(AvailableExtension.BTREE_GIST::equals)) {
            ExclusionChanges.addUsersOfExtension(dependents, session);
        }
        dependents.judge(what(), statement.cascade());
        tables.values().forEach(table -> session.refusePending(table, "DROP TABLE"));
        List<TableDescriptor> referring = new ArrayList<>(dependents.tables());
        for (ColumnOf column : columns) {
            TableDescriptor table = schema.table(column.table());
            if (table != null) {
                referring.add(table);
            }
        }
        for (TablePart part : parts.values()) {
            if (!tables.containsKey(part.table().oid())) {
                referring.add(part.table());
            }
        }
        referring.removeIf(table -> tables.containsKey(table.oid()));
        for (TableDescriptor table : tables.values()) {
            Hierarchy.parents(table, schema).stream()
                    .filter(parent -> !tables.containsKey(parent.oid()))
                    .forEach(changes::changeChildrenExclusively);
        }
        changes.takeOverToDiscard(tables.values());
        changes.takeOver(referring);
        dependents.drop(changes);
        parts.values().forEach(this::drop);
        tables.values().forEach(this::drop);
        views.values().forEach(changes::remove);
        sequences.values().forEach(changes::remove);
        for (ColumnOf column : columns) {
            TableDescriptor table = changes.known().table(column.table());
            if (table != null && table.column(column.name()) != null) {
                TableChanges.dropColumn(column.name(), table, session);
            }
        }
        types.values().forEach(changes::remove);
        configurations.forEach(changes::remove);
        collations.values().forEach(changes::remove);
        extensions.forEach(extension -> Extensions.remove(extension, changes));
        namespaces.forEach(namespace -> Namespaces.remove(namespace, changes));
    }

    private void addDependents(TableDescriptor table, Schema schema) {
        String on = session.described(table);
        Map<Long, Runnable> found = new TreeMap<>();
        for (TableDescriptor child : schema.childrenOf(table)) {
            if (tables.putIfAbsent(child.oid(), child) == null) {
                dependents.going(child.oid());
                found.put(
                        child.oid(),
                        () -> {
                            if (!table.isPartitioned()) {
                                dependents.add(session.described(child), on);
                            }
                            addDependents(child, schema);
                        });
            }
        }
        // A foreign key to a partitioned table needs every partition.
        for (Schema.Reference reference :
                Hierarchy.lineage(table, schema).stream()
                        .flatMap(each -> schema.referencesTo(each).stream())
                        .toList()) {
            if (!tables.containsKey(reference.table().oid())) {
                found.put(reference.key().oid(), () -> dependents.add(reference, on));
            }
        }
        for (Derived view : ViewDependencies.readersOf(table.oid(), 0, schema)) {
            found.put(view.oid(), () -> dependents.add(view, on));
        }
        schema.partsOf(table).forEach(this::addUsers);
        found.values().forEach(Runnable::run);
        addUsers(table);
        addColumns(table.rowType(), schema, "type " + session.shown(table));
        dependents.addUsersOfSequences(table, 0);
    }

    private void addUsers(Relation relation) {
        dependents.addUsers(relation.oid(), 0, session.described(relation));
    }

    private String described(SequenceDescriptor sequence) {
        return "sequence " + session.shown(sequence.schema(), sequence.name());
    }

    private String what() {
        if (statement.names().size() > 1) {
            return "";
        }
        if (!namespaces.isEmpty()) {
            return "schema " + namespaces.getFirst().name();
        }
        if (!extensions.isEmpty()) {
            return "extension " + extensions.iterator().next().name();
        }
        if (statement.kind() == ObjectKind.TEXT_SEARCH_CONFIGURATION) {
            return described(configurations.iterator().next());
        }
        if (!collations.isEmpty()) {
            return described(collations.values().iterator().next());
        }
        if (!types.isEmpty()) {
            TypeDescriptor type = types.values().iterator().next();
            return "type " + session.shown(type.schema(), type.name());
        }
        if (!sequences.isEmpty()) {
            return described(sequences.values().iterator().next());
        }
        List<Relation> relations = new ArrayList<>(tables.values());
        relations.addAll(parts.values());
        relations.addAll(views.values());
        return session.described(relations.getFirst());
    }

    /// One may have gone with another, or go with its table.
    private void drop(TablePart part) {
        for (TablePart now : List.copyOf(changes.known().parts())) {
            if (now.oid() == part.oid() && !tables.containsKey(now.table().oid())) {
                partitions.drop(now, session);
            }
        }
    }

    private void drop(TableDescriptor table) {
        changes.known().sequencesOf(table.oid()).forEach(changes::remove);
        TableDescriptor now = changes.known().table(table.oid());
        if (now != null) {
            changes.remove(now);
        }
    }

    /// The first step of DROP INDEX CONCURRENTLY; null if nothing is left to do.
    @Nullable Target beginIndexDrop() {
        QualifiedName name = statement.names().getFirst();
        Target found = droppableIndex(name);
        TableDescriptor table = found == null ? null : changes.known().table(found.table());
        if (found == null
                || table == null
                || changes.temporary().has(table)
                || table.isPartitioned()) {
            run();
            return null;
        }
        changes.lockAgainstChanges(table);
        IndexDescriptor index = found.index();
        Dependents.ofIndex(table, index, changes.known(), session)
                .judge("index " + session.shown(table.schema(), index.name()), false);
        if (index.isBeingBuilt()) {
            changes.put(table.withoutIndex(index.oid()).compatibleWith(table));
            return null;
        }
        changes.put(
                table.withIndex(index.withState(IndexDescriptor.State.DROPPING))
                        .compatibleWith(table));
        return found;
    }

    private @Nullable Target droppableIndex(QualifiedName name) {
        Schema schema = changes.known();
        TableDescriptor table =
                schema.findTableOfIndex(
                        ObjectNames.schemaOf(name), name.last(), session.searchPath());
        if (table == null) {
            return null;
        }
        IndexDescriptor index =
                table.indexes().stream()
                        .filter(each -> each.name().equals(name.last()))
                        .findFirst()
                        .orElseThrow();
        TableDescriptor parent = Hierarchy.partitionedParent(table, schema);
        long origin = table.inheritance().originOf(index.oid());
        IndexDescriptor above = parent == null || origin == 0 ? null : parent.index(origin);
        if (above != null) {
            throw new QuorateException(
                            ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                            "cannot drop index %s because index %s requires it"
                                    .formatted(index.name(), above.name()))
                    .withHint("You can drop index " + above.name() + " instead.");
        }
        if (index.constraint() != null) {
            throw new QuorateException(
                            ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                            "cannot drop index "
                                    + index.name()
                                    + " because constraint "
                                    + index.constraint()
                                    + " on table "
                                    + table.name()
                                    + " requires it")
                    .withHint(
                            "You can drop constraint "
                                    + index.constraint()
                                    + " on table "
                                    + table.name()
                                    + " instead.");
        }
        return new Target(table.oid(), index);
    }

    private boolean dropIndex(QualifiedName name) {
        Target found = droppableIndex(name);
        if (found == null) {
            return false;
        }
        TableDescriptor table =
                Check.present(changes.known().table(found.table()), "an index has a table");
        if (table.isPartitioned()) {
            changes.takeOver(Hierarchy.tree(table, changes.known()));
        }
        TreeIndexes.withCopies(table, found.index(), changes.known()).forEach(this::dropIndex);
        return true;
    }

    private void dropIndex(Target found) {
        Schema schema = changes.known();
        TableDescriptor table = Check.present(schema.table(found.table()), "an index has a table");
        IndexDescriptor index = found.index();
        Dependents keys = Dependents.ofIndex(table, index, schema, session);
        keys.judge("index " + session.shown(table.schema(), index.name()), statement.cascade());
        List<TableDescriptor> changed = new ArrayList<>(keys.tables());
        changed.add(table);
        changes.takeOver(changed);
        keys.drop(changes);
        TableDescriptor now = changes.known().table(table.oid());
        if (now != null) {
            if (index.primary()) {
                IndexChanges.dropPrimaryKey(now, session);
            } else {
                changes.put(now.withoutIndex(index.oid()));
            }
        }
    }

    private boolean findSequence(QualifiedName name) {
        Schema schema = changes.known();
        SequenceDescriptor sequence =
                schema.findSequence(ObjectNames.schemaOf(name), name.last(), session.searchPath());
        if (sequence == null) {
            return false;
        }
        TableDescriptor owner = schema.table(sequence.ownerTable());
        if (owner != null) {
            for (ColumnDescriptor column : owner.columns()) {
                if (column.id() == sequence.ownerColumn()
                        && column.identity() != ColumnDescriptor.Identity.NONE) {
                    String user = "column " + column.name() + " of " + session.described(owner);
                    throw new QuorateException(
                                    ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                                    "cannot drop "
                                            + described(sequence)
                                            + " because "
                                            + user
                                            + " requires it")
                            .withHint("You can drop " + user + " instead.");
                }
            }
        }
        sequences.put(sequence.oid(), sequence);
        return true;
    }

    private void missing(QualifiedName name) {
        String namespace = ObjectNames.schemaOf(name);
        if (namespace != null && !changes.known().hasNamespace(namespace)) {
            if (!statement.ifExists()) {
                throw DdlErrors.missingSchema(namespace);
            }
            session.notice("00000", "schema \"" + namespace + "\" does not exist, skipping");
            return;
        }
        if (statement.kind() == ObjectKind.SCHEMA && !statement.ifExists()) {
            throw DdlErrors.missingSchema(name.last());
        }
        if (statement.kind() == ObjectKind.COLLATION && !statement.ifExists()) {
            throw CollationNames.undefined(name);
        }
        String kind = statement.kind().sql().toLowerCase(Locale.ROOT);
        String message = kind + " \"" + name.last() + "\" does not exist";
        if (!statement.ifExists()) {
            boolean isRelation =
                    Set.of(
                                    ObjectKind.TABLE,
                                    ObjectKind.VIEW,
                                    ObjectKind.MATERIALIZED_VIEW,
                                    ObjectKind.SEQUENCE)
                            .contains(statement.kind());
            throw new QuorateException(
                    isRelation ? ErrorCode.UNDEFINED_TABLE : ErrorCode.UNDEFINED_OBJECT, message);
        }
        session.notice("00000", message + ", skipping");
    }
}
