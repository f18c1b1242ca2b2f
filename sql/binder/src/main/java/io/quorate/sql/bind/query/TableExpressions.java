package io.quorate.sql.bind.query;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.algebra.CollatedValue;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.PatternClasses;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.UnboundText;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.stored.OutdatedIndexes;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// The expressions that a table's descriptor holds as bound SQL: defaults and CHECK constraints.
public final class TableExpressions {
    private final Binding binding;
    private final Coercer coercer;

    public TableExpressions(Binding binding) {
        this.binding = binding;
        this.coercer = new Coercer(binding, Place.DEFAULT);
    }

    /// The default of a column; NULL where it has none, and where it is computed later.
    public Expr defaultOf(ColumnDescriptor column) {
        if (column.isGenerated()) {
            return Constant.nullOf(column.type());
        }
        String sql = column.expressionSql();
        DomainType domain = binding.context().schema().domain(column.domain());
        if (sql == null && domain != null) {
            sql = domain.defaultSql();
        }
        if (sql == null) {
            return Constant.nullOf(column.type());
        }
        Expr value = defaultOf(Parser.parseExpression(sql), column);
        return column.identity() == ColumnDescriptor.Identity.NONE
                ? value
                : IdentityDefault.of(value);
    }

    public Expr defaultOf(Expression expression, ColumnDescriptor column) {
        Scope nothing = Scope.empty(new Closure(), List.of());
        Expr bound = new ExpressionBinder(binding, nothing, Place.DEFAULT).bind(expression);
        return coercer.toColumn(bound, column.type(), column.name(), expression.position());
    }

    /// What a row of the table must satisfy, in the order in which it is checked.
    public List<BoundCheck> checksOf(TableDescriptor table) {
        List<BoundCheck> checks = constraintsOf(table);
        checks.addAll(boundsOf(table));
        return checks;
    }

    /// What a row satisfies if it belongs into the partition; nothing for another table.
    public List<BoundCheck> boundsOf(TableDescriptor table) {
        return TableTrees.boundsOf(table, binding.context().schema(), this);
    }

    /// As [#checksOf], for a row that was routed to the table.
    public List<BoundCheck> constraintsOf(TableDescriptor table) {
        List<CheckDescriptor> sorted = new ArrayList<>(table.checks());
        sorted.removeIf(check -> !check.isEnforced());
        sorted.sort(Comparator.comparing(CheckDescriptor::name));
        List<BoundCheck> checks = new ArrayList<>();
        for (CheckDescriptor check : sorted) {
            Expression expression = Parser.parseExpression(check.expressionSql());
            checks.add(new BoundCheck(check.name(), check(expression, table)));
        }
        return checks;
    }

    /// What the computed columns of a table are, in their order.
    public List<Assignment> generatedOf(TableDescriptor table) {
        return generatedOf(table, _ -> true);
    }

    private List<Assignment> generatedOf(
            TableDescriptor table, Predicate<ColumnDescriptor> wanted) {
        List<Assignment> generated = new ArrayList<>();
        for (int i = 0; i < table.columns().size(); i++) {
            ColumnDescriptor column = table.columns().get(i);
            String sql = column.expressionSql();
            if (column.isGenerated() && sql != null && wanted.test(column)) {
                Expression expression = Parser.parseExpression(sql);
                Expr value = generated(expression, column, table);
                if (column.isHidden()
                        && table.secondary().stream()
                                .anyMatch(index ->
                                        index.isAbout(column.id()) && !index.hasUnicodeClasses())) {
                    value = PatternClasses.OF_TEXT.originals(value, binding.functions());
                }
                generated.add(new Assignment(i, new Domains(binding).checked(value, column)));
            }
        }
        return generated;
    }

    /// A scan that knows the table's hidden columns.
    public Rel.Scan withHidden(Rel.Scan scan) {
        if (scan.tree() != null
                || !(scan.relation() instanceof TableDescriptor table)
                || table.visibleColumns().size() == table.columns().size()) {
            return scan;
        }
        // The entries of an index with unbound text may have been computed under other settings.
        List<Assignment> hidden =
                generatedOf(
                        table,
                        column ->
                                column.isHidden() && !UnboundText.isMarked(column.expressionSql()));
        hidden.removeIf(each ->
                !OutdatedIndexes.areUsable(
                        table, table.columns().get(each.position()), each.value()));
        return new Rel.Scan(table, scan.alias(), scan.withKey(), hidden);
    }

    public Expr generated(Expression expression, ColumnDescriptor column, TableDescriptor table) {
        ExpressionBinder expressions =
                new ExpressionBinder(binding, scopeOf(table), Place.GENERATED);
        Expr value = expressions.bind(expression);
        // An index limits no value, even if an earlier release stored too narrow a type for it.
        SqlType type =
                column.isHidden() && value.type().typmod() < 0
                        ? column.type().withTypmod(-1)
                        : column.type();
        return coercer.toColumn(value, type, column.name(), expression.position());
    }

    /// The columns of a table, over its row.
    public Scope scopeOf(TableDescriptor table) {
        return new FromBinder(binding, new QueryBinder(binding))
                .scan(table, null, false)
                .scope(Scope.empty(new Closure(), List.of()));
    }

    /// An expression or condition for an index, over the table's row.
    public Expr ofIndex(Expression expression, boolean isPredicate, TableDescriptor table) {
        return ofIndex(expression, isPredicate, scopeOf(table));
    }

    /// @param names the columns, perhaps under other names
    public Expr ofIndex(Expression expression, boolean isPredicate, Scope names) {
        Place place = isPredicate ? Place.INDEX_PREDICATE : Place.INDEX;
        ExpressionBinder expressions = new ExpressionBinder(binding, names, place);
        return isPredicate
                ? expressions.bindCondition(expression, "WHERE")
                : coercer.settled(expressions.bind(expression), expression.position());
    }

    public Expr check(Expression expression, TableDescriptor table) {
        FromBinder.Item item =
                new FromBinder(binding, new QueryBinder(binding)).scan(table, null, false);
        Scope scope = item.scope(Scope.empty(new Closure(), List.of()));
        Expr condition =
                new ExpressionBinder(binding, scope, Place.CHECK)
                        .bindCondition(expression, "CHECK");
        Check.that(
                item.width() == table.columns().size(), "a check stands over the table's columns");
        return condition;
    }

    /// A stored partition key or index expression, over the table's row. Like a constraint, it needs no privilege.
    public CollatedValue ofPartitionKey(String sql, TableDescriptor table) {
        Expression key = Parser.parseExpression(sql);
        Expr value = new ExpressionBinder(binding, scopeOf(table), Place.CHECK).bind(key);
        return new CollatedValue(
                coercer.settled(value, key.position()),
                binding.declaredType(key).collation(),
                binding.context().schema().defaultLocale());
    }
}
