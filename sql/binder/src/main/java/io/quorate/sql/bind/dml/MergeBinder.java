package io.quorate.sql.bind.dml;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.BoundStatement.BoundMerge;
import io.quorate.sql.algebra.BoundStatement.MergeAction;
import io.quorate.sql.algebra.BoundStatement.MergeBranch;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.bind.dml.ReturningBinder.Version;
import io.quorate.sql.bind.query.CommonTables;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.query.FromBinder;
import io.quorate.sql.bind.query.QueryBinder;
import io.quorate.sql.bind.query.Selection.Output;
import io.quorate.sql.bind.query.Target;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SystemColumns;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.DataStatement.Match;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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
        boolean keepsTarget =
                merge.branches().stream().anyMatch(each -> each.match() == Match.NOT_BY_SOURCE);
        Expr marker =
                keepsTarget ? new Expr.ColumnRef(source.rel().types().size(), SqlType.BOOL) : null;
        if (marker != null) {
            source = marked(source, marker);
        }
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
                from.joined(joinKind(inserts, keepsTarget), source, target, condition);
        commonTables.sourceBound();
        List<MergeBranch> branches = new ArrayList<>();
        for (DataStatement.MergeWhen branch : merge.branches()) {
            Scope scope =
                    switch (branch.match()) {
                        case MATCHED -> both;
                        case NOT_BY_TARGET -> source.scope(base);
                        case NOT_BY_SOURCE ->
                                new Scope(
                                        base.closure(),
                                        List.of(both.tables().getLast()),
                                        both.tables().getLast().columns(),
                                        base.commonTables());
                    };
            try {
                branches.add(branch(merge, branch, changed, scope, marker));
            } catch (QuorateException error) {
                throw explained(error, both);
            }
        }
        List<Output> returning =
                returning(merge, both, joined.rel().types().size(), table.columns().size());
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

    private static JoinKind joinKind(boolean keepsSource, boolean keepsTarget) {
        if (keepsTarget) {
            return keepsSource ? JoinKind.FULL : JoinKind.RIGHT;
        }
        return keepsSource ? JoinKind.LEFT : JoinKind.INNER;
    }

    /// The source with one more column, which is NULL only where the join finds no row of it.
    private static FromBinder.Item marked(FromBinder.Item source, Expr marker) {
        List<Expr> values = new ArrayList<>(BoundRel.references(source.rel()));
        values.add(Expr.Constant.TRUE);
        List<Scope.Table> tables = new ArrayList<>();
        for (Scope.Table table : source.tables()) {
            Scope.Table guarded =
                    table.withHidden(
                            table.hidden().stream()
                                    .map(column ->
                                            column.mapped(value ->
                                                    SystemColumns.ifPresent(marker, value)))
                                    .toList());
            tables.add(
                    table.whole() == Scope.WholeRow.RECORD
                            ? guarded.optional().withMarker(marker)
                            : guarded);
        }
        return new FromBinder.Item(
                new Rel.Project(source.rel(), values),
                tables,
                source.columns(),
                source.lateral(),
                source.locks());
    }

    private List<Output> returning(
            DataStatement.Merge merge, Scope both, int actionSlot, int width) {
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
        int oldKeySlot = actionSlot + 1 + width;
        return new ReturningBinder(binding, merge, target)
                .bind(
                        scope,
                        Version.ifKeyAt(oldKeySlot, width + 2),
                        Version.ifKeyAt(oldKeySlot + 1, 0));
    }

    private static void refuseUnreachable(DataStatement.Merge merge) {
        Set<Match> closed = EnumSet.noneOf(Match.class);
        for (DataStatement.MergeWhen branch : merge.branches()) {
            if (closed.contains(branch.match())) {
                throw Errors.error(
                        ErrorCode.SYNTAX_ERROR,
                        "unreachable WHEN clause specified after unconditional WHEN clause",
                        0);
            }
            if (branch.condition() == null) {
                closed.add(branch.match());
            }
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

    /// Gives PostgreSQL's message to an error for naming the side of the join that a branch lacks.
    private static QuorateException explained(QuorateException error, Scope both) {
        for (Scope.Table table : both.tables()) {
            if (error.message().equals(ExpressionBinder.missingTable(table.alias(), 0).message())) {
                return ExpressionBinder.unreachableTable(table.alias(), error.position());
            }
        }
        return error;
    }

    /// @param marker NULL for a row of the target without one of the source; null if the join has no such rows
    private MergeBranch branch(
            DataStatement.Merge merge,
            DataStatement.MergeWhen branch,
            Target target,
            Scope scope,
            @Nullable Expr marker) {
        Expression condition = branch.condition();
        Expr bound =
                condition == null
                        ? null
                        : new ExpressionBinder(binding, scope, Place.MERGE_WHEN)
                                .bindCondition(condition, "WHEN");
        boolean hasTarget = branch.match() != Match.NOT_BY_TARGET;
        if (hasTarget && marker != null) {
            bound =
                    ChangePolicies.inTurn(
                            new Expr.IsNull(marker, branch.match() == Match.MATCHED), bound);
        }
        return new MergeBranch(hasTarget, bound, action(merge, branch, target, scope));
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
                DataStatement.Returning.NONE,
                insert.position());
    }
}
