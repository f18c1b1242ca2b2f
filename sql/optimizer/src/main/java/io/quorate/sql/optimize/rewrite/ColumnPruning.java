package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.algebra.WindowCall;
import io.quorate.sql.optimize.metadata.Dependencies;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.normalize.ConditionOrder;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.rel.JoinBlock;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.optimize.rel.SideEffects;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;

/// The last rewrite. Top-down, it tells each node which of its columns are read, and then:
///
/// - gives each scan its filter and its columns;
/// - replaces unread expressions, aggregates and window calls by NULL, so that rows keep their layout;
/// - removes left joins that can neither add rows nor supply a column that is read;
/// - makes each join a [JoinBlock], which knows the column whose order a sort above could use.
final class ColumnPruning {
    private static final int NO_ORDER = -1;

    private final Set<PlannerRule> rules;

    ColumnPruning(Set<PlannerRule> rules) {
        this.rules = rules;
    }

    RelNode apply(RelNode root) {
        return prune(root, Slots.all(Nodes.width(root)), NO_ORDER);
    }

    /// @param orderSlot the column that the first key of a sort above reads
    private RelNode prune(RelNode node, BitSet wanted, int orderSlot) {
        return switch (node) {
            case LogicalScan scan -> scan.with(scan.read().withColumns(wanted));
            case MultiJoin join -> multiJoin(join, wanted, orderSlot);
            case Sort sort -> sort(sort.getInput(), Nodes.spec(sort), wanted);
            default -> operator(node, Nodes.requireOperator(node), wanted, orderSlot);
        };
    }

    private RelNode operator(RelNode node, Rel operator, BitSet wanted, int orderSlot) {
        return switch (operator) {
            case Rel.Filter filter -> filter(node, filter, wanted, orderSlot);
            case Rel.Project project -> project(node, project, wanted, orderSlot);
            case Rel.Join join -> join(node, join, wanted, orderSlot);
            case Rel.Aggregate aggregate -> aggregate(node.getInput(0), aggregate, wanted);
            case Rel.ProjectSet project ->
                    withInput(node, Slots.of(project.expressions()), NO_ORDER);
            case Rel.Window window -> window(node.getInput(0), window, wanted, orderSlot);
            case Rel.Lateral _ -> withInput(node, alsoRead(operator, wanted), orderSlot);
            case Rel.Distinct distinct -> {
                BitSet read = (BitSet) wanted.clone();
                distinct.slots().forEach(read::set);
                yield withInput(node, read, NO_ORDER);
            }
            case Rel.SetOperation union when union.kind() == Rel.SetKind.UNION && union.all() ->
                    withInputs(node, input -> prune(input, wanted, orderSlot));
            case Rel.With with -> with(node, with, wanted, orderSlot);
            default -> withInputs(node, this::apply);
        };
    }

    private RelNode filter(RelNode node, Rel.Filter filter, BitSet wanted, int orderSlot) {
        RelNode input = prune(node.getInput(0), alsoRead(filter, wanted), orderSlot);
        List<Expr> conjuncts = ConditionOrder.merged(Exprs.conjuncts(filter.condition()));
        if (input instanceof LogicalScan scan) {
            return scan.with(scan.read().and(conjuncts).withColumns(wanted));
        }
        if (Nodes.operator(node.getInput(0)) instanceof Rel.Window
                && Nodes.operator(input) instanceof Rel.Project layout) {
            // The filter stays next to a window that has lost calls, whose ranks it may bound.
            List<Expr> below =
                    Exprs.conjuncts(
                            Exprs.replaceColumns(Exprs.and(conjuncts), layout.expressions()));
            return Nodes.project(Nodes.filter(input.getInput(0), below), layout.expressions());
        }
        RelNode filtered = Nodes.filter(input, conjuncts);
        return input instanceof JoinBlock && filtered instanceof LogicalFilter
                ? new JoinBlock(filtered, orderSlot)
                : filtered;
    }

    private RelNode project(RelNode node, Rel.Project project, BitSet wanted, int orderSlot) {
        List<Expr> all = project.expressions();
        if (Slots.isIdentity(all, Nodes.width(node.getInput(0)))) {
            return prune(node.getInput(0), wanted, orderSlot);
        }
        List<Expr> read = Slots.pruned(all, wanted);
        int below =
                orderSlot == NO_ORDER ? NO_ORDER : Exprs.slots(all.get(orderSlot)).nextSetBit(0);
        RelNode input = prune(node.getInput(0), Slots.of(read), below);
        return read == all
                ? node.copy(node.getTraitSet(), List.of(input))
                : Nodes.project(input, read);
    }

