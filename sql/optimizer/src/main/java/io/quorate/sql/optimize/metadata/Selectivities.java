package io.quorate.sql.optimize.metadata;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.rel.LogicalScan;
import io.quorate.sql.optimize.rel.MultiJoin;
import io.quorate.sql.optimize.statistics.AnalyzedColumn;
import io.quorate.sql.optimize.statistics.Selectivity;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.util.ImmutableBitSet;
import org.jspecify.annotations.Nullable;

/// Estimates the selectivity of predicates over logical nodes, from the statistics of the tables that their
/// columns come from.
public final class Selectivities {
    /// Keeps products of selectivities from becoming zero.
    private static final double JOIN_SELECTIVITY_MIN = 1e-9;

    private Selectivities() {}

    /// Of predicates over the rows of a scan that begin at a slot.
    public static Selectivity ofScan(LogicalScan scan, int firstSlot) {
        return new Selectivity(
                new Origins(
                        slot -> slot < firstSlot ? null : new Column(scan, slot - firstSlot),
                        _ -> Double.POSITIVE_INFINITY));
    }

    /// The statistics of the columns of the node's inputs.
    static Selectivity.Columns ofInputs(RelNode node) {
        return new Origins(
                slot -> Column.ofInputs(node, slot).origin(),
                slot ->
                        node instanceof Join || node instanceof MultiJoin
                                ? Column.ofInputs(node, slot).fewestRows()
                                : Double.POSITIVE_INFINITY);
    }

    /// The fraction of row pairs that satisfy conjuncts of a join. A semi-join or anti-join counts right rows with one key once.
    public static double ofJoin(RelNode join, JoinKind kind, List<Expr> conjuncts) {
        Expr condition =
                Exprs.and(
                        independent(join, conjuncts).stream()
                                .filter(each -> !isImplied(join, each))
                                .toList());
        Selectivity.Columns columns = ofInputs(join);
        Selectivity selectivity =
                kind == JoinKind.INNER ? Selectivity.ofJoin(columns) : new Selectivity(columns);
        double distinct =
                kind == JoinKind.SEMI || kind == JoinKind.ANTI
                        ? distinctFraction(join, condition)
                        : 1;
        return Math.max(JOIN_SELECTIVITY_MIN, selectivity.of(condition) * distinct);
    }

    /// The most keys for each row of the right side, if the condition is one equality of columns; otherwise 1.
    private static double distinctFraction(RelNode join, Expr condition) {
        Equality.Columns pair = Equality.columnsOf(condition);
        if (pair == null) {
            return 1;
        }
        Column key = Column.ofInputs(join, Math.max(pair.first(), pair.second()));
        return key.distinctMax() / Metadata.rows(key.node());
    }

    /// The selectivity between each set of inputs that conjuncts connect. Conjuncts between the same inputs
    /// are estimated together, because they often form one key.
    static Map<BitSet, Double> ofEdges(MultiJoin join) {
        Map<BitSet, List<Expr>> edges = new LinkedHashMap<>();
        for (Expr conjunct : independent(join, join.conjuncts())) {
            edges.computeIfAbsent(join.inputsOf(conjunct), _ -> new ArrayList<>()).add(conjunct);
        }
        Map<BitSet, Double> selectivities = new LinkedHashMap<>();
        edges.forEach((inputs, conjuncts) ->
                selectivities.put(inputs, ofJoin(join, JoinKind.INNER, conjuncts)));
        return selectivities;
    }

    /// Leaves out the equalities that follow from others, or from those within the join's inputs.
    /// The least selective ones stay, so the estimate does not depend on the order of joins. Those
    /// between two tables are taken together, because they often form one key.
    private static List<Expr> independent(RelNode join, List<Expr> conjuncts) {
        if (conjuncts.stream().filter(each -> Equality.columnsOf(each) != null).count() < 2) {
            return conjuncts;
        }
        EqualColumns equal = EqualColumns.ofInputs(join);
        if (equal.copy().add(conjuncts).size() == conjuncts.size()) {
            return conjuncts;
        }
        Map<Set<RelNode>, List<Expr>> byTables = new LinkedHashMap<>();
        for (Expr conjunct : conjuncts) {
            byTables.computeIfAbsent(tablesEquatedBy(join, conjunct), _ -> new ArrayList<>())
                    .add(conjunct);
        }
        Selectivity selectivity = new Selectivity(ofInputs(join));
        List<Map.Entry<List<Expr>, Double>> groups = new ArrayList<>();
        byTables.values().forEach(group -> groups.add(Map.entry(group, selectivity.ofAll(group))));
        groups.sort(Map.Entry.comparingByValue(Comparator.reverseOrder()));
        List<Expr> independent = new ArrayList<>();
        groups.forEach(group -> independent.addAll(equal.add(group.getKey())));
        return independent;
    }

    /// Returns the nodes that two equated columns come from; empty for other conjuncts.
    private static Set<RelNode> tablesEquatedBy(RelNode join, Expr conjunct) {
        Equality.Columns pair = Equality.columnsOf(conjunct);
        Set<RelNode> tables = new HashSet<>();
        if (pair != null) {
            for (int slot : List.of(pair.first(), pair.second())) {
                Column column = Column.ofInputs(join, slot);
                tables.add(Objects.requireNonNullElse(column.origin(), column).node());
            }
        }
        return tables;
    }

    /// Whether both sides of an equality have already been filtered to a constant.
    private static boolean isImplied(RelNode join, Expr conjunct) {
        Equality.Columns pair = Equality.columnsOf(conjunct);
        return pair != null
                && Column.ofInputs(join, pair.first()).constant() != null
                && Column.ofInputs(join, pair.second()).constant() != null;
    }

    private record Origins(IntFunction<@Nullable Column> origins, IntToDoubleFunction distinctLeft)
            implements Selectivity.Columns {
        @Override
        public double distinctLeft(int slot) {
            return distinctLeft.applyAsDouble(slot);
        }

        @Override
        public @Nullable AnalyzedColumn of(int slot) {
            Column origin = origins.apply(slot);
            if (origin == null || !(origin.node() instanceof LogicalScan scan)) {
                return null;
            }
            TableDescriptor table = scan.read().table();
            return table == null
                    ? null
                    : AnalyzedColumn.of(scan, table, origin.slot(), scan.highestValues());
        }

        @Override
        public double distinctByKey(int slot) {
            Column origin = origins.apply(slot);
            return origin != null
                            && origin.node() instanceof LogicalScan scan
                            && scan.getTable().isKey(ImmutableBitSet.of(origin.slot()))
                    ? scan.getTable().getRowCount()
                    : 0;
        }

        @Override
        public @Nullable Double byTerms(Expr conjunct) {
            for (Expr side : conjunct.children()) {
                int slot = Exprs.slots(side).nextSetBit(0);
                Column origin = slot < 0 ? null : origins.apply(slot);
                if (origin != null
                        && origin.node() instanceof LogicalScan scan
                        && scan.read().hasTerms()) {
                    Double share = scan.read().termSelectivity(over(scan, conjunct));
                    if (share != null) {
                        return share;
                    }
                }
            }
            return null;
        }

        /// The expression over the row of a scan, with unknown values in place of other columns.
        private Expr over(LogicalScan scan, Expr expr) {
            return Exprs.rewrite(
                    expr,
                    each -> {
                        if (!(each instanceof Expr.ColumnRef column)) {
                            return each;
                        }
                        Column origin = origins.apply(column.slot());
                        return origin != null && origin.node().equals(scan)
                                ? new Expr.ColumnRef(origin.slot(), column.type())
                                : new Expr.Correlated(0, column.type());
                    });
        }
    }
}
