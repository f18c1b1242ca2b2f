package io.quorate.sql.optimize.physical;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.join.KeyPushdown;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.physical.operator.PlanOutput;
import io.quorate.sql.optimize.rel.JoinBlock;
import io.quorate.sql.optimize.rel.LogicalKeys;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SideEffects;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.DoubleFunction;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalUnion;
import org.jspecify.annotations.Nullable;

/// Looks outer rows up in each branch of a UNION ALL, such as the partitions of a table, by
/// conditions other than equalities: lists, ranges and ORs.
///
/// An inner row may match several outer rows, and its values do not tell which. So the keys of an
/// outer row are its number and the columns that the conditions read, and each match returns that number.
final class UnionLookup extends BatchedLookup {
    private static final Expr NUMBER = new Expr.ColumnRef(0, SqlType.INT8);

    private final RelNode inner;
    private final int outerWidth;

    /// The keys that follow the number, over the outer row.
    private final List<Expr> columns;

    /// Over the keys followed by the inner row.
    private final List<Expr> conditions;

    private final List<Expr> residual;

    /// A node that is neither a UNION ALL nor a projection, with the conditions over its own row.
    private record Branch(RelNode node, List<Expr> conditions) {}

    private UnionLookup(
            RelNode inner,
            int outerWidth,
            List<Expr> columns,
            List<Expr> conditions,
            List<Expr> residual,
            List<DoubleFunction<Cost>> reached,
            Lookups lookups) {
        super(inner, reached, lookups);
        this.inner = inner;
        this.outerWidth = outerWidth;
        this.columns = columns;
        this.conditions = conditions;
        this.residual = residual;
    }

    /// Null unless a conjunct that is no equality narrows an index of a branch.
    ///
    /// @param conjuncts over the outer row followed by the inner one
    static @Nullable UnionLookup of(
            RelNode inner, int outerWidth, List<Expr> conjuncts, Lookups lookups) {
        if (areEqualities(conjuncts, outerWidth)
                || !Nodes.any(inner, LogicalUnion.class::isInstance)
                || conjuncts.stream().anyMatch(Exprs::isVolatile)
                || SideEffects.in(inner)) {
            return null;
        }
        List<Expr> residual = conjuncts.stream().filter(Exprs::containsSubquery).toList();
        List<Expr> passing = conjuncts.stream().filter(each -> !residual.contains(each)).toList();
        TreeMap<Integer, Expr> read = new TreeMap<>();
        for (Expr conjunct : passing) {
            Exprs.rewrite(
                    conjunct,
                    each -> {
                        if (each instanceof Expr.ColumnRef column && column.slot() < outerWidth) {
                            read.put(column.slot(), column);
                        }
                        return each;
                    });
        }
        int keyWidth = 1 + read.size();
        List<Expr> conditions =
                passing.stream()
                        .map(conjunct ->
                                Exprs.mapSlots(
                                        conjunct,
                                        slot ->
                                                slot < outerWidth
                                                        ? 1 + read.headMap(slot).size()
                                                        : slot - outerWidth + keyWidth))
                        .toList();
        List<DoubleFunction<Cost>> reached = new ArrayList<>();
        boolean isNarrowed = false;
        for (Branch branch : branches(new Branch(inner, conditions), keyWidth)) {
            List<IndexLookup> paths = IndexLookup.all(branch.node(), keyWidth, branch.conditions());
            DoubleFunction<Cost> cost =
                    paths.isEmpty()
                            ? null
                            : lookups.ofLookups(branch.node(), keyWidth, branch.conditions());
            reached.add(cost != null ? cost : _ -> lookups.ofReading(branch.node()));
            for (IndexLookup path : paths) {
                isNarrowed |= !areEqualities(path.path().conditions(), keyWidth);
            }
        }
        return isNarrowed
                ? new UnionLookup(
                        inner,
                        outerWidth,
                        List.copyOf(read.values()),
                        conditions,
                        residual,
                        reached,
                        lookups)
                : null;
    }

