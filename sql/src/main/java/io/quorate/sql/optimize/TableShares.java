package io.quorate.sql.optimize;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.Map;

/// Which share of each analysed table's rows the conditions of a relation let pass, looked at alone.
final class TableShares {
    private final Map<Object, Double> shares = new IdentityHashMap<>();

    private TableShares() {}

    static TableShares of(Rel rel) {
        TableShares shares = new TableShares();
        shares.collect(rel);
        return shares;
    }

    /// @param source as in [KnownColumn]
    double of(Object source) {
        return shares.getOrDefault(source, 1.0);
    }

    private void collect(Rel rel) {
        switch (rel) {
            case Rel.Filter filter -> add(filter.condition(), KnownColumns.of(filter.input()));
            case Rel.Join join -> add(join.condition(), KnownColumns.of(join.left(), join.right()));
            default -> {}
        }
        rel.inputs().forEach(this::collect);
    }

    private void add(Expr condition, Selectivity.Columns columns) {
        for (Expr conjunct : Exprs.conjuncts(condition)) {
            BitSet slots = Exprs.slots(conjunct);
            for (Object source : KnownColumns.sources(slots, columns)) {
                Expr own =
                        KnownColumns.areFrom(source, slots, columns)
                                ? conjunct
                                : KnownColumns.restriction(conjunct, source, columns);
                if (own != null) {
                    double share = new Selectivity(columns).of(own);
                    shares.merge(source, share, (one, other) -> one * other);
                }
            }
        }
    }
}
