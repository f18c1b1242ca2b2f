package io.quorate.sql.optimize;

import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.IndexDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.range.AccessPath;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Chooses by cost the index by which a table is read for some conditions.
final class AccessPaths {
    /// Reading a row behind a secondary entry costs as much as this many rows read in order.
    static final double LOOKUP_COST = 4;

    /// Entries come to the node that asks; rows read in order are looked at where they lie.
    private static final double ENTRY_COST = 2;

    private final ScalarCompiler compiler;
    private final BiPredicate<IndexDescriptor, List<Expr>> isCovering;

    /// @param isCovering whether the entries of an index tell all that is wanted, and what these conditions
    ///     ask for
    AccessPaths(ScalarCompiler compiler, BiPredicate<IndexDescriptor, List<Expr>> isCovering) {
        this.compiler = compiler;
        this.isCovering = isCovering;
    }

    static double costOf(IndexDescriptor index, boolean covering, double rows) {
        return rows * (index.primary() ? 1 : covering ? ENTRY_COST : LOOKUP_COST);
    }

    /// @param rest the conditions that the access does not fulfil
    /// @param rows about how many rows it leads to
    record Path(IndexAccess access, List<Expr> rest, double rows, double cost) {}

    /// The cheapest index for the conditions; null where reading the whole table is cheaper.
    ///
    /// @param firstSlot where the table's columns begin in the row the conditions stand over
    /// @param isGiven whether an expression can be computed before the table is read
    /// @param hidden what the table's hidden columns are, over the table's own row
    @Nullable Path cheapest(
            TableDescriptor table,
            List<Assignment> hidden,
            List<Expr> conditions,
            int firstSlot,
            Predicate<Expr> isGiven,
            double tableRows) {
        return cheapest(table, hidden, conditions, firstSlot, isGiven, tableRows, List.of());
    }

    /// @param order if not empty, the result is the cheapest path with this order, even if it reads all rows
    @Nullable Path cheapest(
            TableDescriptor table,
            List<Assignment> hidden,
            List<Expr> conditions,
            int firstSlot,
            Predicate<Expr> isGiven,
            double tableRows,
            List<Order> order) {
        Selectivity selectivity = new Selectivity(KnownColumns.of(table, firstSlot));
        AccessPath best = null;
        double bestRows = 0;
        double bestCost = 0;
        for (AccessPath candidate :
                io.quorate.sql.optimize.range.AccessPaths.of(
                        table, hidden, conditions, firstSlot, isGiven)) {
            AccessPath path = order.isEmpty() ? candidate : candidate.orderedBy(order);
            if (path == null || (order.isEmpty() && !path.isConstrained())) {
                continue;
            }
            double rows =
                    path.isPoint()
                            ? path.seeks()
                            : Math.max(path.seeks(), tableRows * path.selectivity(selectivity::of));
            double cost =
                    path.isUnion()
                            ? rows * LOOKUP_COST
                            : costOf(
                                    path.index(), isCovering.test(path.index(), path.rest()), rows);
            if (best == null || cost < bestCost) {
                best = path;
                bestRows = rows;
                bestCost = cost;
            }
        }
        return best == null || (order.isEmpty() && bestCost >= tableRows && !best.isPoint())
                ? null
                : new Path(best.access(compiler::compile), best.rest(), bestRows, bestCost);
    }

    /// Types of one family are compared with each other by the order of their keys.
    static TypeKind family(SqlType type) {
        return switch (type.kind()) {
            case INT2, INT4, INT8 -> TypeKind.INT8;
            case TEXT, VARCHAR -> TypeKind.TEXT;
            default -> type.kind();
        };
    }

    static boolean isRowless(Expr expr) {
        return Exprs.isRowless(expr);
    }
}
