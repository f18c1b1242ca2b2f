package io.quorate.sql.textsearch;

import java.util.regex.Pattern;

/// The Greek words that reach the stemmer's rules for `ισα` and `αγαμε`, which are faulty in
/// Lucene 9 and PostgreSQL 15.
final class GreekStem {
    private static final String PAST = "(?:α|εσ|ε|αμε|ατε|αν|ανε)";

    /// The endings that the stemmer removes before it comes to the rule.
    private static final String EARLIER_ENDINGS =
            "(?:ωθηκ" + PAST + ")?(?:ιζ(?:" + PAST + "|ω|εισ|ει|ουμε|ετε|ουν|ουνε))?";

    private static final Pattern SINGLE = Pattern.compile("ισα" + EARLIER_ENDINGS);
    private static final Pattern DOUBLED = Pattern.compile("ισαισ" + PAST + EARLIER_ENDINGS);

    private GreekStem() {}

    /// Returns the stem of PostgreSQL 18. The older stemmer leaves nothing of the forms of `ίσα`,
    /// and appends the stem of `αγαμε` to that word if it has removed an ending before.
    static String newer(String word, String olderStem) {
        if (matches(SINGLE, word)) {
            return "ισ";
        }
        return olderStem.equals("αγαμεαγαμ") && !word.startsWith(olderStem) ? "αγαμ" : olderStem;
    }

    /// Whether the word is a form of `ισαίσα`, on which Lucene's stemmer throws.
    static boolean isDoubled(String word) {
        return matches(DOUBLED, word);
    }

    /// Ignores the accents that the stemmer does.
    private static boolean matches(Pattern pattern, String word) {
        if (!word.startsWith("ι") && !word.startsWith("ί")) {
            return false;
        }
        String plain =
                word.replace('ά', 'α')
                        .replace('έ', 'ε')
                        .replace('ή', 'η')
                        .replace('ί', 'ι')
                        .replace('ό', 'ο')
                        .replace('ύ', 'υ')
                        .replace('ώ', 'ω')
                        .replace('ς', 'σ');
        return pattern.matcher(plain).matches();
    }
}
