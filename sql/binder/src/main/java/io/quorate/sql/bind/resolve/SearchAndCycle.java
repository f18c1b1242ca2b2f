package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.With;
import io.quorate.sql.parse.ast.build.Expressions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The columns that SEARCH and CYCLE add to a recursive query. The recursive term passes on their values in the parent
/// row, and a projection above it computes the next ones. Without these clauses nothing is changed.
public final class SearchAndCycle {
    /// Qualifies the columns, so that none is taken for a variable of a routine.
    private static final String ROW_ALIAS = "*recursion*";

    /// @param first its value in the non-recursive term
    /// @param next its value in the recursive term, where its own name means the parent's value
    /// @param fields the names of the fields of the rows in its values; empty for the cycle mark
    private record Added(Name name, Expression first, Expression next, List<String> fields) {}

    private final Binding binding;
    private final BiFunction<Scope, Expression, Expr> binder;
    private final Scope scope;
    private final With.CommonTable table;
    private final List<String> names;
    private final int position;
    private final List<Added> added = new ArrayList<>();

    /// @param columns those that the query itself has
    public SearchAndCycle(
            Binding binding,
            Scope scope,
            With.CommonTable table,
            List<OutputColumn> columns,
            BiFunction<Scope, Expression, Expr> binder) {
        this.binder = binder;
        this.binding = binding;
        this.scope = scope;
        this.table = table;
        names = columns.stream().map(OutputColumn::name).toList();
        position = table.position();
        if (table.search() != null) {
            addSearch(table.search());
        }
        if (table.cycle() != null) {
            addCycle(table.cycle());
        }
    }

    public int columnCount() {
        return added.size();
    }

    /// The non-recursive term with the added columns.
    public BoundRel first(BoundRel base) {
        return added.isEmpty() ? base : projected(base, Added::first);
    }

