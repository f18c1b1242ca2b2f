package io.quorate.sql.inverted.opclass;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.TermExtractor;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonSearch;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The terms of arrays, `jsonb` and scalars never change, and a search finds every value that satisfies its condition.
@Scaled
final class TermsTest {
    private static final JsonPath.Arithmetic ADDITION = (_, left, right) -> left.add(right);

    private final Random random = new Random(Seeds.single(1));

    /// Indexes store these bytes.
    @Test
    void termsAreStable() {
        assertThat(shown("array_ops", SqlType.TEXT_ARRAY, "{b,NULL,é,b}"))
                .isEqualTo("02 0362 03c3a9");
        assertThat(shown("array_ops", SqlType.TEXT_ARRAY, "{}")).isEqualTo("01");
        assertThat(shown("int4_ops", SqlType.INT4, "258")).isEqualTo("820102");
        assertThat(shown("int8_ops", SqlType.INT8, "-257")).isEqualTo("7dfeff");
        assertThat(shown("date_ops", SqlType.DATE, "2000-01-02")).isEqualTo("1080000001");
        assertThat(shown("jsonb_ops", SqlType.JSONB, "{\"a\": [1.0, {\"b\": \"c\"}, null, true]}"))
                .isEqualTo(
                        "0131b6969a0fd300e4 014c4cfcc8e3932b34 016f9bcadde65020aa 017bdaaee72d31872a 0261");
        assertThat(shown("jsonb_ops", SqlType.JSONB, "\"" + "k".repeat(129) + "\""))
                .isEqualTo("019ebe9fe54f697db1 039ebe9ee54f697bfe");
    }

    @Test
    void integersOfAnyWidthAreComparedExactly() {
        List<Object> values = new ArrayList<>(List.of(Long.MIN_VALUE, Long.MAX_VALUE));
        for (int bits = 0; bits < 63; bits += 4) {
            values.addAll(List.of(1L << bits, (1L << bits) - 1, -(1L << bits), -(1L << bits) - 1));
        }
        for (String operator : List.of("=", "<", "<=", ">", ">=")) {
            BiPredicate<Object, Object> holds =
                    (left, right) ->
                            operator.contains(
                                    List.of("<", "=", ">")
                                            .get(
                                                    1
                                                            + Integer.signum(
                                                                    Long.compare(
                                                                            (Long) left,
                                                                            (Long) right))));
            compare(
                    "int8_ops",
                    condition(operator, true, SqlType.INT8, SqlType.INT4),
                    values,
                    values,
                    holds);
            compare(
                    "int8_ops",
                    condition(operator, false, SqlType.INT8, SqlType.INT4),
                    values,
                    values,
                    (value, argument) -> holds.test(argument, value));
        }
    }

    @Test
    void aComparisonInAnotherOrderIsNotNarrowed() {
        TermExtractor text = extractor("text_ops");
        assertThat(text.strategy(condition("=", true, SqlType.VARCHAR, SqlType.TEXT))).isNotNull();
        assertThat(text.strategy(condition("=", true, SqlType.CITEXT, SqlType.TEXT))).isNull();
        assertThat(text.strategy(condition("=", true, SqlType.VARCHAR, SqlType.BPCHAR))).isNull();
        assertThat(text.strategy(condition("<>", true, SqlType.TEXT, SqlType.TEXT))).isNull();
    }

    @Test
    void documentsAreFoundByContainmentKeysAndPaths() {
        List<Object> documents = values(200, SqlType.JSONB, () -> document(3));
        List<Object> parts = values(150, SqlType.JSONB, () -> document(2));
        List<Object> paths =
                values(200, SqlType.JSONPATH, () -> pick("", "strict ") + path("$", 2));
        List<Object> predicates =
                values(
                        200,
                        SqlType.JSONPATH,
                        () ->
                                pick("", "strict ")
                                        + (random.nextInt(8) == 0
                                                ? path("$", 1)
                                                : predicate("$", 2)));
        for (String name : List.of("jsonb_ops", "jsonb_path_ops")) {
            compare(
                    name,
                    condition("@>", true, SqlType.JSONB, SqlType.JSONB),
                    documents,
                    parts,
                    (whole, part) -> JsonSearch.contains((Json) whole, (Json) part));
            compare(
                    name,
                    condition("@?", true, SqlType.JSONB, SqlType.JSONPATH),
                    documents,
                    paths,
                    (json, path) ->
                            Boolean.TRUE.equals(
                                    ((JsonPath) path)
                                            .exists((Json) json, null, ADDITION, null, true)));
            compare(
                    name,
                    condition("@@", true, SqlType.JSONB, SqlType.JSONPATH),
                    documents,
                    predicates,
                    (json, path) ->
                            ((JsonPath) path)
                                    .query((Json) json, null, ADDITION, null, true)
                                    .equals(List.of(Json.of(true))));
        }
        compare(
                "jsonb_ops",
                condition("?", true, SqlType.JSONB, SqlType.TEXT),
                documents,
                List.of("a", "b", "1", ""),
                (json, key) -> JsonSearch.exists((Json) json, (String) key));
    }

