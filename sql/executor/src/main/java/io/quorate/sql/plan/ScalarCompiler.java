package io.quorate.sql.plan;

import io.quorate.sql.algebra.Certainty;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Expr.Subquery;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Makes the [Scalar]s of a plan, by planning the subqueries in expressions.
public final class ScalarCompiler {
    /// Plans the queries inside expressions.
    public interface SubqueryPlanner {
        PlanNode plan(Rel query);

        /// Plans a query of which only the first row is read.
        default PlanNode planFirstRow(Rel query) {
            return plan(query);
        }

        /// Prepares to plan a correlated query for all its arguments at once. Returns null if that
        /// is impossible.
        ///
        /// @param single its plan for one set of arguments
        default @Nullable LateGroupedPlan planGrouped(
                Rel query, boolean testsExistence, PlanNode single) {
            return null;
        }
    }

    private final SubqueryPlanner planner;
    private final boolean hashesLists;

    /// The subqueries without arguments, by the identity of their query. Copies of one, as in the filters of partitions, get
    /// the same plan, and so the same result.
    private final Map<Rel, Subplan> independent = new IdentityHashMap<>(0);

    /// Each use so far of a subquery without arguments.
    private final List<Subplan> initPlans = new ArrayList<>(0);

    /// See [#inherit].
    private List<Subplan> inherited = List.of();

    public ScalarCompiler(SubqueryPlanner planner, boolean hashesLists) {
        this.hashesLists = hashesLists;
        this.planner = planner;
    }

    public Scalar compile(Expr expr) {
        return compile(expr, false);
    }

    public Scalar filter(Expr condition) {
        return compile(condition, true);
    }

    /// See [SubqueryPlanner#planGrouped].
    public @Nullable LateGroupedPlan planLateral(Rel query, PlanNode single) {
        return planner.planGrouped(query, false, single);
    }

    /// Returns a mark for [#initPlansSince].
    public int mark() {
        return initPlans.size();
    }

    /// Returns the subqueries without arguments, at any depth, of the expressions that were
    /// compiled since the mark.
    public List<Subplan> initPlansSince(int mark) {
        return List.copyOf(initPlans.subList(mark, initPlans.size()));
    }

    /// Gives subqueries without arguments the plans that another compiler made for equal ones. They
    /// then run once for both.
    public void inherit(List<Subplan> subplans) {
        inherited = subplans;
    }

    private Scalar compile(Expr expr, boolean isFilter) {
        if (!Exprs.containsSubquery(expr)) {
            return new Scalar(expr, List.of(), hashesLists, isFilter);
        }
        List<Subplan> subplans = new ArrayList<>();
        planSubqueries(expr, subplans);
        return new Scalar(expr, subplans, hashesLists, isFilter);
    }

    public List<Scalar> compileAll(List<Expr> expressions) {
        return expressions.stream().map(this::compile).toList();
    }

    /// Null if there are no conjuncts.
    public @Nullable Scalar condition(List<Expr> conjuncts) {
        return conjuncts.isEmpty() ? null : filter(Exprs.and(conjuncts));
    }

    private void planSubqueries(Expr expr, List<Subplan> subplans) {
        for (Expr operand : evaluatedOperands(expr)) {
            planSubqueries(operand, subplans);
        }
        if (expr instanceof Subquery subquery) {
            Subplan original = originalOf(subquery);
            if (original != null) {
                subplans.add(new Subplan(subquery, original.plan(), null));
                initPlans.add(original);
                return;
            }
            boolean testsExistence = subquery.kind() == Expr.SubqueryKind.EXISTS;
            Rel query = testsExistence ? withoutOutputs(subquery.query()) : subquery.query();
            PlanNode plan = testsExistence ? planner.planFirstRow(query) : planner.plan(query);
            LateGroupedPlan grouped =
                    subquery.arguments().isEmpty()
                            ? null
                            : planner.planGrouped(query, testsExistence, plan);
            subplans.add(new Subplan(subquery, plan, grouped));
            if (subquery.arguments().isEmpty()) {
                independent.put(subquery.query(), subplans.getLast());
                initPlans.add(subplans.getLast());
            }
        }
    }

    /// Returns the plan that a subquery shares with an earlier copy; null if there is none.
    private @Nullable Subplan originalOf(Subquery subquery) {
        Subplan own = independent.get(subquery.query());
        if (own != null && isCopy(subquery, own.subquery())) {
            return own;
        }
        for (Subplan other : inherited) {
            if (isCopy(subquery, other.subquery())
                    && subquery.query().equals(other.subquery().query())) {
                return other;
            }
        }
        return null;
    }

    private static boolean isCopy(Subquery subquery, Subquery original) {
        return subquery.arguments().isEmpty()
                && subquery.kind() == original.kind()
                && subquery.initPlan() == original.initPlan()
                && subquery.comparisons().equals(original.comparisons());
    }

    /// Leaves out what the executor skips because the result is certain.
    private static List<Expr> evaluatedOperands(Expr expr) {
        return switch (expr) {
            case Expr.Call _, Expr.InList _ when Certainty.isNull(expr) ->
                    expr.children().stream().filter(Certainty::isComputedConstant).toList();
            case Expr.CaseOf _ when Certainty.isNull(expr) -> List.of();
            case Expr.And _ when expr.children().contains(Constant.FALSE) -> List.of();
            case Expr.Or _ when expr.children().contains(Constant.TRUE) -> List.of();
            default -> expr.children();
        };
    }

    private static boolean hasVolatileCalls(Rel rel) {
        return rel instanceof Rel.Filter having
                ? hasVolatileCalls(having.input())
                : (rel instanceof Rel.Aggregate || rel instanceof Rel.Window)
                        && Rels.isVolatile(rel);
    }

    /// EXISTS does not evaluate the select list of its query, unless that has aggregates or window calls with side effects.
    private static Rel withoutOutputs(Rel query) {
        return switch (query) {
            case Rel.Project project when !hasVolatileCalls(project.input()) ->
                    new Rel.Project(
                            project.input(),
                            project.expressions().stream()
                                    .map(each ->
                                            each instanceof Expr.Leaf
                                                    ? each
                                                    : Constant.nullOf(each.type()))
                                    .toList());
            case Rel.Limit limit when limit.offset() == null ->
                    limit.withInputs(List.of(withoutOutputs(limit.input())));
            default -> query;
        };
    }
}
