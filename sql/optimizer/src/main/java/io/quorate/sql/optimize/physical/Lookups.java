package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.join.InputCosts;
import io.quorate.sql.optimize.join.JoinPlanner;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.operator.Requirement;
import io.quorate.sql.optimize.rel.JoinBlock;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.DoubleFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.jspecify.annotations.Nullable;

/// Finds the [Lookup]s into the inner sides of one query's joins, and tells join ordering what they cost.
final class Lookups implements InputCosts {
    /// Each restricted subtree is planned by itself, with the subtrees in it. This bounds that work for a query.
    private static final int RESTRICTED_SUBTREES_MAX = 64;

    private final Set<PlannerRule> rules;
    private final Function<LogicalScan, List<PhysicalOperator>> scans;
    private final Map<RelNode, Cost> readingCosts = new IdentityHashMap<>();
    private int restrictedSubtrees;

    Lookups(Set<PlannerRule> rules, Function<LogicalScan, List<PhysicalOperator>> scans) {
        this.rules = rules;
        this.scans = scans;
    }

    /// @param conjuncts over the outer row followed by the inner one
    List<? extends Lookup> into(RelNode inner, int outerWidth, List<Expr> conjuncts) {
        if (!rules.contains(PlannerRule.LOOKUP_JOIN)) {
            return List.of();
        }
        if (Nodes.logical(inner) instanceof LogicalScan scan) {
            if (scan.read().scan().relation() instanceof SystemView view) {
                ViewLookup lookup = ViewLookup.of(scan, view, outerWidth, conjuncts);
                return lookup == null ? List.of() : List.of(lookup);
            }
            return IndexLookup.all(inner, outerWidth, conjuncts).stream()
                    .filter(each -> each.path().isAllowedBy(rules))
                    .toList();
        }
        // Join ordering has already compared such a side with lookups into its inputs.
        if (!rules.contains(PlannerRule.BATCHED_JOIN) || JoinBlock.isOrdered(inner)) {
            return List.of();
        }
        return Stream.of(
                        SubtreeLookup.of(inner, outerWidth, conjuncts, rules, this),
                        UnionLookup.of(inner, outerWidth, conjuncts, this))
                .filter(Objects::nonNull)
                .toList();
    }

    /// Counts one more restricted subtree, unless there are too many.
    boolean tryRestrict() {
        return restrictedSubtrees++ < RESTRICTED_SUBTREES_MAX;
    }

    @Override
    public Cost ofReading(RelNode input) {
        RelNode logical = Nodes.logical(input);
        Cost cost = readingCosts.get(logical);
        if (cost == null) {
            cost =
                    logical instanceof LogicalScan scan
                            ? cheapest(scans.apply(scan), each -> each.cost(Requirement.NONE))
                            : ofSubtree(logical);
            readingCosts.put(logical, cost);
        }
        return cost;
    }

    /// A join may look up some of its inputs. Other operators read all of theirs.
    private Cost ofSubtree(RelNode logical) {
        Cost own = CostModel.pipelined(Metadata.rows(logical));
        Cost joined = JoinPlanner.estimate(logical, rules, this);
        return joined.isInfinite()
                ? logical.getInputs().stream().map(this::ofReading).reduce(own, Cost::plus)
                : own.plus(joined);
    }

    @Override
    public @Nullable DoubleFunction<Cost> ofLookups(
            RelNode input, int outerWidth, List<Expr> conjuncts) {
        List<? extends Lookup> all = into(input, outerWidth, conjuncts);
        return all.isEmpty()
                ? null
                : outerRows -> cheapest(all, each -> each.estimate(outerRows).plus(penalty(each)));
    }

    /// Returns the disabled methods of a join by a lookup, as a cost without work.
    Cost penalty(Lookup lookup) {
        return Cost.ZERO
                .disabledIf(!rules.contains(PlannerRule.NESTED_LOOP))
                .disabledIf(
                        lookup instanceof IndexLookup index
                                && index.path().isDisabledBy(rules, false));
    }

    private static <T> Cost cheapest(List<T> candidates, Function<T, Cost> costOf) {
        Cost cheapest = Cost.INFINITE;
        for (T candidate : candidates) {
            Cost cost = costOf.apply(candidate);
            cheapest = cost.isLt(cheapest) ? cost : cheapest;
        }
        return cheapest;
    }
}
