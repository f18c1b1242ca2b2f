package io.quorate.sql.optimize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.optimize.cost.Cost;
import io.quorate.sql.optimize.cost.CostModel;
import io.quorate.sql.optimize.cost.CostedPlan;
import io.quorate.sql.optimize.metadata.Metadata;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.physical.operator.PlanBuilder;
import io.quorate.sql.optimize.range.AccessPath;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.rel.SortSpec;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.ScalarCompiler;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Plans the queries that leave nothing to choose, without Calcite: access to one row by a unique key, VALUES,
/// and statements without tables.
final class FastPath {
    private final ScalarCompiler compiler;
    private final PlanBuilder builder;
    private final boolean searchesKeys;
    private Cost cost = CostModel.pipelined(1);

    private FastPath(PlanBuilder builder, Set<PlannerRule> rules) {
        this.searchesKeys =
                rules.contains(PlannerRule.INDEX_SCAN)
                        && rules.contains(PlannerRule.INDEX_ONLY_SCAN);
        this.builder = builder;
        this.compiler = builder.compiler();
    }

    /// Null for any other query, of which nothing has been planned then.
    static @Nullable CostedPlan plan(Rel query, PlanBuilder builder, Set<PlannerRule> rules) {
        FastPath path = new FastPath(builder, rules);
        PlanNode plan = path.plan(query, Slots.all(query.types().size()));
        return plan == null ? null : new CostedPlan(plan, path.cost);
    }

    private @Nullable PlanNode plan(Rel rel, BitSet wanted) {
        return switch (rel) {
            case Rel.Values values ->
                    new PlanNode.Values(
                            values.mapCells(compiler::compile),
                            values.types(),
                            values.rows().size());
            case Rel.TableFunction function ->
                    new PlanNode.FunctionScan(
                            function.alias(),
                            compiler.compileAll(function.calls()),
                            function.ordinality(),
                            Metadata.UNKNOWN_ROWS);
            case Rel.Filter(Rel.Scan scan, Expr condition) when searchesKeys ->
                    byKey(scan, condition, wanted);
            case Rel.Filter(Rel.Values values, Expr condition) when values.rows().size() <= 1 -> {
                PlanNode input = plan(values, wanted);
                yield input == null
                        ? null
                        : new PlanNode.Filter(input, compiler.filter(condition), 1);
            }
            case Rel.Project project -> project(project, wanted);
            case Rel.LockRows lock -> {
                PlanNode input = plan(lock.input(), Slots.all(lock.types().size()));
                yield input == null ? null : builder.lockRows(lock, input, input.rows());
            }
            case Rel.Limit limit -> limit(limit, wanted);
            default -> null;
        };
    }

    private @Nullable PlanNode byKey(Rel.Scan scan, Expr condition, BitSet wanted) {
        TableRead read = new TableRead(scan).and(Exprs.conjuncts(condition)).withColumns(wanted);
        AccessPath path = read.pathByKey();
        if (path == null) {
            return null;
        }
        cost =
                CostModel.indexScan(
                        read.requireTable(),
                        path,
                        read.isCoveredBy(path, path.rest()),
                        1,
                        CostModel.CACHED_FETCH_ROWS);
        return read.indexScan(path, compiler, 1);
    }

    private @Nullable PlanNode project(Rel.Project project, BitSet wanted) {
        List<Expr> expressions = Slots.pruned(project.expressions(), wanted);
        PlanNode input = plan(project.input(), Slots.of(expressions));
        return input == null || Slots.isIdentity(expressions, project.input().types().size())
                ? input
                : new PlanNode.Project(input, compiler.compileAll(expressions), input.rows());
    }

    private @Nullable PlanNode limit(Rel.Limit limit, BitSet wanted) {
        PlanNode input = plan(limit.input(), wanted);
        if (input == null) {
            return null;
        }
        Expr count = limit.limit();
        Expr offset = limit.offset();
        return new PlanNode.Limit(
                input,
                count == null ? null : compiler.compile(count),
                offset == null ? null : compiler.compile(offset),
                new SortSpec(List.of(), count, offset).outputRows(Math.max(1, input.rows())));
    }
}
