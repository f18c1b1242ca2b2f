package io.quorate.sql.optimize;

import io.quorate.sql.algebra.BoundConversion;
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
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.TableAccess;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.plan.ConversionPlan;
import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Plans bound statements. Shared by all sessions.
public final class Planner {
    private final Statistics statistics;
    private final Set<PlannerRule> rules;
    private final StageChoice stages;
    private final LogicalRules logical;
    private final PhysicalPlanner physical;
    private final PlanCost cost;

    public Planner() {
        this(Statistics.ANALYZED, PlannerRule.all());
    }

    /// @param rules those to plan by
    public Planner(Statistics statistics, Set<PlannerRule> rules) {
        this(statistics, rules, StageChoice.AUTO, new LogicalRules(rules));
    }

    private Planner(
            Statistics statistics,
            Set<PlannerRule> rules,
            StageChoice stages,
            LogicalRules logical) {
        this.statistics = statistics;
        this.rules = rules;
        this.stages = stages;
        this.logical = logical;
        this.cost = new PlanCost(statistics);
        this.physical =
                new PhysicalPlanner(statistics, rules, stages, new Subqueries(), this::change);
    }

    /// One that plans as this one, but for what several nodes are to carry out.
    public Planner with(StageChoice choice) {
        return choice == stages ? this : new Planner(statistics, rules, choice, logical);
    }

    public PhysicalPlan plan(BoundStatement statement) {
        PhysicalPlan.Kind kind =
                switch (statement) {
                    case BoundQuery query -> PhysicalPlan.Kind.SELECT;
                    case BoundInsert insert -> PhysicalPlan.Kind.INSERT;
                    case BoundUpdate update -> PhysicalPlan.Kind.UPDATE;
                    case BoundDelete delete -> PhysicalPlan.Kind.DELETE;
                    case BoundMerge merge -> PhysicalPlan.Kind.MERGE;
                };
        return new PhysicalPlan(
                kind,
                change(statement),
                statement.returnsRows(),
                statement instanceof BoundQuery query && query.locks(),
                statement.columns(),
                statement.parameterTypes(),
                TableAccess.of(statement));
    }

    /// Plans a statement for one run.
    ///
    /// @param values of its parameters, as in rows; the run needs them, too
    public PhysicalPlan plan(BoundStatement statement, @Nullable Object[] values) {
        return plan(ParameterValues.put(statement, values));
    }

    /// What a run of the plan is expected to cost; comparable between plans of one statement.
    public double costOf(PhysicalPlan plan) {
        return cost.ofRunning(plan);
    }

    /// What it cost to make the plan, comparable with [#costOf].
    public double costOfMaking(PhysicalPlan plan) {
        return cost.ofMaking(plan);
    }

    /// Plans what a table computes.
    public List<PlanNode.GeneratedColumn> computed(
            TableDescriptor table, List<Assignment> columns) {
        return ChangedTables.generated(table, columns, physical.compiler());
    }

    /// Plans how rows are made anew.
    public ConversionPlan conversion(BoundConversion bound) {
        ScalarCompiler compiler = physical.compiler();
        return new ConversionPlan(
                bound.after(),
                compiler.compileAll(bound.columns()),
                ChangedTables.generated(bound.after(), bound.generated(), compiler),
                ChangedTables.checks(bound.checks(), compiler));
    }

    private PlanNode change(BoundStatement statement) {
        return switch (statement) {
            case BoundQuery query -> query(query.rel());
            case BoundInsert insert -> with(insert.with(), insert(insert));
            case BoundUpdate update -> with(update.with(), update(update));
            case BoundDelete delete -> with(delete.with(), delete(delete));
            case BoundMerge merge -> with(merge.with(), merge(merge));
        };
    }

    private PlanNode with(List<Rel.CommonTable> tables, PlanNode body) {
        List<PlanNode.CommonPlan> plans = new ArrayList<>();
        for (Rel.CommonTable table : tables) {
            plans.add(new PlanNode.CommonPlan(table.id(), table.name(), query(table.rel()), false));
        }
        return plans.isEmpty() ? body : new PlanNode.With(plans, body, body.rows());
    }

