package io.quorate.sql.optimize.rel;

import com.google.common.collect.Lists;
import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.hep.HepRelVertex;
import org.apache.calcite.plan.volcano.AbstractConverter;
import org.apache.calcite.plan.volcano.RelSubset;
import org.apache.calcite.rel.RelCollations;
import org.apache.calcite.rel.RelFieldCollation;
import org.apache.calcite.rel.RelFieldCollation.Direction;
import org.apache.calcite.rel.RelFieldCollation.NullDirection;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Filter;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.SetOp;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.Values;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.logical.LogicalSort;
import org.apache.calcite.rex.RexNode;
import org.jspecify.annotations.Nullable;

/// Builds and reads logical nodes in terms of [Expr], so that rules need not handle row expressions.
public final class Nodes {
    private Nodes() {}

    /// The node that a Hep vertex, a Volcano subset or a [JoinBlock] stands for.
    public static RelNode logical(RelNode node) {
        return switch (node) {
            case HepRelVertex vertex -> vertex.getCurrentRel();
            case RelSubset subset ->
                    logical(Check.present(subset.getOriginal(), "a set has a node"));
            case JoinBlock block -> block.written();
            case AbstractConverter converter -> logical(converter.getInput());
            default -> node;
        };
    }

    /// Whether the logical node or one below it is such.
    public static boolean any(RelNode node, Predicate<RelNode> test) {
        RelNode logical = logical(node);
        return test.test(logical)
                || logical.getInputs().stream().anyMatch(input -> any(input, test));
    }

    public static int width(RelNode node) {
        return node.getRowType().getFieldCount();
    }

    public static List<SqlType> types(RelNode node) {
        return Lists.transform(
                node.getRowType().getFieldList(), field -> ExprTypes.sqlType(field.getType()));
    }

    /// A reference to each column.
    public static List<Expr> columns(RelNode node, int firstSlot) {
        List<Expr> columns = new ArrayList<>();
        for (SqlType type : types(node)) {
            columns.add(new Expr.ColumnRef(firstSlot + columns.size(), type));
        }
        return columns;
    }

    /// The input itself if there are no conjuncts.
    public static RelNode filter(RelNode input, List<Expr> conjuncts) {
        if (conjuncts.isEmpty()) {
            return input;
        }
        Expr condition = Exprs.and(conjuncts);
        return Exprs.isVolatile(condition)
                ? algebra(new Rel.Filter(placeholder(input), condition), List.of(input))
                : LogicalFilter.create(input, RexTranslator.of(input).condition(condition));
    }

    public static RelNode project(RelNode input, List<Expr> expressions) {
        Rel.Project project = new Rel.Project(placeholder(input), expressions);
        if (expressions.stream().anyMatch(Exprs::hasSideEffects)) {
            return algebra(project, List.of(input));
        }
        RexTranslator translator = RexTranslator.of(input);
        return LogicalProject.create(
                input,
                List.of(),
                expressions.stream().map(translator::column).toList(),
                translator.types().rowOf(project.types()),
                Set.of());
    }

    public static RelNode join(JoinKind kind, RelNode left, RelNode right, Expr condition) {
        if (Exprs.isVolatile(condition)) {
            return algebra(
                    new Rel.Join(kind, placeholder(left), placeholder(right), condition),
                    List.of(left, right));
        }
        return LogicalJoin.create(
                left,
                right,
                List.of(),
                RexTranslator.of(left).condition(condition),
                Set.of(),
                JoinRelType.valueOf(kind.name()));
    }

