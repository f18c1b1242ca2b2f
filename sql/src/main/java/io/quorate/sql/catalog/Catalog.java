package io.quorate.sql.catalog;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The objects of all databases at one version. Immutable: a change makes a new catalog, which shares
/// the objects of the databases that it leaves alone. Statements see one database of it, as a [Schema].
///
/// Oids are unique in the cluster, but for those of the built-in schemas.
public final class Catalog {
    /// The scope of what belongs to no database: roles, and the rights and comments of databases.
    /// Every other scope is the oid of a database.
    public static final long SHARED = 0;

    private final long version;
    private final Map<Long, DatabaseDescriptor> databases;
    private final Map<Long, SchemaObjects> scopes;
    private final Schema.SystemViews systemViews;

    /// Built on first use: of many databases, few are used at each version.
    private final Map<Long, Schema> schemas = new ConcurrentHashMap<>();

    private volatile @Nullable Map<Long, TableDescriptor> tables;

    /// @param scopes a scope without objects may be left out
    public Catalog(
            long version,
            Map<Long, DatabaseDescriptor> databases,
            Map<Long, SchemaObjects> scopes,
            Schema.SystemViews systemViews) {
        this.version = version;
        this.databases = new TreeMap<>(databases);
        this.scopes = new TreeMap<>(scopes);
        this.systemViews = systemViews;
    }

    /// The catalog of a new cluster.
    public static Catalog initial(Schema.SystemViews systemViews) {
        Map<Long, DatabaseDescriptor> databases = new TreeMap<>();
        DatabaseDescriptor.INITIAL.forEach(database -> databases.put(database.oid(), database));
        return new Catalog(0, databases, Map.of(), systemViews);
    }

    /// Every committed change of any database raises it by one.
    public long version() {
        return version;
    }

    /// In order of oid.
    public Collection<DatabaseDescriptor> databases() {
        return Collections.unmodifiableCollection(databases.values());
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
        return new Schema(this, database, objects(database).and(shared()).and(temporary));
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
        return tablesByOid().get(oid);
    }

    /// Of all databases, in order of oid.
    public Collection<TableDescriptor> tables() {
        return Collections.unmodifiableCollection(tablesByOid().values());
    }

    private Map<Long, TableDescriptor> tablesByOid() {
        Map<Long, TableDescriptor> all = tables;
        if (all == null) {
            all = new TreeMap<>();
            for (SchemaObjects objects : scopes.values()) {
                all.putAll(objects.tables());
            }
            tables = all;
        }
        return all;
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

    Schema.SystemViews systemViews() {
        return systemViews;
    }

    public Catalog withVersion(long newVersion) {
        return new Catalog(newVersion, databases, scopes, systemViews);
    }

    /// With other objects in one scope.
    public Catalog with(long scope, SchemaObjects objects) {
        Map<Long, SchemaObjects> changed = new TreeMap<>(scopes);
        changed.put(scope, objects);
        return new Catalog(version, databases, changed, systemViews);
    }

    /// With another descriptor for a table that it has.
    public Catalog with(TableDescriptor table) {
        long database = databaseOfTable(table.oid(), SHARED);
        return with(database, objects(database).with(table));
    }

    public Catalog with(DatabaseDescriptor database) {
        Map<Long, DatabaseDescriptor> changed = new TreeMap<>(databases);
        changed.put(database.oid(), database);
        return new Catalog(version, changed, scopes, systemViews);
    }

    /// Without a database and the objects in it.
    public Catalog without(DatabaseDescriptor database) {
        Map<Long, DatabaseDescriptor> otherDatabases = new TreeMap<>(databases);
        otherDatabases.remove(database.oid());
        Map<Long, SchemaObjects> otherScopes = new TreeMap<>(scopes);
        otherScopes.remove(database.oid());
        return new Catalog(version, otherDatabases, otherScopes, systemViews);
    }
}
