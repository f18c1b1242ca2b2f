package io.quorate.sql.extension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.compare.Chance;
import io.quorate.sql.exec.coprocessor.PureContext;
import io.quorate.sql.function.ResolvedOperator;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.inverted.opclass.OperatorClasses;
import io.quorate.sql.script.TermQueries;
import io.quorate.sql.trigram.Similarity;
import io.quorate.sql.trigram.Trigrams;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.hstore.Hstore;
import io.quorate.sql.type.hstore.HstoreForm;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The operator classes of `pg_trgm` and `hstore` lose no matching row, and the bytes of an hstore are sound.
@Scaled
final class ExtensionClassesTest {
    private static final int ROUNDS =
            Integer.getInteger("quorate.queries", Tier.size(2_000, 200_000));

    private static final Functions FUNCTIONS = Functions.builtin();
    private static final HstoreForm FORM = new HstoreForm();

    /// By operator, how often a row matched a search that narrows.
    private final Map<String, Integer> narrowedMatches = new TreeMap<>();

    @Test
    void trigramsFindEveryMatchOfAPattern() {
        for (int round = 0; round < ROUNDS; round++) {
            ExtensionInputs inputs = new ExtensionInputs(new Chance(seed(), round));
            String text = inputs.text();
            String around = inputs.text() + text + inputs.text();
            String like = inputs.like(text);
            String regex = inputs.regex(text);
            check("gin_trgm_ops", text, "=", SqlType.TEXT, text);
            for (String mark : new String[] {"", "*"}) {
                check("gin_trgm_ops", text, "~~" + mark, SqlType.TEXT, like);
                check("gin_trgm_ops", around, "~~" + mark, SqlType.TEXT, "%" + like + "%");
                check("gin_trgm_ops", text, "~" + mark, SqlType.TEXT, regex);
                check("gin_trgm_ops", around, "~" + mark, SqlType.TEXT, regex);
            }
        }
        assertEnoughMatches(5);
    }

