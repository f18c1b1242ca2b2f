package io.quorate.sql.textsearch;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.textsearch.token.Characters;
import io.quorate.sql.textsearch.token.DocumentParser;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.tartarus.snowball.Among;

/// Columns and indexes store lexemes, so a new Lucene or JDK must not change them unnoticed. If this fails, keep the old
/// behaviour, or tell users in the changelog what to recompute. `TextAnalysisTest` compares the lexemes with PostgreSQL's.
class StoredLexemesTest {
    @Test
    void stemsAndStopWordsStayTheSame() throws ReflectiveOperationException {
        assertThat(checksums(List.of(Language.values()), Stemming.FIRST))
                .isEqualTo(
"""
arabic=720f3a33 armenian=5094367a basque=8740b4fc catalan=a5e8f203 danish=f0bc17b1 dutch=267235f8 english=955030fd \
finnish=62cc0fc french=b4bcbea7 german=730b34c4 greek=d0a1d565 hindi=d80b79d7 hungarian=52033ce8 indonesian=f1428e54 \
irish=1e778d3a italian=dbe93f7e lithuanian=54c935de nepali=d7abed8 norwegian=aa636cf5 portuguese=f973aa0d \
romanian=dfd6ad51 russian=7bb01912 serbian=6a7f4182 spanish=d51c8797 swedish=de4a0a69 tamil=ff933ce2 turkish=ac004d70 \
yiddish=799854ce\
""");
    }

    @Test
    void newerStemsStayTheSame() throws ReflectiveOperationException {
        List<Language> changed = List.of(Language.GERMAN, Language.ROMANIAN, Language.SWEDISH);
        assertThat(checksums(changed, new Stemming(true, false)))
                .isEqualTo("german=dece0515 romanian=691f3280 swedish=1fbceeb2");
    }

    @Test
    void aGreekWordOnWhichLuceneFailsHasTheStemOfPostgres() {
        assertThat(new Dictionary.Snowball(Language.GREEK).lexize("ισαίσα")).isEqualTo("ισα");
    }

    private static String checksums(List<Language> languages, Stemming stemming)
            throws ReflectiveOperationException {
        StringJoiner checksums = new StringJoiner(" ");
        for (Language language : languages) {
            List<String> affixes = affixes(language);
            Random random = new Random(1);
            List<String> output = new ArrayList<>(new TreeSet<>(StopWords.of(language, stemming)));
            for (int i = 0; i < 3_000; i++) {
                StringBuilder word = new StringBuilder();
                for (int parts = 1 + i % 4; parts > 0; parts--) {
                    word.append(affixes.get(random.nextInt(affixes.size())));
                }
                output.add(new Dictionary.Snowball(language, stemming).lexize(word.toString()));
            }
            checksums.add(language.sqlName() + "=" + checksum(String.join(" ", output)));
        }
        return checksums.toString();
    }

    @Test
    void lettersAndTheirLowerCaseStayTheSame() {
        StringBuilder output = new StringBuilder();
        for (int c = 1; c < 0x32400; c++) {
            DocumentParser parser = new DocumentParser("é" + Character.toString(c));
            assertThat(parser.next()).isTrue();
            output.append(Characters.toLowerCase(parser.text()))
                    .append(Characters.isLetterOrDigit(c) ? '+' : '-');
        }
        assertThat(checksum(output.toString())).isEqualTo("92639f6d");
    }

    /// All that the stemmer's rules look for. Words that are made of them reach those rules.
    private static List<String> affixes(Language language) throws ReflectiveOperationException {
        String name = language.name().charAt(0) + language.sqlName().substring(1);
        Field affix = Among.class.getDeclaredField("s");
        affix.setAccessible(true);
        Set<String> affixes = new TreeSet<>();
        for (Field table :
                Class.forName("org.tartarus.snowball.ext." + name + "Stemmer")
                        .getDeclaredFields()) {
            if (table.getType() == Among[].class) {
                table.setAccessible(true);
                for (Among each : (Among[]) table.get(null)) {
                    affixes.add(new String((char[]) affix.get(each)));
                }
            }
        }
        return List.copyOf(affixes);
    }

    private static String checksum(String text) {
        CRC32 crc = new CRC32();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(crc.getValue());
    }
}