    /// A top-N goes below a projection of plain columns, so that regions can compute it.
    private RelNode sort(RelNode input, SortSpec spec, BitSet wanted) {
        if (spec.limit() != null
                && Nodes.operator(input) instanceof Rel.Project project
                && project.expressions().stream().allMatch(Expr.ColumnRef.class::isInstance)) {
            List<Expr> columns = project.expressions();
            List<SortKey> keys = new ArrayList<>();
            for (SortKey key : spec.keys()) {
                keys.add(key.withSlot(((Expr.ColumnRef) columns.get(key.slot())).slot()));
            }
            List<Expr> read = Slots.pruned(columns, wanted);
            SortSpec below = new SortSpec(keys, spec.limit(), spec.offset());
            return Nodes.project(sort(input.getInput(0), below, Slots.of(read)), read);
        }
        BitSet read = (BitSet) wanted.clone();
        spec.keys().forEach(key -> read.set(key.slot()));
        List<Expr> outputs =
                Nodes.operator(input) instanceof Rel.Project project
                        ? project.expressions()
                        : Nodes.columns(input, 0);
        int first =
                firstSlot(
                        spec.order().stream()
                                .map(AggregateCall.Order::key)
                                .filter(key ->
                                        !(Exprs.replaceColumns(key, outputs)
                                                instanceof Expr.Constant)));
        return Nodes.sort(prune(input, read, first), spec);
    }

    /// A column that the first of the keys reads.
    private static int firstSlot(Stream<Expr> keys) {
        return keys.findFirst().map(key -> Exprs.slots(key).nextSetBit(0)).orElse(NO_ORDER);
    }

    private RelNode multiJoin(MultiJoin join, BitSet wanted, int orderSlot) {
        BitSet read = Slots.union(wanted, Slots.of(join.conjuncts()));
        int ordered = orderSlot == NO_ORDER ? -1 : join.inputOf(orderSlot);
        List<RelNode> inputs = new ArrayList<>();
        for (RelNode input : join.getInputs()) {
            int first = join.firstSlot(inputs.size());
            inputs.add(
                    prune(
                            input,
                            read.get(first, first + Nodes.width(input)),
                            inputs.size() == ordered ? orderSlot - first : NO_ORDER));
        }
        return new JoinBlock(join.with(inputs, ConditionOrder.merged(join.conjuncts())), orderSlot);
    }

    private RelNode join(RelNode node, Rel.Join join, BitSet wanted, int orderSlot) {
        RelNode left = node.getInput(0);
        RelNode right = node.getInput(1);
        int width = Nodes.width(left);
        int leftOrder = orderSlot < width ? orderSlot : NO_ORDER;
        if (wanted.length() <= width && isRemovable(join, width, right)) {
            List<Expr> columns = Nodes.columns(left, 0);
            Nodes.types(right).forEach(type -> columns.add(Expr.Constant.nullOf(type)));
            return Nodes.project(prune(left, wanted, leftOrder), columns);
        }
        BitSet read = alsoRead(join, wanted);
        RelNode pruned =
                node.copy(
                        node.getTraitSet(),
                        List.of(
                                prune(left, read.get(0, width), leftOrder),
                                prune(
                                        right,
                                        read.get(width, width + Nodes.width(right)),
                                        NO_ORDER)));
        return pruned instanceof LogicalJoin ? new JoinBlock(pruned, orderSlot) : pruned;
    }

    /// Whether it is a left join that finds at most one match for each row.
    private boolean isRemovable(Rel.Join join, int leftWidth, RelNode right) {
        if (join.kind() != JoinKind.LEFT
                || !rules.contains(PlannerRule.REMOVE_JOINS)
                || Exprs.hasSideEffects(join.condition())) {
            return false;
        }
        return Dependencies.matchesKey(join.condition(), right, leftWidth)
                && !SideEffects.in(right);
    }

