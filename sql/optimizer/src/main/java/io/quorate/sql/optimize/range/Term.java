package io.quorate.sql.optimize.range;

import io.quorate.common.env.Cancellation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A conjunction of atoms: one alternative of a predicate in disjunctive normal form.
///
/// @param exact false if part of the predicate was dropped or widened, so that it admits more rows
record Term(List<Atom> atoms, boolean exact) {
    static final Term TRUE = new Term(List.of(), true);

    /// Stands for a predicate that says nothing about the key.
    static final Term OPAQUE = new Term(List.of(), false);

    private static final int PRODUCT_MAX = 256;

    Term and(Term other) {
        List<Atom> both = new ArrayList<>(atoms);
        both.addAll(other.atoms);
        return new Term(both, exact && other.exact);
    }

    /// Distributes AND over two disjunctions; null if that gives too many terms.
    static @Nullable List<Term> product(List<Term> left, List<Term> right) {
        if (left.size() > 1
                && right.size() > 1
                && (long) left.size() * right.size() > PRODUCT_MAX) {
            return null;
        }
        List<Term> terms = new ArrayList<>();
        for (Term first : left) {
            for (Term second : right) {
                Cancellation.step();
                terms.add(first.and(second));
            }
        }
        return terms;
    }
}
