package io.quorate.sql.bind.dml;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.BoundStatement.BoundMerge;
import io.quorate.sql.algebra.BoundStatement.MergeAction;
import io.quorate.sql.algebra.BoundStatement.MergeBranch;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.bind.query.CommonTables;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.query.FromBinder;
import io.quorate.sql.bind.query.QueryBinder;
import io.quorate.sql.bind.query.Selection;
import io.quorate.sql.bind.query.Selection.Output;
import io.quorate.sql.bind.query.Target;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// Binds MERGE: the data source joined with the table, and what becomes of each row.
public final class MergeBinder {
    private final Binding binding;
    private final QueryBinder queries;
    private final Scope outer;
    private final boolean whole;

    public MergeBinder(Binding binding) {
        this(binding, Scope.empty(new Closure(), List.of()), true);
    }

    /// For a change in WITH.
    ///
    /// @param outer with the common tables before it
    public MergeBinder(Binding binding, Scope outer) {
        this(binding, outer, false);
    }

    private MergeBinder(Binding binding, Scope outer, boolean whole) {
        this.outer = outer;
        this.whole = whole;
        this.binding = binding;
        this.queries = new QueryBinder(binding);
    }

    public BoundMerge bind(DataStatement.Merge merge) {
        refuseUnreachable(merge);
        Target changed =
                Targets.of(binding, queries, merge.table().name(), Target.Verb.UPDATE)
                        .as(merge.table());
        if (changed.named() instanceof ViewDescriptor) {
            throw Errors.error(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cannot execute MERGE on relation \"" + changed.named().name() + "\"",
                            merge.table().position())
                    .withDetail("This operation is not supported for views.");
        }
        TableDescriptor table = changed.table();
        TargetNames names = new TargetNames(binding, merge.target(), changed);
        TableExpression.TableAlias alias = merge.table().alias();
        names.record(alias == null ? null : alias.name());
        CommonTables commonTables = new CommonTables(binding, queries, outer);
        Scope base = commonTables.define(merge.with());
        FromBinder from = new FromBinder(binding, queries);
        FromBinder.Item source = from.leftOf(merge.source(), base);
        FromBinder.Item target = names.item(alias, true);
        refuseSameName(source, target.tables().getFirst().alias(), merge.source().position());
        Scope both = from.joined(JoinKind.INNER, source, target, Expr.Constant.TRUE).scope(base);
        Expr condition =
                new ExpressionBinder(binding, both, Place.JOIN)
                        .bindCondition(merge.on(), "JOIN/ON");
        boolean inserts =
                merge.branches().stream()
                        .anyMatch(
                                each -> each.action() instanceof DataStatement.MergeAction.Insert);
        FromBinder.Item joined =
                from.joined(inserts ? JoinKind.LEFT : JoinKind.INNER, source, target, condition);
        commonTables.sourceBound();
        List<MergeBranch> branches = new ArrayList<>();
        for (DataStatement.MergeWhen branch : merge.branches()) {
            Scope scope = branch.matched() ? both : source.scope(base);
            if (!branch.matched()) {
                refuseTarget(branch, target.tables().getFirst().alias());
            }
            branches.add(branch(merge, branch, changed, scope));
        }
        List<Output> returning = returning(merge, both, joined.rel().types().size());
        BoundMerge bound =
                new BoundMerge(
                        commonTables.ofWholeChange(),
                        table,
                        commonTables.aroundSource(joined.rel()),
                        branches,
                        ReachedTables.from(binding, changed, true),
                        !merge.returning().isEmpty(),
                        returning.stream().map(Output::expr).toList(),
                        returning.stream().map(Output::column).toList(),
                        whole ? binding.parameters().finished() : List.of());
        return ChangePolicies.apply(bound, changed, binding);
    }

