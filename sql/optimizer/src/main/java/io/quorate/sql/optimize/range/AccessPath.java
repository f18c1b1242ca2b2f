package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.AggregateCall.Order;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.TermCondition;
import io.quorate.sql.row.IndexRecords;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One way to read the rows of a table that satisfy a predicate: spans of an index in one direction, a search of
/// inverted indexes, or a union of several of these.
public final class AccessPath {
    /// Two unknown bounds are guessed to leave a ninth of the rows. Those of one outer row lie close
    /// together, so this makes it 0.5%, as in PostgreSQL.
    private static final double OUTER_RANGE_FACTOR = 0.045;

    private final IndexDescriptor index;
    private final List<Span> spans;
    private final @Nullable TermCondition<Expr> search;
    private final List<Expr> conditions;
    private final List<Expr> implied;
    private final List<Expr> rest;
    private final IndexOrder order;
    private final boolean reverse;
    private final IndexAccess.Kind kind;

    /// Null unless it is a skip scan; see [IndexAccess.Span#skipTo].
    private final @Nullable Span skipTo;

    /// @param implied the predicate of a partial index
    AccessPath(
            IndexDescriptor index,
            List<Span> spans,
            @Nullable TermCondition<Expr> search,
            List<Expr> conditions,
            List<Expr> implied,
            List<Expr> rest,
            IndexOrder order,
            boolean reverse) {
        this(index, spans, search, conditions, implied, rest, order, reverse, null);
    }

    private AccessPath(
            IndexDescriptor index,
            List<Span> spans,
            @Nullable TermCondition<Expr> search,
            List<Expr> conditions,
            List<Expr> implied,
            List<Expr> rest,
            IndexOrder order,
            boolean reverse,
            @Nullable Span skipTo) {
        this.skipTo = skipTo;
        this.index = index;
        this.spans = spans;
        this.search = search;
        this.conditions = conditions;
        this.implied = implied;
        this.rest = rest;
        this.order = order;
        this.reverse = reverse;
        this.kind =
                search == null
                        ? kindOf(index, spans)
                        : spans.isEmpty() ? IndexAccess.Kind.TERMS : IndexAccess.Kind.UNION;
    }

    private static IndexAccess.Kind kindOf(IndexDescriptor index, List<Span> spans) {
        boolean points = true;
        for (Span span : spans) {
            if (span.index().oid() != index.oid()) {
                return IndexAccess.Kind.UNION;
            }
            points &= span.isPoint();
        }
        return points ? IndexAccess.Kind.POINTS : IndexAccess.Kind.RANGES;
    }

    /// For a union or a search, the primary index.
    public IndexDescriptor index() {
        return index;
    }

    public boolean isAllowedBy(Set<PlannerRule> rules) {
        return (rules.contains(PlannerRule.ROW_KEY_ACCESS)
                        || spans.stream().noneMatch(Span::byRowKey))
                && (rules.contains(PlannerRule.BITMAP_SCAN) || search == null)
                && (rules.contains(PlannerRule.SKIP_SCAN) || skipTo == null);
    }

    /// Returns whether the path may be used only for want of another.
    ///
    /// @param isOrdered whether its order is needed
    public boolean isDisabledBy(Set<PlannerRule> rules, boolean isOrdered) {
        boolean hasBitmaps = rules.contains(PlannerRule.BITMAP_SCAN);
        if (isUnion()) {
            return !hasBitmaps;
        }
        return !rules.contains(PlannerRule.INDEX_SCAN)
                && (isOrdered || !hasBitmaps)
                && spans.stream().noneMatch(Span::byRowKey);
    }

    /// The conjuncts that narrow the scan.
    public List<Expr> conditions() {
        return conditions;
    }

    /// The conjuncts that must still be checked for each row; some may be among [#conditions].
    public List<Expr> rest() {
        return rest;
    }

    /// False if it reads every row of the table, and is useful only for its order.
    public boolean isConstrained() {
        return !conditions.isEmpty() || index.isPartial();
    }

    /// Whether it reads whole keys of one unique index, at most one row per seek.
    public boolean isPoint() {
        return kind == IndexAccess.Kind.POINTS;
    }

    /// As [IndexAccess#hasDiscretePrefix].
    public boolean hasDiscretePrefix() {
        return kind == IndexAccess.Kind.RANGES
                && spans.size() == 1
                && spans.getFirst().has(0, atom -> atom.comparison().isDiscrete());
    }

    /// Whether it collects row keys from several indexes before it reads the first row.
    public boolean isUnion() {
        return kind == IndexAccess.Kind.UNION;
    }

    /// Whether it reads only a range of the primary index.
    public boolean isClustered() {
        return index.primary() && !isUnion() && search == null;
    }

    /// The conjuncts besides [#rest] that a row must satisfy if the search turns out to be inexact.
    public List<Expr> rechecked() {
        return kind == IndexAccess.Kind.TERMS ? conditions : List.of();
    }

