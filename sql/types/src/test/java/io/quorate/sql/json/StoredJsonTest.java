package io.quorate.sql.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A document that is read in place behaves as its tree.
class StoredJsonTest {
    private static final List<String> PARTS =
            List.of("a", "b", "0", "é", "😀", "\"", "\\", "\n", "\001", "long ".repeat(30));

    private final Random random = new Random(1);

    @Test
    void printsAndStoresAsItsTree() {
        for (int i = 0; i < 2_000; i++) {
            Json tree = document(3);
            assertThat(JsonFormat.format(stored(tree))).isEqualTo(JsonFormat.format(tree));
            assertThat(JsonFormat.pretty(stored(tree))).isEqualTo(JsonFormat.pretty(tree));
            assertThat(JsonValues.parse(JsonFormat.format(stored(tree)))).isEqualTo(tree);
            assertThat(bytes(stored(tree))).isEqualTo(bytes(tree));
            assertThat(stored(tree)).isEqualTo(tree).hasSameHashCodeAs(tree);
            assertThat(JsonOrder.compare(stored(tree), tree)).isZero();
            assertThat(stored(tree).depth()).isEqualTo(tree.depth());
            assertThat(stored(tree).heapBytes())
                    .isBetween(tree.heapBytes() / 2, tree.heapBytes() * 2);
        }
    }

    @Test
    void isSearchedAndChangedAsItsTree() {
        for (int i = 0; i < 500; i++) {
            Json tree = document(3);
            Json reused = stored(tree);
            for (int j = 0; j < 20; j++) {
                List<String> path = List.of(text(), text()).subList(0, random.nextInt(1, 3));
                Json part = document(1);
                assertThat(JsonSearch.path(reused, path)).isEqualTo(JsonSearch.path(tree, path));
                assertThat(JsonSearch.exists(reused, path.getFirst()))
                        .isEqualTo(JsonSearch.exists(tree, path.getFirst()));
                assertThat(JsonSearch.contains(stored(tree), stored(part)))
                        .isEqualTo(JsonSearch.contains(tree, part));
                assertThat(bytes(JsonEdits.concat(stored(tree), part)))
                        .isEqualTo(bytes(JsonEdits.concat(tree, part)));
            }
            assertThat(JsonSearch.contains(stored(tree), tree)).isTrue();
        }
    }

    @Test
    void isOrderedAsItsTreeWithoutDecoding() {
        List<Json> trees = new ArrayList<>(Stream.generate(() -> document(3)).limit(200).toList());
        for (String value :
                List.of(
                        "1.0",
                        "1.00",
                        "-2",
                        "true",
                        "false",
                        "null",
                        "[]",
                        "{}",
                        "\"\uffff\"",
                        "\"😀\"")) {
            trees.add(JsonValues.parse("{\"a\": [%s], \"b\": 1}".formatted(value)));
            trees.add(JsonValues.parse("{\"a\": [%s], \"b\": 2}".formatted(value)));
        }
        List<Json> stored = trees.stream().map(StoredJsonTest::stored).toList();
        for (int i = 0; i < trees.size(); i++) {
            for (int j = 0; j < trees.size(); j++) {
                assertThat(Integer.signum(JsonOrder.compare(stored.get(i), stored.get(j))))
                        .isEqualTo(Integer.signum(JsonOrder.compare(trees.get(i), trees.get(j))));
            }
        }
        assertThat(JsonBytes.undecoded(stored.getLast())).isNotNull();
    }

    @Test
    void lookupsAndPrintingDecodeNothing() {
        Json stored = stored(JsonValues.parse("{\"b\":[1],\"a\":{\"c\":2}}"));
        assertThat(JsonSearch.text(JsonSearch.path(stored, List.of("a", "c")))).isEqualTo("2");
        assertThat(JsonFormat.format(stored)).isEqualTo("{\"a\": {\"c\": 2}, \"b\": [1]}");
        assertThat(JsonBytes.undecoded(stored)).isNotNull();
    }

    @Test
    void stringsAndBytesAreQuotedAlike() {
        for (int i = 0; i < 2_000; i++) {
            String text = text() + text() + text();
            StringBuilder quoted = new StringBuilder();
            JsonFormat.quote(text, quoted);
            assertThat(quoted.toString()).isEqualTo(JsonFormat.format(new Json.Text(text)));
        }
    }

    @Test
    void truncationIsFoundOnReading() {
        for (int i = 0; i < 500; i++) {
            ByteSlice whole = bytes(document(3));
            ByteReader cut = new ByteReader(whole.slice(0, random.nextInt(whole.length())));
            assertThatThrownBy(() -> JsonBytes.read(cut)).isInstanceOf(CorruptBytes.class);
        }
    }

    private Json document(int depth) {
        return switch (random.nextInt(depth == 0 ? 4 : 10)) {
            case 0 -> Json.Null.INSTANCE;
            case 1 -> Json.of(random.nextBoolean());
            case 2 ->
                    Json.of(
                            new BigDecimal(
                                    new BigInteger(random.nextInt(90), random)
                                            .subtract(BigInteger.TEN),
                                    random.nextInt(4)));
            case 3 -> new Json.Text(text());
            case 4, 5 ->
                    Json.of(
                            Stream.generate(() -> document(depth - 1))
                                    .limit(random.nextInt(4))
                                    .toList());
            default -> {
                Map<String, Json> members = new HashMap<>();
                for (int left = random.nextInt(6); left > 0; left--) {
                    members.put(text(), document(depth - 1));
                }
                yield Json.of(members);
            }
        };
    }

    private String text() {
        return random.ints(random.nextInt(3), 0, PARTS.size())
                .mapToObj(PARTS::get)
                .collect(Collectors.joining());
    }

    private static Json stored(Json tree) {
        return JsonBytes.read(new ByteReader(bytes(tree)));
    }

    private static ByteSlice bytes(Json json) {
        ByteWriter out = new ByteWriter();
        JsonBytes.write(json, out);
        return out.toSlice();
    }
}