    private List<Output> returning(DataStatement.Merge merge, Scope both, int actionSlot) {
        List<Scope.Table> tables = new ArrayList<>(both.tables());
        Scope.Table target = tables.removeLast();
        List<Scope.Column> hidden = new ArrayList<>(target.hidden());
        hidden.add(
                new Scope.Column(
                        Scope.MERGE_ACTION,
                        new Expr.ColumnRef(actionSlot, SqlType.TEXT),
                        0,
                        0,
                        null));
        tables.add(target.withHidden(hidden));
        Scope scope = new Scope(both.closure(), tables, both.columns(), both.commonTables());
        return Selection.bind(
                merge.returning(), new ExpressionBinder(binding, scope, Place.RETURNING), true);
    }

    private static void refuseUnreachable(DataStatement.Merge merge) {
        boolean[] closed = new boolean[2];
        for (DataStatement.MergeWhen branch : merge.branches()) {
            int kind = branch.matched() ? 1 : 0;
            if (closed[kind]) {
                throw Errors.error(
                        ErrorCode.SYNTAX_ERROR,
                        "unreachable WHEN clause specified after unconditional WHEN clause",
                        0);
            }
            closed[kind] = branch.condition() == null;
        }
    }

    private static void refuseSameName(FromBinder.Item source, String alias, int position) {
        if (source.tables().stream().anyMatch(table -> table.alias().equals(alias))) {
            throw Errors.error(
                            ErrorCode.DUPLICATE_ALIAS,
                            "name \"" + alias + "\" specified more than once",
                            position)
                    .withDetail("The name is used both as MERGE target table and data source.");
        }
    }

    /// A row without a match has no columns of the table.
    private static void refuseTarget(DataStatement.MergeWhen branch, String alias) {
        List<Node> parts = new ArrayList<>(List.of(branch.action()));
        if (branch.condition() != null) {
            parts.add(branch.condition());
        }
        for (Node part : parts) {
            Trees.walk(
                    part,
                    node -> {
                        if (node instanceof Expression.ColumnReference column
                                && column.parts().size() > 1
                                && column.parts().get(column.parts().size() - 2).equals(alias)) {
                            throw ExpressionBinder.unreachableTable(alias, column.position());
                        }
                    });
        }
    }

    private MergeBranch branch(
            DataStatement.Merge merge, DataStatement.MergeWhen branch, Target target, Scope scope) {
        Expression condition = branch.condition();
        Expr bound =
                condition == null
                        ? null
                        : new ExpressionBinder(binding, scope, Place.MERGE_WHEN)
                                .bindCondition(condition, "WHEN");
        return new MergeBranch(branch.matched(), bound, action(merge, branch, target, scope));
    }

    private MergeAction action(
            DataStatement.Merge merge, DataStatement.MergeWhen branch, Target target, Scope scope) {
        return switch (branch.action()) {
            case DataStatement.MergeAction.Update update ->
                    new MergeAction.Update(
                            new Assignments(
                                            binding,
                                            new TargetNames(binding, merge.target(), target),
                                            scope,
                                            scope.tables().getLast())
                                    .bind(update.assignments()));
            case DataStatement.MergeAction.Delete delete -> {
                binding.needs(Right.DELETE, target.named().oid(), 0);
                yield new MergeAction.Delete();
            }
            case DataStatement.MergeAction.DoNothing nothing -> {
                binding.needs(Right.SELECT, target.named().oid(), 0);
                yield new MergeAction.Nothing();
            }
            case DataStatement.MergeAction.Insert insert ->
                    new MergeAction.Insert(
                            new InsertBinder(binding, scope)
                                    .row(asStatement(merge, insert), target, scope));
        };
    }

    /// The same as a statement of its own.
    private static DataStatement.Insert asStatement(
            DataStatement.Merge merge, DataStatement.MergeAction.Insert insert) {
        Compound.Row values = insert.values();
        return new DataStatement.Insert(
                null,
                merge.table().name(),
                null,
                insert.columns(),
                insert.overriding(),
                values == null
                        ? null
                        : Query.of(new Query.Values(List.of(values), insert.position())),
                null,
                List.of(),
                insert.position());
    }
}
