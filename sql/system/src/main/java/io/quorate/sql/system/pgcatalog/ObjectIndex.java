package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.listing.ListedTable;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The objects of one schema as the catalogs list them, by oid and by name, for functions that are asked once per row.
/// Stored objects are looked up in the schema; only the system's and those of partitions are indexed here.
public final class ObjectIndex {
    private final Schema schema;

    /// Made when first needed.
    private volatile @Nullable Unstored unstored;

    /// What pg_class has a row for.
    public record Named(long oid, String schema, String name) {}

    /// A part of a table.
    record OfTable<T>(TableDescriptor table, T part) {}

    private record QualifiedKey(String schema, String name) {}

    /// System views, and the tables with partitions as they are [listed][ListedTable].
    ///
    /// @param tables by their own oids and by those of their indexes and constraints
    private record Unstored(
            Map<Long, Named> byOid,
            Map<QualifiedKey, Named> byName,
            Map<Long, TableDescriptor> tables) {
        void add(long oid, String schemaName, String name) {
            Named named = new Named(oid, schemaName, name);
            byOid.put(oid, named);
            byName.put(new QualifiedKey(schemaName, name), named);
        }

        void add(TableDescriptor table) {
            add(table.oid(), table.schema(), table.name());
            tables.put(table.oid(), table);
            for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
                add(index.oid(), table.schema(), index.name());
                tables.put(index.oid(), table);
            }
            table.checks().forEach(check -> tables.put(check.oid(), table));
            table.foreignKeys().forEach(key -> tables.put(key.oid(), table));
        }
    }

    public ObjectIndex(Schema schema) {
        this.schema = schema;
    }

    private Unstored unstored() {
        Unstored known = unstored;
        if (known == null) {
            known = new Unstored(new HashMap<>(), new HashMap<>(), new HashMap<>());
            for (SystemView view : schema.systemViews()) {
                known.add(view.oid(), view.schema(), view.name());
            }
            for (ListedTable listed : ListedTable.of(schema, schema.tablesWithParts())) {
                known.add(listed.table());
            }
            unstored = known;
        }
        return known;
    }

    /// The listed table that has the oid, or has an index or constraint with it.
    private @Nullable TableDescriptor holderOf(long oid) {
        TableDescriptor stored = schema.table(oid);
        stored = stored != null ? stored : schema.tableWithPart(oid);
        return stored != null && schema.partsOf(stored).isEmpty()
                ? stored
                : unstored().tables().get(oid);
    }

    Schema schema() {
        return schema;
    }

    public @Nullable Named relation(long oid) {
        SequenceDescriptor sequence = schema.sequence(oid);
        if (sequence != null) {
            return new Named(oid, sequence.schema(), sequence.name());
        }
        Relation relation = schema.relation(oid);
        if (relation != null) {
            return new Named(oid, relation.schema(), relation.name());
        }
        OfTable<IndexDescriptor> index = index(oid);
        if (index != null) {
            return new Named(oid, index.table().schema(), index.part().name());
        }
        return schema.typeWithPart(oid) instanceof TypeDescriptor.CompositeType made
                        && made.relationOid() == oid
                ? new Named(oid, made.schema(), made.name())
                : unstored().byOid().get(oid);
    }

    /// Returns the names of the columns of anything that `pg_class` lists.
    public List<String> columnNames(long oid) {
        OfTable<IndexDescriptor> index = index(oid);
        if (index != null) {
            return IndexDescriptor.columnNames(namesOf(index.table().columnsOf(index.part())));
        }
        if (schema.typeWithPart(oid) instanceof TypeDescriptor.CompositeType made) {
            return made.fields().stream().map(SqlType.Field::name).toList();
        }
        Relation relation = schema.relation(oid);
        relation = relation != null ? relation : schema.systemView(oid);
        if (relation instanceof TableDescriptor table) {
            return namesOf(table.visibleColumns());
        }
        return namesOf(relation != null ? relation.columns() : SequenceDescriptor.COLUMNS);
    }

    private static List<String> namesOf(List<? extends RelationColumn> columns) {
        return columns.stream().map(RelationColumn::name).toList();
    }

    /// In `schemaName` if it is given, otherwise in pg_catalog and then along the search path.
    @Nullable Named relation(@Nullable String schemaName, String name, List<String> searchPath) {
        for (String candidate :
                schemaName == null
                        ? effective(searchPath)
                        : schema.candidates(schemaName, searchPath)) {
            Named found = relationIn(candidate, name);
            if (found != null && (schemaName != null || !isHidden(found, searchPath))) {
                return found;
            }
        }
        return null;
    }

    private boolean isHidden(Named relation, List<String> searchPath) {
        SystemView view = schema.systemView(relation.oid());
        return view != null && schema.isHidden(view, searchPath);
    }

    private @Nullable Named relationIn(String schemaName, String name) {
        List<String> path = List.of(schemaName);
        SequenceDescriptor sequence = schema.findSequence(null, name, path);
        if (sequence != null) {
            return new Named(sequence.oid(), schemaName, name);
        }
        if (schema.findType(null, name, path) instanceof TypeDescriptor.CompositeType made) {
            return new Named(made.relationOid(), schemaName, name);
        }
        Relation relation = schema.find(schemaName, name, path);
        if (relation != null && relation.schema().equals(schemaName)) {
            return new Named(relation.oid(), schemaName, name);
        }
        TableDescriptor table = schema.findTableOfIndex(null, name, path);
        if (table != null && schema.partsOf(table).isEmpty()) {
            for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
                if (index.name().equals(name)) {
                    return new Named(index.oid(), schemaName, name);
                }
            }
        }
        return schema.objects().index().partitions().isEmpty()
                ? null
                : unstored().byName().get(new QualifiedKey(schemaName, name));
    }

    /// Whether its bare name stands for the relation.
    public boolean isVisible(Named relation, List<String> searchPath) {
        Named found = relation(null, relation.name(), searchPath);
        return found != null && found.oid() == relation.oid();
    }

    /// A table or partition, as it is [listed][ListedTable].
    @Nullable TableDescriptor table(long oid) {
        TableDescriptor table = holderOf(oid);
        return table != null && table.oid() == oid ? table : null;
    }

    @Nullable OfTable<IndexDescriptor> index(long oid) {
        return part(oid, ClassFamily::visibleIndexes, IndexDescriptor::oid);
    }

    @Nullable OfTable<CheckDescriptor> check(long oid) {
        return part(oid, TableDescriptor::checks, CheckDescriptor::oid);
    }

    @Nullable OfTable<NotNullDescriptor> notNull(long oid) {
        return part(oid, TableDescriptor::notNulls, NotNullDescriptor::oid);
    }

    @Nullable OfTable<ForeignKeyDescriptor> foreignKey(long oid) {
        return part(oid, TableDescriptor::foreignKeys, ForeignKeyDescriptor::oid);
    }

    private <T> @Nullable OfTable<T> part(
            long oid, Function<TableDescriptor, List<T>> parts, ToLongFunction<T> oidOf) {
        TableDescriptor table = holderOf(oid);
        if (table != null) {
            for (T part : parts.apply(table)) {
                if (oidOf.applyAsLong(part) == oid) {
                    return new OfTable<>(table, part);
                }
            }
        }
        return null;
    }

    private static List<String> effective(List<String> searchPath) {
        if (searchPath.contains(Schema.PG_CATALOG)) {
            return searchPath;
        }
        List<String> path = new ArrayList<>(searchPath);
        path.addFirst(Schema.PG_CATALOG);
        return path;
    }

    /// The index of the schema asked for last.
    public static final class Keeper {
        private final AtomicReference<@Nullable ObjectIndex> kept = new AtomicReference<>();

        public ObjectIndex of(Schema schema) {
            ObjectIndex last = kept.get();
            if (last == null || last.schema() != schema) {
                last = new ObjectIndex(schema);
                kept.set(last);
            }
            return last;
        }
    }
}