    /// A relation from its beginning. What has nothing to move goes without Calcite, whose price is that of
    /// several short statements: that is every statement about one table, and most joins of tables.
    private PlanNode query(Rel bound) {
        Rel rel = VolatileOutputs.postponed(bound);
        Rel unnested = rules.contains(PlannerRule.UNNEST_SUBQUERIES) ? Unnesting.apply(rel) : rel;
        Rel folded = ConstantFolding.apply(unnested);
        Rel factored =
                rules.contains(PlannerRule.FACTOR_CONDITIONS)
                        ? Disjunctions.factored(folded)
                        : folded;
        Rel joined =
                rules.contains(PlannerRule.FILTER_INTO_JOIN)
                        ? TableJoins.withConditions(factored)
                        : factored;
        return physical.plan(hasSomethingToMove(joined) ? logical.apply(joined) : joined);
    }

    private static boolean hasSomethingToMove(Rel rel) {
        return switch (rel) {
            case Rel.Join join -> !TableJoins.is(join);
            case Rel.SetOperation operation -> true;
            case Rel.Filter filter when !(filter.input() instanceof Rel.Scan) -> true;
            default -> rel.inputs().stream().anyMatch(Planner::hasSomethingToMove);
        };
    }

    /// Plans the queries inside expressions, and on lateral sides.
    private final class Subqueries implements ScalarCompiler.SubqueryPlanner {
        @Override
        public PlanNode plan(Rel query) {
            return query(query);
        }

        @Override
        public @Nullable GroupedPlan planGrouped(Expr.Subquery subquery, PlanNode single) {
            GroupedQuery grouped =
                    rules.contains(PlannerRule.GROUP_SUBQUERIES) ? GroupedQuery.of(subquery) : null;
            if (grouped == null) {
                return null;
            }
            PlanNode plan = query(grouped.rel());
            ScalarCompiler compiler = physical.compiler();
            return new GroupedPlan(
                    plan,
                    compiler.compileAll(grouped.keys()),
                    grouped.keyTypes(),
                    grouped.calls(),
                    compiler.compile(grouped.value()),
                    Math.round(cost.ofRun(plan) / cost.ofRun(single)));
        }
    }

    private PlanNode insert(BoundInsert insert) {
        PlanNode source = query(insert.source());
        return new PlanNode.Insert(
                source,
                table(insert.reached()),
                conflict(insert.conflict()),
                returning(insert.returns(), insert.returning()),
                source.rows());
    }

    private PlanNode.@Nullable OnConflict conflict(@Nullable BoundConflict conflict) {
        if (conflict == null) {
            return null;
        }
        ScalarCompiler compiler = physical.compiler();
        Expr where = conflict.where();
        return new PlanNode.OnConflict(
                conflict.arbiters(),
                conflict.inferred(),
                conflict.updates(),
                positions(conflict.assignments()),
                values(conflict.assignments()),
                where == null ? null : compiler.compile(where));
    }

    private static int[] positions(List<Assignment> assignments) {
        return assignments.stream().mapToInt(Assignment::position).toArray();
    }

    private List<Scalar> values(List<Assignment> assignments) {
        return physical.compiler().compileAll(assignments.stream().map(Assignment::value).toList());
    }

    private PlanNode update(BoundUpdate update) {
        PlanNode source = query(update.source());
        return new PlanNode.Update(
                source,
                table(update.reached()),
                positions(update.assignments()),
                values(update.assignments()),
                returning(update.returns(), update.returning()),
                source.rows());
    }

    private PlanNode delete(BoundDelete delete) {
        PlanNode source = query(delete.source());
        return new PlanNode.Delete(
                source,
                table(delete.reached()),
                returning(delete.returns(), delete.returning()),
                source.rows());
    }

    private PlanNode merge(BoundMerge merge) {
        PlanNode source = query(merge.source());
        ScalarCompiler compiler = physical.compiler();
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
        return new PlanNode.Merge(source, table(merge.reached()), branches, source.rows());
    }

    /// The first of the tables, with what foreign keys ask of it and the others.
    private PlanNode.ChangedTable table(List<BoundTable> reached) {
        return new ChangedTables(physical.compiler(), this::query).plan(reached);
    }

    private @Nullable List<Scalar> returning(boolean returns, List<Expr> expressions) {
        return returns ? physical.compiler().compileAll(expressions) : null;
    }
}
