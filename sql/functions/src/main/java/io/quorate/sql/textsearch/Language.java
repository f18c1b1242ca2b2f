package io.quorate.sql.textsearch;

import io.quorate.common.check.Check;
import java.util.List;
import java.util.Locale;
import org.tartarus.snowball.SnowballStemmer;
import org.tartarus.snowball.ext.ArabicStemmer;
import org.tartarus.snowball.ext.ArmenianStemmer;
import org.tartarus.snowball.ext.BasqueStemmer;
import org.tartarus.snowball.ext.CatalanStemmer;
import org.tartarus.snowball.ext.DanishStemmer;
import org.tartarus.snowball.ext.DutchStemmer;
import org.tartarus.snowball.ext.EnglishStemmer;
import org.tartarus.snowball.ext.FinnishStemmer;
import org.tartarus.snowball.ext.FrenchStemmer;
import org.tartarus.snowball.ext.GermanStemmer;
import org.tartarus.snowball.ext.GreekStemmer;
import org.tartarus.snowball.ext.HindiStemmer;
import org.tartarus.snowball.ext.HungarianStemmer;
import org.tartarus.snowball.ext.IndonesianStemmer;
import org.tartarus.snowball.ext.IrishStemmer;
import org.tartarus.snowball.ext.ItalianStemmer;
import org.tartarus.snowball.ext.LithuanianStemmer;
import org.tartarus.snowball.ext.NepaliStemmer;
import org.tartarus.snowball.ext.NorwegianStemmer;
import org.tartarus.snowball.ext.PortugueseStemmer;
import org.tartarus.snowball.ext.RomanianStemmer;
import org.tartarus.snowball.ext.RussianStemmer;
import org.tartarus.snowball.ext.SerbianStemmer;
import org.tartarus.snowball.ext.SpanishStemmer;
import org.tartarus.snowball.ext.SwedishStemmer;
import org.tartarus.snowball.ext.TamilStemmer;
import org.tartarus.snowball.ext.TurkishStemmer;
import org.tartarus.snowball.ext.YiddishStemmer;

/// The Snowball languages, in the order of their oids. Lucene 9 has the stemmers of PostgreSQL 15, but for Yiddish. [NewerStems] derives
/// those of 18 from them. Indexes store the stems, so they must never change.
public enum Language {
    ARABIC,
    ARMENIAN,
    BASQUE,
    CATALAN,
    DANISH,
    DUTCH,
    ENGLISH,
    FINNISH,
    FRENCH,
    GERMAN,
    GREEK,
    HINDI,
    HUNGARIAN,
    INDONESIAN,
    IRISH,
    ITALIAN,
    LITHUANIAN,
    NEPALI,
    NORWEGIAN,
    PORTUGUESE,
    ROMANIAN,
    RUSSIAN,
    SERBIAN,
    SPANISH,
    SWEDISH,
    TAMIL,
    TURKISH,
    YIDDISH;

    public String sqlName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// The stem of a word in lower case. A word that is all suffix stays whole.
    ///
    /// @param isNewer whether to use the algorithm of PostgreSQL 18
    String stem(String word, boolean isNewer) {
        if (word.codePointCount(0, word.length()) == word.length()) {
            return stemChars(word, isNewer);
        }
        // The stemmers would count a surrogate pair as two letters, so one surrogate stands in for
        // it.
        List<Integer> pairs =
                word.codePoints()
                        .filter(Character::isSupplementaryCodePoint)
                        .distinct()
                        .boxed()
                        .toList();
        Check.that(
                pairs.size() <= Character.MAX_SURROGATE - Character.MIN_SURROGATE,
                "long words are not stemmed");
        StringBuilder narrow = new StringBuilder();
        word.codePoints()
                .forEach(each ->
                        narrow.append(
                                (char)
                                        (Character.isBmpCodePoint(each)
                                                ? each
                                                : Character.MIN_SURROGATE + pairs.indexOf(each))));
        StringBuilder stem = new StringBuilder();
        stemChars(narrow.toString(), isNewer)
                .chars()
                .forEach(each ->
                        stem.appendCodePoint(
                                Character.isSurrogate((char) each)
                                        ? pairs.get(each - Character.MIN_SURROGATE)
                                        : each));
        return stem.toString();
    }

    private String stemChars(String word, boolean isNewer) {
        String stem = isNewer ? NewerStems.of(word, this, this::olderStem) : olderStem(word);
        return stem.isEmpty() ? word : stem;
    }

    private String olderStem(String word) {
        if (this == GREEK && GreekStem.isDoubled(word)) {
            return "ισα";
        }
        SnowballStemmer stemmer = newStemmer();
        stemmer.setCurrent(word);
        stemmer.stem();
        return stemmer.getCurrent();
    }

    /// Stemmers have state, and are cheap to create.
    private SnowballStemmer newStemmer() {
        return switch (this) {
            case ARABIC -> new ArabicStemmer();
            case ARMENIAN -> new ArmenianStemmer();
            case BASQUE -> new BasqueStemmer();
            case CATALAN -> new CatalanStemmer();
            case DANISH -> new DanishStemmer();
            case DUTCH -> new DutchStemmer();
            case ENGLISH -> new EnglishStemmer();
            case FINNISH -> new FinnishStemmer();
            case FRENCH -> new FrenchStemmer();
            case GERMAN -> new GermanStemmer();
            case GREEK -> new GreekStemmer();
            case HINDI -> new HindiStemmer();
            case HUNGARIAN -> new HungarianStemmer();
            case INDONESIAN -> new IndonesianStemmer();
            case IRISH -> new IrishStemmer();
            case ITALIAN -> new ItalianStemmer();
            case LITHUANIAN -> new LithuanianStemmer();
            case NEPALI -> new NepaliStemmer();
            case NORWEGIAN -> new NorwegianStemmer();
            case PORTUGUESE -> new PortugueseStemmer();
            case ROMANIAN -> new RomanianStemmer();
            case RUSSIAN -> new RussianStemmer();
            case SERBIAN -> new SerbianStemmer();
            case SPANISH -> new SpanishStemmer();
            case SWEDISH -> new SwedishStemmer();
            case TAMIL -> new TamilStemmer();
            case TURKISH -> new TurkishStemmer();
            case YIDDISH -> new YiddishStemmer();
        };
    }
}
