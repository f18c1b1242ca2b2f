package io.quorate.sql.inverted.opclass;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.regex.RequiredText;
import io.quorate.sql.trigram.Similarity;
import io.quorate.sql.trigram.Trigrams;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// `gin_trgm_ops` and `gist_trgm_ops`: a term is the three bytes of a trigram. Every search needs a recheck.
final class TrigramOps implements TermExtractor {
    /// A search uses no more trigrams than this. Leaving one out only admits more rows.
    private static final int TERMS_MAX = 256;

    @Override
    public void extract(SqlType type, Object value, Consumer<ByteSlice> terms) {
        for (int trigram : Trigrams.of((String) value).distinct()) {
            terms.accept(term(trigram));
        }
    }

    @Override
    public @Nullable Strategy strategy(Condition condition) {
        if (!condition.argumentType().kind().isString()) {
            return null;
        }
        boolean left = condition.indexedOnLeft();
        boolean isCitext = condition.indexedType().kind() == TypeKind.CITEXT;
        return switch (condition.operator()) {
            case "=" -> lossy(text -> new Search().all(Trigrams.of(text)));
            case "~~", "~~*" -> left ? lossy(pattern -> new Search().like(pattern)) : null;
            case "~" -> left ? regex(isCitext ? "i" : "") : null;
            case "~*" -> left ? regex("i") : null;
            case "%" -> similar(Similarity.WHOLE);
            case "%>" -> left ? similar(Similarity.WORD) : null;
            case "<%" -> left ? null : similar(Similarity.WORD);
            case "%>>" -> left ? similar(Similarity.STRICT_WORD) : null;
            case "<<%" -> left ? null : similar(Similarity.STRICT_WORD);
            default -> null;
        };
    }

    private static Strategy lossy(Function<String, TermQuery> query) {
        return (argument, context) -> TermSearch.lossy(query.apply((String) argument));
    }

    private static Strategy regex(String flags) {
        return lossy(
                pattern -> new Search().all(RequiredText.of(pattern, flags, Trigrams::normalize)));
    }

    private static Strategy similar(Similarity measure) {
        return (argument, context) -> {
            int[] trigrams = Trigrams.of((String) argument).distinct();
            double threshold = measure.threshold(context);
            return TermSearch.lossy(
                    new Search()
                            .atLeast(Similarity.sharedMin(trigrams.length, threshold), trigrams));
        };
    }

    /// A final sigma or a dot above: ICU's lower case may have it where the trigrams of the same text do not.
    private static boolean isFromFullMapping(char character) {
        return character == 'ς' || character == 0x307;
    }

    private static ByteSlice term(int trigram) {
        return ByteSlice.of(trigram >> 16, trigram >> 8 & 0xff, trigram & 0xff);
    }

    /// Builds one query of at most [#TERMS_MAX] terms.
    private static final class Search {
        private int termsLeft = TERMS_MAX;

        /// A space stands for either end of the text.
        TermQuery like(String pattern) {
            List<TermQuery> queries = new ArrayList<>();
            StringBuilder part = new StringBuilder(" ");
            for (int at = 0; at < pattern.length(); at++) {
                Cancellation.step();
                char character = pattern.charAt(at);
                if (character == '%' || character == '_' || isFromFullMapping(character)) {
                    addPart(part.toString(), queries);
                    part.setLength(0);
                } else if (character != '\\') {
                    part.append(character);
                } else if (++at < pattern.length()) {
                    if (isFromFullMapping(pattern.charAt(at))) {
                        return TermQuery.ALL;
                    }
                    part.append(pattern.charAt(at));
                } else {
                    // The operator reports the dangling escape.
                    return TermQuery.ALL;
                }
            }
            addPart(part + " ", queries);
            return TermQuery.and(queries);
        }

        TermQuery all(RequiredText required) {
            List<TermQuery> queries = new ArrayList<>();
            required.parts().forEach(part -> addPart(part, queries));
            for (List<RequiredText> choice : required.choices()) {
                List<TermQuery> alternatives = new ArrayList<>();
                choice.forEach(alternative -> alternatives.add(all(alternative)));
                queries.add(TermQuery.or(alternatives));
            }
            return TermQuery.and(queries);
        }

        TermQuery all(Trigrams trigrams) {
            int[] distinct = trigrams.distinct();
            return atLeast(distinct.length, distinct);
        }

        TermQuery atLeast(int count, int[] trigrams) {
            int used = Math.min(trigrams.length, termsLeft);
            termsLeft -= used;
            return TermQuery.atLeast(
                    count - (trigrams.length - used),
                    Arrays.stream(trigrams, 0, used)
                            .mapToObj(trigram -> TermQuery.term(term(trigram)))
                            .toList());
        }

        private void addPart(String part, List<TermQuery> queries) {
            TermQuery query = all(Trigrams.ofPart(part));
            if (!(query instanceof TermQuery.All)) {
                queries.add(query);
            }
        }
    }
}
