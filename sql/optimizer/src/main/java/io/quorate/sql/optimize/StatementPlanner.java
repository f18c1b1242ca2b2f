package io.quorate.sql.optimize;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.BoundStatement.BoundConflict;
import io.quorate.sql.algebra.BoundStatement.BoundDelete;
import io.quorate.sql.algebra.BoundStatement.BoundInsert;
import io.quorate.sql.algebra.BoundStatement.BoundMerge;
import io.quorate.sql.algebra.BoundStatement.BoundQuery;
import io.quorate.sql.algebra.BoundStatement.BoundUpdate;
import io.quorate.sql.algebra.BoundStatement.MergeAction;
import io.quorate.sql.algebra.BoundStatement.MergeBranch;
import io.quorate.sql.algebra.BoundTable;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rechecks;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.TableAccess;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.range.KnownValues;
import io.quorate.sql.optimize.tree.TreeExpansion;
import io.quorate.sql.optimize.variant.ConstantClasses;
import io.quorate.sql.optimize.variant.SelectivityClasses;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.RecheckPlan;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.ScalarCompiler;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Plans one statement: what it writes, around the queries that [QueryPlanner] optimizes.
final class StatementPlanner {
    /// Makes a query planner, given how to plan the statements in WITH that change rows.
    interface QueryPlanners {
        QueryPlanner create(
                Function<BoundStatement, PlanNode> changes, UnaryOperator<Rel> expansion);
    }

    private final QueryPlanners planners;
    private final QueryPlanner queries;

    private final KnownValues known;
    private final TreeExpansion trees;
    private boolean readsTrees;

    StatementPlanner(QueryPlanners planners, KnownValues known) {
        this.planners = planners;
        this.known = known;
        this.queries = planners.create(this::change, this::expanded);
        this.trees = new TreeExpansion(known, queries.uses(PlannerRule.CONSTRAINT_EXCLUSION));
    }

    private Rel expanded(Rel query) {
        return readsTrees ? trees.apply(query) : query;
    }

    ScalarCompiler compiler() {
        return queries.compiler();
    }

    PhysicalPlan plan(BoundStatement statement) {
        PhysicalPlan.Kind kind =
                switch (statement) {
                    case BoundQuery query -> PhysicalPlan.Kind.SELECT;
                    case BoundInsert insert -> PhysicalPlan.Kind.INSERT;
                    case BoundUpdate update -> PhysicalPlan.Kind.UPDATE;
                    case BoundDelete delete -> PhysicalPlan.Kind.DELETE;
                    case BoundMerge merge -> PhysicalPlan.Kind.MERGE;
                };
        TableAccess named = TableAccess.of(statement);
        readsTrees = named.readsTrees();
        PlanNode root = change(statement);
        return new PhysicalPlan(
                kind,
                root,
                statement.returnsRows(),
                statement instanceof BoundQuery query && query.locks(),
                statement.columns(),
                statement.parameterTypes(),
                trees.access(named),
                queries.planning(),
                trees.pruning(statement),
                ConstantClasses.of(statement, queries.reads()),
                SelectivityClasses.of(statement, queries.reads(), queries.statistics()));
    }

    private PlanNode change(BoundStatement statement) {
        return switch (statement) {
            case BoundQuery query -> queries.plan(query.rel());
            case BoundInsert insert -> with(insert.with(), () -> insert(insert));
            case BoundUpdate update ->
                    with(update.with(), update.source(), rows -> update(update, rows));
            case BoundDelete delete ->
                    with(delete.with(), delete.source(), rows -> delete(delete, rows));
            case BoundMerge merge -> with(merge.with(), merge.source(), rows -> merge(merge, rows));
        };
    }

    /// Plans a change from its source, whose WITH queries move around the change if the recheck has to share them.
    private PlanNode with(
            List<Rel.CommonTable> tables, Rel source, Function<Rel, PlanNode> planChange) {
        return tables.isEmpty()
                        && source instanceof Rel.With own
                        && Rechecks.needsTablesAround(own, queries.statementTables())
                ? with(own.tables(), () -> planChange.apply(own.body()))
                : with(tables, () -> planChange.apply(source));
    }

    /// The WITH queries come first, because the body's estimates depend on theirs.
    private PlanNode with(List<Rel.CommonTable> tables, Supplier<PlanNode> planBody) {
        List<PlanNode.CommonPlan> plans = new ArrayList<>();
        for (Rel.CommonTable table : tables) {
            PlanNode plan = queries.plan(table.rel());
            queries.commonTableRows().put(table.id(), plan.rows());
            queries.statementTables().put(table.id(), table.rel());
            plans.add(new PlanNode.CommonPlan(table.id(), table.name(), plan, false));
        }
        PlanNode body = planBody.get();
        return plans.isEmpty() ? body : new PlanNode.With(plans, body, body.rows());
    }

