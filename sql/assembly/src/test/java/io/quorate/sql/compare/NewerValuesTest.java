package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.textsearch.Language;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.testing.Seeds;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A database of each version computes the values of a live PostgreSQL of that version.
@LongTier
final class NewerValuesTest {
    private static final int BATCH = 2_000;
    private static final int DIFFERENCES_MAX = 20;

    /// For each language whose stemmer has changed, pieces of words that reach the changed rules.
    private static final Map<Language, String> PIECES =
            new EnumMap<>(
                    Map.of(
                            Language.DUTCH, "é è ë a b k en e s heid ig",
                            Language.ENGLISH,
                                    "a e o i u y dd gg ff ll ss rr d ed ing ly s ' 's eed",
                            Language.FRENCH, "l' d' qu' s' ' u qu l a eau été ment y ions",
                            Language.GERMAN,
                                    "a e o u y ä ü ae oe ue qu ß b k syst em er erin nen ln s nis en est st ig ik isch end ung lich heit keit",
                            Language.GREEK, "ισα ίσα ισ α ες ιζω ωθηκα αγαμε με νε εμπα",
                            Language.ITALIAN, "divan divano o a ò",
                            Language.ROMANIAN, "ș ş ț ţ a e i ă b c iune ie ti te ul",
                            Language.SWEDISH, "öst löst ö a r l v b t st ig lig els en s are fullt",
                            Language.TURKISH, "' a e ı ank ara nın ler dir d g"));

    private final List<String> differences = new ArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final Chance chance = new Chance(Seeds.single(1), 0);
    private final Answer.Source quorate = QuorateSource.overNothing();
    private Answer.Source postgres;

