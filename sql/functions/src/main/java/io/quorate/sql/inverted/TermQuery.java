package io.quorate.sql.inverted;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A monotone condition on the set of terms that a row has in one index column. The factories simplify, so that
/// [All] and [None] occur only as a whole query, and every inner node has at least two children.
public sealed interface TermQuery {
    TermQuery ALL = new All();
    TermQuery NONE = new None();

    /// About what a node with a short term takes on the heap.
    long NODE_BYTES = 128;

    /// Every row, also one without entries: the table has to be scanned.
    record All() implements TermQuery {}

    record None() implements TermQuery {}

    /// The row has this term.
    record Term(ByteSlice term) implements TermQuery {}

    /// The row has a term in `[from, to)`, in unsigned order. Null is no upper bound.
    record Range(ByteSlice from, @Nullable ByteSlice to) implements TermQuery {}

    record And(List<TermQuery> children) implements TermQuery {}

    record Or(List<TermQuery> children) implements TermQuery {}

    /// At least `count` of the children match, where `1 < count < children.size()`.
    record AtLeast(int count, List<TermQuery> children) implements TermQuery {}

    static TermQuery term(ByteSlice term) {
        return new Term(term);
    }

    /// The row has a term that starts with these bytes.
    static TermQuery prefix(ByteSlice prefix) {
        return new Range(prefix, prefix.prefixEnd());
    }

    static TermQuery range(ByteSlice from, @Nullable ByteSlice to) {
        return to != null && from.compareTo(to) >= 0 ? NONE : new Range(from, to);
    }

    /// [#ALL] if there are none.
    static TermQuery and(Collection<? extends TermQuery> queries) {
        Set<TermQuery> children = new LinkedHashSet<>();
        for (TermQuery query : queries) {
            Cancellation.step();
            if (query instanceof None) {
                return NONE;
            } else if (query instanceof And and) {
                children.addAll(and.children());
            } else if (!(query instanceof All)) {
                children.add(query);
            }
        }
        List<TermQuery> list = List.copyOf(children);
        return list.isEmpty() ? ALL : list.size() == 1 ? list.getFirst() : new And(list);
    }

    /// [#NONE] if there are none.
    static TermQuery or(Collection<? extends TermQuery> queries) {
        Set<TermQuery> children = new LinkedHashSet<>();
        for (TermQuery query : queries) {
            Cancellation.step();
            if (query instanceof All) {
                return ALL;
            } else if (query instanceof Or or) {
                children.addAll(or.children());
            } else if (!(query instanceof None)) {
                children.add(query);
            }
        }
        List<TermQuery> list = List.copyOf(children);
        return list.isEmpty() ? NONE : list.size() == 1 ? list.getFirst() : new Or(list);
    }

    /// A query that occurs twice counts twice.
    static TermQuery atLeast(int count, Collection<? extends TermQuery> queries) {
        List<TermQuery> children = new ArrayList<>();
        int needed = count;
        for (TermQuery query : queries) {
            if (query instanceof All) {
                needed--;
            } else if (!(query instanceof None)) {
                children.add(query);
            }
        }
        if (needed <= 0 || needed > children.size()) {
            return needed <= 0 ? ALL : NONE;
        }
        return needed == 1
                ? or(children)
                : needed == children.size()
                        ? and(children)
                        : new AtLeast(needed, List.copyOf(children));
    }
}
