package io.quorate.sql.bind.dml;

import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.BoundStatement.BoundDelete;
import io.quorate.sql.algebra.BoundStatement.BoundUpdate;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.bind.dml.ReturningBinder.Version;
import io.quorate.sql.bind.query.CommonTables;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.query.FromBinder;
import io.quorate.sql.bind.query.QueryBinder;
import io.quorate.sql.bind.query.Selection.Output;
import io.quorate.sql.bind.query.Target;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.With;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds UPDATE and DELETE: the rows they are about, and what becomes of them.
public final class ChangeBinder {
    private final Binding binding;
    private final QueryBinder queries;
    private final Scope outer;
    private final boolean whole;

    public ChangeBinder(Binding binding) {
        this(binding, Scope.empty(new Closure(), List.of()), true);
    }

    /// For a change in WITH.
    ///
    /// @param outer with the common tables before it
    public ChangeBinder(Binding binding, Scope outer) {
        this(binding, outer, false);
    }

    private ChangeBinder(Binding binding, Scope outer, boolean whole) {
        this.outer = outer;
        this.whole = whole;
        this.binding = binding;
        this.queries = new QueryBinder(binding);
    }

    /// The rows to change: the table's columns, the key, then what FROM or USING adds.
    ///
    /// @param clauses what the statement's FROM, USING and WHERE compute from such a row, without
    ///     the conditions of the views that it changes
    private record Source(
            Target target, Rel rel, List<Expr> clauses, Scope scope, CommonTables commonTables) {
        TableDescriptor table() {
            return target.table();
        }

        boolean isTargetRead() {
            return scope.tables().getFirst().isRead();
        }
    }

    public BoundUpdate bind(DataStatement.Update update) {
        Source source =
                source(
                        update.with(),
                        update.table(),
                        update.from(),
                        update.where(),
                        Target.Verb.UPDATE);
        List<Assignment> assignments =
                new Assignments(
                                binding,
                                new TargetNames(binding, update.target(), source.target()),
                                source.scope(),
                                source.scope().tables().getFirst())
                        .bind(update.assignments());
        List<Output> returning =
                returning(
                        update,
                        source,
                        new Version(source.rel().types().size(), null),
                        Version.TARGET);
        BoundUpdate bound =
                new BoundUpdate(
                        source.commonTables().ofWholeChange(),
                        source.table(),
                        source.commonTables().aroundSource(source.rel()),
                        assignments,
                        ReachedTables.from(binding, source.target(), true),
                        !update.returning().isEmpty(),
                        returning.stream().map(Output::expr).toList(),
                        returning.stream().map(Output::column).toList(),
                        whole ? binding.parameters().finished() : List.of());
        return ChangePolicies.apply(
                bound, source.clauses(), source.isTargetRead(), source.target(), binding);
    }

    public BoundDelete bind(DataStatement.Delete delete) {
        Source source =
                source(
                        delete.with(),
                        delete.table(),
                        delete.using(),
                        delete.where(),
                        Target.Verb.DELETE);
        binding.needs(Right.DELETE, source.target().named().oid(), 0);
        List<Output> returning = returning(delete, source, Version.TARGET, Version.ABSENT);
        BoundDelete bound =
                new BoundDelete(
                        source.commonTables().ofWholeChange(),
                        source.table(),
                        source.commonTables().aroundSource(source.rel()),
                        ReachedTables.from(binding, source.target(), true),
                        !delete.returning().isEmpty(),
                        returning.stream().map(Output::expr).toList(),
                        returning.stream().map(Output::column).toList(),
                        whole ? binding.parameters().finished() : List.of());
        return ChangePolicies.apply(
                bound, source.clauses(), source.isTargetRead(), source.target(), binding);
    }

    private Source source(
            @Nullable With with,
            TableExpression.TableReference target,
            List<TableExpression> others,
            @Nullable Expression where,
            Target.Verb verb) {
        if (where instanceof Expression.CurrentOf) {
            binding.expose(Set.of(VersionColumn.CTID));
        }
        Target changed = Targets.of(binding, queries, target.name(), verb).as(target);
        TargetNames names = new TargetNames(binding, target.name(), changed);
        names.record(target.alias() == null ? null : target.alias().name());
        CommonTables commonTables = new CommonTables(binding, queries, outer);
        Scope base = commonTables.define(with);
        FromBinder from = new FromBinder(binding, queries);
        FromBinder.Item rows = names.item(target.alias(), true);
        FromBinder.Item item = from.bind(rows, others, base);
        Scope scope = item.scope(base);
        Rel rel = item.rel();
        List<Expr> clauses = new ArrayList<>();
        for (Rel join = rel; join != rows.rel(); join = join.inputs().getFirst()) {
            clauses.addAll(Rels.expressions(join));
        }
        if (where != null) {
            Expr condition =
                    new ExpressionBinder(binding, scope, Place.WHERE).bindCondition(where, "WHERE");
            clauses.add(condition);
            rel = new Rel.Filter(rel, changed.guarded(condition));
        }
        commonTables.sourceBound();
        return new Source(changed, rel, clauses, scope, commonTables);
    }

    private List<Output> returning(
            DataStatement change, Source source, Version before, Version after) {
        return new ReturningBinder(binding, change, source.scope().tables().getFirst())
                .bind(source.scope(), before, after);
    }
}
