package io.quorate.sql.extension;

import static io.quorate.sql.extension.ExtensionInputs.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.script.LoneNode;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Generated calls, and every character, give a live PostgreSQL's answers.
@Scaled
@DefaultTier
final class ExtensionAnswersTest {
    private static final int ROUNDS = Integer.getInteger("quorate.queries", Tier.size(100, 10_000));

    /// The short form leaves out ideographs, Hangul and the later planes.
    private static final String CHARACTERS =
            Tier.isLong()
                    ? "generate_series(1, 1114111) i WHERE i NOT BETWEEN 55296 AND 57343"
                    : "generate_series(1, 65535) i WHERE (i < 13312 OR i BETWEEN 42128 AND 44031 OR i > 63743)";

    private static final String SIMILARITIES =
            """
            SELECT show_trgm(a), similarity(a, b), word_similarity(a, b), strict_word_similarity(a, b),
                a % b, a <% b, a %> b, a <<% b, a %>> b, a <-> b, a <<-> b, a <->> b, a <<<-> b, a <->>> b\
            """;

    private static final String HSTORES =
            """
            SELECT a::text, (a || b)::text, (a - b)::text, (a - keys)::text, slice(a, keys)::text, a -> keys, a ?& keys,
                a ?| keys, a @> b, a <@ b, a = b, hstore_cmp(a, b), hstore_hash(a), hstore_send(a), %# a,
                hstore_to_json_loose(a), hstore_to_jsonb_loose(a), to_jsonb(a)\
            """;

    @Test
    void answersAreThoseOfPostgres() throws IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start();
                Answer.Source postgres = server.connect();
                Answer.Source quorate = new QuorateSource(new LoneNode().engine())) {
            for (String extension : List.of("hstore", "ltree", "pg_trgm", "unaccent")) {
                assertThat(postgres.ask("CREATE EXTENSION " + extension))
                        .isInstanceOf(Answer.Rows.class);
                assertThat(quorate.ask("CREATE EXTENSION " + extension))
                        .isInstanceOf(Answer.Rows.class);
            }
            for (String query : queries()) {
                Answer expected = postgres.ask(query);
                Answer actual = quorate.ask(query);
                String shown = "-Dquorate.seed=" + seed() + ": " + query;
                if (expected instanceof Answer.Rows rows && actual instanceof Answer.Rows ours) {
                    assertThat(ours.rows()).as(shown).containsExactlyElementsOf(rows.rows());
                    assertThat(ours.types()).as(shown).isEqualTo(rows.types());
                } else if (!query.contains("hstore")
                        && expected instanceof Answer.Failure failure) {
                    assertThat(failure.sqlState()).as(shown).isIn("42601", "22023", "54000");
                    assertThat(actual)
                            .as(shown)
                            .asString()
                            .startsWith("ERROR " + failure.sqlState());
                } else {
                    // Only the syntax of an hstore may be invalid. PostgreSQL 15 has no code for
                    // that.
                    assertThat(expected).as(shown).asString().startsWith("ERROR XX000");
                    assertThat(actual).as(shown).asString().startsWith("ERROR 42601");
                }
            }
        }
    }

    private static List<String> ltreeQueries(Chance chance) {
        LtreeInputs in = new LtreeInputs(chance);
        return List.of(
                """
                SELECT a::text, q::text, x::text, ltree_send(a), lquery_send(q), ltxtq_send(x), a < b, a = b, a @> b, a <@ b,
                  a ~ q, q ^~ b, a ? ARRAY[q, 'a'], a @ x, x @ b, (a || b)::text, nlevel(a), index(a || b, b), index(a, b, -2),
                  lca(a, b)::text, lca(s)::text, s @> a, s <@ a, a @> s, a <@ s, s ~ q, s @ x, (s ?@> a)::text, (s ?<@ a)::text,
                  (s ?~ q)::text, (s ?@ x)::text
                FROM (VALUES ('%s'::ltree, '%s'::ltree, '%s'::ltree[], '%s'::lquery, '%s'::ltxtquery)) t (a, b, s, q, x)
                """
                        .formatted(in.path(), in.path(), in.paths(), in.lquery(), in.ltxtquery()),
                "SELECT '%s'::%s::text"
                        .formatted(in.syntax(), chance.oneOf("ltree", "lquery", "ltxtquery")),
                "SELECT %s('%s', %d, %d)::text"
                        .formatted(
                                chance.oneOf("subpath", "subltree"),
                                in.path(),
                                chance.below(8) - 4,
                                chance.below(7) - 2));
    }

    private static List<String> queries() {
        List<String> queries = new ArrayList<>();
        queries.add(
                "SELECT i, unaccent(chr(i)) FROM (SELECT i FROM "
                        + CHARACTERS
                        + " OFFSET 0) t WHERE unaccent(chr(i)) <> chr(i) ORDER BY i");
        // Unicode 16 gave two old letters an upper case, which ILIKE knows and so an index must.
        queries.add(
                "SELECT i / 64, md5(string_agg(show_trgm(chr(i))::text, '' ORDER BY i)) FROM "
                        + CHARACTERS
                        + " AND i NOT IN (42955, 42972) GROUP BY 1 ORDER BY 1");
        for (int round = 0; round < ROUNDS; round++) {
            queries.addAll(ltreeQueries(new Chance(seed(), round)));
            ExtensionInputs inputs = new ExtensionInputs(new Chance(seed(), round));
            queries.add(
                    SIMILARITIES
                            + " FROM (VALUES (%s, %s)) t (a, b)"
                                    .formatted(
                                            quoted(inputs.text()),
                                            quoted(inputs.text() + inputs.text())));
            queries.add("SELECT %s::hstore::text".formatted(quoted(inputs.hstoreSyntax())));
            queries.add(
                    HSTORES
                            + " FROM (VALUES (%s::hstore, %s::hstore, %s::text[])) t (a, b, keys)"
                                    .formatted(
                                            quoted(inputs.hstore()),
                                            quoted(inputs.hstore()),
                                            quoted(inputs.words())));
        }
        return queries;
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
