package io.quorate.sql.textsearch;

import io.quorate.common.check.Check;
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

/// The stop words of each language: Lucene's lists, adjusted where PostgreSQL's differ.
final class StopWords {
    private static final Map<Language, Set<String>> BY_LANGUAGE =
            Arrays.stream(Language.values())
                    .collect(Collectors.toUnmodifiableMap(each -> each, StopWords::load));

    /// The further corrections of databases with exact locales. Older databases have stored vectors
    /// that were computed without them.
    private static final Map<Language, Set<String>> OF_POSTGRES =
            Map.of(
                    Language.NEPALI,
                    adjusted(
                            load(Language.NEPALI),
                            """
                            अन्यत्र अरुलाई आजको आफूलाई उनको उनले उहालाई कम कसैले कहाँबाट कहिलेकाहीं
                            गए गरि गरी गरेका गरेको गरेर गरौं गर्छ गर्छु गर्दै गर्न गर्नु गर्नुपर्छ
                            गर्ने गैर जसको जसबाट जसमा जसलाई जसले जस्तै तपाईको तिनिहरुलाई तिनीहरुको
                            तिनीहरू बीचमा भएको भन भने भन्छन् भन्छु भन्दा भन्नुभयो भन्ने मलाई यसको
                            यसपछि यसबाहेक यहाँसम्म सबैलाई से हुन हुने हुन् हो
                            """,
                            """
                            अगाडि अरू अर्का अर्की अर्ब अलिकति असार आइतवार आज आठ आश्विन उन उही एकै
                            कति कत्रा कत्री कत्रो करोड कस कस्ता कस्ती कस्तो कहिल्यै कहीं कार्तिक कुन
                            केहि खर्ब चाँडै चैत चौथो छौँ जति जत्रा जत्री जत्रो जस जस्ता जस्ती जेठ
                            जोसुकै तपाईं तापनि तिन त्यसकारण त्यसपछि त्यसमा त्यसैले थिएनन् थोरै दस
                            देख देख्न दोश्रो पर्सी पौष प्रत्येक प्रथम फागुन फेरि बन्द बन्न बाटो
                            बिहिवार बुधवार भदौ भोलि भोली मंसिर मङ्गलवार महिना माघ यत्ति यत्रा यत्री
                            यत्रो यस्ता यस्ती यिन यिनी लाख वरिपरि वर्ष वाहेक विरुद्ध विशेष वैशाख
                            शनिवार शुक्रवार सँग सँगै सधैं सय साउन सुन्ना सोध्न सोमवार हजार हप्ता
                            हामी हाम्रो हिजो होला होस्
                            """),
                    Language.TURKISH,
                    adjusted(
                            load(Language.TURKISH),
                            """
                            altmış altı ancak arada ayrıca bana ben benden beni benim beri beş bile
                            bin bir birkez birçok birşeyi bizden bize bizi bizim buna bunda bundan
                            bunlar bunları bunların bunu bunun burada böyle böylece dahi değil diğer
                            doksan dokuz dolayı dolayısıyla dört edecek eden ederek edilecek
                            ediliyor edilmesi ediyor elli etmesi etti ettiği ettiğini göre halen
                            hangi hatta henüz herhangi herkesin hiçbir iki ilgili itibaren
                            itibariyle işte kadar karşın katrilyon kendi kendilerine kendini kendisi
                            kendisine kendisini kimden kime kimi kimse kırk milyar milyon nedenle
                            olan olarak oldu olduklarını olduğu olduğunu olmadı olmadığı olmak
                            olması olmayan olmaz olsa olsun olup olur olursa oluyor on ona ondan
                            onlar onlardan onları onların onu onun otuz oysa pek rağmen sadece sekiz
                            seksen sen senden seni senin sizden sizi sizin tarafından trilyon var
                            vardı yapacak yapmak yaptı yaptıkları yaptığı yaptığını yapılan
                            yapılması yapıyor yedi yerine yetmiş yine yirmi yoksa yüz zaten öyle
                            üzere üç şeyden şeyi şeyler şuna şunda şundan şunları şunu şöyle
                            """,
                            "az"));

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
