package io.quorate.sql.inverted.opclass;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.hstore.Hstore;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// `gin_hstore_ops` and `gist_hstore_ops`: a term for each key, and one for each pair. A search is exact unless one of its
/// terms is long enough to have been cut.
final class HstoreOps implements TermExtractor {
    private static final int TERM_BYTES_MAX = 256;

    @Override
    public void extract(SqlType type, Object value, Consumer<ByteSlice> terms) {
        for (Hstore.Pair pair : ((Hstore) value).pairs()) {
            terms.accept(ofKey(pair.key()));
            terms.accept(ofPair(pair));
        }
    }

    @Override
    public @Nullable Strategy strategy(Condition condition) {
        if (!condition.indexedOnLeft()) {
            return condition.operator().equals("<@") ? (pairs, _) -> containing(pairs) : null;
        }
        return switch (condition.operator()) {
            case "@>" -> (pairs, _) -> containing(pairs);
            case "?" -> (key, _) -> search(List.of(ofKey((String) key)), TermQuery::and);
            case "?&" -> (keys, _) -> search(ofKeys(keys), TermQuery::and);
            case "?|" -> (keys, _) -> search(ofKeys(keys), TermQuery::or);
            default -> null;
        };
    }

    private static TermSearch containing(Object hstore) {
        return search(
                ((Hstore) hstore).pairs().stream().map(HstoreOps::ofPair).toList(), TermQuery::and);
    }

    private static TermSearch search(
            List<ByteSlice> terms, Function<List<TermQuery>, TermQuery> combine) {
        return new TermSearch(
                combine.apply(terms.stream().map(TermQuery::term).toList()),
                terms.stream().allMatch(term -> term.length() < TERM_BYTES_MAX));
    }

    private static List<ByteSlice> ofKeys(Object array) {
        return Arrays.stream(((SqlArray) array).toArray())
                .filter(Objects::nonNull)
                .map(key -> ofKey((String) key))
                .toList();
    }

    private static ByteSlice ofKey(String key) {
        return cut("K" + key);
    }

    /// No text holds a zero byte.
    private static ByteSlice ofPair(Hstore.Pair pair) {
        return cut(
                pair.value() == null ? "N" + pair.key() : "V" + pair.key() + "\0" + pair.value());
    }

    private static ByteSlice cut(String term) {
        ByteSlice bytes = ByteSlice.utf8(term);
        return bytes.length() <= TERM_BYTES_MAX
                ? bytes
                : ByteSlice.wrap(bytes.slice(0, TERM_BYTES_MAX).toByteArray());
    }
}