    /// The aggregate absorbs projections below it, so that regions can compute it over a scan.
    private RelNode aggregate(RelNode input, Rel.Aggregate aggregate, BitSet wanted) {
        if (input instanceof LogicalProject
                && Nodes.operator(input) instanceof Rel.Project project
                && project.expressions().stream().noneMatch(Exprs::containsSubquery)) {
            Rel merged =
                    aggregate.mapExpressions(
                            expr -> Exprs.replaceColumns(expr, project.expressions()));
            return aggregate(input.getInput(0), (Rel.Aggregate) merged, wanted);
        }
        int groups = aggregate.groups().size();
        List<AggregateCall> calls = new ArrayList<>();
        List<Expr> columns = new ArrayList<>();
        int kept = 0;
        for (SqlType type : aggregate.types()) {
            int call = columns.size() - groups;
            if (call >= 0 && call < aggregate.calls().size()) {
                AggregateCall each = aggregate.calls().get(call);
                if (!wanted.get(columns.size())
                        && each.children().stream().noneMatch(Exprs::hasSideEffects)) {
                    columns.add(Expr.Constant.nullOf(type));
                    continue;
                }
                calls.add(each);
            }
            columns.add(new Expr.ColumnRef(kept++, type));
        }
        Rel.Aggregate pruned =
                new Rel.Aggregate(aggregate.input(), aggregate.groups(), calls, aggregate.sets());
        RelNode node =
                Nodes.algebra(
                        pruned, List.of(prune(input, alsoRead(pruned, new BitSet()), NO_ORDER)));
        return kept == columns.size() ? node : Nodes.project(node, columns);
    }

    private RelNode window(RelNode input, Rel.Window window, BitSet wanted, int orderSlot) {
        int width = Nodes.width(input);
        List<Expr> columns = Nodes.columns(input, 0);
        if (wanted.length() <= width
                && Rels.expressions(window).stream().noneMatch(Exprs::hasSideEffects)) {
            window.calls().forEach(call -> columns.add(Expr.Constant.nullOf(call.type())));
            return Nodes.project(
                    prune(input, wanted, orderSlot < width ? orderSlot : NO_ORDER), columns);
        }
        List<WindowCall> calls = new ArrayList<>();
        for (WindowCall call : window.calls()) {

            if (wanted.get(columns.size())
                    || call.children().stream().anyMatch(Exprs::hasSideEffects)) {
                columns.add(new Expr.ColumnRef(width + calls.size(), call.type()));
                calls.add(call);
            } else {
                columns.add(Expr.Constant.nullOf(call.type()));
            }
        }
        Rel.Window pruned =
                new Rel.Window(window.input(), window.partition(), window.order(), calls);
        int first =
                firstSlot(
                        Stream.concat(
                                window.partition().stream(),
                                window.order().stream().map(AggregateCall.Order::key)));
        RelNode node =
                Nodes.algebra(
                        pruned,
                        List.of(prune(input, alsoRead(pruned, wanted).get(0, width), first)));
        return calls.size() == window.calls().size() ? node : Nodes.project(node, columns);
    }

    /// Records the row estimate of each WITH query before anything that reads it is estimated.
    private RelNode with(RelNode node, Rel.With with, BitSet wanted, int orderSlot) {
        List<RelNode> inputs = new ArrayList<>();
        for (Rel.CommonTable table : with.tables()) {
            RelNode query = apply(node.getInput(inputs.size()));
            Metadata.of(node).scope().commonTableRows().put(table.id(), Metadata.rows(query));
            inputs.add(query);
        }
        inputs.add(prune(node.getInput(inputs.size()), wanted, orderSlot));
        return node.copy(node.getTraitSet(), inputs);
    }

    private static BitSet alsoRead(Rel operator, BitSet wanted) {
        return Slots.union(wanted, Slots.of(Rels.expressions(operator)));
    }

    /// @param read may name columns that the node appends to those of its input
    private RelNode withInput(RelNode node, BitSet read, int orderSlot) {
        int width = Nodes.width(node.getInput(0));
        return withInputs(
                node,
                input ->
                        prune(input, read.get(0, width), orderSlot < width ? orderSlot : NO_ORDER));
    }

    private static RelNode withInputs(RelNode node, UnaryOperator<RelNode> mapping) {
        return node.copy(node.getTraitSet(), node.getInputs().stream().map(mapping).toList());
    }
}
