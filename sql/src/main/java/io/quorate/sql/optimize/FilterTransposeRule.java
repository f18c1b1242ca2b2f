package io.quorate.sql.optimize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.plan.RelOptRule;
import org.apache.calcite.plan.RelOptRuleCall;
import org.apache.calcite.plan.RelOptUtil;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.util.ImmutableBitSet;

/// Pushes conjuncts below lateral joins and sorts, and below windows and DISTINCT where they keep or
/// remove whole partitions.
final class FilterTransposeRule extends RelOptRule {
    @SuppressWarnings("deprecation") // The replacement needs a generated configuration class.
    FilterTransposeRule() {
        super(operand(LogicalFilter.class, operand(OpaqueRel.class, any())));
    }

    @Override
    public void onMatch(RelOptRuleCall call) {
        LogicalFilter filter = call.rel(0);
        OpaqueRel node = call.rel(1);
        ImmutableBitSet pushable = pushableColumns(node.rel());
        List<RexNode> below = new ArrayList<>();
        List<RexNode> above = new ArrayList<>();
        for (RexNode conjunct : RelOptUtil.conjunctions(filter.getCondition())) {
            ImmutableBitSet read = RelOptUtil.InputFinder.bits(conjunct);
            (!read.isEmpty() && pushable.contains(read) ? below : above).add(conjunct);
        }
        if (!below.isEmpty()) {
            RelNode input = filtered(node.getInput(0), below);
            call.transformTo(filtered(node.copy(node.getTraitSet(), List.of(input)), above));
        }
    }

    private static RelNode filtered(RelNode input, List<RexNode> conjuncts) {
        return conjuncts.isEmpty()
                ? input
                : LogicalFilter.create(
                        input,
                        RexUtil.composeConjunction(input.getCluster().getRexBuilder(), conjuncts));
    }

    private static ImmutableBitSet pushableColumns(Rel rel) {
        return switch (rel) {
            case Rel.Lateral lateral
                    when lateral.kind() == JoinKind.INNER || lateral.kind() == JoinKind.LEFT ->
                    ImmutableBitSet.range(lateral.left().types().size());
            case Rel.Sort sort when !Rels.isVolatile(sort) ->
                    ImmutableBitSet.range(sort.types().size());
            case Rel.Distinct distinct when !Rels.isVolatile(distinct) ->
                    partitionColumns(distinct, distinct.slots());
            case Rel.Window window when !Rels.isVolatile(window) ->
                    partitionColumns(
                            window,
                            window.partition().stream()
                                    .filter(Expr.ColumnRef.class::isInstance)
                                    .map(key -> ((Expr.ColumnRef) key).slot())
                                    .toList());
            default -> ImmutableBitSet.of();
        };
    }

    private static ImmutableBitSet partitionColumns(Rel rel, List<Integer> keys) {
        List<SqlType> types = rel.types();
        return ImmutableBitSet.of(
                keys.stream().filter(key -> equalMeansIdentical(types.get(key))).toList());
    }

    /// A predicate can tell 1.0 from 1.00, and would split their partition.
    private static boolean equalMeansIdentical(SqlType type) {
        return switch (type.kind()) {
            case BOOL,
                    INT2,
                    INT4,
                    INT8,
                    OID,
                    TEXT,
                    VARCHAR,
                    BYTEA,
                    UUID,
                    ENUM,
                    DATE,
                    TIME,
                    TIMESTAMP,
                    TIMESTAMPTZ ->
                    true;
            default -> false;
        };
    }
}