    /// A sort, a limit or both.
    public static RelNode sort(RelNode input, SortSpec spec) {
        List<RelFieldCollation> fields = new ArrayList<>();
        for (SortKey key : spec.keys()) {
            // A repeated key decides nothing, and Calcite refuses it.
            if (fields.stream().noneMatch(field -> field.getFieldIndex() == key.slot())) {
                fields.add(
                        new RelFieldCollation(
                                key.slot(),
                                key.descending() ? Direction.DESCENDING : Direction.ASCENDING,
                                key.nullsFirst() ? NullDirection.FIRST : NullDirection.LAST));
            }
        }
        Expr offset = spec.offset();
        Expr limit = spec.limit();
        if (fields.isEmpty() && offset == null && limit == null) {
            return input;
        }
        RexTranslator translator = RexTranslator.of(input);
        return LogicalSort.create(
                input,
                RelCollations.of(fields),
                offset == null ? null : translator.rex(offset),
                limit == null ? null : translator.rex(limit));
    }

    /// @param inputs at least one
    public static RelNode algebra(Rel operator, List<RelNode> inputs) {
        return algebra(inputs.getFirst().getCluster(), operator, inputs);
    }

    public static RelNode algebra(RelOptCluster cluster, Rel operator, List<RelNode> inputs) {
        // WITH keeps its queries, whose side effects decide how often they run.
        Rel detached =
                inputs.isEmpty() || operator instanceof Rel.With
                        ? operator
                        : operator.withInputs(inputs.stream().map(Nodes::placeholder).toList());
        return new AlgebraRel(
                cluster,
                detached,
                inputs,
                RexTranslator.of(cluster).types().rowOf(detached.types()));
    }

    public static List<Expr> conjuncts(Filter filter) {
        return Exprs.conjuncts(RexTranslator.of(filter).expr(filter.getCondition()));
    }

    public static SortSpec spec(Sort sort) {
        List<SqlType> types = types(sort);
        List<SortKey> keys = new ArrayList<>();
        for (RelFieldCollation field : sort.getCollation().getFieldCollations()) {
            keys.add(
                    new SortKey(
                            field.getFieldIndex(),
                            types.get(field.getFieldIndex()),
                            field.getDirection().isDescending(),
                            field.nullDirection == NullDirection.FIRST));
        }
        RexTranslator translator = RexTranslator.of(sort);
        RexNode limit = sort.fetch;
        RexNode offset = sort.offset;
        return new SortSpec(
                keys,
                limit == null ? null : translator.expr(limit),
                offset == null ? null : translator.expr(offset));
    }

    /// What a logical node does, as an operator of the bound algebra whose inputs only give column types.
    /// Null for a [LogicalScan], [MultiJoin] or [Sort], which say more than one such operator can.
    public static @Nullable Rel operator(RelNode node) {
        RexTranslator translator = RexTranslator.of(node);
        return switch (logical(node)) {
            case AlgebraRel algebra -> algebra.operator();
            case Filter filter ->
                    new Rel.Filter(
                            placeholder(filter.getInput()), translator.expr(filter.getCondition()));
            case Project project ->
                    new Rel.Project(
                            placeholder(project.getInput()),
                            project.getProjects().stream().map(translator::expr).toList());
            case Join join ->
                    new Rel.Join(
                            JoinKind.valueOf(join.getJoinType().name()),
                            placeholder(join.getLeft()),
                            placeholder(join.getRight()),
                            translator.expr(join.getCondition()));
            case SetOp set ->
                    new Rel.SetOperation(
                            Rel.SetKind.valueOf(set.kind.name()),
                            set.all,
                            placeholder(set.getInput(0)),
                            placeholder(set.getInput(1)));
            case LogicalKeys keys -> placeholder(keys);
            case Values values -> {
                Check.that(values.getTuples().isEmpty(), "Calcite makes no rows of its own");
                yield new Rel.Values(List.copyOf(types(values)), List.of());
            }
            default -> null;
        };
    }

    /// [#operator] of a node that has one.
    public static Rel requireOperator(RelNode node) {
        return Check.present(operator(node), "the node is an operator of the algebra");
    }

    /// A relation with the node's column types and no rows.
    public static Rel placeholder(RelNode node) {
        return new Rel.Values(types(node), List.of());
    }
}
