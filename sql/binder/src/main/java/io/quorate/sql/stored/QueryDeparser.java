package io.quorate.sql.stored;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Expression.ColumnReference;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.Query.SelectItem;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TableExpression.FunctionTable;
import io.quorate.sql.parse.ast.TableExpression.Join;
import io.quorate.sql.parse.ast.TableExpression.Subquery;
import io.quorate.sql.parse.ast.TableExpression.TableAlias;
import io.quorate.sql.parse.ast.TableExpression.TableReference;
import io.quorate.sql.parse.ast.With;
import io.quorate.sql.parse.ast.build.Trees;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The part of [Deparser] that names tables and columns. Each item of FROM gets a name that no enclosing
/// query uses, and column references are qualified, so the text defines the same view in today's schema.
final class QueryDeparser {
    private final Deparser deparser;
    private final Resolution resolution;
    private final ColumnAliases aliases;
    private final Set<String> commonTables = new HashSet<>();
    private final Map<RangeEntry, Shown> shown = new IdentityHashMap<>();
    private Set<String> tablesInScope = new HashSet<>();

    /// Null unless the text is a statement of its body.
    private final @Nullable RoutineDescriptor routine;

    /// The current columns of all relations. Each would hide the whole row of a table of its name.
    private final Set<String> columnNames = new HashSet<>();

    /// Those of the targets of changes, which no alias list can rename.
    private final Set<String> targetColumns = new HashSet<>();

    private boolean inConflictTarget;

    private record Shown(String name, ColumnAliases.Names columns) {}

    QueryDeparser(
            Deparser deparser,
            Resolution resolution,
            ColumnAliases aliases,
            Node root,
            @Nullable RoutineDescriptor routine) {
        this.routine = routine;
        this.deparser = deparser;
        this.resolution = resolution;
        this.aliases = aliases;
        Trees.walk(
                root,
                node -> {
                    if (node instanceof With.CommonTable table) {
                        commonTables.add(table.name().text());
                    }
                    Relation relation = resolution.relations.get(node);
                    if (relation != null) {
                        List<String> names = ColumnAliases.currentNames(relation);
                        columnNames.addAll(names);
                        if (node instanceof QualifiedName) {
                            targetColumns.addAll(names);
                        }
                    }
                });
    }

    /// Null for a node that names no table or column.
    @Nullable Node visit(Node node) {
        RangeEntry entry = resolution.wholeRows.get(node);
        if (entry != null) {
            return new Expression.Star(List.of(shown(entry).name()), 0);
        }
        List<RangeEntry.Column> columns = resolution.columns.get(node);
        if (columns != null) {
            return column(columns.getFirst(), false);
        }
        IndexDescriptor constraint = resolution.constraints.get(node);
        String written =
                constraint == null ? resolution.writtenColumns.get(node) : constraint.constraint();
        if (written != null) {
            return new Name(written, 0);
        }
        return switch (node) {
            case Query query when query.body() instanceof Query.Select select ->
                    query(query, select);
            case TableExpression element -> element(element);
            case DataStatement change -> change(change);
            case DataStatement.ConflictTarget target -> {
                inConflictTarget = true;
                Node result = Trees.mapChildren(target, deparser::visit);
                inConflictTarget = false;
                yield result;
            }
            case Expression.Parameter parameter when routine != null ->
                    parameter(parameter, routine);
            default -> null;
        };
    }

    /// By its name, after that of the routine wherever a column could hide it.
    private Expression parameter(Expression.Parameter parameter, RoutineDescriptor owner) {
        String name = owner.inputs().get(parameter.number() - 1).name();
        return name.isEmpty() || tablesInScope.contains(owner.name())
                ? parameter
                : new ColumnReference(
                        tablesInScope.isEmpty() ? List.of(name) : List.of(owner.name(), name), 0);
    }