    /// Also requires that searches narrow: some of them must both find and exclude values.
    private static void compare(
            String className,
            TermExtractor.Condition condition,
            List<Object> values,
            List<Object> arguments,
            BiPredicate<Object, Object> holds) {
        TermExtractor.Strategy strategy =
                Objects.requireNonNull(extractor(className).strategy(condition));
        List<NavigableSet<ByteSlice>> terms =
                values.stream()
                        .map(value -> termsOf(className, condition.indexedType(), value))
                        .toList();
        int narrowing = 0;
        for (Object argument : arguments) {
            TermSearch search = strategy.search(argument, null);
            boolean findsAny = false;
            for (int i = 0; i < values.size(); i++) {
                boolean isTrue = holds.test(values.get(i), argument);
                boolean matches = matches(search.query(), terms.get(i));
                if (matches != isTrue && (isTrue || search.isExact())) {
                    throw new AssertionError(
                            "%s, %s, %s: %s".formatted(values.get(i), condition, argument, search));
                }
                findsAny |= isTrue;
            }
            narrowing += findsAny && !search.query().equals(TermQuery.ALL) ? 1 : 0;
        }
        assertThat(narrowing).as("%s", condition).isGreaterThan(arguments.size() / 20);
    }

    private String document(int depth) {
        int kind = depth == 0 ? 0 : random.nextInt(5);
        return kind == 0
                ? scalar()
                : Stream.generate(() ->
                                (kind == 1 ? "" : pick("\"a\": ", "\"b\": ")) + document(depth - 1))
                        .limit(random.nextInt(4))
                        .collect(
                                Collectors.joining(
                                        ", ", kind == 1 ? "[" : "{", kind == 1 ? "]" : "}"));
    }

    private String scalar() {
        return pick("1", "1.00", "0", "\"a\"", "\"1\"", "true", "null");
    }

    private String path(String start, int depth) {
        StringBuilder path = new StringBuilder(start);
        for (int steps = random.nextInt(start.equals("$") ? 3 : 2); steps > 0; steps--) {
            path.append(pick(".a", ".a", ".a", ".b", ".b", "[*]", "[0]", ".*", ".**", ".size()"));
        }
        if (depth > 0 && random.nextInt(5) < (start.equals("$") ? 4 : 1)) {
            path.append(" ? (")
                    .append(predicate("@", depth - 1))
                    .append(')')
                    .append(pick("", "", ".a"));
        }
        return path.toString();
    }

    private String predicate(String start, int depth) {
        String from = random.nextInt(6) == 0 ? "$" : start;
        return switch (random.nextInt(depth == 0 ? 5 : 9)) {
            case 0, 1, 2 -> path(from, depth) + " == " + scalar();
            case 3 -> scalar() + pick(" == ", " != ", " > ") + path(from, depth);
            case 4 -> path(from, 0) + pick(" + 1 == 1", " == $.b");
            case 5, 6 ->
                    "(%s) %s (%s)"
                            .formatted(
                                    predicate(start, depth - 1),
                                    pick("&&", "||"),
                                    predicate(start, depth - 1));
            case 7 -> pick("!(%s)", "(%s) is unknown").formatted(predicate(start, depth - 1));
            default -> "exists(" + path(from, depth) + ")";
        };
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static List<Object> values(int count, SqlType type, Supplier<String> texts) {
        return Stream.generate(texts)
                .limit(count)
                .map(text -> TypeText.decode(type, text, SessionFormat.DEFAULT))
                .toList();
    }

    private static TermExtractor.Condition condition(
            String operator, boolean indexedOnLeft, SqlType indexed, SqlType argument) {
        return new TermExtractor.Condition(operator, indexedOnLeft, indexed, argument);
    }

    private static String shown(String className, SqlType type, String text) {
        return termsOf(className, type, TypeText.decode(type, text, SessionFormat.DEFAULT)).stream()
                .map(ByteSlice::toString)
                .collect(Collectors.joining(" "));
    }

    private static NavigableSet<ByteSlice> termsOf(String className, SqlType type, Object value) {
        NavigableSet<ByteSlice> terms = new TreeSet<>();
        extractor(className).extract(type, value, terms::add);
        return terms;
    }

    private static TermExtractor extractor(String className) {
        return Objects.requireNonNull(OperatorClasses.named(OperatorClass.GIN, className))
                .extractor();
    }

    private static boolean matches(TermQuery query, NavigableSet<ByteSlice> terms) {
        return switch (query) {
            case TermQuery.All _ -> true;
            case TermQuery.None _ -> false;
            case TermQuery.Term(var term) -> terms.contains(term);
            case TermQuery.Range(var from, var to) -> {
                ByteSlice first = terms.ceiling(from);
                yield first != null && (to == null || first.compareTo(to) < 0);
            }
            case TermQuery.And(var children) ->
                    children.stream().allMatch(child -> matches(child, terms));
            case TermQuery.Or(var children) ->
                    children.stream().anyMatch(child -> matches(child, terms));
            case TermQuery.AtLeast(int count, var children) ->
                    children.stream().filter(child -> matches(child, terms)).count() >= count;
        };
    }
}
