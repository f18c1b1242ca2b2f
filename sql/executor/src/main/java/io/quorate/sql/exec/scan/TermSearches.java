package io.quorate.sql.exec.scan;

import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.plan.TermCondition;
import io.quorate.sql.row.TermKeys;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Computes the search for a [TermCondition] and one outer row. Its terms are key prefixes and its ranges are key ranges, so
/// that one query can span columns and indexes.
public final class TermSearches {
    /// What a term takes besides its key.
    private static final long TERM_BYTES = 128;

    private final TableDescriptor table;
    private final Frame frame;
    private final @Nullable Object[] row;
    private long bytes;

    private TermSearches(TableDescriptor table, Frame frame, @Nullable Object[] row) {
        this.table = table;
        this.frame = frame;
        this.row = row;
    }

    public static TermSearch of(
            TableDescriptor table,
            TermCondition<Scalar> condition,
            Frame frame,
            @Nullable Object[] row) {
        return new TermSearches(table, frame, row).search(condition);
    }

    private TermSearch search(TermCondition<Scalar> condition) {
        return switch (condition) {
            case TermCondition.Match<Scalar> match -> combined(searches(match), TermQuery::or);
            case TermCondition.AllOf<Scalar> all ->
                    combined(all.children().stream().map(this::search).toList(), TermQuery::and);
            case TermCondition.AnyOf<Scalar> any ->
                    combined(any.children().stream().map(this::search).toList(), TermQuery::or);
            case TermCondition.Opaque<Scalar> _ -> TermSearch.EVERYTHING;
        };
    }

    private static TermSearch combined(
            List<TermSearch> searches, Function<Collection<TermQuery>, TermQuery> operator) {
        return searches.size() == 1
                ? searches.getFirst()
                : new TermSearch(
                        operator.apply(searches.stream().map(TermSearch::query).toList()),
                        searches.stream().allMatch(TermSearch::isExact));
    }

    private List<TermSearch> searches(TermCondition.Match<Scalar> match) {
        TermKeys keys = new TermKeys(table, match.index());
        List<TermSearch> searches = new ArrayList<>();
        for (Scalar operand : match.operands()) {
            for (Object argument : match.arguments(frame.evaluate(operand, row))) {
                TermSearch search = match.strategy().search(argument, frame.call());
                searches.add(
                        new TermSearch(
                                keyed(search.query(), keys, match.column()), search.isExact()));
            }
        }
        return searches;
    }

    private TermQuery keyed(TermQuery query, TermKeys keys, int column) {
        Cancellation.step();
        return switch (query) {
            case TermQuery.All _, TermQuery.None _ -> query;
            case TermQuery.Term term -> {
                count(term.term().length());
                yield TermQuery.term(keys.prefix(column, term.term()));
            }
            case TermQuery.Range range -> {
                count(2L * range.from().length());
                KeyRange entries = keys.range(column, range.from(), range.to());
                yield new TermQuery.Range(entries.start(), entries.end());
            }
            case TermQuery.And and -> new TermQuery.And(keyed(and.children(), keys, column));
            case TermQuery.Or or -> new TermQuery.Or(keyed(or.children(), keys, column));
            case TermQuery.AtLeast some ->
                    new TermQuery.AtLeast(some.count(), keyed(some.children(), keys, column));
        };
    }

    private List<TermQuery> keyed(List<TermQuery> queries, TermKeys keys, int column) {
        List<TermQuery> keyed = new ArrayList<>(queries.size());
        for (TermQuery query : queries) {
            keyed.add(keyed(query, keys, column));
        }
        return keyed;
    }

    private void count(long keyBytes) {
        bytes += TERM_BYTES + keyBytes;
        StatementMemory.need(bytes);
    }
}
