package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.KeyComparison;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The atoms of a term that an index can seek by: single values for its first columns, then perhaps a range
/// of the next.
///
/// @param columns the atoms of each of those columns
/// @param seeks about how many keys or ranges they make
/// @param byRowKey whether its only atom names keys of rows, by `ctid`
/// @param term that it was made of, with the atoms of later columns
record Span(
        IndexDescriptor index, List<List<Atom>> columns, int seeks, boolean byRowKey, Term term) {
    private static final int COMBINATIONS_MAX = 10_000;

    static Span of(IndexDescriptor index, Term term) {
        return from(0, index, term);
    }

    /// Returns the span that begins at the next column with an atom, or null if there is none. The
    /// columns before it have no atoms.
    @Nullable Span next() {
        OptionalInt first =
                term.atoms().stream().filter(atom -> !uses(atom)).mapToInt(Atom::column).min();
        return first.isEmpty() ? null : from(first.getAsInt(), index, term);
    }

    private static Span from(int firstColumn, IndexDescriptor index, Term term) {
        List<List<Atom>> columns = new ArrayList<>(Collections.nCopies(firstColumn, List.of()));
        int seeks = 1;
        while (true) {
            List<Atom> atoms = new ArrayList<>();
            int values = 0;
            for (Atom atom : term.atoms()) {
                if (atom.column() == columns.size()) {
                    atoms.add(atom);
                    if (atom.comparison().isDiscrete() && (values == 0 || atom.values() < values)) {
                        values = atom.values();
                    }
                }
            }
            if (atoms.isEmpty()
                    || (seeks > 1 && values > 1 && (long) seeks * values > COMBINATIONS_MAX)) {
                break;
            }
            columns.add(atoms);
            if (values == 0) {
                break;
            }
            seeks *= values;
        }
        return new Span(index, columns, seeks, false, term);
    }

    static Span ofRowKeys(IndexDescriptor primary, Atom keys) {
        return new Span(primary, List.of(List.of(keys)), keys.values(), true, Term.TRUE);
    }

    boolean uses(Atom atom) {
        return atom.column() < columns.size();
    }

    boolean has(int column, Predicate<Atom> test) {
        if (column < columns.size()) {
            for (Atom atom : columns.get(column)) {
                if (test.test(atom)) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Whether it ends in a range whose bounds both come from the outer row of a join.
    boolean isBetweenOuterValues() {
        return hasOuterBound(KeyComparison.GREATER, KeyComparison.AT_LEAST)
                && hasOuterBound(KeyComparison.LESS, KeyComparison.AT_MOST);
    }

    private boolean hasOuterBound(KeyComparison exclusive, KeyComparison inclusive) {
        return !columns.isEmpty()
                && has(
                        columns.size() - 1,
                        atom ->
                                (atom.comparison() == exclusive || atom.comparison() == inclusive)
                                        && !Exprs.slots(atom.operands().getFirst()).isEmpty());
    }

    /// Whether it names whole keys of a unique index.
    boolean isPoint() {
        if (byRowKey) {
            return true;
        }
        for (int column = 0; column < index.columnIds().size(); column++) {
            if (!has(column, atom -> atom.comparison().isEquality())) {
                return false;
            }
        }
        return index.unique() && !columns.isEmpty();
    }

    /// In how many buckets each of its ranges must be read.
    int buckets() {
        if (index.hashBuckets() == 0 || byRowKey) {
            return 1;
        }
        boolean fixesAllColumns =
                !columns.isEmpty()
                        && has(
                                index.columnIds().size() - 1,
                                atom -> atom.comparison().isDiscrete());
        return fixesAllColumns ? 1 : index.hashBuckets();
    }

    /// Returns about how many values the atoms of a discrete column name.
    int valuesOf(int column) {
        return columns.get(column).stream()
                .filter(atom -> atom.comparison().isDiscrete())
                .mapToInt(Atom::values)
                .min()
                .orElseThrow();
    }

    /// Returns the condition on one column, which is true if the column has no atoms.
    Expr predicate(int column) {
        return Exprs.and(
                column < columns.size()
                        ? columns.get(column).stream().map(Atom::source).distinct().toList()
                        : List.of());
    }

    Expr predicate() {
        return Exprs.and(
                columns.stream().flatMap(List::stream).map(Atom::source).distinct().toList());
    }
}
