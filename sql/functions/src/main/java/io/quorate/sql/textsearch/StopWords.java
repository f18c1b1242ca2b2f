package io.quorate.sql.textsearch;

import io.quorate.common.check.Check;
import io.quorate.sql.type.ResourceLines;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.tartarus.snowball.SnowballStemmer;

/// The stop words of each language: Lucene's lists, adjusted where PostgreSQL has an earlier edition of the same list. Its
/// lists for Nepali and Turkish have another origin, and lie beside this class.
final class StopWords {
    private static final Map<Language, Set<String>> BY_LANGUAGE =
            Arrays.stream(Language.values())
                    .collect(Collectors.toUnmodifiableMap(each -> each, StopWords::load));

    private static final Map<Language, Set<String>> OF_POSTGRES =
            Map.of(
                    Language.NEPALI,
                            Set.copyOf(ResourceLines.of(StopWords.class, "nepali-stop-words.txt")),
                    Language.TURKISH,
                            Set.copyOf(
                                    ResourceLines.of(StopWords.class, "turkish-stop-words.txt")));

    private StopWords() {}

    static Set<String> of(Language language, Stemming stemming) {
        Set<String> exact = stemming.isExact() ? OF_POSTGRES.get(language) : null;
        return exact != null
                ? exact
                : Check.present(BY_LANGUAGE.get(language), "each language has a list");
    }

    private static Set<String> load(Language language) {
        String snowball = "snowball/" + language.sqlName() + "_stop.txt";
        return switch (language) {
            case DANISH, DUTCH, GERMAN, HUNGARIAN, ITALIAN, NORWEGIAN, PORTUGUESE, SWEDISH ->
                    read(snowball);
            // The parser splits a contraction, so the list needs its parts instead.
            case ENGLISH ->
                    adjusted(
                            read(snowball).stream()
                                    .filter(word -> !word.contains("'"))
                                    .collect(Collectors.toSet()),
                            "cannot could ought would",
                            "can don just now s t will");
            case FINNISH -> adjusted(read(snowball), "tuota tällä", "tallä tuotä");
            case FRENCH ->
                    adjusted(
                            read(snowball),
                            "ceci cela celà cet cette ici ils les leurs quel quelle quelles quels sans soi",
                            "as aura auras avions ayante ayantes ayants est fût sommes son étante étantes étants été étés");
            case RUSSIAN ->
                    adjusted(
                            read(snowball),
                            "говорил жизнь кажется сегодня сказал сказала сказать человек",
                            "");
            case SPANISH ->
                    adjusted(
                            read(snowball),
                            "sido siendo vosotras vosotros",
                            "sentid sentida sentidas sentido sentidos siente sintiendo vosostras vosostros");
            case NEPALI -> read("ne/stopwords.txt");
            case TURKISH -> read("tr/stopwords.txt");
            case ARABIC, ARMENIAN, BASQUE, CATALAN, GREEK, HINDI, INDONESIAN -> Set.of();
            case IRISH, LITHUANIAN, ROMANIAN, SERBIAN, TAMIL, YIDDISH -> Set.of();
        };
    }

    private static Set<String> adjusted(Set<String> list, String removed, String added) {
        Set<String> words = new HashSet<>(list);
        words(removed).forEach(words::remove);
        words.addAll(words(added));
        return Set.copyOf(words);
    }

    /// Comments start with `|` or `#`.
    private static Set<String> read(String file) {
        String resource = "/org/apache/lucene/analysis/" + file;
        try (InputStream in = SnowballStemmer.class.getResourceAsStream(resource)) {
            byte[] bytes = Check.present(in, "Lucene's jar holds " + file).readAllBytes();
            String text = new String(bytes, StandardCharsets.UTF_8);
            return Set.copyOf(words(text.replaceAll("[|#].*", "")));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(resource, unreadable);
        }
    }

    private static List<String> words(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+", -1));
    }
}