    /// The conjuncts that a fetched row must satisfy although its entry does, because an index of
    /// the path [may have stale entries][IndexRecords#mayHaveStaleEntries]. A union filters by all
    /// conjuncts anyway.
    List<Expr> unproven(TableDescriptor table) {
        boolean mayBeStale =
                search == null
                        ? IndexRecords.mayHaveStaleEntries(table, index)
                        : search.matches()
                                .anyMatch(match ->
                                        IndexRecords.mayHaveStaleEntries(table, match.index()));
        return mayBeStale && !isUnion()
                ? Stream.concat(implied.stream(), conditions.stream()).toList()
                : List.of();
    }

    /// Null if it has no search.
    public @Nullable TermEstimate estimateSearch(
            TableDescriptor table, ToDoubleFunction<Expr> estimator) {
        return search == null ? null : TermEstimate.of(table, search, estimator);
    }

    /// About how many keys or ranges it reads.
    public int seeks() {
        long seeks = 0;
        for (Span span : spans) {
            seeks += span.seeks();
        }
        return Math.clamp(seeks, 1, Integer.MAX_VALUE);
    }

    /// How many more ranges than [#seeks] it reads, because they lie in every bucket of a hash-sharded index.
    public double bucketSeeks() {
        double seeks = 0;
        for (Span span : spans) {
            seeks += (double) span.seeks() * (span.buckets() - 1);
        }
        return seeks;
    }

    /// The entries that its spans read, as a fraction of the table's rows.
    public double selectivity(ToDoubleFunction<Expr> estimator) {
        double sum = 0;
        for (Span span : spans) {
            double share = span.columns().isEmpty() ? 1 : estimator.applyAsDouble(span.predicate());
            sum += span.isBetweenOuterValues() ? share * OUTER_RANGE_FACTOR : share;
        }
        if (skipTo != null) {
            sum *= estimator.applyAsDouble(skipTo.predicate());
        }
        return Math.min(1, sum)
                * (implied.isEmpty() ? 1 : estimator.applyAsDouble(Exprs.and(implied)));
    }

    /// Returns this path as a skip scan, or null if no condition is on a later column of its index.
    public @Nullable AccessPath skipping() {
        Span next =
                kind == IndexAccess.Kind.RANGES && spans.size() == 1 && index.hashBuckets() == 0
                        ? spans.getFirst().next()
                        : null;
        if (next == null) {
            return null;
        }
        List<Expr> all =
                Stream.concat(conditions.stream(), Exprs.conjuncts(next.predicate()).stream())
                        .distinct()
                        .toList();
        return new AccessPath(index, spans, null, all, implied, rest, order, reverse, next);
    }

    /// How many ranges a skip scan reads in each group of entries; 0 for any other path.
    public int seeksPerGroup() {
        return skipTo == null ? 0 : skipTo.seeks();
    }

    /// Estimates how many groups of entries a skip scan visits.
    ///
    /// @param distinctValues of each column of the index, by its place there
    public double groups(ToDoubleFunction<Expr> estimator, IntToDoubleFunction distinctValues) {
        Span span = spans.getFirst();
        double groups = 1;
        for (int column = 0; skipTo != null && skipTo.columns().get(column).isEmpty(); column++) {
            double values =
                    distinctValues.applyAsDouble(column)
                            * estimator.applyAsDouble(span.predicate(column));
            boolean isListed = span.has(column, atom -> atom.comparison().isDiscrete());
            groups *= Math.max(1, isListed ? Math.min(values, span.valuesOf(column)) : values);
        }
        return groups;
    }

    /// This path in the direction that yields the order; null if neither does.
    public @Nullable AccessPath orderedBy(List<Order> wanted) {
        if (order.satisfies(wanted, reverse)) {
            return this;
        }
        return kind != IndexAccess.Kind.TERMS && order.satisfies(wanted, !reverse)
                ? new AccessPath(
                        index, spans, search, conditions, implied, rest, order, !reverse, skipTo)
                : null;
    }

    /// The path as part of a plan.
    public IndexAccess access(Function<Expr, Scalar> compiler) {
        // Spans share atoms, whose subqueries are planned and run once.
        IdentityHashMap<Atom, IndexAccess.Constraint> compiled = new IdentityHashMap<>(2);
        Function<Atom, IndexAccess.Constraint> compile =
                atom ->
                        new IndexAccess.Constraint(
                                atom.comparison(),
                                atom.operands().stream().map(compiler).toList(),
                                atom.conversion());
        Function<Span, List<List<IndexAccess.Constraint>>> columnsOf =
                span ->
                        span.columns().stream()
                                .map(atoms ->
                                        atoms.stream()
                                                .map(atom ->
                                                        compiled.computeIfAbsent(atom, compile))
                                                .toList())
                                .toList();
        List<IndexAccess.Span> planned = new ArrayList<>();
        for (Span span : spans) {
            planned.add(
                    new IndexAccess.Span(
                            span.index(),
                            columnsOf.apply(span),
                            span.byRowKey(),
                            skipTo == null
                                    ? null
                                    : new IndexAccess.Span(index, columnsOf.apply(skipTo), false)));
        }
        return new IndexAccess(
                index,
                kind,
                List.copyOf(planned),
                search == null ? null : search.map(compiler),
                null,
                reverse,
                conditions,
                implied,
                null,
                null);
    }

    List<Span> spans() {
        return spans;
    }
}