    /// The recursive term, which also selects the added columns of the parent row.
    public Query withParentColumns(Query step) {
        if (added.isEmpty()) {
            return step;
        }
        if (!(step.body() instanceof Query.Select select)) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "with a SEARCH or CYCLE clause, the right side of the UNION must be a SELECT",
                    position);
        }
        if (select.distinct() != null && select.distinct().on().isEmpty()) {
            // It would compare the added columns too.
            throw Errors.unsupported("DISTINCT in a recursive term with SEARCH or CYCLE", position);
        }
        String alias = aliasIn(select.from());
        if (alias == null) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "with a SEARCH or CYCLE clause, the recursive reference to WITH query \"%s\" must be at the top level of its right-hand SELECT"
                            .formatted(table.name().text()),
                    position);
        }
        List<Query.SelectItem> items = new ArrayList<>(select.items());
        for (Added each : added) {
            items.add(
                    new Query.SelectItem(
                            Expressions.column(alias, each.name().text()), null, position));
        }
        return step.withBody(select.withItems(items));
    }

    /// Leaves out the children of rows that closed a cycle, and replaces the parent's values.
    public Rel next(BoundRel step) {
        Rel rows = step.rel();
        With.Cycle cycle = table.cycle();
        if (cycle != null) {
            Expression isOpen = Expressions.binary(column(cycle.mark()), "<>", cycle.markValue());
            rows = new Rel.Filter(rows, binder.apply(over(step), isOpen));
        }
        return added.isEmpty()
                ? rows
                : projected(new BoundRel(rows, step.columns()), Added::next).rel();
    }

    private void addSearch(With.Search search) {
        List<Expression> keys = keys(search.by(), "search");
        if (!search.breadthFirst()) {
            addPath(search.set(), "search sequence", row(keys), textsOf(search.by()));
            return;
        }
        Expression zero =
                new Expression.Cast(Expressions.number(0), Parser.parseType("bigint"), position);
        Expression depth =
                new Expression.Indirection(
                        column(search.set()),
                        List.of(new Expression.Accessor.Field("f1", position)),
                        position);
        Expression deeper = Expressions.binary(depth, "+", Expressions.number(1));
        add(
                search.set(),
                "search sequence",
                row(Stream.concat(Stream.of(zero), keys.stream()).toList()),
                row(Stream.concat(Stream.of(deeper), keys.stream()).toList()),
                Stream.concat(Stream.of("*DEPTH*"), textsOf(search.by()).stream()).toList());
    }

    private void addCycle(With.Cycle cycle) {
        Expression key = row(keys(cycle.columns(), "cycle"));
        Expression wasVisited =
                new Condition.QuantifiedArray(
                        key,
                        new OperatorName("=", position),
                        Condition.Quantifier.ANY,
                        column(cycle.path()),
                        position);
        add(
                cycle.mark(),
                "cycle mark",
                mark(cycle, new Expression.BooleanLiteral(false, position)),
                mark(cycle, wasVisited),
                List.of());
        addPath(cycle.path(), "cycle path", key, textsOf(cycle.columns()));
    }

    private Expression mark(With.Cycle cycle, Expression isCycle) {
        return new Compound.Case(
                null,
                List.of(new Compound.When(isCycle, cycle.markValue(), position)),
                cycle.markDefault(),
                position);
    }

    private void addPath(Name name, String role, Expression key, List<String> fields) {
        Expression step = new Compound.ArrayConstructor(List.of(key), position);
        add(name, role, step, Expressions.binary(column(name), "||", step), fields);
    }

    private void add(
            Name name, String role, Expression first, Expression next, List<String> fields) {
        if (names.contains(name.text())
                || added.stream().anyMatch(each -> each.name().text().equals(name.text()))) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "%s column name \"%s\" already used in WITH query column list"
                            .formatted(role, name.text()),
                    name.position());
        }
        added.add(new Added(name, first, next, fields));
    }

    private static List<String> textsOf(List<Name> columns) {
        return columns.stream().map(Name::text).toList();
    }

    /// Gives the row constructors in a value the names of their fields.
    private static Expr named(Expr value, List<String> fields) {
        return Exprs.rewrite(
                value,
                each ->
                        each instanceof Expr.Row row
                                        && row.names().isEmpty()
                                        && row.children().size() == fields.size()
                                ? new Expr.Row(row.children(), fields, false)
                                : each);
    }

    private List<Expression> keys(List<Name> written, String clause) {
        Set<String> seen = new HashSet<>();
        for (Name name : written) {
            String subject = clause + " column \"" + name.text() + "\" ";
            if (!names.contains(name.text())) {
                throw Errors.error(
                        ErrorCode.SYNTAX_ERROR,
                        subject + "not in WITH query column list",
                        name.position());
            }
            if (!seen.add(name.text())) {
                throw Errors.error(
                        ErrorCode.DUPLICATE_COLUMN,
                        subject + "specified more than once",
                        name.position());
            }
        }
        return written.stream().map(SearchAndCycle::column).toList();
    }

    /// The name under which FROM has the recursive reference; null if it is elsewhere.
    private @Nullable String aliasIn(List<TableExpression> from) {
        for (TableExpression element : from) {
            if (element instanceof TableExpression.TableReference reference
                    && reference.name().parts().equals(List.of(table.name().text()))) {
                return (reference.alias() == null ? table.name() : reference.alias().name()).text();
            }
            String alias =
                    element instanceof TableExpression.Join join
                            ? aliasIn(List.of(join.left(), join.right()))
                            : null;
            if (alias != null) {
                return alias;
            }
        }
        return null;
    }

    private BoundRel projected(BoundRel input, Function<Added, Expression> value) {
        List<Expr> values =
                new ArrayList<>(BoundRel.references(input.rel()).subList(0, names.size()));
        List<OutputColumn> columns = new ArrayList<>(input.columns().subList(0, names.size()));
        Scope row = over(input);
        for (Added each : added) {
            Expression expression = value.apply(each);
            values.add(named(binder.apply(row, expression), each.fields()));
            columns.add(
                    OutputColumn.computed(each.name().text(), values.getLast().type())
                            .withDeclared(declaredType(expression)));
        }
        return new BoundRel(new Rel.Project(input.rel(), values), columns);
    }

    /// A path declares the fields of its rows, whose collations an array would otherwise hide.
    private DeclaredType declaredType(Expression value) {
        DeclaredType own = binding.declaredType(value);
        return own.hidesLocale() && value instanceof Compound.ArrayConstructor path
                ? binding.declaredType(path.elements().getFirst())
                : own;
    }

    private Scope over(BoundRel input) {
        List<Scope.Column> columns = new ArrayList<>();
        for (OutputColumn column : input.columns()) {
            Expr slot = new Expr.ColumnRef(columns.size(), column.type());
            columns.add(
                    new Scope.Column(column.name(), slot, 0, 0, null)
                            .withDeclared(column.declared().ofColumn()));
        }
        Scope.Table row = new Scope.Table(ROW_ALIAS, null, columns, null, -1);
        return new Scope(scope.closure(), List.of(row), List.of(), List.of());
    }

    private Expression row(List<Expression> fields) {
        return new Compound.Row(fields, true, position);
    }

    private static Expression column(Name name) {
        return Expressions.column(ROW_ALIAS, name.text());
    }
}
