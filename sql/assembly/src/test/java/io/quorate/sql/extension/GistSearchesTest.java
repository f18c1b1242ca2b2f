package io.quorate.sql.extension;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A search of a GiST index finds the rows that a scan finds.
@Scaled
final class GistSearchesTest {
    private static final int ROUNDS = Integer.getInteger("quorate.queries", Tier.size(1, 100));
    private static final int ROWS = 80;

    private final Chance chance = new Chance(seed(), 0);
    private final QuorateSource quorate = QuorateSource.overNothing();

    @AfterEach
    void close() {
        quorate.close();
    }

    @Test
    void integerRanges() {
        ranges(
                "int8",
                "int8",
                "-9223372036854775808 -4611686018427387905 -17 -1 0 1 3 4 15 16 17 64 1000 9223372036854775806");
    }

    @ParameterizedTest
    @LongTier
    @CsvSource({
        "num, numeric, -Infinity -1e400 -2.5 -1e-400 0 0.00 1 1.000000000000000000001 1.5 7 1e400 Infinity NaN",
        "float, float8, -Infinity -1 -0 0 0.5 1e300 NaN",
        "word, text, A a ab abcdefghi abcdefghj é",
        "span, interval, -1day 0 23h 1day 24h 1year",
        "date, date, -infinity 1999-12-31 2000-01-01 2000-01-02 2000-01-17 2030-01-01 infinity"
    })
    void ranges(String prefix, String subtype, String ascending) {
        if (rows("SELECT FROM pg_type WHERE typname = '" + prefix + "range'").isEmpty()) {
            rows("CREATE TYPE %srange AS RANGE (subtype = %s)".formatted(prefix, subtype));
        }
        String[] values = ascending.split(" ", -1);
        Supplier<String> range =
                () -> {
                    int low = chance.below(values.length);
                    int high = Math.min(values.length - 1, low + chance.below(5));
                    return "'%s%s,%s%s'::%srange"
                            .formatted(
                                    chance.oneOf("[", "("),
                                    chance.in100(10) ? "" : values[low],
                                    chance.in100(10) ? "" : values[high],
                                    chance.oneOf("]", ")"),
                                    prefix);
                };
        Supplier<String> multirange =
                () -> "%smultirange(%s, %s)".formatted(prefix, range.get(), range.get());
        for (Supplier<String> stored : List.of(range, multirange)) {
            fill(stored, "");
            compare("=", stored);
            compare(
                    "&& @> <@ -|- << >> &< &>",
                    () -> (chance.in100(50) ? range : multirange).get());
            for (int round = 0; round < ROUNDS; round++) {
                assertThat(searches("v @> '%s'::%s".formatted(chance.oneOf(values), subtype)))
                        .isTrue();
            }
        }
    }

    @Test
    void networks() {
        Supplier<String> address =
                () ->
                        "'%s%s'::inet"
                                .formatted(
                                        chance.oneOf(
                                                "0.0.0.0",
                                                "10.0.0.1",
                                                "10.0.0.255",
                                                "10.1.0.0",
                                                "255.255.255.255",
                                                "::",
                                                "a00::1"),
                                        chance.oneOf("", "", "/0", "/8", "/15", "/24", "/31"));
        for (String cast : List.of("", "::cidr")) {
            fill(() -> address.get() + cast, "inet_ops");
            compare("= < <= > >= << <<= >> >>= &&", address);
        }
    }

    @Test
    void paths() {
        rows("CREATE EXTENSION ltree");
        LtreeInputs in = new LtreeInputs(chance);
        Supplier<String> path = () -> "'" + in.path() + "'::ltree";
        Supplier<String> paths = () -> "'" + in.paths() + "'::ltree[]";
        for (Supplier<String> stored : List.of(paths, path)) {
            fill(stored, "");
            compare("<@ @>", () -> (chance.in100(70) ? path : paths).get());
            compare("~", () -> "'" + in.lquery() + "'::lquery");
            compare("?", () -> "ARRAY['" + in.lquery() + "', 'b.*']::lquery[]");
            compare("@", () -> "'" + in.ltxtquery() + "'::ltxtquery");
        }
        compare("=", path);
        rows("CREATE INDEX ON indexed (v)");
        assertThat(rows("SELECT v FROM indexed ORDER BY v"))
                .isEqualTo(rows("SELECT v FROM plain ORDER BY v"));
    }

    private void fill(Supplier<String> value, String operatorClass) {
        String values =
                IntStream.range(0, ROWS)
                        .mapToObj(id -> "(" + id + ", " + value.get() + ")")
                        .collect(Collectors.joining(", "));
        rows("DROP TABLE IF EXISTS plain, indexed; SET enable_seqscan = off");
        rows("CREATE TABLE plain (id, v) AS VALUES (-1, NULL), " + values);
        rows("CREATE TABLE indexed AS TABLE plain");
        rows("CREATE INDEX ON indexed USING gist (v " + operatorClass + ")");
    }

    /// Compares searches until enough of them have used the index.
    private void compare(String operators, Supplier<String> argument) {
        for (String operator : operators.split(" ", -1)) {
            assertThat(
                            Stream.generate(argument)
                                    .limit(100L * ROUNDS)
                                    .map(given ->
                                            chance.in100(50)
                                                    ? "v " + operator + " " + given
                                                    : given + " " + operator + " v")
                                    .filter(this::searches)
                                    .limit(ROUNDS))
                    .as("searches with " + operator)
                    .hasSize(ROUNDS);
        }
    }

    /// Checks the rows of a condition, and tells whether the index served it.
    private boolean searches(String condition) {
        assertThat(rows("SELECT id FROM indexed WHERE " + condition))
                .as("-Dquorate.seed=%d: %s", seed(), condition)
                .containsExactlyInAnyOrderElementsOf(
                        rows("SELECT id FROM plain WHERE " + condition));
        return rows("EXPLAIN SELECT id FROM indexed WHERE " + condition)
                .toString()
                .contains("indexed_v_idx");
    }

    private List<String> rows(String sql) {
        Answer answer = quorate.ask(sql);
        assertThat(answer).as(sql).isInstanceOf(Answer.Rows.class);
        return ((Answer.Rows) answer).rows();
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
