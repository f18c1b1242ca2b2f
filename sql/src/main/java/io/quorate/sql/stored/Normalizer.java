package io.quorate.sql.stored;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Expression.Accessor;
import io.quorate.sql.parse.ast.Expression.Indirection;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.Trees;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Spells out the shorthands in which one node has several meanings, so that each node can be replaced by
/// one id or constant.
public final class Normalizer {
    private static final Pattern RELATIVE_TIME =
            Pattern.compile("(?i)\\b(now|today|tomorrow|yesterday)\\b");

    private final Resolution resolution;
    private final boolean keepsRelativeTimes;

    private Normalizer(Resolution resolution, boolean keepsRelativeTimes) {
        this.resolution = resolution;
        this.keepsRelativeTimes = keepsRelativeTimes;
    }

    /// Returns the same object if there is nothing to spell out.
    public static Node normalize(Node root, Resolution resolution, boolean keepsRelativeTimes) {
        return new Normalizer(resolution, keepsRelativeTimes).visit(root);
    }

    private Node visit(Node node) {
        Expr.Constant value = resolution.literals.get(node);
        if (keepsRelativeTimes
                && node instanceof Expression.StringLiteral literal
                && value != null
                && value.type().category() == TypeCategory.DATE_TIME
                && RELATIVE_TIME.matcher(literal.value()).find()) {
            return new Expression.Cast(
                    new Expression.Cast(literal, TypeName.system("text", 0), 0),
                    Parser.parseType(value.type().format()),
                    0);
        }
        Node spelled =
                switch (node) {
                    case Condition.Between between when hasSeveralTypes(between.operand()) ->
                            comparisons(between);
                    case Condition.InList list when hasSeveralTypes(list.operand()) ->
                            comparisons(list);
                    case Indirection access when resolution.wholeRows.containsKey(access.base()) ->
                            ofWholeRow(access);
                    case Compound.Row row -> resolution.expandedRows.getOrDefault(row, row);
                    case Query.Select select -> withFields(select);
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
        return Trees.mapChildren(spelled, this::visit);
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
                : resolution.literalsOfSeveralTypes.contains(operand);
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

    private static Expression comparisons(Condition.InList list) {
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

    /// `(composite).*` is the attributes that the type has now.
    private Query.Select withFields(Query.Select select) {
        List<Query.SelectItem> items = new ArrayList<>();
        boolean changed = false;
        for (Query.SelectItem item : select.items()) {
            if (item.expression() instanceof Indirection access
                    && access.accessors().getFirst() instanceof Accessor.AllFields
                    && !resolution.wholeRows.containsKey(access.base())
                    && resolution.typeOf(access.base()).hasKnownFields()) {
                changed = true;
                for (SqlType.Field field : resolution.typeOf(access.base()).fields()) {
                    items.add(
                            new Query.SelectItem(
                                    new Indirection(
                                            access.base(),
                                            List.of(new Accessor.Field(field.name(), 0)),
                                            0),
                                    null,
                                    0));
                }
            } else {
                items.add(item);
            }
        }
        return changed ? select.withItems(items) : select;
    }
}
