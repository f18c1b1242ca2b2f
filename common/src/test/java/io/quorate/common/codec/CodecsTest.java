package io.quorate.common.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CodecsTest {

    @FirstCode(1)
    enum Colour {
        RED,
        GREEN
    }

    sealed interface Shape {}

    @Tag(7)
    record Dot() implements Shape {}

    @Tag(2)
    record Line(long length, @Fixed int offset, @OneByte int width) implements Shape {}

    record Drawing(
            NodeId node,
            Colour colour,
            List<@Nullable Shape> shapes,
            SortedMap<String, @Fixed Long> marks,
            @Nullable ByteSlice note,
            double scale,
            Boolean isDone) {}

    record Released(int count) {}

    record Grown(int count, @Added(1) boolean isUrgent, @Added(2) @Nullable String reason) {}

    sealed interface Clashing {}

    @Tag(1)
    record First() implements Clashing {}

    @Tag(1)
    record Second() implements Clashing {}

    sealed interface Incomplete {}

    record Untagged(Object anything) implements Incomplete {}

    private static final Codec<Drawing> DRAWINGS = Codecs.versioned(3, Drawing.class);
    private static final String DRAWING =
            "03 05 02 03 0107 00 0102ac02ffffffffc8 0101610000000000000001 010162 4000000000000000 01";

    @Test
    void aRecordIsItsComponentsInOrder() {
        assertBytes(
                DRAWINGS,
                new Drawing(
                        new NodeId(5),
                        Colour.GREEN,
                        Arrays.asList(new Dot(), null, new Line(300, -1, 200)),
                        new TreeMap<>(Map.of("a", 1L)),
                        ByteSlice.utf8("b"),
                        2,
                        true),
                DRAWING);
    }

    @Test
    void anUnsetAddedComponentKeepsTheReleasedBytes() {
        assertBytes(Codecs.of(Released.class), new Released(9), "09");
        assertBytes(Codecs.of(Grown.class), new Grown(9, false, null), "09");
        assertBytes(Codecs.of(Grown.class), new Grown(9, false, "a"), "09 020161");
        assertBytes(Codecs.of(Grown.class), new Grown(9, true, "a"), "09 01 020161");
    }

    @Test
    void anOlderLayoutLeavesComponentsOut() {
        Codec<Shape> codec =
                Codecs.tagged(Shape.class)
                        .with(
                                1,
                                Line.class,
                                line -> line.offset() == 4,
                                Codecs.record(Line.class).without("offset", 4));
        assertBytes(codec, new Line(1, 4, 3), "01 01 03");
        assertBytes(codec, new Line(1, 5, 3), "02 01 00000005 03");
    }

    @Test
    void aLayoutCanBeDerivedTwice() {
        assertBytes(Codecs.record(Released.class), new Released(1), "01");
        assertBytes(Codecs.record(Released.class), new Released(2), "02");
    }

    @Test
    void damagedBytesAreRefused() {
        ByteSlice whole = bytes(DRAWING);
        for (int length = 0; length < whole.length(); length++) {
            assertCorrupt(whole.slice(0, length), "remain");
        }
        assertCorrupt(bytes(DRAWING + "00"), "left over");
        assertCorrupt(bytes("04"), "version 4");
        assertCorrupt(bytes("03 00"), "a node id is positive");
        assertCorrupt(bytes("03 05 00"), "no Colour has code 0");
        assertCorrupt(bytes("03 05 03"), "no Colour has code 3");
        assertCorrupt(bytes("03 05 02 ffffffff07"), "count 2147483647");
        assertCorrupt(bytes("03 05 02 01 02"), "a boolean");
        assertCorrupt(bytes("03 05 02 01 01ff"), "no Shape has tag 255");
    }

    @Test
    void aWrongDeclarationIsNamed() {
        assertThatThrownBy(() -> Codecs.encode(Codecs.of(Clashing.class), new First()))
                .hasMessageContaining("is a unique byte");
        assertThatThrownBy(() -> Codecs.encode(Codecs.of(Incomplete.class), new Untagged(1)))
                .hasMessageContaining("Untagged has a @Tag");
        assertThatThrownBy(() -> Codecs.encode(Codecs.of(Untagged.class), new Untagged(1)))
                .hasMessageContaining("java.lang.Object");
        assertThatThrownBy(
                        () -> Codecs.encode(Codecs.record(Dot.class).without("size", 0), new Dot()))
                .hasMessageContaining("[size]");
    }

    private static <T> void assertBytes(Codec<T> codec, T value, String hex) {
        assertThat(Codecs.encode(codec, value)).isEqualTo(bytes(hex));
        assertThat(Codecs.decode(codec, bytes(hex))).isEqualTo(value);
    }

    private static void assertCorrupt(ByteSlice bytes, String message) {
        assertThatThrownBy(() -> Codecs.decode(DRAWINGS, bytes))
                .isInstanceOf(CorruptBytes.class)
                .hasMessageContaining(message);
    }

    private static ByteSlice bytes(String hex) {
        return ByteSlice.wrap(HexFormat.of().parseHex(hex.replace(" ", "")));
    }
}
