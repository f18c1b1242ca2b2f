package io.quorate.sql.bind.query;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.query.FromBinder.Item;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.part.StoredQuery.Source;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.TableExpression.TableAlias;
import io.quorate.sql.parse.ast.TableExpression.TableReference;
import io.quorate.sql.stored.RangeEntry;
import io.quorate.sql.stored.Resolution;
import io.quorate.sql.stored.Sources;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// The items of FROM in stored queries: records them when a query is defined, and restores their names
/// when it is used.
public final class RangeTable {
    private RangeTable() {}

    /// A relation with the columns and names that it had when the query being bound was stored.
    ///
    /// @param scan binds the relation as it is now
    public static Item restored(
            Binding binding,
            TableReference reference,
            Relation relation,
            Function<TableReference, Item> scan) {
        Source source = binding.source(BoundSql.id(reference.name()));
        if (source == null) {
            return withOwnRowNames(scan.apply(reference), reference, relation);
        }
        TableAlias alias = reference.alias();
        Item item =
                scan.apply(
                        new TableReference(
                                reference.name(),
                                reference.only(),
                                alias == null ? null : new TableAlias(alias.name(), List.of()),
                                reference.sample(),
                                reference.position()));
        Scope.Table table = item.tables().getFirst();
        String name = alias == null ? source.name() : alias.name().text();
        List<Name> aliases = alias == null ? List.of() : alias.columns();

        List<Scope.Column> columns = new ArrayList<>();
        int[] positions = Sources.positions(source, relation);
        for (int i = 0; i < positions.length; i++) {
            String column =
                    i < aliases.size() ? aliases.get(i).text() : source.columns().get(i).name();
            if (positions[i] < 0) {
                // Dropped and unused, but alias lists count it.
                columns.add(
                        new Scope.Column(column, Expr.Constant.nullOf(SqlType.TEXT), 0, 0, name));
                continue;
            }
            columns.add(table.columns().get(positions[i]).renamed(column, name));
        }
        return item.withNames(
                List.of(
                        table.withNames(
                                name,
                                alias == null ? source.schema() : null,
                                columns,
                                table.row())),
                columns);
    }

    /// The whole row of a relation keeps its field names under column aliases.
    private static Item withOwnRowNames(Item item, TableReference reference, Relation relation) {
        TableAlias alias = reference.alias();
        if (alias == null || alias.columns().isEmpty()) {
            return item;
        }
        Scope.Table table = item.tables().getFirst();
        List<? extends RelationColumn> own =
                relation instanceof TableDescriptor stored
                        ? stored.visibleColumns()
                        : relation.columns();
        List<Scope.Column> row = new ArrayList<>();
        for (Scope.Column column : table.row()) {
            row.add(column.renamed(own.get(row.size()).name(), table.alias()));
        }
        return item.withNames(
                List.of(table.withNames(table.alias(), table.schema(), table.columns(), row)),
                item.columns());
    }

    /// Records a named item, and gives its columns their origin.
    ///
    /// @param element an item of FROM, or the alias of a USING clause
    public static Item recorded(Binding binding, Node element, Item item) {
        Resolution resolution = binding.resolution();
        if (resolution == null || item.tables().size() != 1) {
            return item;
        }
        Scope.Table table = item.tables().getFirst();
        RangeEntry entry =
                new RangeEntry(
                        table.alias(),
                        table.columns().stream().map(Scope.Column::resolved).toList());
        resolution.entry(element, entry);
        return withOrigins(item, entry, element instanceof TableReference);
    }

    public static Item withOrigins(Item item, RangeEntry entry, boolean isRelation) {
        Scope.Table table = withOrigins(item.tables().getFirst(), entry, isRelation);
        return item.withNames(List.of(table), table.columns());
    }

    public static Scope.Table withOrigins(Scope.Table table, RangeEntry entry, boolean isRelation) {
        List<Scope.Column> columns = new ArrayList<>();
        for (Scope.Column column : table.columns()) {
            columns.add(column.withOrigin(new RangeEntry.Origin(entry, columns.size())));
        }
        // The whole row of a relation follows its columns, and so depends on none of them.
        List<Scope.Column> row = isRelation ? table.row() : columns;
        List<Scope.Column> hidden =
                table.hidden().stream()
                        .map(column -> column.withOrigin(new RangeEntry.Origin(entry, -1)))
                        .toList();
        return table.withNames(table.alias(), table.schema(), columns, row)
                .withHidden(hidden)
                .withEntry(entry);
    }
}