    private PlanNode insert(BoundInsert insert) {
        PlanNode source = queries.plan(insert.source());
        BoundConflict conflict = insert.conflict();
        return new PlanNode.Insert(
                source,
                table(
                        insert.reached(),
                        tree ->
                                conflict != null
                                                && tree.movesRowsBy(
                                                        positions(conflict.assignments()))
                                        ? trees.anyOf(tree)
                                        : trees.membersTaking(tree, insert.source())),
                conflict(insert),
                returning(insert.returns(), insert.returning()),
                source.rows());
    }

    private PlanNode.@Nullable OnConflict conflict(BoundInsert insert) {
        BoundConflict conflict = insert.conflict();
        if (conflict == null) {
            return null;
        }
        ScalarCompiler compiler = compiler();
        Expr where = conflict.where();
        return new PlanNode.OnConflict(
                conflict.arbiters(),
                conflict.inferred(),
                conflict.updates(),
                positions(conflict.assignments()),
                values(conflict.assignments()),
                where == null ? null : compiler.compile(where),
                conflict.updates()
                        && Rechecks.servesUpsert(insert, conflict, queries.statementTables()));
    }

    private static int[] positions(List<Assignment> assignments) {
        return assignments.stream().mapToInt(Assignment::position).toArray();
    }

    private List<Scalar> values(List<Assignment> assignments) {
        return compiler().compileAll(assignments.stream().map(Assignment::value).toList());
    }

    private PlanNode update(BoundUpdate update, Rel rows) {
        PlanNode source = queries.plan(rows);
        return new PlanNode.Update(
                source,
                recheck(rows, update.table()),
                table(
                        update.reached(),
                        tree ->
                                tree.movesRowsBy(positions(update.assignments()))
                                        ? trees.anyOf(tree)
                                        : trees.membersRead(tree)),
                positions(update.assignments()),
                values(update.assignments()),
                returning(update.returns(), update.returning()),
                source.rows());
    }

    private @Nullable RecheckPlan recheck(Rel source, TableDescriptor table) {
        return queries.planRecheck(
                Rechecks.ofChange(source, table.columns().size(), queries.statementTables()));
    }

    private PlanNode delete(BoundDelete delete, Rel rows) {
        PlanNode source = queries.plan(rows);
        return new PlanNode.Delete(
                source,
                recheck(rows, delete.table()),
                table(delete.reached(), trees::membersRead),
                returning(delete.returns(), delete.returning()),
                source.rows());
    }

    private PlanNode merge(BoundMerge merge, Rel rows) {
        PlanNode source = queries.plan(rows);
        ScalarCompiler compiler = compiler();
        List<PlanNode.MergeBranch> branches = new ArrayList<>();
        for (MergeBranch branch : merge.branches()) {
            Expr condition = branch.condition();
            PlanNode.MergeAction action =
                    switch (branch.action()) {
                        case MergeAction.Update update ->
                                new PlanNode.MergeAction.Update(
                                        positions(update.assignments()),
                                        values(update.assignments()));
                        case MergeAction.Delete delete -> new PlanNode.MergeAction.Delete();
                        case MergeAction.Insert insert ->
                                new PlanNode.MergeAction.Insert(compiler.compileAll(insert.row()));
                        case MergeAction.Nothing nothing -> new PlanNode.MergeAction.Nothing();
                    };
            branches.add(
                    new PlanNode.MergeBranch(
                            branch.matched(),
                            condition == null ? null : compiler.compile(condition),
                            action));
        }
        return new PlanNode.Merge(
                source,
                merge.source().types().size() - merge.table().columns().size() - 1,
                queries.planRecheck(
                        Rechecks.ofMerge(rows, merge.branches(), queries.statementTables())),
                Rechecks.keepsTarget(rows),
                table(
                        merge.reached(),
                        tree ->
                                merge.branches().stream()
                                                .anyMatch(branch -> routes(branch.action(), tree))
                                        ? trees.anyOf(tree)
                                        : trees.membersRead(tree)),
                branches,
                returning(merge.returns(), merge.returning()),
                source.rows());
    }

    private static boolean routes(MergeAction action, TableTree tree) {
        return action instanceof MergeAction.Insert
                || (action instanceof MergeAction.Update update
                        && tree.movesRowsBy(positions(update.assignments())));
    }

    /// The first of the tables, with what foreign keys ask of it and the others.
    private PlanNode.ChangedTable table(
            List<BoundTable> reached, Function<TableTree, TreeExpansion.Targets> members) {
        // The queries of referential actions do not count towards the statement's path and cost.
        return new ChangedTables(
                        compiler(),
                        query ->
                                planners.create(
                                                this::change,
                                                new TreeExpansion(known, false)::apply)
                                        .plan(query),
                        trees)
                .plan(reached, members);
    }

    private @Nullable List<Scalar> returning(boolean returns, List<Expr> expressions) {
        return returns ? compiler().compileAll(expressions) : null;
    }
}
