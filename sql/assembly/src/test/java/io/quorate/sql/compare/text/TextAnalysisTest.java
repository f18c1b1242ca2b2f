package io.quorate.sql.compare.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.textsearch.Language;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Generated and real texts have a live PostgreSQL's tokens, vectors, queries, ranks and headlines.
@Scaled
@DefaultTier
class TextAnalysisTest {
    private static final int ROUNDS = Integer.getInteger("quorate.queries", Tier.size(10, 3_000));
    private static final int ROWS = 100;
    private static final int DIFFERENCES_MAX = 20;

    private final List<String> differences = new ArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private Answer.Source postgres;
    private Answer.Source quorate;

    @BeforeEach
    void connect() throws IOException, InterruptedException {
        PostgresServer server = PostgresServer.start();
        opened.add(server);
        postgres = server.connect();
        opened.add(postgres);
        quorate = QuorateSource.overNothing();
        opened.add(quorate);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
    }

    @Test
    void generatedTextsAreAnalyzedAlike() {
        for (int i = 0; i < ROUNDS && differences.size() < DIFFERENCES_MAX; i++) {
            SearchTexts texts = new SearchTexts(new Chance(seed(), i));
            compare(
                    "t, ARRAY(SELECT tokid || ' ' || token FROM ts_parse('default', t)), to_tsvector('english', t)",
                    "t",
                    rows(3 * ROWS, texts::noise));
            compare(
                    "t, websearch_to_tsquery('english', t), plainto_tsquery('english', t), phraseto_tsquery('english', t)",
                    "t",
                    rows(ROWS, texts::webQuery));
            compare(
                    "d, q, o, to_tsquery('english', q), ts_headline('english', d, to_tsquery('english', q), o)",
                    "d, q, o",
                    rows(
                            ROWS,
                            () ->
                                    texts.document()
                                            + ", "
                                            + texts.query()
                                            + ", "
                                            + texts.headlineOptions()));
        }
        assertThat(String.join("\n", differences)).as("-Dquorate.seed=" + seed()).isEmpty();
    }

    @Test
    @LongTier
    void realTextIsIndexedRankedAndQuotedAlike() throws IOException {
        compareManual("en", "english", "package install or \"file system\" -kernel");
        compareManual("de", "german", "Pakete installieren or \"das System\" -Kernel");
        compareManual("fr", "french", "paquets installés or \"système de fichiers\" -noyau");
        assertThat(String.join("\n", differences)).isEmpty();
    }

    /// Snowball's own vocabularies, and PostgreSQL's stop words. Yiddish is refused.
    @Test
    @LongTier
    void vocabulariesHaveTheSameStems() throws IOException {
        Answer.Rows shared =
                (Answer.Rows) postgres.ask("SELECT setting FROM pg_config WHERE name = 'SHAREDIR'");
        Path vocabularies = Prerequisite.TEXTS.require().resolve("snowball/data");
        for (Language language : Language.values()) {
            if (language == Language.YIDDISH) {
                continue;
            }
            String name = language.sqlName();
            Path plain = vocabularies.resolve(name).resolve("voc.txt");
            List<String> all =
                    read(Files.exists(plain) ? plain : plain.resolveSibling("voc.txt.gz"))
                            .lines()
                            .toList();
            List<String> words = new ArrayList<>();
            for (int i = 0; i < all.size(); i += 1 + all.size() / 40_000) {
                words.add(all.get(i));
            }
            Path stopWords = Path.of(shared.rows().getFirst(), "tsearch_data", name + ".stop");
            words.addAll(Files.exists(stopWords) ? Files.readAllLines(stopWords) : List.of());
            compareInBatches("t, ts_lexize('" + name + "_stem', t)", words, 10 * ROWS);
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    private void compareManual(String code, String language, String search) throws IOException {
        Path manual =
                Prerequisite.TEXTS
                        .require()
                        .resolve("debian-reference/debian-reference." + code + ".txt.gz");
        List<String> passages = List.of(read(manual).split("\n\n\n*"));
        assertThat(passages).hasSizeGreaterThan(1_000);
        String vector = "to_tsvector('%s', t)".formatted(language);
        String query = "websearch_to_tsquery('%s', '%s')".formatted(language, search);
        compareInBatches(
                """
                %1$s, %1$s @@ %2$s, ts_rank(%1$s, %2$s), ts_rank_cd(%1$s, %2$s, 1), ts_headline('%3$s', t, %2$s), \
                ts_headline('%3$s', t, %2$s, 'MaxFragments=2')\
                """
                        .formatted(vector, query, language),
                passages,
                ROWS);
    }

    private void compareInBatches(String outputs, List<String> texts, int batch) {
        for (int i = 0; i < texts.size() && differences.size() < DIFFERENCES_MAX; i += batch) {
            List<String> some = texts.subList(i, Math.min(i + batch, texts.size()));
            compare(outputs, "t", some.stream().map(SearchTexts::literal).toList());
        }
    }

    private void compare(String outputs, String columns, List<String> rows) {
        String sql =
                "SELECT %s FROM (VALUES %s) v (%s)"
                        .formatted(
                                outputs,
                                rows.stream().collect(Collectors.joining("), (", "(", ")")),
                                columns);
        List<String> expected = rowsOf(postgres.ask(sql));
        List<String> actual = rowsOf(quorate.ask(sql));
        assertThat(actual).hasSameSizeAs(rows).hasSameSizeAs(expected);
        for (int i = 0; i < rows.size() && differences.size() < DIFFERENCES_MAX; i++) {
            if (!actual.get(i).equals(expected.get(i))) {
                differences.add("expected " + expected.get(i) + "\n  actual " + actual.get(i));
            }
        }
    }

    private static List<String> rowsOf(Answer answer) {
        assertThat(answer).isInstanceOf(Answer.Rows.class);
        return ((Answer.Rows) answer).rows();
    }

    private static List<String> rows(int count, Supplier<String> row) {
        return Stream.generate(row).limit(count).toList();
    }

    private static String read(Path file) throws IOException {
        try (InputStream stored = Files.newInputStream(file);
                InputStream in =
                        file.toString().endsWith(".gz") ? new GZIPInputStream(stored) : stored) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
