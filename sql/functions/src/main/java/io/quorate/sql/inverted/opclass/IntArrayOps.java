package io.quorate.sql.inverted.opclass;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ltree.WordQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The operator classes of `intarray`. They have the terms of `array_ops`, and also search for a `query_int`.
final class IntArrayOps implements TermExtractor {
    private static final SqlType INTEGERS = Objects.requireNonNull(SqlType.arrayOf(SqlType.INT4));

    /// A larger query scans the table, which bounds the depth of searches.
    private static final int WORDS_MAX = 200;

    static final List<OperatorClass> CLASSES =
            List.of(
                    named(14_780, OperatorClass.GIN, "gin__int_ops", false),
                    named(14_781, OperatorClass.GIST, "gist__int_ops", true),
                    named(14_782, OperatorClass.GIST, "gist__intbig_ops", false));

    private final TermExtractor arrays = ArrayTerms.CLASS.extractor();

    private static OperatorClass named(int oid, String method, String name, boolean isDefault) {
        return new OperatorClass(
                oid, method, name, INTEGERS, isDefault, "intarray", new IntArrayOps());
    }

    @Override
    public void extract(SqlType type, Object value, Consumer<ByteSlice> terms) {
        arrays.extract(type, value, terms);
    }

    @Override
    public @Nullable Strategy strategy(Condition condition) {
        if (condition.argumentType().sameTypeAs(ExtensionTypes.QUERY_INT)) {
            return (query, _) -> TermSearch.lossy(matching((WordQuery<?>) query));
        }
        Strategy ofArrays = arrays.strategy(condition);
        if (ofArrays == null) {
            return null;
        }
        // A scan of the table lets the operator refuse a NULL in its argument.
        return (argument, context) ->
                hasNull(argument) ? TermSearch.EVERYTHING : ofArrays.search(argument, context);
    }

    private static boolean hasNull(Object array) {
        return Arrays.asList(((SqlArray) array).toArray()).contains(null);
    }

    private TermQuery matching(WordQuery<?> query) {
        return query.words().size() > WORDS_MAX
                ? TermQuery.ALL
                : query.fold(
                        this::having,
                        _ -> TermQuery.ALL,
                        (left, right) -> TermQuery.and(List.of(left, right)),
                        (left, right) -> TermQuery.or(List.of(left, right)));
    }

    private TermQuery having(Object element) {
        List<ByteSlice> terms = new ArrayList<>();
        arrays.extract(INTEGERS, SqlArray.of(SqlType.INT4, List.of(element)), terms::add);
        return TermQuery.term(terms.getFirst());
    }
}