    private void connect(int major) throws IOException, InterruptedException {
        opened.add(quorate);
        PostgresServer server = PostgresServer.start(major);
        opened.add(server);
        postgres = server.connect();
        opened.add(postgres);
        rowsOf(quorate.ask("ALTER DATABASE quorate POSTGRES_VERSION " + major));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 18})
    void powersHaveTheSameDigits(int major) throws Exception {
        connect(major);
        List<String> operands = new ArrayList<>();
        for (int i = 0; i < 3 * BATCH; i++) {
            String digits =
                    chance.in100(30)
                            ? chance.oneOf("1", "10", "2", "5", "25", "9999", "99999999999999999")
                            : Integer.toString(1 + chance.below(1 << (1 + chance.below(30))));
            operands.add(
                    "%s%se%d %d%s"
                            .formatted(
                                    chance.oneOf("", "", "-"),
                                    digits,
                                    chance.below(25) - 20,
                                    chance.below(41) - 20,
                                    chance.oneOf("", "", ".0", "." + "0".repeat(25))));
        }
        operands.addAll(List.of("0 0", "0 3", "0.000 2", "1e-500 3", "1.000000001 2147483647"));
        // PostgreSQL 15 computes with too few digits, so that its last ones may be wrong.
        String power = "split_part(t, ' ', 1)::numeric ^ split_part(t, ' ', 2)::numeric";
        compare(major == 15 ? "scale(" + power + ")" : power, operands);
    }

    @Test
    void wordsHaveTheStemsOf18() throws Exception {
        connect(18);
        for (Map.Entry<Language, String> entry : PIECES.entrySet()) {
            List<String> pieces = List.of(entry.getValue().split(" ", -1));
            List<String> words = new ArrayList<>(vocabularyOf(entry.getKey()));
            for (int i = 0; i < 10 * BATCH; i++) {
                StringBuilder word = new StringBuilder();
                for (int count = 1 + chance.below(6); count > 0; count--) {
                    word.append(chance.oneOf(pieces));
                }
                words.add(word.toString());
            }
            compare("ts_lexize('" + entry.getKey().sqlName() + "_stem', t)", words);
        }
    }

    @Test
    void builtInLocalesHaveTheClassesOf18() throws Exception {
        connect(18);
        List<String> classes = new ArrayList<>(List.of("\\w", "\\d", "\\s"));
        for (String name : "alpha alnum upper lower punct print graph blank cntrl".split(" ", -1)) {
            classes.add("[[:" + name + ":]]");
        }
        for (String collation : List.of("pg_c_utf8", "pg_unicode_fast")) {
            compare(
                    """
                    (SELECT ARRAY[count(*), sum(n)] FROM generate_series(1, 131071) n
                     WHERE CASE WHEN n NOT BETWEEN 55296 AND 57343 THEN chr(n) COLLATE %s ~ t END)
                    """
                            .formatted(collation),
                    classes);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {15, 18})
    void abbreviationsMeanTheSameInEveryZone(int major) throws Exception {
        connect(major);
        List<String> zones = new ArrayList<>(List.of("CST-8", "UTC+3", "ABC2EST"));
        zones.addAll(rowsOf(quorate.ask("SELECT name FROM pg_timezone_names")));
        List<String> known = new ArrayList<>(List.of("CST-8", "UTC+3", "ABC2EST"));
        known.addAll(rowsOf(postgres.ask("SELECT name FROM pg_timezone_names")));
        zones.retainAll(known);
        assertThat(zones).hasSizeGreaterThan(400);
        for (String zone : zones) {
            String setting = "SET timezone = '" + zone + "'";
            rowsOf(postgres.ask(setting));
            rowsOf(quorate.ask(setting));
            List<String> times = new ArrayList<>();
            for (String name : List.of("CST", "CDT", "EST", "IST", "PST", "UTC", "KST", "MSK")) {
                times.add("2024-01-01 12:00 " + name);
                times.add("2016-07-01 12:00 " + name);
            }
            if (major == 18) {
                // The zone's own names, which are mostly no standard ones.
                times.addAll(
                        rowsOf(
                                postgres.ask(
                                        """
                                        SELECT DISTINCT to_char(t, 'YYYY-MM-DD HH24:MI TZ')
                                        FROM generate_series(timestamptz '1970-01-15 12:00', '2025-01-01', '18 months') t
                                        WHERE to_char(t, 'TZ') ~ '^[A-Z]+$'
                                        """)));
            }
            compare("'" + zone + "', extract(epoch FROM t::timestamptz)", times);
        }
    }

    private void compare(String outputs, List<String> texts) {
        for (int i = 0; i < texts.size() && differences.size() < DIFFERENCES_MAX; i += BATCH) {
            List<String> some = texts.subList(i, Math.min(i + BATCH, texts.size()));
            String sql =
                    some.stream()
                            .map(text -> text.replace("'", "''"))
                            .collect(
                                    Collectors.joining(
                                            "', '",
                                            "SELECT t, " + outputs + " FROM unnest(ARRAY['",
                                            "']) t"));
            List<String> expected = rowsOf(postgres.ask(sql));
            List<String> actual = rowsOf(quorate.ask(sql));
            assertThat(actual).hasSameSizeAs(some).hasSameSizeAs(expected);
            for (int row = 0; row < some.size() && differences.size() < DIFFERENCES_MAX; row++) {
                if (!actual.get(row).equals(expected.get(row))) {
                    differences.add(
                            "expected " + expected.get(row) + "\n  actual " + actual.get(row));
                }
            }
        }
    }

    private static List<String> vocabularyOf(Language language) throws IOException {
        Path plain =
                Prerequisite.TEXTS
                        .require()
                        .resolve("snowball/data/" + language.sqlName() + "/voc.txt");
        boolean isPlain = Files.exists(plain);
        try (InputStream stored =
                        Files.newInputStream(isPlain ? plain : plain.resolveSibling("voc.txt.gz"));
                BufferedReader lines =
                        new BufferedReader(
                                new InputStreamReader(
                                        isPlain ? stored : new GZIPInputStream(stored),
                                        StandardCharsets.UTF_8))) {
            return lines.lines().limit(40_000).toList();
        }
    }

    private static List<String> rowsOf(Answer answer) {
        assertThat(answer).isInstanceOf(Answer.Rows.class);
        return ((Answer.Rows) answer).rows();
    }
}
