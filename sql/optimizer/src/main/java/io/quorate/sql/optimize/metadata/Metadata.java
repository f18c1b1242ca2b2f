package io.quorate.sql.optimize.metadata;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.Nodes;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptCost;
import org.apache.calcite.rel.PhysicalNode;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.metadata.DefaultRelMetadataProvider;
import org.apache.calcite.rel.metadata.MetadataHandler;
import org.apache.calcite.rel.metadata.MetadataHandlerProvider;
import org.apache.calcite.rel.metadata.ProxyingMetadataHandlerProvider;
import org.apache.calcite.rel.metadata.RelMetadataQuery;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/// Calcite's metadata query for one optimization, backed by Quorate's statistics.
public final class Metadata extends RelMetadataQuery {
    /// The estimate for table functions and recursive queries, of which nothing is known.
    public static final double UNKNOWN_ROWS = 100;

    private final StatementScope scope;
    private final RowCounts rowCounts = new RowCounts(this);
    private final Map<RelNode, Double> rows = new IdentityHashMap<>();

    private Metadata(StatementScope scope) {
        super(DefaultHandlers.INSTANCE);
        this.scope = scope;
    }

    /// Makes it the cluster's only metadata query. Its cache holds logical properties, which no rule changes.
    public static void install(RelOptCluster cluster, StatementScope scope) {
        Metadata metadata = new Metadata(scope);
        cluster.setMetadataQuerySupplier(() -> metadata);
    }

    public static Metadata of(RelNode node) {
        return (Metadata) node.getCluster().getMetadataQuery();
    }

    /// The estimated rows of a logical node; at least 1.
    public static double rows(RelNode node) {
        return of(node).getRowCount(node);
    }

    /// The estimated number of different values of keys over the node's input.
    public static double groups(RelNode node, List<Expr> keys) {
        return of(node).rowCounts.groups(node, keys);
    }

    public StatementScope scope() {
        return scope;
    }

    @Override
    public Double getRowCount(RelNode node) {
        if (node instanceof PhysicalNode) {
            return node.estimateRowCount(this);
        }
        RelNode logical = Nodes.logical(node);
        Double count = rows.get(logical);
        if (count == null) {
            count = rowCounts.of(logical);
            rows.put(logical, count);
        }
        return count;
    }

    @Override
    public @Nullable RelOptCost getNonCumulativeCost(RelNode node) {
        return node.computeSelfCost(node.getCluster().getPlanner(), this);
    }

    /// Whether no two rows have the same values, none of them NULL, in these columns.
    @Override
    public Boolean areColumnsUnique(RelNode node, ImmutableBitSet columns) {
        RelNode logical = Nodes.logical(node);
        if (logical instanceof LogicalScan scan) {
            return scan.getTable().isKey(columns);
        }
        return switch (Nodes.operator(logical)) {
            case Rel.Filter _ -> areColumnsUnique(logical.getInput(0), columns);
            case Rel.Project project -> {
                ImmutableBitSet.Builder below = ImmutableBitSet.builder();
                for (int slot : columns) {
                    if (project.expressions().get(slot) instanceof Expr.ColumnRef column) {
                        below.set(column.slot());
                    }
                }
                yield areColumnsUnique(logical.getInput(0), below.build());
            }
            case Rel.Aggregate aggregate ->
                    aggregate.sets().isPlain()
                            && columns.contains(ImmutableBitSet.range(aggregate.groups().size()));
            case Rel.Distinct distinct -> columns.contains(ImmutableBitSet.of(distinct.slots()));
            case null, default -> false;
        };
    }

    /// Calcite's own handlers, for the remaining kinds of metadata. They use reflection, so no plan waits for
    /// generated code to compile, and have no state, so all queries share them.
    private static final class DefaultHandlers extends ClassValue<Object>
            implements MetadataHandlerProvider {
        static final DefaultHandlers INSTANCE = new DefaultHandlers();

        @Override
        public <H extends MetadataHandler<?>> H handler(Class<H> type) {
            return type.cast(get(type));
        }

        @Override
        protected Object computeValue(Class<?> type) {
            return new ProxyingMetadataHandlerProvider(DefaultRelMetadataProvider.INSTANCE)
                    .handler(type.asSubclass(MetadataHandler.class));
        }
    }
}
