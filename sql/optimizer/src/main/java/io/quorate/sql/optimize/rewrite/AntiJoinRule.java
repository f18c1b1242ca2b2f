package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.metadata.Column;
import io.quorate.sql.optimize.normalize.NullRejection;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.NodeRule;
import io.quorate.sql.optimize.rel.Nodes;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.logical.LogicalFilter;
import org.apache.calcite.rel.logical.LogicalJoin;
import org.jspecify.annotations.Nullable;

/// Turns `LEFT JOIN … WHERE right.column IS NULL` into an anti-join, if no matching row can have a
/// NULL in that column.
final class AntiJoinRule extends NodeRule<LogicalFilter> {
    AntiJoinRule() {
        super(LogicalFilter.class);
    }

    @Override
    protected List<RelNode> apply(LogicalFilter filter) {
        if (!(Nodes.logical(filter.getInput()) instanceof LogicalJoin node
                && Nodes.operator(node) instanceof Rel.Join join
                && join.kind() == JoinKind.LEFT)) {
            return List.of();
        }
        List<Expr> others = new ArrayList<>(Nodes.conjuncts(filter));
        if (!others.removeIf(conjunct -> holdsOnlyWithoutMatch(conjunct, node, join))) {
            return List.of();
        }
        List<Expr> columns = Nodes.columns(node.getLeft(), 0);
        Nodes.types(node.getRight()).forEach(type -> columns.add(Expr.Constant.nullOf(type)));
        RelNode anti = Nodes.join(JoinKind.ANTI, node.getLeft(), node.getRight(), join.condition());
        return List.of(Nodes.filter(Nodes.project(anti, columns), others));
    }

    private static boolean holdsOnlyWithoutMatch(Expr conjunct, LogicalJoin node, Rel.Join join) {
        // A row value is also null if all its fields are.
        return conjunct instanceof Expr.IsNull test
                && !test.negated()
                && test.operand() instanceof Expr.ColumnRef column
                && column.type().kind() != TypeKind.RECORD
                && column.slot() >= Nodes.width(node.getLeft())
                && (NullRejection.of(join.condition()).get(column.slot())
                        || isNotNull(Column.ofInputs(node, column.slot()).copied()));
    }

    private static boolean isNotNull(@Nullable Column stored) {
        TableDescriptor table =
                stored != null && stored.node() instanceof LogicalScan scan
                        ? scan.read().table()
                        : null;
        return stored != null
                && table != null
                && stored.slot() < table.columns().size()
                && table.columns().get(stored.slot()).notNull();
    }
}
