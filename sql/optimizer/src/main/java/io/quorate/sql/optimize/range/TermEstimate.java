package io.quorate.sql.optimize.range;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.statistics.TermStatistics;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.optimize.normalize.Parameters;
import io.quorate.sql.plan.TermCondition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// What a search of inverted indexes reads and finds, as fractions of the table's rows.
///
/// @param sorted the part of `entries` that is read before the first row
/// @param entries index entries that are read
/// @param rows that the entries lead to
/// @param isExact whether these need no recheck
public record TermEstimate(double sorted, double entries, double rows, boolean isExact) {
    /// For a term without statistics, and for an argument that only the run knows.
    private static final double UNKNOWN_SHARE = 0.001;

    /// How many rare terms a range is assumed to hold.
    private static final int RANGE_TERMS = 10;

    /// Asking another term about a row costs at most as much as reading so many entries.
    private static final double PROBE_ENTRIES = 6;

    private static final TermEstimate EVERYTHING =
            new TermEstimate(0, Double.POSITIVE_INFINITY, 1, false);

    /// Whether the indexes cannot narrow the search, so that it would scan the table.
    public boolean isEverything() {
        return Double.isInfinite(entries);
    }

    /// @param selectivity estimates comparisons of whole values
    public static TermEstimate of(
            TableDescriptor table,
            TermCondition<Expr> condition,
            ToDoubleFunction<Expr> selectivity) {
        return switch (condition) {
            case TermCondition.Match<Expr> match ->
                    TermCondition.isComparison(match.operator())
                            ? ofComparison(table, match, selectivity.applyAsDouble(match.source()))
                            : of(table, match);
            case TermCondition.AllOf<Expr> all ->
                    allOf(
                            all.children().stream()
                                    .map(each -> of(table, each, selectivity))
                                    .toList());
            case TermCondition.AnyOf<Expr> any ->
                    anyOf(
                            any.children().stream()
                                    .map(each -> of(table, each, selectivity))
                                    .toList());
            case TermCondition.Opaque<Expr> _ -> EVERYTHING;
        };
    }

    private static TermEstimate ofComparison(
            TableDescriptor table, TermCondition.Match<Expr> match, double share) {
        TermEstimate byTerms = of(table, match);
        return byTerms.isEverything()
                ? byTerms
                : new TermEstimate(
                        match.operator().isOperator("=") ? 0 : share,
                        Math.max(share, byTerms.entries),
                        share,
                        byTerms.isExact);
    }

    static TermEstimate of(TableDescriptor table, TermCondition.Match<Expr> match) {
        TermStatistics statistics = table.termStatistics(match.index(), match.column());
        List<TermEstimate> alternatives = new ArrayList<>();
        for (Expr operand : match.operands()) {
            List<TermSearch> searches = searches(match, operand);
            if (searches == null) {
                alternatives.add(new TermEstimate(0, UNKNOWN_SHARE, UNKNOWN_SHARE, false));
                continue;
            }
            for (TermSearch search : searches) {
                TermEstimate some = of(search.query(), statistics);
                alternatives.add(
                        new TermEstimate(some.sorted, some.entries, some.rows, search.isExact()));
            }
        }
        return anyOf(alternatives);
    }

    /// Null if only a run knows them, or if it fails on them.
    private static @Nullable List<TermSearch> searches(
            TermCondition.Match<Expr> match, Expr operand) {
        Expr.Constant known =
                KnownValues.isKnowable(operand) && !Exprs.callsRoutine(operand)
                        ? KnownValues.constants().of(Parameters.expected(operand))
                        : null;
        if (known == null) {
            return null;
        }
        try {
            return match.arguments(known.value()).stream()
                    .map(argument -> match.strategy().search(argument, null))
                    .toList();
        } catch (QuorateException _) {
            Cancellation.check();
            return null;
        }
    }

    private static TermEstimate of(TermQuery query, @Nullable TermStatistics statistics) {
        Cancellation.step();
        return switch (query) {
            case TermQuery.All _ -> EVERYTHING;
            case TermQuery.None _ -> anyOf(List.of());
            case TermQuery.Term(ByteSlice term) -> {
                double share =
                        statistics == null
                                ? UNKNOWN_SHARE
                                : statistics.common().getOrDefault(term, statistics.otherShare());
                yield new TermEstimate(0, share, share, true);
            }
            case TermQuery.Range range -> {
                double share = statistics == null ? UNKNOWN_SHARE : shareOf(range, statistics);
                yield new TermEstimate(share, share, Math.min(1, share), true);
            }
            case TermQuery.And and -> allOf(ofEach(and.children(), statistics));
            case TermQuery.Or or -> anyOf(ofEach(or.children(), statistics));
            case TermQuery.AtLeast some ->
                    atLeast(some.count(), ofEach(some.children(), statistics));
        };
    }

    private static List<TermEstimate> ofEach(
            List<TermQuery> queries, @Nullable TermStatistics statistics) {
        List<TermEstimate> estimates = new ArrayList<>(queries.size());
        for (TermQuery query : queries) {
            estimates.add(of(query, statistics));
        }
        return estimates;
    }

    private static double shareOf(TermQuery.Range range, TermStatistics statistics) {
        ByteSlice to = range.to();
        SortedMap<ByteSlice, Double> common =
                to == null
                        ? statistics.common().tailMap(range.from())
                        : statistics.common().subMap(range.from(), to);
        return common.values().stream().mapToDouble(Double::doubleValue).sum()
                + RANGE_TERMS * statistics.otherShare();
    }

    /// The rarest child drives. Terms of one value are often correlated, so each further one counts half as much as the last.
    private static TermEstimate allOf(List<TermEstimate> children) {
        List<TermEstimate> ranked = rarestFirst(children);
        TermEstimate driver = ranked.getFirst();
        double entries = driver.entries;
        double rows = driver.rows;
        double weight = 1;
        for (TermEstimate child : ranked.subList(1, ranked.size())) {
            if (!child.isEverything()) {
                entries += Math.min(child.entries, PROBE_ENTRIES * rows);
                weight /= 2;
                rows *= Math.pow(child.rows, weight);
            }
        }
        return new TermEstimate(driver.sorted, entries, rows, areExact(children));
    }

    private static TermEstimate anyOf(List<TermEstimate> children) {
        double sorted = 0;
        double entries = 0;
        double missed = 1;
        for (TermEstimate child : children) {
            sorted += child.sorted;
            entries += child.entries;
            missed *= 1 - child.rows;
        }
        return new TermEstimate(sorted, entries, 1 - missed, areExact(children));
    }

    /// A match is in one of the rarest `n - count + 1` children, and most likely in the most common `count - 1`.
    private static TermEstimate atLeast(int count, List<TermEstimate> children) {
        List<TermEstimate> ranked = rarestFirst(children);
        int drivers = ranked.size() - count + 1;
        List<TermEstimate> parts = new ArrayList<>(ranked.subList(drivers, ranked.size()));
        TermEstimate union = anyOf(ranked.subList(0, drivers));
        parts.add(union);
        TermEstimate all = allOf(parts);
        return new TermEstimate(union.sorted, union.entries + all.entries, all.rows, all.isExact);
    }

    private static List<TermEstimate> rarestFirst(List<TermEstimate> estimates) {
        return estimates.stream()
                .sorted(Comparator.comparingDouble(TermEstimate::entries))
                .toList();
    }

    private static boolean areExact(List<TermEstimate> estimates) {
        return estimates.stream().allMatch(TermEstimate::isExact);
    }
}
