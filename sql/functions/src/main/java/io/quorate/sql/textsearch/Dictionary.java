package io.quorate.sql.textsearch;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.textsearch.token.Characters;
import io.quorate.sql.unaccent.Unaccent;
import java.util.regex.Pattern;

/// Normalizes a token to a lexeme.
public sealed interface Dictionary {
    long oid();

    String name();

    /// The lexeme, or the empty string for a stop word.
    String lexize(String token);

    /// Whether it only rewrites the token for the next dictionary.
    default boolean isFilter() {
        return false;
    }

    /// Returns the dictionary in another edition, if it has several.
    default Dictionary with(Stemming stemming) {
        return this;
    }

    /// Only folds the case.
    record Simple() implements Dictionary {
        @Override
        public long oid() {
            return 3765;
        }

        @Override
        public String name() {
            return "simple";
        }

        @Override
        public String lexize(String token) {
            return Characters.toLowerCase(token);
        }
    }

    /// The filter of the extension `unaccent`.
    record Unaccenting(boolean hasNewerRules) implements Dictionary {
        public static final long OID = 14_152;

        public Unaccenting() {
            this(false);
        }

        @Override
        public Dictionary with(Stemming stemming) {
            return new Unaccenting(stemming.hasNewerStems());
        }

        @Override
        public long oid() {
            return OID;
        }

        @Override
        public String name() {
            return "unaccent";
        }

        @Override
        public String lexize(String token) {
            return Unaccent.strip(token, hasNewerRules);
        }

        @Override
        public boolean isFilter() {
            return true;
        }
    }

    /// Folds the case, drops stop words and stems the rest.
    record Snowball(Language language, Stemming stemming) implements Dictionary {
        private static final long FIRST_OID = 13_151;

        /// Longer tokens are no words, and some stemmers would take quadratic time.
        private static final int STEMMED_BYTES_MAX = 1000;

        private static final Pattern HEBREW = Pattern.compile("\\p{InHebrew}");

        public Snowball(Language language) {
            this(language, Stemming.FIRST);
        }

        @Override
        public Dictionary with(Stemming edition) {
            return new Snowball(language, edition);
        }

        /// The language's configuration has the next oid.
        @Override
        @SuppressWarnings("EnumOrdinal") // The order is fixed by PostgreSQL's oids.
        public long oid() {
            return FIRST_OID + 2L * language.ordinal();
        }

        @Override
        public String name() {
            return language.sqlName() + "_stem";
        }

        @Override
        public String lexize(String token) {
            String word = Characters.toLowerCase(token);
            if (!Characters.fitsInBytes(token, STEMMED_BYTES_MAX)) {
                return word;
            }
            if (language == Language.YIDDISH && stemming.isExact() && HEBREW.matcher(word).find()) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "text search dictionary \"yiddish_stem\" is not supported for \"%s\""
                                        .formatted(token))
                        .withDetail(
                                "Its stems of words in Hebrew letters would differ from PostgreSQL's.")
                        .withHint("Use the configuration \"simple\".");
            }
            return StopWords.of(language, stemming).contains(word)
                    ? ""
                    : language.stem(word, stemming.hasNewerStems());
        }

        public boolean hasStopWords() {
            return !StopWords.of(language, stemming).isEmpty();
        }
    }
}
