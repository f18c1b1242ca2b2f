package io.quorate.sql.optimize.distribute;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Pushes a LIMIT with ORDER BY into the inputs of a UNION ALL, such as partitions: of each, only its own first rows matter.
/// The step above still applies the limit and the offset.
///
/// @param keptRows how many rows the limit is expected to keep
public record BranchLimits(
        RegionPushdown pushdown, Scalar limit, @Nullable Scalar offset, double keptRows) {
    /// The input of a top-N.
    public PlanNode unordered(PlanNode input, List<SortKey> keys) {
        // The search has weighed the top-N of a single table.
        return input instanceof PlanNode.Gather gather
                        && gather.scan() instanceof PlanNode.TableScan
                ? input
                : top(input, RankKey.ofColumns(keys));
    }

    /// The input of a limit, which has its order already.
    public PlanNode ordered(PlanNode input) {
        if (RegionPushdown.isVolatile(limit, offset)) {
            return input;
        }
        return switch (input) {
            case PlanNode.MergeAppend append ->
                    new PlanNode.MergeAppend(
                            append.inputs().stream().map(this::branch).toList(),
                            append.keys(),
                            append.ranks(),
                            append.rows());
            case PlanNode.Project project when isPure(project) ->
                    new PlanNode.Project(
                            ordered(project.input()), project.expressions(), project.rows());
            default -> input;
        };
    }

    private PlanNode branch(PlanNode node) {
        if (node instanceof PlanNode.Project project && isPure(project)) {
            return new PlanNode.Project(
                    branch(project.input()), project.expressions(), project.rows());
        }
        if (!(node instanceof PlanNode.Sort sort)) {
            return node;
        }
        PlanNode input = top(sort.input(), RankKey.ofColumns(sort.keys()));
        // A top-N would skip the offset in each branch.
        return offset == null
                ? new PlanNode.TopRows(
                        input, sort.keys(), limit, null, Math.min(keptRows, input.rows()))
                : new PlanNode.Sort(input, sort.keys(), input.rows());
    }

    private PlanNode top(PlanNode node, List<RankKey> keys) {
        return switch (node) {
            case PlanNode.Gather gather -> {
                PlanNode pushed = pushdown.top(gather, keys, limit, offset, keptRows);
                yield pushed.rows() < gather.rows() ? pushed : gather;
            }
            case PlanNode.SetOperation union when union.isAppend() ->
                    union.withInputs(top(union.left(), keys), top(union.right(), keys));
            case PlanNode.Project project when isPure(project) -> {
                List<RankKey> below = keysBelow(project, keys);
                yield below.isEmpty()
                        ? project
                        : new PlanNode.Project(
                                top(project.input(), below), project.expressions(), project.rows());
            }
            default -> node;
        };
    }

    private static boolean isPure(PlanNode.Project project) {
        return project.expressions().stream().noneMatch(each -> Exprs.hasSideEffects(each.expr()));
    }

    /// Returns the keys over the projection's input, without those that are constant. Empty if one is computed, unless the order
    /// is by vectors, which cost far more to send than to compare.
    private static List<RankKey> keysBelow(PlanNode.Project project, List<RankKey> keys) {
        List<Expr> projection = project.expressions().stream().map(Scalar::expr).toList();
        List<RankKey> below =
                keys.stream()
                        .map(key -> key.below(projection))
                        .filter(key -> !(key.value() instanceof Expr.Constant))
                        .toList();
        return below.stream().allMatch(RankKey::isColumn)
                        || below.stream().anyMatch(RankKey::computesWithVectors)
                ? below
                : List.of();
    }
}
