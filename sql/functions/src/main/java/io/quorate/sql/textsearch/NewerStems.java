package io.quorate.sql.textsearch;

import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The stems of PostgreSQL 18, as changes to those of 15. One class path cannot hold both
/// generations of Lucene's stemmers, and most changes only adjust a stemmer's input or output.
final class NewerStems {
    /// The forms of `add`, `egg`, `off` and their like, which keep the double consonant.
    private static final Pattern SHORT_ENGLISH_VERB =
            Pattern.compile("'?([aeo]([bdfgmnprt])\\2)(?:ed|ing)(?:ly)?s?(?:'|'s|'s')?");

    /// An article or pronoun that has lost its vowel, as in `l'eau`.
    private static final Pattern FRENCH_ELISION = Pattern.compile("(?:[cdjlmnst]|qu)'");

    private static final Pattern SWEDISH_OST = Pattern.compile("[iklnprtuv]öst\\z");

    /// The last step of the Swedish stemmer either removes one of these, or shortens `öst`.
    private static final Pattern SWEDISH_LAST_SUFFIX = Pattern.compile("l?ig|els");

    private static final Pattern SWEDISH_SYLLABLE = Pattern.compile("[aeiouyäåö][^aeiouyäåö]");
    private static final int SWEDISH_STEM_LENGTH_MIN = 3;

    private NewerStems() {}

    /// Returns the stem of a word in lower case, which may be empty.
    ///
    /// @param older the language's stemmer of PostgreSQL 15
    static String of(String word, Language language, UnaryOperator<String> older) {
        return switch (language) {
            case ENGLISH -> {
                Matcher verb = SHORT_ENGLISH_VERB.matcher(word);
                yield verb.matches() ? verb.group(1) : older.apply(word);
            }
            case FRENCH -> {
                Matcher elision = FRENCH_ELISION.matcher(word);
                boolean isElided = elision.lookingAt() && elision.end() < word.length();
                yield older.apply(isElided ? word.substring(elision.end()) : word);
            }
            case GERMAN -> GermanStem.of(word);
            case GREEK -> GreekStem.newer(word, older.apply(word));
            case ITALIAN -> word.equals("divano") ? "divan" : older.apply(word);
            // The older stemmer knows only the letters with a cedilla. Stems now have a comma.
            case ROMANIAN ->
                    older.apply(word.replace('ș', 'ş').replace('ț', 'ţ'))
                            .replace('ş', 'ș')
                            .replace('ţ', 'ț');
            case SWEDISH -> swedish(word, older.apply(word));
            // An apostrophe separates a proper name from its suffixes.
            case TURKISH -> older.apply(word.split("'", 2)[0]);
            default -> older.apply(word);
        };
    }

    /// Shortens a final `öst` that lies behind the first syllable.
    private static String swedish(String word, String stem) {
        Matcher syllable = SWEDISH_SYLLABLE.matcher(word);
        boolean isShortened =
                SWEDISH_OST.matcher(stem).find()
                        && syllable.find()
                        && stem.length() - "öst".length()
                                >= Math.max(syllable.end(), SWEDISH_STEM_LENGTH_MIN)
                        && !SWEDISH_LAST_SUFFIX.matcher(word.substring(stem.length())).lookingAt();
        return isShortened ? stem.substring(0, stem.length() - 1) : stem;
    }
}
