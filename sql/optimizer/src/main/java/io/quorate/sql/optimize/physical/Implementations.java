package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.index.vector.SearchEffort;
import io.quorate.sql.optimize.distribute.RegionPushdown;
import io.quorate.sql.optimize.join.InputCosts;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.physical.aggregate.HashAggregate;
import io.quorate.sql.optimize.physical.aggregate.MinMaxAggregate;
import io.quorate.sql.optimize.physical.aggregate.PushedAggregate;
import io.quorate.sql.optimize.physical.aggregate.PushedUnionAggregate;
import io.quorate.sql.optimize.physical.aggregate.StreamAggregate;
import io.quorate.sql.optimize.physical.nearest.ApproximateAppend;
import io.quorate.sql.optimize.physical.nearest.VectorScan;
import io.quorate.sql.optimize.physical.operator.PhysicalOperator;
import io.quorate.sql.optimize.physical.scan.IndexScan;
import io.quorate.sql.optimize.physical.scan.SeqScan;
import io.quorate.sql.optimize.physical.scan.ViewScan;
import io.quorate.sql.optimize.range.AccessPath;
import io.quorate.sql.optimize.range.VectorPath;
import io.quorate.sql.optimize.rel.LogicalKeys;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.Sort;
import org.jspecify.annotations.Nullable;

/// Lists the physical operators that can compute a logical node.
public final class Implementations {
    private final Set<PlannerRule> rules;
    private final RegionPushdown pushdown;
    private final boolean mayNeedOrder;
    private final boolean mayMerge;
    private final boolean mayKeepJoinOrder;
    private final boolean mayApproximate;
    private final Lookups lookups;

    /// @param query the whole logical plan
    public Implementations(Set<PlannerRule> rules, RegionPushdown pushdown, RelNode query) {
        this.rules = rules;
        this.pushdown = pushdown;
        this.mayNeedOrder = mayNeedOrder(query) || !uses(PlannerRule.HASH_JOIN);
        this.mayMerge = mayNeedOrder && rules.contains(PlannerRule.MERGE_JOIN);
        this.mayKeepJoinOrder =
                mayNeedOrder
                        && uses(PlannerRule.ORDERED_JOIN)
                        && Nodes.any(
                                query,
                                each -> each instanceof Sort sort && Nodes.spec(sort).isLimited());
        this.mayApproximate =
                mayNeedOrder
                        && usesIndexOrder()
                        && uses(PlannerRule.VECTOR_SEARCH)
                        && Nodes.any(
                                query,
                                each ->
                                        each instanceof LogicalScan scan
                                                && !scan.read().vectorPaths().isEmpty());
        this.lookups = new Lookups(rules, this::scans);
    }

    public InputCosts inputCosts() {
        return lookups;
    }

    /// Whether some operator of the tree could ask its input for an order.
    private static boolean mayNeedOrder(RelNode input) {
        RelNode node = Nodes.logical(input);
        boolean indifferent =
                node instanceof LogicalScan
                        || node instanceof Filter
                        || node instanceof Project
                        || node instanceof MultiJoin;
        return !indifferent || node.getInputs().stream().anyMatch(Implementations::mayNeedOrder);
    }

    /// As [#of], and a [GatherStages] for a join or an operator above one.
    public List<PhysicalOperator> withStages(RelNode node) {
        List<PhysicalOperator> operators = new ArrayList<>(of(node));
        if (operators.stream().anyMatch(each -> each.stagedCost() != null)
                && Nodes.any(node, each -> each instanceof Join || each instanceof MultiJoin)) {
            operators.add(new GatherStages(node));
        }
        return operators;
    }

    /// @param node no [JoinBlock]
    public List<PhysicalOperator> of(RelNode node) {
        if (node instanceof LogicalScan scan) {
            List<PhysicalOperator> operators = new ArrayList<>(scans(scan));
            if (mayApproximate) {
                scan.read()
                        .vectorPaths()
                        .forEach(path -> operators.add(new VectorScan(scan, path)));
            }
            return operators;
        }
        if (node instanceof LogicalKeys keys) {
            return List.of(new SubtreeLookup.KeyScan(keys));
        }
        if (node instanceof Sort sort) {
            return sorts(sort, Nodes.spec(sort));
        }
        return switch (Nodes.requireOperator(node)) {
            case Rel.Filter filter -> filters(new FilterRows(node, filter.condition()));
            case Rel.Project project -> List.of(new ProjectRows(node, project.expressions()));
            case Rel.Join join -> joins(node, join);
            case Rel.Lateral lateral -> List.of(new LateralJoin(node, lateral));
            case Rel.Aggregate aggregate -> aggregates(node, aggregate);
            case Rel.Distinct distinct ->
                    DistinctRows.all(node, distinct.slots(), usesIndexOrder());
            case Rel.Window window -> WindowRows.all(node, window, uses(PlannerRule.WINDOW_ORDER));
            case Rel.LockRows lock -> List.of(new LockedRows(node, lock));
            case Rel.SetOperation union
                    when union.kind() == Rel.SetKind.UNION
                            && union.all()
                            && uses(PlannerRule.MERGE_APPEND) ->
                    appends(node, union);
            case Rel other -> List.of(new DirectOperator(node, other));
        };
    }

