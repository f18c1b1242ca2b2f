package io.quorate.sql.stored;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.StoredQuery.Source;
import io.quorate.sql.catalog.part.StoredQuery.SourceColumn;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;

/// Matches the range table of a stored query with the relations as they are now.
public final class Sources {
    private Sources() {}

    /// 42P01 if it is gone: a DROP does not see the temporary views of other sessions.
    public static Relation relation(Source source, Schema schema) {
        Relation relation = schema.relation(source.oid());
        if (relation != null) {
            return relation;
        }
        SequenceDescriptor sequence = schema.sequence(source.oid());
        if (sequence != null) {
            return sequence.asRelation();
        }
        if (schema.find(source.schema(), source.name(), List.of()) instanceof SystemView view) {
            return view;
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_TABLE, "relation \"" + source.name() + "\" does not exist");
    }

    /// Whether all relations and columns that the query reads still exist.
    public static boolean exist(StoredQuery query, Schema schema) {
        for (Source source : query.sources()) {
            Relation relation = schema.relation(source.oid());
            if (relation != null) {
                List<Integer> ids =
                        columns(relation, _ -> false).stream().map(SourceColumn::id).toList();
                if (source.columns().stream()
                        .anyMatch(column -> column.used() && !ids.contains(column.id()))) {
                    return false;
                }
            } else if (schema.typeOrRowType(source.oid()) == null
                    && schema.sequence(source.oid()) == null
                    && !(schema.find(source.schema(), source.name(), List.of())
                            instanceof SystemView)) {
                return false;
            }
        }
        return true;
    }

    /// For each column of the source, its position among the relation's visible columns; -1 if it was
    /// dropped. Columns of system views go by name, as a later release may add some in between.
    public static int[] positions(Source source, Relation relation) {
        List<SourceColumn> current = columns(relation, _ -> false);
        if (relation instanceof SystemView) {
            List<String> names = current.stream().map(SourceColumn::name).toList();
            return positions(source, column -> names.indexOf(column.name()));
        }
        List<Integer> ids = current.stream().map(SourceColumn::id).toList();
        return positions(source, column -> ids.indexOf(column.id()));
    }

    /// The same among the attributes of a composite type.
    public static int[] positions(Source source, SqlType type) {
        List<Integer> ids = type.fields().stream().map(SqlType.Field::number).toList();
        return positions(source, column -> ids.indexOf(column.id()));
    }

    /// The query with the columns that its sources have gained between two schemas. Only `*` reaches them: they get names
    /// that the query does not use, and that no NATURAL join can match.
    public static StoredQuery widened(StoredQuery query, Schema before, Schema after) {
        Node tree = Parser.parseStatement(query.sql());
        Set<String> taken = new HashSet<>(Trees.columnNames(tree));
        Trees.findAll(tree, Name.class).forEach(name -> taken.add(name.text()));
        query.sources()
                .forEach(source -> source.columns().forEach(column -> taken.add(column.name())));
        List<Source> sources = new ArrayList<>();
        for (Source source : query.sources()) {
            List<Integer> old = columnsIn(before, source).stream().map(SourceColumn::id).toList();
            List<SourceColumn> columns = new ArrayList<>(source.columns());
            for (SourceColumn column : columnsIn(after, source)) {
                if (!old.contains(column.id())) {
                    columns.add(
                            new SourceColumn(
                                    column.id(), ColumnAliases.unique(column.name(), taken), true));
                }
            }
            sources.add(new Source(source.oid(), source.schema(), source.name(), columns));
        }
        return new StoredQuery(query.sql(), sources, query.searchPath());
    }

    private static List<SourceColumn> columnsIn(Schema schema, Source source) {
        TypeDescriptor type = schema.typeOrRowType(source.oid());
        return type == null
                ? columns(relation(source, schema), _ -> false)
                : type.type().fields().stream()
                        .map(field -> new SourceColumn(field.number(), field.name(), false))
                        .toList();
    }

    private static int[] positions(Source source, ToIntFunction<SourceColumn> find) {
        int[] positions = source.columns().stream().mapToInt(find).toArray();
        for (int i = 0; i < positions.length; i++) {
            SourceColumn column = source.columns().get(i);
            if (positions[i] < 0 && column.used()) {
                throw new QuorateException(
                        ErrorCode.UNDEFINED_COLUMN,
                        "column " + source.name() + "." + column.name() + " does not exist");
            }
        }
        return positions;
    }

    static List<SourceColumn> columns(Relation relation, IntPredicate isUsed) {
        List<SourceColumn> columns = new ArrayList<>();
        for (RelationColumn column :
                relation instanceof TableDescriptor table
                        ? table.visibleColumns()
                        : relation.columns()) {
            int id = column instanceof ColumnDescriptor stored ? stored.id() : columns.size() + 1;
            columns.add(new SourceColumn(id, column.name(), isUsed.test(columns.size())));
        }
        return columns;
    }
}
