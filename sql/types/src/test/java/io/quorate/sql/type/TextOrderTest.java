package io.quorate.sql.type;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class TextOrderTest {
    @Test
    void textsCompareAsTheirUtf8BytesAfterAPrefixOfAnyLength() {
        List<String> endings =
                List.of("", "a", "b", "é", "\uFFFD", "😀", "😁", "a" + "z".repeat(300));
        for (int length = 0; length < 600; length++) {
            String prefix = "x".repeat(length);
            for (String leftEnding : endings) {
                for (String rightEnding : endings) {
                    String left = prefix + leftEnding;
                    String right = prefix + rightEnding;
                    assertEquals(
                            Integer.signum(
                                    Arrays.compareUnsigned(
                                            left.getBytes(UTF_8), right.getBytes(UTF_8))),
                            Integer.signum(StringTypes.compare(left, right)),
                            length + " " + leftEnding + " " + rightEnding);
                }
            }
        }
    }
}
