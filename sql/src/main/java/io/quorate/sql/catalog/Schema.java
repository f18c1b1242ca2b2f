package io.quorate.sql.catalog;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One database of a [Catalog], with the roles of the cluster. Immutable.
public final class Schema {
    /// Schemas that hold views of the system, found before the search path as PostgreSQL does.
    public static final String PG_CATALOG = "pg_catalog";

    /// What users call the schema of their session's temporary objects; its own name follows with a number.
    public static final String TEMPORARY = "pg_temp";

    public static final String PUBLIC = "public";
    public static final long PUBLIC_OID = 2200;

    private static final Set<String> OWN_NAMESPACES =
            Set.of(PG_CATALOG, "information_schema", "pg_toast", "quorate_internal");

    private final Catalog catalog;
    private final long databaseOid;
    private final SchemaObjects objects;
    private final Map<QualifiedKey, TableDescriptor> tablesByName = new LinkedHashMap<>();
    private final Map<QualifiedKey, TablePart> partsByName = new LinkedHashMap<>();
    private final Map<QualifiedKey, SequenceDescriptor> sequencesByName = new LinkedHashMap<>();
    private final Map<QualifiedKey, TableDescriptor> tablesByIndexName = new LinkedHashMap<>();
    private final Map<QualifiedKey, ViewDescriptor> viewsByName = new LinkedHashMap<>();
    private final Map<String, RoleDescriptor> rolesByName = new LinkedHashMap<>();
    private final Map<String, NamespaceDescriptor> namespacesByName = new LinkedHashMap<>();
    private final Map<QualifiedKey, TypeDescriptor> typesByName = new LinkedHashMap<>();
    private final Map<Long, TypeDescriptor> typesByArrayOid = new LinkedHashMap<>();
    private final Map<Long, List<Reference>> referencesTo = new LinkedHashMap<>();
    private final Map<Long, Derived> derived = new TreeMap<>();
    private final @Nullable String temporaryNamespace;
    private final SystemViews systemViews;

    /// Where system views come from.
    public interface SystemViews {
        @Nullable SystemView find(String schema, String name);

        Collection<SystemView> all();
    }

    private record QualifiedKey(String schema, String name) {}

    /// A foreign key and the table that has it.
    public record Reference(TableDescriptor table, ForeignKeyDescriptor key) {}

    /// The first database of a cluster that has nothing but these objects.
    public Schema(long version, SchemaObjects objects, SystemViews systemViews) {
        this(
                Catalog.initial(systemViews)
                        .withVersion(version)
                        .with(DatabaseDescriptor.FIRST_OID, objects),
                DatabaseDescriptor.FIRST_OID,
                objects);
    }

    Schema(Catalog catalog, long databaseOid, SchemaObjects objects) {
        this.catalog = catalog;
        this.databaseOid = databaseOid;
        this.objects = objects;
        this.systemViews = catalog.systemViews();
        DatabaseDescriptor database = catalog.database(databaseOid);
        if (database != null && database.hasInitialPublic()) {
            namespacesByName.put(PUBLIC, new NamespaceDescriptor(PUBLIC_OID, PUBLIC));
        }
        String temporary = null;
        for (NamespaceDescriptor namespace : objects.namespaces().values()) {
            namespacesByName.put(namespace.name(), namespace);
            temporary = isTemporary(namespace.name()) ? namespace.name() : temporary;
        }
        temporaryNamespace = temporary;
        objects.roles().values().forEach(role -> rolesByName.put(role.name(), role));
        for (TypeDescriptor type : objects.types().values()) {
            typesByName.put(new QualifiedKey(type.schema(), type.name()), type);
            typesByArrayOid.put(type.arrayOid(), type);
        }
        for (TableDescriptor table : objects.tables().values()) {
            add(table);
        }
        for (SequenceDescriptor sequence : objects.sequences().values()) {
            sequencesByName.put(new QualifiedKey(sequence.schema(), sequence.name()), sequence);
        }
        for (ViewDescriptor view : objects.views().values()) {
            viewsByName.put(new QualifiedKey(view.schema(), view.name()), view);
            note(Derived.of(view));
        }
    }

    private void note(@Nullable Derived relation) {
        if (relation != null) {
            derived.put(relation.oid(), relation);
        }
    }

