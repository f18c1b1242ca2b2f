package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.store.CatalogImage;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.internal.PartialRestore;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.restore.DatabaseRestore;
import io.quorate.sql.restore.ObjectRestore;
import io.quorate.sql.restore.RestoreSet;
import io.quorate.sql.restore.RestoreSource;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.ClusterMeta;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The database, schemas or tables that a partial restore asks for, found in the backup's catalog.
final class SelectedPart {
    private static final int NAME_BYTES_MAX = 63;

    private final PartialRestore.Selection selection;
    private final RestoreSource source;

    /// Null for a database.
    private final @Nullable RestoreSet set;

    /// In order of oid.
    private final List<TableDescriptor> tables;

    /// Whether large objects are restored. Their storage number follows those of the tables, and is the database's new oid.
    private final boolean hasLargeObjects;

    SelectedPart(PartialRestore.Request request, CatalogStore store, int clusterVersion) {
        selection = request.selection();
        Map<ByteSlice, ByteSlice> rows = Restores.rowsOf(request.catalog());
        CatalogImage.requireReadable(rows, clusterVersion);
        Catalog catalog = store.of(rows);
        DatabaseDescriptor database = catalog.database(selection.database());
        if (database == null) {
            throw new QuorateException(
                            ErrorCode.INVALID_CATALOG_NAME,
                            "the backup has no database \""
                                    + selection.database()
                                    + "\" at that time")
                    .withHint("If it was dropped, choose an earlier --time.");
        }
        Schema schema = catalog.schema(database.oid());
        source = new RestoreSource(schema, null, rows::get);
        set =
                request.tables().isEmpty() && request.schemas().isEmpty()
                        ? null
                        : setOf(request, schema);
        tables = set == null ? List.copyOf(schema.tables()) : set.tables();
        hasLargeObjects = set == null;
    }

    int storageCount() {
        return tables.size() + (hasLargeObjects ? 1 : 0);
    }

    int tableCount() {
        return tables.size();
    }

    /// The database whose session makes the change. Any will do for a new database.
    long sessionDatabase(Catalog live) {
        return set == null
                ? live.databases().iterator().next().oid()
                : live.requireDatabase(
                                Objects.requireNonNullElse(
                                        selection.targetDatabase(), selection.database()))
                        .oid();
    }

    /// See [PartialRestore.Plan#prefixes].
    NavigableMap<ByteSlice, ByteSlice> prefixes(long firstStorage) {
        NavigableMap<ByteSlice, ByteSlice> prefixes = new TreeMap<>();
        for (int i = 0; i < tables.size(); i++) {
            TableDescriptor table = RestoreSource.withoutUnfinishedIndexes(tables.get(i));
            List<ByteSlice> from = Keys.prefixesOf(table);
            List<ByteSlice> to = Keys.prefixesOf(RestoreSource.movedTo(table, firstStorage + i));
            for (int index = 0; index < from.size(); index++) {
                prefixes.put(from.get(index), to.get(index));
            }
        }
        if (hasLargeObjects) {
            prefixes.put(
                    Keys.ofLargeObjects(source.schema().databaseOid()),
                    Keys.ofLargeObjects(firstStorage + tables.size()));
        }
        return prefixes;
    }

    /// Adds the objects to the catalog, with their rows under the [#prefixes].
    void restore(long firstStorage, ClusterMeta meta, DdlSession session) {
        Map<Long, Long> storages = new HashMap<>();
        for (int i = 0; i < tables.size(); i++) {
            storages.put(tables.get(i).oid(), firstStorage + i);
        }
        ObjectRestore.Rows rows =
                (old, restored) ->
                        RestoreSource.movedTo(
                                restored, Check.present(storages.get(old.oid()), "it is selected"));
        if (set != null) {
            new ObjectRestore(source, set, meta, session).run(false, rows);
            return;
        }
        String name = Objects.requireNonNullElse(selection.newName(), selection.database());
        if (name.isEmpty()
                || name.indexOf('\0') >= 0
                || ByteSlice.utf8(name).length() > NAME_BYTES_MAX) {
            throw new QuorateException(
                    ErrorCode.INVALID_NAME,
                    "a database's name has 1 to " + NAME_BYTES_MAX + " bytes");
        }
        new DatabaseRestore(source, meta, session)
                .run(
                        name,
                        () -> hasLargeObjects ? firstStorage + tables.size() : session.newId(),
                        false,
                        rows);
    }

    private static RestoreSet setOf(PartialRestore.Request request, Schema schema) {
        String newName = request.selection().newName();
        if (newName != null && request.tables().size() + request.schemas().size() > 1) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE, "a new name takes a single table or schema");
        }
        RestoreSet set = new RestoreSet(schema);
        request.tables().forEach(table -> set.addTable(rootOf(table, newName, schema), _ -> true));
        for (String written : request.schemas()) {
            NamespaceDescriptor found = schema.namespace(parseSchema(written));
            if (found == null) {
                throw new QuorateException(
                                ErrorCode.INVALID_SCHEMA_NAME,
                                "the backup has no schema " + written + " at that time")
                        .withHint("If it was dropped, choose an earlier --time.");
            }
            set.addSchema(found, newName == null ? null : parseSchema(newName), _ -> true);
        }
        return set;
    }

    private static String parseSchema(String written) {
        QualifiedName name = Parser.parseName(written);
        if (name.parts().size() > 1) {
            throw new QuorateException(
                    ErrorCode.INVALID_NAME, "the name of a schema cannot be qualified: " + written);
        }
        return name.last();
    }

    private static RestoreSet.Root rootOf(String written, @Nullable String newName, Schema schema) {
        QualifiedName name = parse(written);
        Relation found =
                schema.find(ObjectNames.schemaOf(name), name.last(), List.of(Schema.PUBLIC));
        if (found == null) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_TABLE,
                            "the backup has no table " + written + " at that time")
                    .withHint(
                            "Write its schema unless that is public. If it was dropped, choose an earlier --time.");
        }
        if (!(found instanceof TableDescriptor table)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, written + " is not a table with rows of its own");
        }
        return RestoreSet.Root.of(table, newName == null ? null : parse(newName));
    }

    private static QualifiedName parse(String written) {
        QualifiedName name = Parser.parseName(written);
        if (name.parts().size() > 2) {
            throw new QuorateException(
                    ErrorCode.INVALID_NAME,
                    "write the table as name or schema.name, not " + written);
        }
        return name;
    }
}
