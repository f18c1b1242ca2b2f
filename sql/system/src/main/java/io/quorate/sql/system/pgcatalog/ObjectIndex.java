package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The objects of one schema as the catalogs list them, by oid and by name, for functions that are asked once per row.
public record ObjectIndex(Schema schema) {

    /// What pg_class has a row for.
    public record Named(long oid, String schema, String name) {}

    /// A part of a table.
    record OfTable<T>(TableDescriptor table, T part) {}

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
        if (schema.typeWithPart(oid) instanceof TypeDescriptor.CompositeType made
                && made.relationOid() == oid) {
            return new Named(oid, made.schema(), made.name());
        }
        SystemView view = schema.systemView(oid);
        return view == null ? null : new Named(oid, view.schema(), view.name());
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
        if (table != null) {
            for (IndexDescriptor index : ClassFamily.visibleIndexes(table)) {
                if (index.name().equals(name)) {
                    return new Named(index.oid(), schemaName, name);
                }
            }
        }
        return null;
    }

    /// Whether its bare name stands for the relation.
    public boolean isVisible(Named relation, List<String> searchPath) {
        Named found = relation(null, relation.name(), searchPath);
        return found != null && found.oid() == relation.oid();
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
        TableDescriptor table = schema.tableWithPart(oid);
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
}
