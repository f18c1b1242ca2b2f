package io.quorate.sql.bind.dml;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.query.FromBinder;
import io.quorate.sql.bind.query.QueryBinder;
import io.quorate.sql.bind.query.RangeTable;
import io.quorate.sql.bind.query.Selection;
import io.quorate.sql.bind.query.Target;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.bind.scope.ParameterTypes;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SetFunctions;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.ViewDescriptor.CheckOption;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the table that a change through a view is about. A view takes changes if each of its rows is a row of
/// one table, which SQL can tell from its query.
public final class ViewTargets {
    private final Binding binding;

    public ViewTargets(Binding binding) {
        this.binding = binding;
    }

    /// The target, or why there is none.
    ///
    /// @param refused the view that takes no changes; null where there is a target
    public record Found(@Nullable Target target, @Nullable ViewDescriptor refused, String reason) {
        private static Found refused(ViewDescriptor view, String reason) {
            return new Found(null, view, reason + " are not automatically updatable.");
        }
    }

    /// As if no view had triggers.
    public Found find(ViewDescriptor view, int position) {
        return find(view, null, position);
    }

    /// @param verb null to disregard triggers
    public Found find(ViewDescriptor view, Target.@Nullable Verb verb, int position) {
        if (verb != null && view.hasInsteadTrigger(TriggerDescriptor.Event.valueOf(verb.event))) {
            return new Found(Target.ofTrigger(view, outputsOf(view, position)), null, "");
        }
        Query query = (Query) Parser.parseStatement(view.query().sql());
        String shape = shapeThatRefuses(query);
        if (shape != null) {
            return Found.refused(view, shape);
        }
        Binding inner = binding.ofView(view, position);
        QueryBinder queries = new QueryBinder(inner);
        FromBinder from = new FromBinder(inner, queries);
        Query.Select select = (Query.Select) query.body();
        Target below = null;
        if (select.from().size() == 1
                && select.from().getFirst() instanceof TableExpression.TableReference reference
                && reference.sample() == null) {
            Relation relation = from.relation(reference.name());
            if (relation instanceof ViewDescriptor deeper) {
                Found found = new ViewTargets(inner).find(deeper, verb, position);
                if (found.target() == null) {
                    return found;
                }
                below = found.target();
            } else if (relation instanceof TableDescriptor table && table.query() == null) {
                below = Target.toChange(table, inner);
            } else if (relation instanceof SystemView) {
                return Found.refused(view, "Views of system catalogs");
            }
            if (below != null) {
                return through(view, select, reference, below.as(reference), inner, from);
            }
        }
        return Found.refused(view, "Views that do not select from a single table or view");
    }

    /// Bound apart from the statement, which needs no privileges or locks for a query that it does not run.
    private List<OutputColumn> outputsOf(ViewDescriptor view, int position) {
        Binding apart =
                new Binding(
                        binding.functions(),
                        binding.context(),
                        new ParameterTypes(List.of()),
                        OpenLiterals.none());
        Query query = (Query) Parser.parseStatement(view.query().sql());
        return new QueryBinder(apart.ofView(view, position))
                .bind(query, Scope.empty(new Closure(), List.of()), true)
                .columns();
    }

    private static @Nullable String shapeThatRefuses(Query query) {
        if (query.body() instanceof Query.SetOperation) {
            return "Views containing UNION, INTERSECT, or EXCEPT";
        }
        if (!(query.body() instanceof Query.Select select)) {
            return "Views that do not select from a single table or view";
        }
        if (select.distinct() != null) {
            return "Views containing DISTINCT";
        }
        if (select.groupBy() != null) {
            return "Views containing GROUP BY";
        }
        if (select.having() != null) {
            return "Views containing HAVING";
        }
        if (query.with() != null) {
            return "Views containing WITH";
        }
        return query.limit() != null || query.offset() != null
                ? "Views containing LIMIT or OFFSET"
                : null;
    }

    private static Found through(
            ViewDescriptor view,
            Query.Select select,
            TableExpression.TableReference reference,
            Target below,
            Binding inner,
            FromBinder from) {
        Scope scope =
                RangeTable.restored(
                                inner,
                                reference,
                                below.named(),
                                current -> below.item(from, current.alias(), false))
                        .scope(Scope.empty(new Closure(), List.of()));
        ExpressionBinder expressions = ExpressionBinder.ofSelectList(inner, scope, select);
        List<Selection.Output> outputs = Selection.bind(select.items(), expressions, true);
        List<Target.Seen> columns = new ArrayList<>();
        for (int i = 0; i < outputs.size(); i++) {
            Expr value = outputs.get(i).expr();
            String kind = kindThatRefuses(value);
            if (kind != null) {
                return Found.refused(view, "Views that return " + kind);
            }
            columns.add(
                    new Target.Seen(
                            view.columns().get(i).name(),
                            value,
                            outputs.get(i).column().declared()));
        }
        List<BoundCheck> own = new ArrayList<>();
        if (select.where() != null) {
            Expr condition =
                    new ExpressionBinder(inner, scope, Place.WHERE)
                            .bindCondition(select.where(), "WHERE");
            own.add(new BoundCheck(BoundCheck.Kind.VIEW, view.name(), below.guarded(condition)));
        }
        List<BoundCheck> conditions = new ArrayList<>(below.conditions());
        conditions.addAll(own);
        List<BoundCheck> checks =
                view.checkOption() == CheckOption.CASCADED
                        ? conditions
                        : new ArrayList<>(below.checks());
        if (view.checkOption() == CheckOption.LOCAL) {
            checks.addAll(own);
        }
        List<Expr> values = below.columns().stream().map(Target.Seen::value).toList();
        inner.changesGoTo(
                below.named(),
                columns.stream()
                        .mapToInt(column -> values.indexOf(column.value()))
                        .map(ordinal -> ordinal < 0 ? 0 : below.number(ordinal))
                        .toArray());
        int belowBarrier = view.isSecurityBarrier() ? conditions.size() : below.belowBarrier();
        return new Found(
                new Target(
                        below.table(),
                        view,
                        columns,
                        conditions,
                        checks,
                        belowBarrier,
                        below.isEmpty(),
                        below.tree()),
                null,
                "");
    }

    private static @Nullable String kindThatRefuses(Expr value) {
        if (Exprs.any(value, each -> each instanceof Expr.PendingAggregate)) {
            return "aggregate functions";
        }
        if (Exprs.any(value, each -> each instanceof Expr.PendingWindow)) {
            return "window functions";
        }
        return SetFunctions.occurIn(value) ? "set-returning functions" : null;
    }

    /// The target; 55000 where there is none.
    public Target require(ViewDescriptor view, Target.Verb verb, int position) {
        Found found = find(view, verb, position);
        Target target = found.target();
        if (target != null) {
            return target;
        }
        if (!binding.isForExecution()) {
            return Target.ofTrigger(view, outputsOf(view, position));
        }
        ViewDescriptor refused = found.refused();
        throw Errors.error(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "cannot "
                                + verb.words
                                + " view \""
                                + (refused == null ? view : refused).name()
                                + "\"",
                        position)
                .withDetail(found.reason())
                .withHint(
                        "To enable "
                                + verb.doing
                                + " the view, provide an INSTEAD OF "
                                + verb.event
                                + " trigger or an unconditional ON "
                                + verb.event
                                + " DO INSTEAD rule.");
    }
}