    /// Whether every conjunct that reads the outer row is an equality, which [SubtreeLookup] passes on.
    private static boolean areEqualities(List<Expr> conjuncts, int outerWidth) {
        return conjuncts.stream()
                .allMatch(each ->
                        Exprs.slots(each).get(0, outerWidth).isEmpty()
                                || HashJoin.key(each, outerWidth) != null);
    }

    private static List<Branch> branches(Branch whole, int keyWidth) {
        List<Branch> parts = parts(whole, keyWidth);
        return parts.isEmpty()
                ? List.of(whole)
                : parts.stream().flatMap(part -> branches(part, keyWidth).stream()).toList();
    }

    /// Returns the inputs of a UNION ALL or a projection; nothing for a branch.
    private static List<Branch> parts(Branch whole, int keyWidth) {
        RelNode logical = Nodes.logical(whole.node());
        if (logical instanceof LogicalUnion union && union.all) {
            return union.getInputs().stream()
                    .map(input -> new Branch(input, whole.conditions()))
                    .toList();
        }
        if (logical instanceof LogicalProject project) {
            List<Expr> computed = ((Rel.Project) Nodes.requireOperator(project)).expressions();
            List<Expr> below =
                    whole.conditions().stream()
                            .map(each -> KeyPushdown.substituted(each, keyWidth, computed))
                            .toList();
            if (computed.stream().noneMatch(Exprs::containsSubquery)) {
                return List.of(new Branch(project.getInput(), below));
            }
        }
        return List.of();
    }

    /// Without an equality to hash by, the other plan is a nested loop.
    @Override
    Cost withoutLookups(double outerRows) {
        return super.withoutLookups(outerRows)
                .plus(CostModel.nestedLoop(outerRows, Metadata.rows(inner)));
    }

    @Override
    RelNode restrict(double outerRows) {
        List<SqlType> types = new ArrayList<>(List.of(NUMBER.type()));
        columns.forEach(column -> types.add(column.type()));
        return matches(new Branch(inner, conditions), new LogicalKeys(inner, types, outerRows));
    }

    /// Returns the node's rows that match a row of the keys, each followed by that row's number.
    private static RelNode matches(Branch whole, LogicalKeys keys) {
        int keyWidth = Nodes.width(keys);
        List<RelNode> parts =
                parts(whole, keyWidth).stream().map(part -> matches(part, keys)).toList();
        if (parts.isEmpty()) {
            List<Expr> numbered = Nodes.columns(whole.node(), keyWidth);
            numbered.add(NUMBER);
            return Nodes.project(
                    new JoinBlock(
                            MultiJoin.of(List.of(keys, whole.node()), whole.conditions()), -1),
                    numbered);
        }
        if (Nodes.requireOperator(whole.node()) instanceof Rel.Project project) {
            List<Expr> numbered = new ArrayList<>(project.expressions());
            numbered.add(Exprs.shift(NUMBER, Nodes.width(parts.getFirst()) - 1));
            return Nodes.project(parts.getFirst(), numbered);
        }
        return LogicalUnion.create(parts, true);
    }

    @Override
    public PlanNode build(
            JoinKind kind,
            PlanNode outer,
            List<Expr> outerColumns,
            List<PlanOutput> inputs,
            double rows,
            PlanBuilder builder) {
        List<Expr> both = new ArrayList<>(outerColumns);
        both.addAll(Nodes.columns(inner, outerWidth));
        return new PlanNode.BatchedJoin(
                kind,
                outer,
                builder.inOrder(inputs.getFirst()),
                null,
                true,
                builder.compileAll(
                        columns.stream().map(each -> Exprs.replaceColumns(each, both)).toList()),
                builder.compileAll(List.of(Exprs.shift(NUMBER, Nodes.width(inner)))),
                List.of(NUMBER.type()),
                builder.condition(
                        residual.stream().map(each -> Exprs.replaceColumns(each, both)).toList()),
                Nodes.width(inner),
                rows);
    }
}