    private Node change(DataStatement change) {
        Set<String> outer = tablesInScope;
        tablesInScope = new HashSet<>(outer);
        QualifiedName target = change.target();
        Relation relation = Check.present(resolution.relations.get(target), "the target was bound");
        ColumnAliases.Names columns = aliases.ofTarget(target, relation);
        if (change instanceof DataStatement.Insert insert
                && insert.onConflict() != null
                && !insert.onConflict().doNothing()) {
            tablesInScope.add("excluded");
            shown.put(resolution.entryOf(insert.onConflict()), new Shown("excluded", columns));
        }
        for (RangeEntry version : resolution.rowVersions.getOrDefault(target, List.of())) {
            tablesInScope.add(version.name());
            shown.put(version, new Shown(version.name(), columns));
        }
        Node written =
                switch (change) {
                    case DataStatement.Insert insert -> insert.alias();
                    case DataStatement.Update update -> update.table().alias();
                    case DataStatement.Delete delete -> delete.table().alias();
                    case DataStatement.Merge merge -> merge.table().alias();
                };
        RangeEntry entry = resolution.entryOf(target);
        String name = unique(written == null ? relation.name() : entry.name(), entry);
        shown.put(entry, new Shown(name, columns));
        List<TableExpression> others =
                switch (change) {
                    case DataStatement.Insert _ -> List.of();
                    case DataStatement.Update update -> update.from();
                    case DataStatement.Delete delete -> delete.using();
                    case DataStatement.Merge merge -> List.of(merge.source());
                };
        others.forEach(element -> name(element, new HashMap<>()));

        Name alias = name.equals(relation.name()) ? null : new Name(name, 0);
        QualifiedName current = deparser.relationName(relation, false);
        Node clauses =
                Trees.mapChildren(
                        Outputs.with(change, List.of()),
                        part ->
                                switch (part) {
                                    case QualifiedName _ -> current;
                                    case TableReference table
                                            when resolution.entries.containsKey(table.name()) ->
                                            new TableReference(
                                                    current,
                                                    table.only(),
                                                    alias == null
                                                            ? null
                                                            : new TableAlias(alias, List.of()),
                                                    null,
                                                    0);
                                    default -> deparser.visit(part);
                                });
        List<SelectItem> items = new ArrayList<>();
        Outputs.of(change).forEach(item -> addOutputs(item, items));
        items.replaceAll(QueryDeparser::withoutRedundantAlias);
        tablesInScope = outer;
        return Outputs.with(
                clauses instanceof DataStatement.Insert insert
                        ? insert.into(alias, insert.columns())
                        : clauses,
                items);
    }

    /// A name for an entry that no table in scope has, nor any column if the entry's whole row is used.
    private String unique(String wanted, RangeEntry entry) {
        String name;
        do {
            name = ColumnAliases.unique(wanted, tablesInScope);
        } while (columnNames.contains(name) && resolution.wholeRows.containsValue(entry));
        return name;
    }

    private Node query(Query query, Query.Select select) {
        Set<String> outer = tablesInScope;
        tablesInScope = new HashSet<>(outer);
        Map<String, String> renamed = new HashMap<>();
        select.from().forEach(element -> name(element, renamed));
        List<SelectItem> items = new ArrayList<>();
        select.items().forEach(item -> addOutputs(item, items));
        Query.Select clauses =
                (Query.Select)
                        Trees.mapChildren(
                                select.withItems(List.of()),
                                part ->
                                        part instanceof Query.GroupBy
                                                        || part instanceof Query.Distinct
                                                ? key(part, items)
                                                : deparser.visit(part));
        Node result =
                Trees.mapChildren(
                        query,
                        part ->
                                switch (part) {
                                    case Query.Select _ ->
                                            clauses.withItems(
                                                    items.stream()
                                                            .map(
                                                                    QueryDeparser
                                                                            ::withoutRedundantAlias)
                                                            .toList());
                                    case SortItem item ->
                                            Trees.mapChildren(
                                                    item,
                                                    key ->
                                                            key instanceof Compound.Row
                                                                    ? deparser.visit(key)
                                                                    : key(key, items));
                                    case Query.Locking locking ->
                                            Trees.mapChildren(
                                                    locking,
                                                    table -> {
                                                        String name =
                                                                ((QualifiedName) table).last();
                                                        return new QualifiedName(
                                                                List.of(
                                                                        renamed.getOrDefault(
                                                                                name, name)),
                                                                0);
                                                    });
                                    default -> deparser.visit(part);
                                });
        tablesInScope = outer;
        return result;
    }

