package io.quorate.sql.inverted.opclass;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `array_ops`: a term for each element, whatever the dimensions, and one that marks an empty array.
final class ArrayTerms implements TermExtractor {
    static final OperatorClass CLASS =
            new OperatorClass(
                    10_064,
                    OperatorClass.GIN,
                    "array_ops",
                    SqlType.ANYARRAY,
                    true,
                    null,
                    new ArrayTerms());

    private static final ByteSlice EMPTY_ARRAY = ByteSlice.of(1);
    private static final ByteSlice NULL_ELEMENT = ByteSlice.of(2);
    private static final int ELEMENT = 3;

    @Override
    public void extract(SqlType type, Object value, Consumer<ByteSlice> terms) {
        SqlArray array = (SqlArray) value;
        if (array.size() == 0) {
            terms.accept(EMPTY_ARRAY);
        }
        for (int i = 0; i < array.size(); i++) {
            Cancellation.step();
            Object element = array.get(i);
            if (element == null) {
                terms.accept(NULL_ELEMENT);
            } else {
                ByteWriter out = new ByteWriter(16);
                out.putByte(ELEMENT);
                ScalarTerms.write(TypeText.elementOf(type), element, out);
                terms.accept(out.intoSlice());
            }
        }
    }

    @Override
    public @Nullable Strategy strategy(Condition condition) {
        SqlType type = condition.indexedType();
        if (!type.sameTypeAs(condition.argumentType())) {
            return null;
        }
        Strategy contains = (argument, _) -> contains(termsOf(type, argument));
        Strategy isContained = (argument, _) -> isContained(termsOf(type, argument));
        return switch (condition.operator()) {
            case "@>" -> condition.indexedOnLeft() ? contains : isContained;
            case "<@" -> condition.indexedOnLeft() ? isContained : contains;
            case "&&" -> (argument, _) -> overlaps(termsOf(type, argument));
            case "=" -> (argument, _) -> TermSearch.lossy(TermQuery.and(termsOf(type, argument)));
            default -> null;
        };
    }

    /// No array contains NULL, and each contains the empty one.
    private static TermSearch contains(Set<TermQuery> terms) {
        terms.remove(TermQuery.term(EMPTY_ARRAY));
        return terms.contains(TermQuery.term(NULL_ELEMENT))
                ? TermSearch.NOTHING
                : TermSearch.exact(TermQuery.and(terms));
    }

    private static TermSearch isContained(Set<TermQuery> terms) {
        terms.remove(TermQuery.term(NULL_ELEMENT));
        terms.add(TermQuery.term(EMPTY_ARRAY));
        return TermSearch.lossy(TermQuery.or(terms));
    }

    private static TermSearch overlaps(Set<TermQuery> terms) {
        terms.remove(TermQuery.term(NULL_ELEMENT));
        terms.remove(TermQuery.term(EMPTY_ARRAY));
        return TermSearch.exact(TermQuery.or(terms));
    }

    private Set<TermQuery> termsOf(SqlType type, Object array) {
        Set<TermQuery> terms = new LinkedHashSet<>();
        extract(
                type,
                array,
                term -> {
                    terms.add(TermQuery.term(term));
                    StatementMemory.need(TermQuery.NODE_BYTES * terms.size());
                });
        return terms;
    }
}
