package io.quorate.sql.catalog;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.catalog.dialect.ValuesVersion;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The objects of all databases at one version. Immutable: a change makes a new catalog, which shares
/// all that it leaves alone. Statements see one database of it, as a [Schema].
///
/// Oids are unique in the cluster, but for those of the built-in schemas.
public final class Catalog {
    /// The scope of what belongs to no database: roles, and the rights and comments of databases.
    /// Every other scope is the oid of a database.
    public static final long SHARED = 0;

    private final long version;
    private final PersistentTreeMap<Long, DatabaseDescriptor> databases;

    /// A scope without objects may be missing.
    private final PersistentTreeMap<Long, SchemaObjects> scopes;

    /// Of all scopes.
    private final PersistentTreeMap<Long, TableDescriptor> tables;

    private final int blockedTables;
    private final Map<String, String> settings;
    private final Schema.SystemViews systemViews;

    /// Built on first use: of many databases, few are used at each version.
    private final Map<Long, Schema> schemas = new ConcurrentHashMap<>();

    private Catalog(
            long version,
            PersistentTreeMap<Long, DatabaseDescriptor> databases,
            PersistentTreeMap<Long, SchemaObjects> scopes,
            PersistentTreeMap<Long, TableDescriptor> tables,
            int blockedTables,
            Map<String, String> settings,
            Schema.SystemViews systemViews) {
        this.version = version;
        this.databases = databases;
        this.scopes = scopes;
        this.tables = tables;
        this.blockedTables = blockedTables;
        this.settings = settings;
        this.systemViews = systemViews;
    }

    /// The catalog of a new cluster.
    public static Catalog initial(Schema.SystemViews systemViews) {
        PersistentTreeMap<Long, DatabaseDescriptor> databases = PersistentTreeMap.empty();
        for (DatabaseDescriptor database : DatabaseDescriptor.INITIAL) {
            databases = databases.with(database.oid(), database);
        }
        return new Catalog(
                0,
                databases,
                PersistentTreeMap.empty(),
                PersistentTreeMap.empty(),
                0,
                Map.of(),
                systemViews);
    }

    /// Every committed change of any database raises it by one.
    public long version() {
        return version;
    }

    /// In order of oid.
    public Collection<DatabaseDescriptor> databases() {
        return databases.values();
    }

    public PersistentTreeMap<Long, DatabaseDescriptor> databasesByOid() {
        return databases;
    }

    /// The objects of each scope that has or had any.
    public PersistentTreeMap<Long, SchemaObjects> scopes() {
        return scopes;
    }

    public @Nullable DatabaseDescriptor database(long oid) {
        return databases.get(oid);
    }

    public @Nullable DatabaseDescriptor database(String name) {
        for (DatabaseDescriptor database : databases.values()) {
            if (database.name().equals(name)) {
                return database;
            }
        }
        return null;
    }

    /// Throws INVALID_CATALOG_NAME if there is none of that name.
    public DatabaseDescriptor requireDatabase(String name) {
        DatabaseDescriptor database = database(name);
        if (database == null) {
            throw new QuorateException(
                    ErrorCode.INVALID_CATALOG_NAME, "database \"" + name + "\" does not exist");
        }
        return database;
    }

    /// The error of a session that outlived its database.
    public static QuorateException databaseDropped() {
        return new QuorateException(
                        ErrorCode.INVALID_CATALOG_NAME,
                        "the database of this session has been dropped")
                .withHint("Connect to another database.");
    }

    /// What the sessions of a database see: always the same object, and empty after a DROP DATABASE.
    public Schema schema(long database) {
        Schema known = schemas.get(database);
        return known != null
                ? known
                : schemas.computeIfAbsent(database, oid -> schemaWith(oid, SchemaObjects.NONE));
    }

    /// What a session sees that has objects of its own.
    public Schema schemaWith(long database, SchemaObjects temporary) {
        return new Schema(this, database, temporary);
    }

    /// Of every database, in order of oid.
    public List<Schema> schemas() {
        return databases.keySet().stream().map(this::schema).toList();
    }

    public SchemaObjects shared() {
        return objects(SHARED);
    }

    /// The objects of one scope alone.
    public SchemaObjects objects(long scope) {
        return scopes.getOrDefault(scope, SchemaObjects.NONE);
    }

    /// The table of that oid in any database.
    public @Nullable TableDescriptor table(long oid) {
        return tables.get(oid);
    }