    @Test
    void patternsOfMoreTrigramsThanASearchUsesFindTheirMatch() {
        ExtensionInputs inputs = new ExtensionInputs(new Chance(seed(), 0));
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < 1000; i++) {
            text.append(i).append(inputs.word().length() % 2 == 0 ? " " : "x");
        }
        for (String operator : new String[] {"=", "~~", "~"}) {
            check("gin_trgm_ops", text.toString(), operator, SqlType.TEXT, text.toString());
        }
        assertThat(narrowedMatches).hasSize(3);
    }

    /// The tightest threshold that a text reaches is its own similarity.
    @Test
    void similarTextsShareTheTrigramsThatASearchAsksFor() {
        for (int round = 0; round < ROUNDS; round++) {
            ExtensionInputs inputs = new ExtensionInputs(new Chance(seed(), round));
            String wanted = inputs.text();
            String text = inputs.text();
            int[] trigrams = Trigrams.of(wanted).distinct();
            int[] stored = Trigrams.of(text).distinct();
            long shared =
                    Arrays.stream(trigrams)
                            .filter(each -> Arrays.binarySearch(stored, each) >= 0)
                            .count();
            for (Similarity measure : Similarity.values()) {
                float score = measure.of(wanted, text);
                assertThat(shared)
                        .as("seed %d: %s of '%s' in '%s'", seed(), measure, wanted, text)
                        .isGreaterThanOrEqualTo(Similarity.sharedMin(trigrams.length, score));
                String operator =
                        measure == Similarity.WHOLE
                                ? "%"
                                : measure == Similarity.WORD ? "%>" : "%>>";
                boolean matches = score >= Double.parseDouble(measure.defaultThreshold());
                check("gin_trgm_ops", text, operator, SqlType.TEXT, wanted, matches);
            }
        }
        assertThat(narrowedMatches).hasSize(3);
    }

    @Test
    void hstoreTermsFindEveryMatchAndNoOtherWhenExact() {
        for (int round = 0; round < ROUNDS; round++) {
            ExtensionInputs inputs = new ExtensionInputs(new Chance(seed(), round));
            Hstore other = FORM.parse(inputs.hstore());
            Hstore value = FORM.parse(inputs.hstore() + (round % 2 == 0 ? other : ""));
            Object keys =
                    TypeText.decode(SqlType.TEXT_ARRAY, inputs.words(), SessionFormat.DEFAULT);
            check("gin_hstore_ops", value, "@>", ExtensionTypes.HSTORE, other);
            check("gin_hstore_ops", value, "?", SqlType.TEXT, inputs.word());
            check("gin_hstore_ops", value, "?|", SqlType.TEXT_ARRAY, keys);
            check("gin_hstore_ops", value, "?&", SqlType.TEXT_ARRAY, keys);
        }
        assertEnoughMatches(4);
    }

    @Test
    void hstoreKeysSortAsTheirValuesAndDecodeToThem() {
        for (int round = 0; round < ROUNDS; round++) {
            ExtensionInputs inputs = new ExtensionInputs(new Chance(seed(), round));
            Hstore left = FORM.parse(inputs.hstore());
            Hstore right = FORM.parse(inputs.hstore());
            assertThat(Integer.signum(key(left).compareTo(key(right))))
                    .as("seed %d: %s and %s", seed(), left, right)
                    .isEqualTo(Integer.signum(FORM.compare(left, right)));
            assertThat(FORM.readKey(new ByteReader(key(left)))).isEqualTo(left);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ffffffff, 22P03",
        "7fffffff, 22P03",
        "00000001 7fffffff 61, 22P03",
        "00000001 ffffffff ffffffff, 22004",
        "00000001 00000001 ff ffffffff, 22021",
        "00000001 00000001 00 ffffffff, 22021"
    })
    void invalidBinaryHstoresAreRefused(String hex, String sqlState) {
        ByteSlice bytes = ByteSlice.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
        assertThatThrownBy(() ->
                        TypeBinary.decode(ExtensionTypes.HSTORE, bytes, SessionFormat.DEFAULT))
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        error -> assertThat(error.sqlState()).isEqualTo(sqlState));
    }

    private static ByteSlice key(Hstore value) {
        ByteWriter out = new ByteWriter();
        FORM.writeKey(value, out);
        return out.toSlice();
    }

    private void check(
            String name, Object value, String operator, SqlType argumentType, Object argument) {
        ResolvedOperator resolved =
                FUNCTIONS.operators().resolve(operator, named(name).inputType(), argumentType);
        Object matches =
                resolved.implementation()
                        .call(PureContext.INSTANCE, new Object[] {value, argument});
        check(name, value, operator, argumentType, argument, Boolean.TRUE.equals(matches));
    }

    private void check(
            String name,
            Object value,
            String operator,
            SqlType argumentType,
            Object argument,
            boolean matches) {
        SqlType type = named(name).inputType();
        TermExtractor extractor = named(name).extractor();
        NavigableSet<ByteSlice> terms = new TreeSet<>();
        extractor.extract(type, value, terms::add);
        TermSearch search =
                Objects.requireNonNull(
                                extractor.strategy(
                                        new TermExtractor.Condition(
                                                operator, true, type, argumentType)))
                        .search(argument, null);
        if (matches || search.isExact()) {
            assertThat(TermQueries.matches(search.query(), terms))
                    .as("seed %d: '%s' %s '%s'", seed(), value, operator, argument)
                    .isEqualTo(matches);
        }
        if (matches && !(search.query() instanceof TermQuery.All)) {
            narrowedMatches.merge(operator, 1, Integer::sum);
        }
    }

    private void assertEnoughMatches(int operators) {
        assertThat(narrowedMatches.values())
                .hasSize(operators)
                .allMatch(count -> count > ROUNDS / 50);
    }

    private static OperatorClass named(String name) {
        return Objects.requireNonNull(OperatorClasses.named(OperatorClass.GIN, name));
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
