package io.quorate.sql.stored;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Expression.Accessor;
import io.quorate.sql.parse.ast.Expression.Indirection;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Spells out the shorthands in which one node has several meanings, so that each node can be replaced by
/// one id or constant.
public final class Normalizer {
    /// Which date and time literals become casts from text, and so are read again in each statement.
    public enum RereadTimes {
        NONE,
        /// Such as `'now'` and `'today'`.
        RELATIVE,
        ALL
    }

    private static final Pattern RELATIVE_TIME =
            Pattern.compile("(?i)\\b(now|today|tomorrow|yesterday)\\b");

    private final Resolution resolution;
    private final RereadTimes times;

    private Normalizer(Resolution resolution, RereadTimes times) {
        this.resolution = resolution;
        this.times = times;
    }

    /// Returns the same object if there is nothing to spell out.
    public static Node normalize(Node root, Resolution resolution, RereadTimes times) {
        return new Normalizer(resolution, times).visit(root);
    }

    private Node visit(Node node) {
        Expression call = resolution.attributeCalls.get(node);
        if (call != null) {
            return visit(call);
        }
        if (node instanceof DataStatement.ConflictTarget && times != RereadTimes.NONE) {
            // It must match the constants of an index.
            return normalize(node, resolution, RereadTimes.NONE);
        }
        Expr.Constant value = resolution.literals.get(node);
        if (times != RereadTimes.NONE
                && node instanceof Expression.StringLiteral literal
                && value != null
                && value.type().category() == TypeCategory.DATE_TIME
                && (times == RereadTimes.ALL || RELATIVE_TIME.matcher(literal.value()).find())) {
            return new Expression.Cast(
                    new Expression.Cast(literal, TypeName.system("text", 0), 0),
                    Parser.parseType(value.type().format()),
                    0);
        }
        Node spelled =
                switch (node) {
                    case Condition.Between between
                            when hasSeveralTypes(between.operand())
                                    || resolution.hasUserOperator(between) ->
                            comparisons(between);
                    case Condition.InList list
                            when hasSeveralTypes(list.operand())
                                    || resolution.operators.getOrDefault(list, Set.of()).size()
                                            > 1 ->
                            comparisons(list);
                    case Indirection access when resolution.wholeRows.containsKey(access.base()) ->
                            ofWholeRow(access);
                    case Compound.Row row -> resolution.expandedRows.getOrDefault(row, row);
                    case DataStatement.Insert insert
                            when insert.columns().isEmpty() && insert.source() != null ->
                            insert.into(
                                    insert.alias(),
                                    insertedColumns(Resolution.keyOf(insert.source())));
                    case DataStatement.MergeAction.Insert insert
                            when insert.columns().isEmpty() && insert.values() != null ->
                            new DataStatement.MergeAction.Insert(
                                    insertedColumns(insert.values()),
                                    insert.overriding(),
                                    insert.values(),
                                    0);
                    case TableExpression.FunctionTable table
                            when table.calls() != table.functions() ->
                            new TableExpression.FunctionTable(
                                    table.calls(),
                                    true,
                                    table.lateral(),
                                    table.ordinality(),
                                    table.alias(),
                                    table.position());
                    case TableExpression.FunctionTable table
                            when table.functions().stream()
                                    .anyMatch(function ->
                                            function.call() instanceof Expression.Cast) ->
                            withAlias(table);
                    default -> node;
                };
        return Trees.mapChildren(withFields(spelled), this::visit);
    }

    private List<DataStatement.Target> insertedColumns(Node source) {
        return Check.present(resolution.insertedColumns.get(source), "the INSERT was bound");
    }

    /// A cast takes its name from its operand or type, which may be replaced by an id.
    private TableExpression withAlias(TableExpression.FunctionTable table) {
        RangeEntry entry = resolution.entryOf(table);
        boolean definesColumns =
                !table.rowsFrom() && !table.functions().getFirst().columns().isEmpty();
        List<Name> columns =
                definesColumns
                        ? List.of()
                        : entry.columnNames().stream().map(name -> new Name(name, 0)).toList();
        return new TableExpression.FunctionTable(
                table.functions(),
                table.rowsFrom(),
                table.lateral(),
                table.ordinality(),
                new TableExpression.TableAlias(new Name(entry.name(), 0), columns),
                table.position());
    }