    private List<PhysicalOperator> appends(RelNode node, Rel.SetOperation union) {
        List<PhysicalOperator> operators =
                new ArrayList<>(List.of(new DirectOperator(node, union), new MergeAppend(node)));
        if (mayApproximate) {
            operators.add(new ApproximateAppend(node, MergeAppend.branches(node)));
        }
        return operators;
    }

    private List<PhysicalOperator> filters(FilterRows filter) {
        BoundedWindow bounded = uses(PlannerRule.WINDOW_ORDER) ? BoundedWindow.of(filter) : null;
        return bounded == null ? List.of(filter) : List.of(bounded, filter);
    }

    private List<PhysicalOperator> scans(LogicalScan scan) {
        if (scan.read().scan().relation() instanceof SystemView view) {
            return List.of(
                    uses(PlannerRule.INDEX_ACCESS)
                            ? ViewScan.byBestKey(scan, view)
                            : new ViewScan(scan, view, null));
        }
        List<PhysicalOperator> operators = new ArrayList<>();
        boolean byKey = false;
        if (uses(PlannerRule.INDEX_ACCESS)) {
            for (AccessPath path : scan.read().paths()) {
                if (!path.isAllowedBy(rules)) {
                    continue;
                }
                if (mayNeedOrder || path.isConstrained()) {
                    operators.add(new IndexScan(scan, path, rules));
                }
                AccessPath skipping =
                        uses(PlannerRule.SKIP_SCAN) ? IndexScan.skipping(scan, path, 0) : null;
                if (skipping != null) {
                    operators.add(new IndexScan(scan, skipping, rules));
                }
                byKey |= isByKey(path);
            }
        }
        // A table may have grown since ANALYZE, but a lookup by key stays cheap.
        if (!byKey) {
            operators.add(seqScan(scan));
        }
        return operators;
    }

    private boolean isByKey(AccessPath path) {
        return path.isPoint() && !path.isDisabledBy(rules, false);
    }

    private SeqScan seqScan(LogicalScan scan) {
        return new SeqScan(
                scan,
                uses(PlannerRule.REGION_WORK) ? pushdown.portableConjuncts(scan.read()) : -1,
                !uses(PlannerRule.TABLE_SCAN));
    }

    /// A scan of the input that its regions filter completely; null if the input is none.
    private @Nullable SeqScan pushedScan(RelNode input) {
        if (!(Nodes.logical(input) instanceof LogicalScan scan)
                || (uses(PlannerRule.INDEX_ACCESS)
                        && scan.read().paths().stream().anyMatch(this::isByKey))) {
            return null;
        }
        SeqScan seqScan = seqScan(scan);
        return seqScan.isFullyPushed() ? seqScan : null;
    }

    private List<PhysicalOperator> sorts(Sort sort, SortSpec spec) {
        List<PhysicalOperator> operators = new ArrayList<>();
        boolean isSearch = isSearch(sort, spec);
        if (spec.keys().isEmpty() || usesIndexOrder()) {
            operators.add(new PresortedLimit(sort, spec, isSearch));
        }
        if (!spec.keys().isEmpty()) {
            boolean topN = spec.limit() != null && uses(PlannerRule.TOP_ROWS);
            operators.add(new SortRows(sort, spec, topN));
            if (usesIndexOrder() && uses(PlannerRule.INCREMENTAL_SORT)) {
                operators.addAll(IncrementalSort.all(sort, spec, isSearch));
            }
            SeqScan scan = topN ? pushedScan(sort.getInput()) : null;
            if (scan != null) {
                operators.add(new PushedTopN(sort, spec, scan));
            }
        }
        return operators;
    }

