package io.quorate.sql.bind.scope;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The border of a subquery: what is named inside and lives outside becomes an argument.
public final class Closure {
    private final @Nullable Scope outer;
    private final Place place;
    private final List<Expr> arguments = new ArrayList<>();
    private final Set<Scope> aggregated = Collections.newSetFromMap(new IdentityHashMap<>(0));
    private boolean passesAggregates;

    /// Of a whole statement, with nothing around it.
    public Closure() {
        outer = null;
        place = Place.FROM;
    }

    /// @param outer what is visible around
    /// @param place where the subquery stands
    public Closure(Scope outer, Place place) {
        this.outer = outer;
        this.place = place;
    }

    public @Nullable Scope outer() {
        return outer;
    }

    /// Where an aggregate is computed that was written inside at `inner`: by the innermost query one of
    /// whose columns it reads, as SQL has it, and so perhaps outside. 42803 where its place forbids it.
    /// The same holds for `GROUPING(…)`.
    ///
    /// @param block the scope in which it was written
    public Expr placed(Expr aggregate, Scope block, Place inner, int position) {
        boolean own = Exprs.any(aggregate, each -> each instanceof Expr.ColumnRef);
        if (own
                || outer == null
                || !Exprs.any(aggregate, each -> each instanceof Expr.Correlated)) {
            if (aggregate instanceof Expr.PendingGrouping && !inner.aggregates()) {
                throw Errors.error(
                        ErrorCode.GROUPING_ERROR,
                        "grouping operations are not allowed in " + inner.name(),
                        position);
            }
            inner.requireAggregates(position);
            aggregated.add(block);
            return aggregate;
        }
        Expr outside =
                Exprs.rewrite(
                        aggregate,
                        each ->
                                each instanceof Expr.Correlated correlated
                                        ? arguments.get(correlated.index())
                                        : each);
        if (outside.children().stream().anyMatch(Grouping::hasAggregate)) {
            Place.AGGREGATE.requireAggregates(position);
        }
        passesAggregates = true;
        return capture(outer.closure().placed(outside, outer, place, position));
    }

    /// Whether an aggregate was placed in a query block. That groups the block, even if binding has since dropped the aggregate.
    public boolean hasAggregateIn(Scope block) {
        return aggregated.contains(block);
    }

    /// The expression inside that stands for `outside`, which is one over the rows around.
    Expr capture(Expr outside) {
        int index = arguments.indexOf(outside);
        if (index < 0) {
            index = arguments.size();
            arguments.add(outside);
        }
        return new Expr.Correlated(index, outside.type());
    }

    public List<Expr> arguments() {
        return List.copyOf(arguments);
    }

    /// What the bound query needs. The columns that went out with an aggregate are not asked for
    /// again: outside, they may stand nowhere but in it.
    public List<Expr> argumentsOf(Rel query) {
        if (passesAggregates) {
            BitSet used = new BitSet();
            collectUsed(query, used);
            for (int i = used.nextClearBit(0); i < arguments.size(); i = used.nextClearBit(i + 1)) {
                arguments.set(i, Expr.Constant.nullOf(arguments.get(i).type()));
            }
        }
        return arguments();
    }

    private static void collectUsed(Rel rel, BitSet used) {
        for (Expr expr : Rels.expressions(rel)) {
            Exprs.any(
                    expr,
                    each -> {
                        if (each instanceof Expr.Correlated correlated) {
                            used.set(correlated.index());
                        }
                        return false;
                    });
        }
        rel.inputs().forEach(input -> collectUsed(input, used));
    }
}