    private boolean hasSeveralTypes(Expression operand) {
        return operand instanceof Compound.Row row
                ? row.elements().stream().anyMatch(this::hasSeveralTypes)
                : resolution.literalsOfSeveralTypes.contains(operand)
                        || resolution.casts.containsKey(operand);
    }

    /// With comparisons for each BETWEEN. It is parsed again, so that each use of an operand is a node of its own.
    public static Expression withoutBetween(Expression stored) {
        Expression expanded =
                Trees.rewrite(
                        stored,
                        node ->
                                node instanceof Condition.Between between
                                        ? comparisons(between)
                                        : node);
        return expanded == stored
                ? stored
                : Parser.parseExpression(AstPrinter.expression(expanded));
    }

    static Expression comparisons(Condition.Between between) {
        Expression inside = inside(between, between.low(), between.high());
        return between.symmetric()
                ? joined(
                        between.negated(),
                        List.of(inside, inside(between, between.high(), between.low())))
                : inside;
    }

    private static Expression inside(Condition.Between between, Expression low, Expression high) {
        boolean negated = between.negated();
        return joined(
                !negated,
                List.of(
                        operator(negated ? "<" : ">=", between.operand(), low),
                        operator(negated ? ">" : "<=", between.operand(), high)));
    }

    static Expression comparisons(Condition.InList list) {
        String symbol = list.negated() ? "<>" : "=";
        return joined(
                list.negated(),
                list.values().stream()
                        .map(value -> operator(symbol, list.operand(), value))
                        .toList());
    }

    static Expression operator(String symbol, Expression left, Expression right) {
        return new Expression.BinaryOperator(new OperatorName(symbol, 0), left, right, 0);
    }

    private static Expression joined(boolean all, List<Expression> conditions) {
        return all ? new Condition.And(conditions, 0) : new Condition.Or(conditions, 0);
    }

    /// `(t).a` is `t.a`, and `(t).*` is `t.*`.
    private static Expression ofWholeRow(Indirection access) {
        String table =
                access.base() instanceof Expression.Star star
                        ? star.qualifier().getLast()
                        : ((Expression.ColumnReference) access.base()).last();
        List<Accessor> rest = access.accessors().subList(1, access.accessors().size());
        Expression first =
                access.accessors().getFirst() instanceof Accessor.Field field
                        ? new Expression.ColumnReference(List.of(table, field.name()), 0)
                        : new Expression.Star(List.of(table), 0);
        return rest.isEmpty() ? first : new Indirection(first, rest, 0);
    }

    /// `(composite).*` and `parameter.*` are the attributes that the type has now.
    private Node withFields(Node node) {
        List<Query.SelectItem> items = new ArrayList<>();
        boolean changed = false;
        for (Query.SelectItem item : Outputs.of(node)) {
            Resolution.Parameter parameter = resolution.parameters.get(item.expression());
            if (parameter != null && item.expression() instanceof Expression.Star star) {
                changed = true;
                for (RangeEntry.Column field : resolution.columns.getOrDefault(star, List.of())) {
                    items.add(
                            fieldOf(new Expression.Parameter(parameter.number(), 0), field.name()));
                }
            } else if (item.expression() instanceof Indirection access
                    && access.accessors().getFirst() instanceof Accessor.AllFields
                    && !resolution.wholeRows.containsKey(access.base())
                    && resolution.typeOf(access.base()).hasKnownFields()) {
                changed = true;
                for (SqlType.Field field : resolution.typeOf(access.base()).fields()) {
                    items.add(fieldOf(access.base(), field.name()));
                }
            } else {
                items.add(item);
            }
        }
        return changed ? Outputs.with(node, items) : node;
    }

    private static Query.SelectItem fieldOf(Expression record, String name) {
        return new Query.SelectItem(
                new Indirection(record, List.of(new Accessor.Field(name, 0)), 0), null, 0);
    }
}
