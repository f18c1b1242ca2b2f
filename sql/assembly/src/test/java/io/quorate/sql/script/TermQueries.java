package io.quorate.sql.script;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.inverted.TermQuery;
import java.util.NavigableSet;

/// Evaluates a [TermQuery] on the terms of one row, without an index.
public final class TermQueries {
    private TermQueries() {}

    public static boolean matches(TermQuery query, NavigableSet<ByteSlice> terms) {
        return switch (query) {
            case TermQuery.All _ -> true;
            case TermQuery.None _ -> false;
            case TermQuery.Term(var term) -> terms.contains(term);
            case TermQuery.Range(var from, var to) -> {
                ByteSlice first = terms.ceiling(from);
                yield first != null && (to == null || first.compareTo(to) < 0);
            }
            case TermQuery.And(var children) ->
                    children.stream().allMatch(child -> matches(child, terms));
            case TermQuery.Or(var children) ->
                    children.stream().anyMatch(child -> matches(child, terms));
            case TermQuery.AtLeast(int count, var children) ->
                    children.stream().filter(child -> matches(child, terms)).count() >= count;
        };
    }
}
