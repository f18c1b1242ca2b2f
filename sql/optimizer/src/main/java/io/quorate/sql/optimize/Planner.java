package io.quorate.sql.optimize;

import com.google.common.base.Suppliers;
import com.google.common.collect.Sets;
import io.quorate.sql.algebra.BoundConversion;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.normalize.Parameters;
import io.quorate.sql.optimize.option.PlanSettings;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.option.StageChoice;
import io.quorate.sql.optimize.range.KnownValues;
import io.quorate.sql.optimize.rewrite.Rewriter;
import io.quorate.sql.optimize.statistics.HighestValues;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.plan.ConversionPlan;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.ScalarCompiler;
import io.quorate.sql.type.SessionFormat;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Plans bound statements. Immutable and shared by all sessions.
public final class Planner {
    private final Statistics statistics;
    private final Set<PlannerRule> rules;
    private final int joinCollapseLimit;
    private final StageChoice stages;

    /// Made at its first use: Calcite's rules take most of a second to load, and the fast path needs none.
    private final Supplier<Rewriter> rewriter;

    public Planner() {
        this(Statistics.ANALYZED, EnumSet.allOf(PlannerRule.class));
    }

    /// @param rules the optimizations to use
    public Planner(Statistics statistics, Set<PlannerRule> rules) {
        this(
                statistics,
                rules,
                PlanSettings.NO_COLLAPSE_LIMIT,
                StageChoice.AUTO,
                Suppliers.memoize(() -> new Rewriter(rules, statistics)));
    }

    private Planner(
            Statistics statistics,
            Set<PlannerRule> rules,
            int joinCollapseLimit,
            StageChoice stages,
            Supplier<Rewriter> rewriter) {
        this.statistics = statistics;
        this.rules = rules;
        this.joinCollapseLimit = joinCollapseLimit;
        this.stages = stages;
        this.rewriter = rewriter;
    }

    /// Does what the first statement that needs Calcite would wait for.
    public void load() {
        Rewriter _ = rewriter.get();
    }

    /// The same planner with another setting of `distributed_queries`.
    public Planner with(StageChoice choice) {
        return choice == stages
                ? this
                : new Planner(statistics, rules, joinCollapseLimit, choice, rewriter);
    }

    /// The same planner for a node that reads the highest values of columns.
    public Planner with(HighestValues values) {
        return new Planner(statistics.with(values), rules).with(stages);
    }

    /// The same planner under the settings of a session.
    public Planner with(PlanSettings settings) {
        return settings.equals(PlanSettings.DEFAULT)
                ? this
                : new Planner(
                        statistics,
                        Sets.immutableEnumSet(Sets.difference(rules, settings.disabledRules())),
                        settings.joinCollapseLimit(),
                        stages,
                        rewriter);
    }

    public PhysicalPlan plan(BoundStatement statement) {
        return newStatement().plan(statement);
    }

    /// Plans a statement for one run, with only the partitions that the run needs.
    ///
    /// @param values of its parameters, as in rows; the run needs them, too
    public PhysicalPlan plan(
            BoundStatement statement, @Nullable Object[] values, SessionFormat format) {
        return planPruned(
                Parameters.rewrite(statement, Parameters.constants(values)), values, format);
    }

    /// Plans a statement for all runs that need the same partitions as this one.
    public PhysicalPlan planPruned(
            BoundStatement statement, @Nullable Object[] values, SessionFormat format) {
        return newStatement(KnownValues.ofRun(values, format)).plan(statement);
    }

    /// Plans a table's generated columns.
    public List<PlanNode.GeneratedColumn> computed(
            TableDescriptor table, List<Assignment> columns) {
        return ChangedTables.generated(table, columns, newStatement().compiler());
    }

    /// Plans the rewrite of a table's rows.
    public ConversionPlan conversion(BoundConversion bound) {
        ScalarCompiler compiler = newStatement().compiler();
        return new ConversionPlan(
                bound.after(),
                compiler.compileAll(bound.columns()),
                ChangedTables.generated(bound.after(), bound.generated(), compiler),
                ChangedTables.checks(bound.checks(), compiler));
    }

    private StatementPlanner newStatement() {
        return newStatement(KnownValues.constants());
    }

    private StatementPlanner newStatement(KnownValues known) {
        return new StatementPlanner(
                (changes, expansion) ->
                        new QueryPlanner(
                                statistics,
                                rules,
                                joinCollapseLimit,
                                rewriter,
                                stages,
                                changes,
                                expansion),
                known);
    }
}