    private void name(TableExpression element, Map<String, String> renamed) {
        if (element instanceof Join join) {
            name(join.left(), renamed);
            name(join.right(), renamed);
            Name usingAlias = join.usingAlias();
            if (usingAlias != null) {
                // The columns of USING always keep their names.
                RangeEntry shared = resolution.entryOf(usingAlias);
                ColumnAliases.Names columns =
                        new ColumnAliases.Names(shared.columnNames(), List.of());
                shown.put(shared, new Shown(unique(shared.name(), shared), columns));
            }
        }
        RangeEntry entry = resolution.entries.get(element);
        if (entry != null) {
            TableAlias alias = element.alias();
            Relation relation = resolution.relations.get(element);
            String name =
                    unique(
                            alias == null && relation != null ? relation.name() : entry.name(),
                            entry);
            shown.put(
                    entry,
                    new Shown(
                            name, aliases.of(element, alias == null ? 0 : alias.columns().size())));
            renamed.put(entry.name(), name);
        }
    }

    private Shown shown(RangeEntry entry) {
        return Check.present(shown.get(entry), "an item of FROM is named before its columns are");
    }

    /// @param isAmbiguous whether its name alone could mean another column
    private Expression column(RangeEntry.Column column, boolean isAmbiguous) {
        RangeEntry.Origin origin = column.origin();
        if (origin == null) {
            return new ColumnReference(List.of(column.name()), 0);
        }
        RangeEntry.Merge merge = origin.entry().merge();
        if (merge != null) {
            if (!isAmbiguous && !targetColumns.contains(column.name())) {
                return new ColumnReference(List.of(column.name()), 0);
            }
            List<Expression> inputs =
                    merge.inputs().stream().map(input -> column(input, true)).toList();
            return inputs.size() == 1
                    ? deparser.castTo(inputs.getFirst(), merge.type())
                    : new Compound.Coalesce(inputs, 0);
        }
        Shown table = shown(origin.entry());
        String name =
                origin.index() < 0 ? column.name() : table.columns().byIndex().get(origin.index());
        return new ColumnReference(
                inConflictTarget ? List.of(name) : List.of(table.name(), name), 0);
    }

    private void addOutputs(SelectItem item, List<SelectItem> items) {
        if (item.expression() instanceof Expression.Star star) {
            List<RangeEntry.Column> columns =
                    Check.present(resolution.columns.get(star), "the star was expanded");
            Map<String, Integer> uses = new HashMap<>();
            columns.forEach(column -> uses.merge(column.name(), 1, Integer::sum));
            for (RangeEntry.Column column : columns) {
                items.add(
                        new SelectItem(
                                column(column, uses.getOrDefault(column.name(), 0) > 1),
                                new Name(column.name(), 0),
                                0));
            }
            return;
        }
        Expression value = deparser.shown(item.expression());
        String name = resolution.outputNames.get(item);
        // In a select list, t.* would be expanded.
        items.add(
                new SelectItem(
                        value instanceof Expression.Star row
                                ? new ColumnReference(row.qualifier(), 0)
                                : value,
                        name == null ? null : new Name(name, 0),
                        0));
    }

    private static SelectItem withoutRedundantAlias(SelectItem item) {
        Name alias = item.alias();
        boolean redundant =
                alias != null
                        && (item.expression() instanceof ColumnReference column
                                ? column.last().equals(alias.text())
                                : item.expression() instanceof Expression.NumberLiteral
                                        && alias.text().equals("?column?"));
        return redundant ? new SelectItem(item.expression(), null, 0) : item;
    }

    /// A key of GROUP BY, DISTINCT ON or ORDER BY. One that refers to an output by name is shown as that
    /// output's column or position, since a new column of a table could take the name.
    private Node key(Node key, List<SelectItem> items) {
        if (!(key instanceof Expression)
                || (key instanceof Compound.Row && !resolution.values.containsKey(key))) {
            return Trees.mapChildren(key, part -> key(part, items));
        }
        for (int i = 0; i < items.size() && !resolution.values.containsKey(key); i++) {
            SelectItem item = items.get(i);
            Name alias = item.alias();
            if (alias == null) {
                // An unexpanded (record).*: the positions after it are unknown.
                break;
            }
            String position = Integer.toString(i + 1);
            if ((key instanceof ColumnReference name && name.last().equals(alias.text()))
                    || (key instanceof Expression.NumberLiteral number
                            && number.text().equals(position))) {
                return item.expression() instanceof ColumnReference column
                                && column.parts().size() > 1
                                && items.stream()
                                                .filter(other -> other.expression().equals(column))
                                                .count()
                                        == 1
                        ? column
                        : new Expression.NumberLiteral(position, 0);
            }
        }
        return deparser.visit(key);
    }

