package io.quorate.sql.compare.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Generated vectors and queries have a live PostgreSQL's forms and order, and match, rank and are rewritten alike.
@Scaled
@DefaultTier
class SearchValuesTest {
    private static final int ROUNDS = Integer.getInteger("quorate.queries", Tier.size(15, 10_000));
    private static final int DIFFERENCES_MAX = 12;

    private final List<String> differences = new ArrayList<>();

    @Test
    void answersAreThoseOfPostgres() throws IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start();
                Answer.Source postgres = server.connect();
                Answer.Source quorate = QuorateSource.overNothing()) {
            for (int i = 0; i < ROUNDS && differences.size() < DIFFERENCES_MAX; i++) {
                SearchValues values = new SearchValues(seed(), i);
                for (String sql : statements(values)) {
                    Answer expected = postgres.ask(sql);
                    Answer actual = quorate.ask(sql);
                    if (!actual.equals(expected)) {
                        differences.add(
                                "%s\n  expected %s\n  actual %s".formatted(sql, expected, actual));
                    }
                }
                compareBinary(TextSearchTypes.TSVECTOR, values.vector(), postgres);
                compareBinary(TextSearchTypes.TSQUERY, values.query(1 + i % 6), postgres);
            }
        }
        assertThat(String.join("\n", differences)).as("-Dquorate.seed=" + seed()).isEmpty();
    }

    private static List<String> statements(SearchValues values) {
        Chance chance = values.chance();
        String vectors = rows(8, values::vector);
        String queries = rows(6, () -> values.query(1 + chance.below(6)));
        // Of more than six terms, PostgreSQL's sort decides which of `a` and `a:*` is ranked.
        String longQueries = rows(6, () -> values.query(7 + chance.below(60)));
        String flags = Integer.toString(chance.below(64));
        String weights =
                chance.oneOf("", "'{0.3,0,-1,0.77}'::real[], ", "'{1,.5,.5,.01}'::real[], ");
        return List.of(
                "SELECT v, q, ts_rank(v, q) FROM %s a (v), %s b (q) ORDER BY v, q, q::text COLLATE \"C\""
                        .formatted(vectors, longQueries),
                """
                SELECT v, q, v @@ q, ts_rank(v, q), ts_rank_cd(v, q), ts_rank(%1$s v, q, %2$s), ts_rank_cd(%1$s v, q, %2$s)
                FROM %3$s a (v), %4$s b (q) ORDER BY v, q, q::text COLLATE "C"
                """
                        .formatted(weights, flags, vectors, queries),
                """
                SELECT v || %s, strip(v), length(v), setweight(v, 'b'), setweight(v, 'A', '{%s,b}'), ts_delete(v, '%s'),
                    ts_filter(v, '{a,C}'), array_to_tsvector(tsvector_to_array(v))
                FROM %s a (v) ORDER BY v
                """
                        .formatted(values.vector(), values.lexeme(), values.lexeme(), vectors),
                """
                SELECT numnode(q), querytree(q), q && r, r || q, q <-> r, !! q, q @> r, q <@ r, q < r, q = r
                FROM %s b (q), (SELECT %s) c (r) ORDER BY q, q::text COLLATE "C"
                """
                        .formatted(queries, values.query(1 + chance.below(3))),
                "SELECT ts_rewrite(q, t, %s) FROM %s a (q), %s b (t) ORDER BY q, t"
                        .formatted(
                                values.plainQuery(1 + chance.below(4)),
                                rows(6, () -> values.plainQuery(1 + chance.below(10))),
                                rows(6, () -> values.plainQuery(1 + chance.below(2)))),
                "SELECT " + values.noise() + "::tsvector",
                "SELECT " + values.noise() + "::tsquery");
    }

    private static String rows(int count, Supplier<String> value) {
        return Stream.generate(value)
                .limit(count)
                .collect(Collectors.joining("), (", "(VALUES (", "))"));
    }

    private void compareBinary(SqlType type, String literal, Answer.Source postgres) {
        Answer answer =
                postgres.ask(
                        "SELECT encode(%ssend(x), 'hex'), x FROM (SELECT %s) t (x)"
                                .formatted(type.name(), literal));
        String[] sent = ((Answer.Rows) answer).rows().getFirst().split("\\|", 2);
        Object value =
                TypeBinary.decode(
                        type,
                        ByteSlice.wrap(HexFormat.of().parseHex(sent[0])),
                        SessionFormat.DEFAULT);
        assertThat(TypeText.encode(type, value, SessionFormat.DEFAULT)).isEqualTo(sent[1]);
        ByteWriter out = new ByteWriter();
        TypeBinary.encode(type, value, out);
        assertThat(HexFormat.of().formatHex(out.toByteArray())).as(literal).isEqualTo(sent[0]);
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
