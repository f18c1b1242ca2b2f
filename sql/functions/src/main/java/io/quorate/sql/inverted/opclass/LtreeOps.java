package io.quorate.sql.inverted.opclass;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ltree.LabelPattern;
import io.quorate.sql.type.ltree.Lquery;
import io.quorate.sql.type.ltree.Ltree;
import io.quorate.sql.type.ltree.WordQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `gist_ltree_ops` and `gist__ltree_ops`. A path has a term for each level: the label, a zero byte, and a hash of the path
/// down to it. So a subtree is one term, and a label in any position is a range. One more term, without a label, stands
/// for the whole path. An array has the terms of all its paths. Every search needs a recheck.
final class LtreeOps implements TermExtractor {
    static final List<OperatorClass> CLASSES =
            List.of(
                    new OperatorClass(
                            14_210,
                            OperatorClass.GIST,
                            "gist_ltree_ops",
                            ExtensionTypes.LTREE,
                            true,
                            "ltree",
                            new LtreeOps()),
                    new OperatorClass(
                            14_211,
                            OperatorClass.GIST,
                            "gist__ltree_ops",
                            Objects.requireNonNull(SqlType.arrayOf(ExtensionTypes.LTREE)),
                            true,
                            "ltree",
                            new LtreeOps()));

    private static final int LABEL_BYTES_MAX = 64;

    /// An `ltxtquery` with more words is not searched for, which bounds the depth of a search.
    private static final int WORDS_MAX = 200;

    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    @Override
    public void extract(SqlType type, Object value, Consumer<ByteSlice> terms) {
        for (Object path : elements(value).toList()) {
            List<String> labels = ((Ltree) path).labels();
            long[] hashes = hashes(labels);
            for (int level = 0; level < labels.size(); level++) {
                terms.accept(term(labels.get(level), hashes[level + 1]));
            }
            terms.accept(term("", hashes[labels.size()]));
        }
    }

    @Override
    public @Nullable Strategy strategy(Condition condition) {
        String operator = condition.operator();
        boolean takesPath = condition.argumentType().sameTypeAs(ExtensionTypes.LTREE);
        // Between two arrays, these symbols are the operators of arrays.
        boolean comparesPaths = takesPath || !condition.indexedType().isArray();
        return switch (operator) {
            case "=" -> takesPath ? anyOf(path -> ancestors((Ltree) path).getLast()) : null;
            case "<@", "@>" -> {
                boolean findsDescendants = operator.equals("<@") == condition.indexedOnLeft();
                yield comparesPaths
                        ? anyOf(path ->
                                findsDescendants
                                        ? subtree(((Ltree) path).labels())
                                        : TermQuery.or(ancestors((Ltree) path)))
                        : null;
            }
            case "~", "?" -> anyOf(query -> matching((Lquery) query));
            case "@" -> anyOf(query -> matching((WordQuery<?>) query));
            default -> null;
        };
    }

    private static Strategy anyOf(Function<Object, TermQuery> search) {
        return (argument, _) ->
                TermSearch.lossy(TermQuery.or(elements(argument).map(search).toList()));
    }

    private static Stream<Object> elements(Object value) {
        return value instanceof SqlArray array
                ? Arrays.stream(array.toArray()).filter(Objects::nonNull)
                : Stream.of(value);
    }

    /// From the empty path to the path itself.
    private static List<TermQuery> ancestors(Ltree path) {
        return Arrays.stream(hashes(path.labels()))
                .mapToObj(hash -> TermQuery.term(term("", hash)))
                .toList();
    }

    private static TermQuery subtree(List<String> labels) {
        return labels.isEmpty()
                ? TermQuery.ALL
                : TermQuery.term(term(labels.getLast(), hashes(labels)[labels.size()]));
    }

    /// The subtree of the leading plain labels, and each later label that must occur.
    private static TermQuery matching(Lquery query) {
        List<Lquery.Item> items = query.items();
        List<String> root =
                items.stream()
                        .takeWhile(LtreeOps::isPlain)
                        .map(item -> item.alternatives().getFirst().text())
                        .toList();
        List<TermQuery> required = new ArrayList<>(List.of(subtree(root)));
        for (Lquery.Item item : items.subList(root.size(), items.size())) {
            if (!item.isNegated() && item.low() > 0 && !item.alternatives().isEmpty()) {
                required.add(
                        TermQuery.or(
                                item.alternatives().stream().map(LtreeOps::anywhere).toList()));
            }
        }
        return TermQuery.and(required);
    }

    private static boolean isPlain(Lquery.Item item) {
        return !item.alternatives().isEmpty()
                && item.toString().equals(item.alternatives().getFirst().text());
    }

    private static TermQuery matching(WordQuery<?> query) {
        return query.words().size() > WORDS_MAX
                ? TermQuery.ALL
                : query.fold(
                        word -> anywhere((LabelPattern) word),
                        _ -> TermQuery.ALL,
                        (left, right) -> TermQuery.and(List.of(left, right)),
                        (left, right) -> TermQuery.or(List.of(left, right)));
    }

    private static TermQuery anywhere(LabelPattern pattern) {
        if (pattern.byWords() || pattern.ignoresCase()) {
            return TermQuery.ALL;
        }
        ByteSlice term = term(pattern.text(), 0);
        return TermQuery.prefix(
                term.slice(0, term.length() - Long.BYTES - (pattern.isPrefix() ? 1 : 0)));
    }

    /// By number of levels, the FNV-1a hash of the UTF-16 units of those labels, with a dot after each.
    private static long[] hashes(List<String> labels) {
        long[] hashes = new long[labels.size() + 1];
        hashes[0] = FNV_BASIS;
        for (int level = 0; level < labels.size(); level++) {
            String label = labels.get(level) + ".";
            long hash = hashes[level];
            for (int i = 0; i < label.length(); i++) {
                hash = (hash ^ label.charAt(i)) * FNV_PRIME;
            }
            hashes[level + 1] = hash;
        }
        return hashes;
    }

    private static ByteSlice term(String label, long hash) {
        ByteSlice bytes = ByteSlice.utf8(label);
        ByteWriter out = new ByteWriter(32);
        out.putRaw(bytes.slice(0, Math.min(bytes.length(), LABEL_BYTES_MAX)));
        out.putByte(0);
        out.putLong(hash);
        return out.intoSlice();
    }
}
