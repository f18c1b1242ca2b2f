package io.quorate.sql.bind.dml;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.BoundStatement.BoundConflict;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Implication;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.query.FromBinder;
import io.quorate.sql.bind.query.QueryBinder;
import io.quorate.sql.bind.query.TableExpressions;
import io.quorate.sql.bind.query.Target;
import io.quorate.sql.bind.resolve.PatternClasses;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.DataStatement.ConflictTarget;
import io.quorate.sql.parse.ast.DataStatement.OnConflict;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.parse.ast.TableExpression.TableAlias;
import io.quorate.sql.parse.ast.TableStatement.IndexElement;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds ON CONFLICT: which unique indexes decide, and what happens to the row that is there.
final class ConflictBinder {
    private static final int REQUIRE_VISIBLE_OID = -997_000;

    private final Binding binding;
    private final QueryBinder queries;
    private final TargetNames targetNames;
    private final Target changed;
    private final TableDescriptor table;
    private final Scope base;

    /// @param base with the common tables of the INSERT
    ConflictBinder(Binding binding, QueryBinder queries, TargetNames names, Scope base) {
        this.base = base;
        this.binding = binding;
        this.queries = queries;
        this.targetNames = names;
        this.changed = names.target();
        this.table = changed.table();
    }

    /// Null without ON CONFLICT.
    @Nullable BoundConflict bind(DataStatement.Insert insert) {
        OnConflict clause = insert.onConflict();
        if (clause == null) {
            return null;
        }
        ConflictTarget target = clause.target();
        if (target == null && !clause.doNothing()) {
            throw Errors.error(
                            ErrorCode.SYNTAX_ERROR,
                            "ON CONFLICT DO UPDATE requires inference specification or constraint"
                                    + " name",
                            clause.position())
                    .withHint("For example, ON CONFLICT (column_name).");
        }
        List<IndexDescriptor> arbiters =
                switch (target) {
                    case null ->
                            Stream.concat(uniqueIndexes().stream(), table.exclusions().stream())
                                    .toList();
                    case ConflictTarget.Columns columns -> inferred(columns, insert.alias());
                    case ConflictTarget.Constraint constraint -> List.of(named(constraint));
                };
        if (!clause.doNothing() && arbiters.stream().anyMatch(IndexDescriptor::isExclusion)) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    "ON CONFLICT DO UPDATE not supported with exclusion constraints");
        }
        if (target instanceof ConflictTarget.Constraint && changed.named() == table) {
            // The columns of the other form are read by naming them.
            arbiters.getFirst()
                    .columnIds()
                    .forEach(id -> binding.needs(Right.SELECT, table.oid(), id));
        }
        if (clause.doNothing()) {
            return new BoundConflict(arbiters, target != null, false, List.of(), null);
        }
        Scope scope = scope(insert, clause);
        List<Assignment> assignments =
                new Assignments(binding, targetNames, scope, scope.tables().getFirst())
                        .bind(clause.assignments());
        Expression where = clause.where();
        Expr condition =
                where == null
                        ? null
                        : new ExpressionBinder(binding, scope, Place.WHERE)
                                .bindCondition(where, "WHERE");
        return new BoundConflict(arbiters, true, true, assignments, behindBarrier(condition));
    }

    /// Fails for a row that a security barrier hides, before the statement's expressions can see it.
    private @Nullable Expr behindBarrier(@Nullable Expr condition) {
        if (changed.belowBarrier() == 0) {
            return condition;
        }
        String view = changed.named().name();
        Callee require =
                new Callee(
                        REQUIRE_VISIBLE_OID,
                        "require_visible",
                        null,
                        List.of(SqlType.BOOL),
                        SqlType.BOOL,
                        false,
                        false,
                        Volatility.VOLATILE,
                        (_, arguments) -> {
                            if (!Boolean.TRUE.equals(arguments[0])) {
                                throw new QuorateException(
                                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                        "ON CONFLICT DO UPDATE cannot change a row that view \""
                                                + view
                                                + "\" hides");
                            }
                            return true;
                        });
        Expr visible = new Expr.Call(require, List.of(changed.visible()));
        return condition == null
                ? visible
                : new Expr.Case(List.of(visible, condition, Expr.Constant.FALSE), SqlType.BOOL);
    }

    /// The table under its name and, under `excluded`, the row that was to be inserted.
    private Scope scope(DataStatement.Insert insert, OnConflict clause) {
        FromBinder from = new FromBinder(binding, queries);
        Name alias = insert.alias();
        FromBinder.Item there =
                targetNames.item(alias == null ? null : new TableAlias(alias, List.of()), false);
        FromBinder.Item proposed = targetNames.excluded(clause);
        return from.joined(JoinKind.INNER, there, proposed, Expr.Constant.TRUE).scope(base);
    }

    private List<IndexDescriptor> uniqueIndexes() {
        return table.validIndexes().stream()
                .filter(index -> index.isDistinct() && !index.columnIds().isEmpty())
                .filter(index -> Hierarchy.isComplete(index, table, binding.context().schema()))
                .toList();
    }

    /// The unique indexes over just these columns, in whatever order.
    private List<IndexDescriptor> inferred(ConflictTarget.Columns target, @Nullable Name alias) {
        Set<Expr> wanted = new HashSet<>();
        TableExpressions tableExpressions = new TableExpressions(binding);
        Scope names = targetScope(alias);
        for (IndexElement element : target.elements()) {
            refuseOrder(element);
            wanted.add(bindTarget(element.expression(), names));
        }
        Expression where = target.where();
        List<Expr> given = where == null ? List.of() : Exprs.conjuncts(bindTarget(where, names));
        if (!binding.isForExecution()) {
            return List.of();
        }
        Map<Integer, Expr> hidden = new HashMap<>();
        for (Assignment each : tableExpressions.generatedOf(table)) {
            if (table.columns().get(each.position()).isHidden()) {
                hidden.put(each.position(), comparable(each.value()));
            }
        }
        List<IndexDescriptor> found = new ArrayList<>();
        for (IndexDescriptor index : uniqueIndexes()) {
            Set<Expr> keys = new HashSet<>();
            for (int position : table.positionsOf(index)) {
                SqlType type = table.columns().get(position).type();
                keys.add(hidden.getOrDefault(position, new Expr.ColumnRef(position, type)));
            }
            Expr predicate = hidden.get(table.positionOf(index.predicateId()));
            if (keys.equals(wanted) && (predicate == null || Implication.holds(given, predicate))) {
                found.add(index);
            }
        }
        if (found.isEmpty()) {
            throw new QuorateException(
                    ErrorCode.INVALID_COLUMN_REFERENCE,
                    "there is no unique or exclusion constraint matching the ON CONFLICT"
                            + " specification");
        }
        return found;
    }

    private Expr bindTarget(Expression expression, Scope names) {
        Expr bound =
                binding.asNewDefinition(
                        () -> new TableExpressions(binding).ofIndex(expression, false, names));
        return comparable(bound);
    }

    /// The form in which a target is matched with an index, whichever character classes that was built with.
    private Expr comparable(Expr expr) {
        return Exprs.rewrite(
                PatternClasses.OF_TEXT.originals(expr, binding.functions()), this::foldCast);
    }

    /// The constants of an index keep their type when a column changes its own, and so are cast where the target's are not.
    private Expr foldCast(Expr expr) {
        if (expr instanceof Expr.Cast cast
                && cast.operand() instanceof Expr.Constant constant
                && Exprs.isImmutable(cast)) {
            try {
                return new Expr.Constant(
                        cast.coercion().apply(constant.value(), binding.context().format()),
                        cast.type());
            } catch (QuorateException invalid) {
                // It may lie in a branch that no row takes.
                return expr;
            }
        }
        return expr;
    }

    /// The table's columns, under its name and under its alias.
    private Scope targetScope(@Nullable Name alias) {
        FromBinder.Item item = targetNames.item(null, false);
        Scope.Table named = item.tables().getFirst();
        List<Scope.Table> tables =
                alias == null || alias.text().equals(named.alias())
                        ? List.of(named)
                        : List.of(
                                named,
                                named.withNames(alias.text(), null, named.columns(), named.row()));
        return new Scope(new Closure(), tables, item.columns(), List.of());
    }

    private static void refuseOrder(IndexElement element) {
        if (element.direction() != SortItem.Direction.DEFAULT) {
            throw Errors.error(
                    ErrorCode.INVALID_COLUMN_REFERENCE,
                    "ASC/DESC is not allowed in ON CONFLICT clause",
                    element.position());
        }
        if (element.nulls() != SortItem.Nulls.DEFAULT) {
            throw Errors.error(
                    ErrorCode.INVALID_COLUMN_REFERENCE,
                    "NULLS FIRST/LAST is not allowed in ON CONFLICT clause",
                    element.position());
        }
        if (element.collation() != null || element.operatorClass() != null) {
            throw Errors.unsupported(
                    "a collation or operator class in ON CONFLICT", element.position());
        }
    }

    private IndexDescriptor named(ConflictTarget.Constraint constraint) {
        Name name = constraint.name();
        for (IndexDescriptor index : table.indexes()) {
            if ((binding.readsBoundBody()
                            ? index.oid() == BoundSql.constraintOid(constraint)
                            : name.text().equals(index.constraint()))
                    && Hierarchy.isComplete(index, table, binding.context().schema())) {
                binding.record(found -> {
                    found.constraint(name, index);
                    found.reliesOn(table, index);
                });
                return index;
            }
        }
        for (CheckDescriptor check : table.checks()) {
            if (check.name().equals(name.text())) {
                throw new QuorateException(
                        ErrorCode.WRONG_OBJECT_TYPE,
                        "constraint in ON CONFLICT clause has no associated index");
            }
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "constraint \""
                        + name.text()
                        + "\" for table \""
                        + table.name()
                        + "\" does not exist");
    }
}