    private void add(TableDescriptor table) {
        note(Derived.of(table));
        tablesByName.put(new QualifiedKey(table.schema(), table.name()), table);
        for (TablePart part : TablePart.of(table)) {
            partsByName.put(new QualifiedKey(part.schema(), part.name()), part);
        }
        for (IndexDescriptor index : table.indexes()) {
            if (!index.columnIds().isEmpty()) {
                tablesByIndexName.put(new QualifiedKey(table.schema(), index.name()), table);
            }
        }
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            referencesTo
                    .computeIfAbsent(key.referencedTable(), _ -> new ArrayList<>())
                    .add(new Reference(table, key));
        }
    }

    /// Whether a schema is one for temporary objects.
    public static boolean isTemporary(String namespace) {
        return namespace.startsWith(TEMPORARY);
    }

    /// The schema of the session's temporary objects; null where there are none.
    public @Nullable String temporaryNamespace() {
        return temporaryNamespace;
    }

    /// The schemas to look in for a name, that of temporary objects under its real name.
    private List<String> candidates(@Nullable String schema, List<String> searchPath) {
        if (schema == null) {
            return searchPath;
        }
        return List.of(
                schema.equals(TEMPORARY) && temporaryNamespace != null
                        ? temporaryNamespace
                        : schema);
    }

    /// That of its catalog.
    public long version() {
        return catalog.version();
    }

    /// All databases at this version, without any session's temporary objects.
    public Catalog catalog() {
        return catalog;
    }

    public long databaseOid() {
        return databaseOid;
    }

    /// Throws INVALID_CATALOG_NAME if the database has been dropped.
    public DatabaseDescriptor database() {
        DatabaseDescriptor database = catalog.database(databaseOid);
        if (database == null) {
            throw Catalog.databaseDropped();
        }
        return database;
    }

    /// Throws FEATURE_NOT_SUPPORTED for a name of three parts that begins with another database.
    public void refuseOtherDatabase(List<String> name) {
        if (name.size() == 3 && !name.getFirst().equals(database().name())) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cross-database references are not implemented: \""
                            + String.join(".", name)
                            + "\"");
        }
    }

    /// Finds a relation: in `schema` if it is given, otherwise in pg_catalog and then along the search
    /// path.
    public @Nullable Relation find(@Nullable String schema, String name, List<String> searchPath) {
        if (schema != null) {
            return findIn(candidates(schema, searchPath).getFirst(), name);
        }
        if (!searchPath.contains(PG_CATALOG)) {
            SystemView view = systemViews.find(PG_CATALOG, name);
            if (view != null) {
                return view;
            }
        }
        for (String candidate : searchPath) {
            Relation found = findIn(candidate, name);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    public @Nullable SequenceDescriptor findSequence(
            @Nullable String schema, String name, List<String> searchPath) {
        for (String candidate : candidates(schema, searchPath)) {
            SequenceDescriptor found = sequencesByName.get(new QualifiedKey(candidate, name));
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /// The table that has an index of that name.
    public @Nullable TableDescriptor findTableOfIndex(
            @Nullable String schema, String indexName, List<String> searchPath) {
        for (String candidate : candidates(schema, searchPath)) {
            TableDescriptor found = tablesByIndexName.get(new QualifiedKey(candidate, indexName));
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /// Whether there is a schema of that name for relations to be in.
    public boolean hasNamespace(String name) {
        return OWN_NAMESPACES.contains(name) || namespacesByName.containsKey(name);
    }

    /// The schema of that name, unless it is one of the system; null if there is none.
    public @Nullable NamespaceDescriptor namespace(String name) {
        return namespacesByName.get(name);
    }

    /// `public` and those that users made, in order of oid.
    public Collection<NamespaceDescriptor> namespaces() {
        return namespacesByName.values();
    }

    /// The user's type of that name.
    public @Nullable TypeDescriptor findType(
            @Nullable String schema, String name, List<String> searchPath) {
        for (String candidate : candidates(schema, searchPath)) {
            TypeDescriptor found = typesByName.get(new QualifiedKey(candidate, name));
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /// The user's type of that oid.
    public @Nullable TypeDescriptor type(long oid) {
        return objects.types().get(oid);
    }

    /// As [#type], or the row type of a table.
    public @Nullable TypeDescriptor typeOrRowType(long oid) {
        TableDescriptor table = table(oid);
        return table == null ? type(oid) : table.rowType();
    }

    /// As [#findType], or else the row type of a table.
    public @Nullable TypeDescriptor findTypeOrRowType(
            @Nullable String schema, String name, List<String> searchPath) {
        TypeDescriptor type = findType(schema, name, searchPath);
        return type == null && find(schema, name, searchPath) instanceof TableDescriptor table
                ? table.rowType()
                : type;
    }

    /// The user's type or row type whose arrays have that oid.
    public @Nullable TypeDescriptor typeOfElements(long arrayOid) {
        TableDescriptor table = table(arrayOid - TableDescriptor.ARRAY_OID_OFFSET);
        return table == null ? typesByArrayOid.get(arrayOid) : table.rowType();
    }

    /// The domain of that oid; null for 0 and every other type.
    public TypeDescriptor.@Nullable DomainType domain(long oid) {
        return oid != 0 && type(oid) instanceof TypeDescriptor.DomainType domain ? domain : null;
    }

    /// Those that users made, in order of oid.
    public Collection<TypeDescriptor> types() {
        return objects.types().values();
    }

    /// What values of the type of that oid are, built in or a user's.
    public @Nullable SqlType typeByOid(int oid) {
        SqlType builtIn = Types.byOid(oid);
        if (builtIn != null) {
            return builtIn;
        }
        TypeDescriptor made = typeOrRowType(oid);
        TypeDescriptor element = typeOfElements(oid);
        return made != null
                ? made.type()
                : element == null ? null : SqlType.arrayOf(element.type());
    }

    public @Nullable TableDescriptor table(long oid) {
        return objects.tables().get(oid);
    }

    /// A user's table, view or partition.
    public @Nullable Relation relation(long oid) {
        Relation found = objects.views().containsKey(oid) ? objects.views().get(oid) : table(oid);
        return found != null
                ? found
                : parts().stream().filter(part -> part.oid() == oid).findFirst().orElse(null);
    }

    public @Nullable SequenceDescriptor sequence(long oid) {
        return objects.sequences().get(oid);
    }

    /// In order of oid.
    public Collection<TableDescriptor> tables() {
        return objects.tables().values();
    }

    /// The partitions of all tables.
    public Collection<TablePart> parts() {
        return partsByName.values();
    }

    public Collection<SequenceDescriptor> sequences() {
        return objects.sequences().values();
    }

    public Collection<ViewDescriptor> views() {
        return objects.views().values();
    }

    /// Views and materialised views, in order of oid.
    public Collection<Derived> derived() {
        return derived.values();
    }

    /// The stored role of that name; a built-in one may have no record.
    public @Nullable RoleDescriptor role(String name) {
        return rolesByName.get(name);
    }

    /// The stored ones, in order of oid.
    public Collection<RoleDescriptor> roles() {
        return objects.roles().values();
    }

    /// Null where an object has the owner and the privileges that are implied.
    public @Nullable RightsDescriptor rights(long object) {
        return objects.rights().get(object);
    }

    public Map<CommentTarget, String> comments() {
        return objects.comments();
    }

    public SchemaObjects objects() {
        return objects;
    }

    /// The foreign keys that refer to a table, in order of the tables that have them.
    public List<Reference> referencesTo(TableDescriptor table) {
        return referencesTo.getOrDefault(table.oid(), List.of());
    }

    public Collection<SystemView> systemViews() {
        return systemViews.all();
    }

    /// Whether tables, indexes, sequences or views have that name, which they share one space of.
    public boolean isTaken(String schema, String name) {
        QualifiedKey key = new QualifiedKey(schema, name);
        return tablesByName.containsKey(key)
                || partsByName.containsKey(key)
                || sequencesByName.containsKey(key)
                || viewsByName.containsKey(key)
                || tablesByIndexName.containsKey(key);
    }

    private @Nullable Relation findIn(String schema, String name) {
        QualifiedKey key = new QualifiedKey(schema, name);
        TableDescriptor table = tablesByName.get(key);
        if (table != null) {
            return table;
        }
        TablePart part = partsByName.get(key);
        if (part != null) {
            return part;
        }
        ViewDescriptor view = viewsByName.get(key);
        return view != null ? view : systemViews.find(schema, name);
    }
}
