package io.quorate.sql.optimize.statistics;

import io.quorate.sql.algebra.Expr;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Rows of two tables that must match in several columns. These depend on each other where they are a key: each
/// taken for itself, they would let far too few pairs pass.
final class MatchedKeys {
    private final List<Matches> matches = new ArrayList<>();

    /// The equalities between two tables.
    private static final class Matches {
        private final AnalyzedColumn left;
        private final AnalyzedColumn right;
        private final Set<Integer> leftIds = new HashSet<>();
        private final Set<Integer> rightIds = new HashSet<>();
        private double share = 1;

        Matches(AnalyzedColumn left, AnalyzedColumn right) {
            this.left = left;
            this.right = right;
        }

        /// The share of pairs that match, at the least: a row finds one where the columns are a key.
        double least() {
            double leftRows = Math.max(1, left.ofTable().rows());
            double rightRows = Math.max(1, right.ofTable().rows());
            return AnalyzedColumn.areUnique(left.table(), leftIds)
                    ? 1 / leftRows
                    : AnalyzedColumn.areUnique(right.table(), rightIds)
                            ? 1 / rightRows
                            : 1 / Math.max(leftRows, rightRows);
        }

        double correction() {
            return leftIds.size() < 2 || rightIds.size() < 2 ? 1 : Math.max(1, least() / share);
        }
    }

    private MatchedKeys() {}

    /// By how much more pairs pass all conditions than the product of their shares says.
    static double correction(List<Expr> conjuncts, Selectivity.Columns columns) {
        MatchedKeys keys = new MatchedKeys();
        for (Expr conjunct : conjuncts) {
            if (conjunct instanceof Expr.Call call
                    && call.callee().isOperator("=")
                    && call.children().get(0) instanceof Expr.ColumnRef first
                    && call.children().get(1) instanceof Expr.ColumnRef second) {
                AnalyzedColumn left = columns.of(Math.min(first.slot(), second.slot()));
                AnalyzedColumn right = columns.of(Math.max(first.slot(), second.slot()));
                if (left != null && right != null && left.source() != right.source()) {
                    keys.add(left, right);
                }
            }
        }
        double correction = 1;
        for (Matches each : keys.matches) {
            correction *= each.correction();
        }
        return correction;
    }

    private void add(AnalyzedColumn left, AnalyzedColumn right) {
        Matches both = matchesOf(left, right);
        both.leftIds.add(left.columnId());
        both.rightIds.add(right.columnId());
        both.share /=
                Math.max(1, Math.max(left.statistics().distinct(), right.statistics().distinct()));
    }

    private Matches matchesOf(AnalyzedColumn left, AnalyzedColumn right) {
        for (Matches each : matches) {
            if (each.left.source() == left.source() && each.right.source() == right.source()) {
                return each;
            }
        }
        Matches first = new Matches(left, right);
        matches.add(first);
        return first;
    }
}