    /// Of all databases, in order of oid.
    public Collection<TableDescriptor> tables() {
        return tables.values();
    }

    public PersistentTreeMap<Long, TableDescriptor> tablesByOid() {
        return tables;
    }

    /// The tables of all databases whose descriptors are not those of another catalog.
    public List<Change<Long, TableDescriptor>> tablesChangedSince(Catalog earlier) {
        return tables.changesSince(earlier.tables);
    }

    /// Whether a table is in the middle of a change.
    public boolean hasBlockedTables() {
        return blockedTables > 0;
    }

    /// The oid of the database that has a table; `otherwise` if none has.
    public long databaseOfTable(long table, long otherwise) {
        for (Map.Entry<Long, SchemaObjects> scope : scopes.entrySet()) {
            if (scope.getValue().tables().containsKey(table)) {
                return scope.getKey();
            }
        }
        return otherwise;
    }

    /// The default if the database has been dropped.
    public PostgresVersion postgresVersionOf(long databaseOid) {
        DatabaseDescriptor database = database(databaseOid);
        return database == null ? PostgresVersion.DEFAULT : database.postgresVersion();
    }

    /// The default for a database that has been dropped.
    public ValuesVersion valuesVersionOf(long databaseOid) {
        DatabaseDescriptor database = database(databaseOid);
        return database == null ? ValuesVersion.DEFAULT : database.valuesVersion();
    }

    /// Returns the first cluster version of the system view that has this row type, or an array of it. Returns 0 for other types.
    public int rowTypeSince(long typeOid) {
        long oid = typeOid % TableDescriptor.ARRAY_OID_OFFSET;
        if (!SystemView.isReserved(oid)) {
            return 0;
        }
        return Arrays.stream(PostgresVersion.values())
                .flatMap(version -> Stream.ofNullable(systemViews.in(version).find(oid)))
                .mapToInt(view -> view.traits().since())
                .min()
                .orElse(0);
    }

    /// Whether a system relation of this name was added after users could give it to their own.
    public boolean hasLaterSystemView(String name) {
        return Arrays.stream(PostgresVersion.values())
                .flatMap(version ->
                        Schema.OWN_NAMESPACES.stream()
                                .flatMap(schema ->
                                        Stream.ofNullable(
                                                systemViews.in(version).find(schema, name))))
                .anyMatch(view -> view.traits().postdatesUserObjects());
    }

    Schema.SystemViews systemViews() {
        return systemViews;
    }

    public Catalog withVersion(long newVersion) {
        return new Catalog(
                newVersion, databases, scopes, tables, blockedTables, settings, systemViews);
    }

    /// With other objects in one scope.
    public Catalog with(long scope, SchemaObjects objects) {
        PersistentTreeMap<Long, TableDescriptor> all = tables;
        int blocked = blockedTables;
        for (Change<Long, TableDescriptor> change :
                objects.tables().changesSince(objects(scope).tables())) {
            TableDescriptor table = change.after();
            all = table == null ? all.without(change.key()) : all.with(change.key(), table);
            blocked += blocks(table) - blocks(change.before());
        }
        return new Catalog(
                version,
                databases,
                scopes.with(scope, objects),
                all,
                blocked,
                settings,
                systemViews);
    }

    private static int blocks(@Nullable TableDescriptor table) {
        return table != null && table.writesBlocked() ? 1 : 0;
    }

    public Catalog with(DatabaseDescriptor database) {
        return new Catalog(
                version,
                databases.with(database.oid(), database),
                scopes,
                tables,
                blockedTables,
                settings,
                systemViews);
    }

    /// The cluster's own settings by lower-case name, and its defaults for sessions by the keys of `ClusterDefaults`.
    public Map<String, String> settings() {
        return settings;
    }

    /// @param value null to remove the setting
    public Catalog withSetting(String name, @Nullable String value) {
        Map<String, String> changed = new TreeMap<>(settings);
        changed.compute(name, (_, _) -> RemovedSettings.contains(name) ? null : value);
        return new Catalog(
                version,
                databases,
                scopes,
                tables,
                blockedTables,
                Collections.unmodifiableMap(changed),
                systemViews);
    }

    /// Without a database and the objects in it.
    public Catalog withoutDatabase(long oid) {
        Catalog emptied = with(oid, SchemaObjects.NONE);
        return new Catalog(
                version,
                databases.without(oid),
                scopes.without(oid),
                emptied.tables,
                emptied.blockedTables,
                settings,
                systemViews);
    }
}