    /// Whether a sort may be by a distance, and wants no more rows than a vector index can find. A
    /// LIMIT without keys may take that order from a sort or window below.
    private boolean isSearch(Sort sort, SortSpec spec) {
        return mayApproximate
                && (spec.keys().isEmpty()
                        || spec.keys().stream()
                                .anyMatch(key -> key.type().sameTypeAs(SqlType.FLOAT8)))
                && !spec.hasLimitAbove(SearchEffort.CANDIDATES_MAX)
                && Nodes.any(sort.getInput(), Implementations::computesDistance);
    }

    private static boolean computesDistance(RelNode node) {
        return switch (Nodes.operator(node)) {
            case Rel.Project project ->
                    project.expressions().stream().anyMatch(VectorPath::isDistance);
            case Rel.Window window ->
                    window.order().stream().anyMatch(each -> VectorPath.isDistance(each.key()));
            case null, default -> false;
        };
    }

    private List<PhysicalOperator> aggregates(RelNode node, Rel.Aggregate aggregate) {
        List<PhysicalOperator> operators = new ArrayList<>();
        operators.add(new HashAggregate(node, aggregate));

        PhysicalOperator pushed = pushedAggregate(node, node.getInput(0), aggregate);
        if (pushed == null) {
            pushed =
                    PushedUnionAggregate.of(
                            node, aggregate, (scan, mapped) -> pushedAggregate(node, scan, mapped));
        }
        if (pushed != null) {
            operators.add(pushed);
        }

        if (usesIndexOrder()
                && aggregate.sets().isPlain()
                && !aggregate.groups().isEmpty()
                && aggregate.groups().stream().noneMatch(Exprs::hasSideEffects)) {
            operators.add(new StreamAggregate(node, aggregate));
        }
        MinMaxAggregate minMax = usesIndexOrder() ? MinMaxAggregate.of(node, aggregate) : null;
        if (minMax != null) {
            operators.add(minMax);
        }
        return operators;
    }

    private List<PhysicalOperator> joins(RelNode node, Rel.Join join) {
        List<PhysicalOperator> operators = new ArrayList<>();
        JoinSides written = JoinSides.of(node, join);
        List<JoinSides> orientations = new ArrayList<>(List.of(written));
        if (uses(PlannerRule.COMMUTE_JOINS) && written.canSwap()) {
            orientations.add(written.swapped());
        }
        for (JoinSides sides : orientations) {
            for (HashJoin each : hashJoins(sides)) {
                operators.add(each);
                OrderedJoin ordered = mayKeepJoinOrder ? OrderedJoin.of(each) : null;
                if (ordered != null) {
                    operators.add(ordered);
                }
            }
            operators.addAll(LookupJoin.all(sides, lookups));
            MergeJoin merge = mayMerge ? MergeJoin.of(sides) : null;
            if (merge != null) {
                operators.add(merge);
                if (!uses(PlannerRule.HASH_JOIN)) {
                    operators.add(SortMergeJoin.of(merge.join()));
                }
            }
        }
        if (uses(PlannerRule.COMMUTE_SEMI_JOINS)) {
            operators.addAll(SemiJoinLookup.all(written, lookups));
        }
        return operators;
    }

    /// Returns a hash join, or a nested loop if there is nothing to hash. A disabled hash join competes
    /// with a nested loop, except in a full join, for which PostgreSQL has none.
    private List<HashJoin> hashJoins(JoinSides sides) {
        HashJoin hashed = HashJoin.of(sides, true);
        boolean isLoopDisabled = !uses(PlannerRule.NESTED_LOOP);
        if (hashed.keys().isEmpty()) {
            return List.of(hashed.disabledIf(isLoopDisabled));
        }
        return uses(PlannerRule.HASH_JOIN) || sides.kind() == Rel.JoinKind.FULL
                ? List.of(hashed)
                : List.of(
                        hashed.disabledIf(true),
                        HashJoin.of(sides, false).disabledIf(isLoopDisabled));
    }

    private boolean usesIndexOrder() {
        return uses(PlannerRule.INDEX_ORDER) && uses(PlannerRule.INDEX_ACCESS);
    }

    private boolean uses(PlannerRule rule) {
        return rules.contains(rule);
    }

    private @Nullable PushedAggregate pushedAggregate(
            RelNode node, RelNode input, Rel.Aggregate aggregate) {
        SeqScan scan = pushedScan(input);
        return scan != null && pushdown.canAggregate(scan.scan().read().requireTable(), aggregate)
                ? new PushedAggregate(node, aggregate, scan)
                : null;
    }
}
