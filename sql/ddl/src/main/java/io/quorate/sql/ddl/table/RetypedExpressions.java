package io.quorate.sql.ddl.table;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.stored.BoundForms;
import io.quorate.sql.stored.ImplicitCasts;
import io.quorate.sql.stored.Normalizer;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Fits a table's stored expressions to new column types. As in PostgreSQL, an expression keeps the casts that were
/// implicit under the old types. Where PostgreSQL would then refuse it, it is bound without them, and last with its
/// constants read again as literals, so that `CHECK (state <> 'closed')` survives a change from text to an enum.
final class RetypedExpressions {
    private final TableDescriptor before;
    private final TableDescriptor after;
    private final CatalogSession session;
    private final DefinitionBinder binder;

    private RetypedExpressions(
            TableDescriptor before, TableDescriptor after, CatalogSession session) {
        this.before = before;
        this.after = after;
        this.session = session;
        binder = session.definitions();
    }

    static TableDescriptor fit(
            TableDescriptor before, TableDescriptor after, CatalogSession session) {
        return new RetypedExpressions(before, after, session).fitAll();
    }

    private TableDescriptor fitAll() {
        List<CheckDescriptor> checks = after.checks().stream().map(this::fit).toList();
        List<ColumnDescriptor> columns = new ArrayList<>();
        for (ColumnDescriptor column : after.columns()) {
            String sql = column.expressionSql();
            if (sql != null && column.isHidden()) {
                sql = rebind(sql, this::bindKey);
            }
            columns.add(column.withDefault(sql));
        }
        return after.change().checks(checks).columns(columns).build();
    }

    private CheckDescriptor fit(CheckDescriptor check) {
        return check.withExpression(
                rebind(check.expressionSql(), tree -> binder.check(tree, after)));
    }

    private String bindKey(Expression tree) {
        session.definitions().typeOfIndexed(tree, false, after);
        return binder.key(tree, false, after);
    }

    private String rebind(String sql, Function<Expression, String> bind) {
        Expression stored = binder.parseStored(sql);
        // Bound again, it could take up an operator or cast that was defined since.
        if (!readsChangedColumn(stored)) {
            return sql;
        }
        Expression expanded = Normalizer.withoutBetween(stored);
        Supplier<Expression> withOldCasts =
                () -> (Expression) withCasts(expanded, oldCasts(expanded));
        List<Supplier<Expression>> forms =
                List.of(
                        // Unchanged text lets a wider type keep the table's rows and indexes.
                        () ->
                                areImplied(oldCasts(expanded), expanded)
                                        ? stored
                                        : withOldCasts.get(),
                        withOldCasts,
                        () -> stored,
                        () -> Trees.rewrite(stored, this::asLiteral));
        List<QuorateException> errors = new ArrayList<>();
        for (Supplier<Expression> form : forms) {
            try {
                return bind.apply(form.get());
            } catch (QuorateException mismatch) {
                errors.add(mismatch);
            }
        }
        QuorateException first = errors.removeFirst();
        errors.forEach(first::addSuppressed);
        throw first;
    }

    private boolean readsChangedColumn(Expression stored) {
        return Trees.anyMatch(
                stored,
                node ->
                        node instanceof Expression.ColumnReference column
                                ? before.column(column.last()) == null
                                        || !Objects.equals(
                                                before.column(column.last()),
                                                after.column(column.last()))
                                : node instanceof Expression.Star
                                        || BoundSql.read(node) instanceof BoundSql.OwnRow);
    }

    /// Empty unless the expression reads a changed column. Leaves out the cast of a column to its new type.
    private Map<Node, SqlType> oldCasts(Expression expression) {
        Map<Node, SqlType> casts = new IdentityHashMap<>();
        if (Trees.columnNames(expression).stream().allMatch(name -> newType(name) == null)) {
            return casts;
        }
        ImplicitCasts old = binder.implicitCasts(expression, before);
        Trees.walk(
                expression,
                node -> {
                    SqlType target = old.targetOf(node);
                    SqlType changed =
                            node instanceof Expression.ColumnReference column
                                    ? newType(column.last())
                                    : null;
                    if (target != null && (changed == null || !changed.sameTypeAs(target))) {
                        casts.put(node, target);
                    }
                });
        return casts;
    }

    /// Null if the column keeps its type.
    private @Nullable SqlType newType(String column) {
        ColumnDescriptor old = before.column(column);
        ColumnDescriptor changed = after.column(column);
        return old == null || changed == null || old.type().sameTypeAs(changed.type())
                ? null
                : changed.type();
    }

    /// Whether binding under the new types applies all these casts by itself.
    private boolean areImplied(Map<Node, SqlType> casts, Expression expression) {
        ImplicitCasts remaining = binder.implicitCasts(expression, after);
        return casts.entrySet().stream()
                .allMatch(cast -> remaining.isUsedAs(cast.getKey(), cast.getValue()));
    }

    private Node withCasts(Node node, Map<Node, SqlType> casts) {
        Node rewritten = Trees.mapChildren(node, child -> withCasts(child, casts));
        SqlType target = casts.get(node);
        return target == null
                ? rewritten
                : new Expression.Cast((Expression) rewritten, binder.typeName(target), 0);
    }

    private Node asLiteral(Node node) {
        if (!(BoundSql.read(node) instanceof BoundSql.Value value)) {
            return node;
        }
        Expr.Constant constant = BoundForms.constant(value, session.changes().known());
        return new Expression.StringLiteral(
                TypeText.encode(
                        constant.type(),
                        Objects.requireNonNull(constant.value()),
                        session.format()),
                0);
    }
}
