package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.part.IndexDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;

/// Combines the conjuncts of a predicate into spans of one index. A disjunction multiplies the spans, so it is
/// taken only if each of its alternatives narrows the scan.
final class IndexMatcher {
    private final IndexDescriptor index;
    private final List<Conjunct> conjuncts = new ArrayList<>();
    private final List<Span> spans = new ArrayList<>();
    private List<Term> terms = List.of(Term.TRUE);

    private static final class Conjunct {
        final Expr expr;
        final List<Term> alternatives;

        /// How many consecutive terms share one of the alternatives; 0 until it is taken.
        int stride;

        Conjunct(Expr expr, List<Term> alternatives) {
            this.expr = expr;
            this.alternatives = alternatives;
        }

        Term partOf(int term) {
            return alternatives.get(term / stride % alternatives.size());
        }
    }

    IndexMatcher(IndexDescriptor index, KeyPredicates predicates, List<Expr> exprs) {
        this.index = index;
        for (Expr expr : exprs) {
            Conjunct conjunct = new Conjunct(expr, predicates.terms(expr));
            conjuncts.add(conjunct);
            if (conjunct.alternatives.size() == 1) {
                conjunct.stride = 1;
                terms = List.of(terms.getFirst().and(conjunct.partOf(0)));
            }
        }
        // One disjunction may supply the leading column that another needs.
        boolean progress = !Span.of(index, terms.getFirst()).isPoint();
        while (progress) {
            progress = false;
            for (Conjunct conjunct : conjuncts) {
                progress |= conjunct.stride == 0 && take(conjunct);
            }
        }
        terms.forEach(term -> spans.add(Span.of(index, term)));
    }

    List<Span> spans() {
        return spans;
    }

    /// The conjuncts that narrow the scan, in the order of the index's columns.
    List<Expr> conditions() {
        List<Conjunct> used = new ArrayList<>();
        for (Conjunct each : conjuncts) {
            if (each.stride > 0 && anySpan(each, (span, part) -> usedAtoms(span, part) > 0)) {
                used.add(each);
            }
        }
        used.sort(Comparator.comparingInt(each -> each.partOf(0).atoms().getFirst().column()));
        List<Expr> conditions = new ArrayList<>(used.size());
        used.forEach(each -> conditions.add(each.expr));
        return conditions;
    }

    /// The conjuncts that a key within the spans may still violate, as a mutable list.
    List<Expr> rest() {
        List<Expr> rest = new ArrayList<>();
        for (Conjunct each : conjuncts) {
            if (each.stride == 0 || anySpan(each, IndexMatcher::isWider)) {
                rest.add(each.expr);
            }
        }
        return rest;
    }

    private static boolean isWider(Span span, Term term) {
        return !term.exact() || usedAtoms(span, term) < term.atoms().size();
    }

    private static int usedAtoms(Span span, Term term) {
        int count = 0;
        for (Atom atom : term.atoms()) {
            count += span.uses(atom) ? 1 : 0;
        }
        return count;
    }

    private boolean take(Conjunct disjunction) {
        List<Term> product = Term.product(disjunction.alternatives, terms);
        if (product == null) {
            return false;
        }
        for (int i = 0; i < product.size(); i++) {
            Span span = Span.of(index, product.get(i));
            if (usedAtoms(span, disjunction.alternatives.get(i / terms.size())) == 0) {
                return false;
            }
        }
        disjunction.stride = terms.size();
        terms = product;
        return true;
    }

    private boolean anySpan(Conjunct conjunct, BiPredicate<Span, Term> test) {
        for (int i = 0; i < spans.size(); i++) {
            if (test.test(spans.get(i), conjunct.partOf(i))) {
                return true;
            }
        }
        return false;
    }
}