    private TableExpression element(TableExpression element) {
        TableAlias alias = alias(element);
        return switch ((TableExpression) Trees.mapChildren(element, deparser::visit)) {
            case TableReference table -> {
                Relation relation = resolution.relations.get(element);
                QualifiedName name =
                        relation == null
                                ? table.name()
                                : deparser.relationName(
                                        relation, commonTables.contains(relation.name()));
                boolean redundant =
                        alias != null
                                && alias.columns().isEmpty()
                                && alias.name().text().equals(name.last());
                yield new TableReference(
                        name, table.only(), redundant ? null : alias, table.sample(), 0);
            }
            case Subquery subquery -> new Subquery(subquery.query(), subquery.lateral(), alias, 0);
            case FunctionTable table ->
                    new FunctionTable(
                            table.functions(),
                            table.rowsFrom(),
                            table.lateral(),
                            table.ordinality(),
                            alias,
                            0);
            case Join join -> {
                List<Name> using = resolution.joinColumns.getOrDefault(element, join.using());
                Expression condition =
                        join.natural() && using.isEmpty()
                                ? new Expression.BooleanLiteral(true, 0)
                                : join.condition();
                yield new Join(
                        join.kind(),
                        false,
                        join.left(),
                        join.right(),
                        condition,
                        using,
                        usingAlias((Join) element),
                        alias,
                        0);
            }
        };
    }

    private @Nullable Name usingAlias(Join join) {
        Name written = join.usingAlias();
        return written == null ? null : new Name(shown(resolution.entryOf(written)).name(), 0);
    }

    private @Nullable TableAlias alias(TableExpression element) {
        RangeEntry entry = resolution.entries.get(element);
        if (entry == null) {
            return null;
        }
        Shown table = shown(entry);
        return new TableAlias(
                new Name(table.name(), 0),
                table.columns().aliasList().stream().map(name -> new Name(name, 0)).toList());
    }

    /// A deparsed query whose outputs have the names of the view's columns.
    static Query withOutputNames(Query query, List<String> names) {
        return switch (query.body()) {
            case Query.Select select when select.items().size() == names.size() -> {
                List<SelectItem> items = new ArrayList<>();
                for (SelectItem item : select.items()) {
                    items.add(
                            withoutRedundantAlias(
                                    new SelectItem(
                                            item.expression(),
                                            new Name(names.get(items.size()), 0),
                                            0)));
                }
                yield query.withBody(select.withItems(items));
            }
            case Query.SetOperation set -> {
                Query renamed =
                        query.withBody(
                                new Query.SetOperation(
                                        set.kind(),
                                        set.all(),
                                        withOutputNames(set.left(), names),
                                        withOutputNames(set.right(), names),
                                        0));
                List<String> old = outputNames(query);
                yield (Query)
                        Trees.mapChildren(
                                renamed,
                                part ->
                                        part instanceof SortItem
                                                ? Trees.mapChildren(
                                                        part, key -> byPosition(key, old))
                                                : part);
            }
            case Query.Select _, Query.Values _ -> query;
        };
    }

    private static Node byPosition(Node key, List<String> outputs) {
        int index = key instanceof ColumnReference column ? outputs.indexOf(column.last()) : -1;
        return index < 0 ? key : new Expression.NumberLiteral(Integer.toString(index + 1), 0);
    }

    private static List<String> outputNames(Query query) {
        return switch (query.body()) {
            case Query.Select select ->
                    select.items().stream()
                            .map(item ->
                                    item.alias() != null
                                            ? item.alias().text()
                                            : item.expression() instanceof ColumnReference column
                                                    ? column.last()
                                                    : "")
                            .toList();
            case Query.SetOperation set -> outputNames(set.left());
            case Query.Values _ -> List.of();
        };
    }
}
