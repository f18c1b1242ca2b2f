package io.quorate.common.bytes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.ByteWriter;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Compares the conversion of long texts with the JDK's.
@Scaled
class Utf8Test {
    /// Characters of each length, those beside a question mark or the end of ASCII, and lone surrogates.
    private static final List<String> RARE =
            List.of(
                    "?", ">", "@", "\0", "\177", "\200", "é", "ÿ", "я", "…", "😀", "😀😀", "\ud83d",
                    "\ude00", "\ufffd");

    @Test
    void textsAreEncodedAsByTheJdk() {
        for (int seed : Seeds.of(2_000, 20_000)) {
            String text = text(new SplittableRandom(seed));
            ByteWriter out = new ByteWriter();
            out.putByte(1);
            out.putUtf8(text);
            assertThat(out.intoSlice().slice(1))
                    .as("seed %d", seed)
                    .isEqualTo(ByteSlice.wrap(text.getBytes(UTF_8)));
        }
    }

    @Test
    void bytesAreDecodedAsByTheJdkEvenIfMalformed() {
        for (int seed : Seeds.of(2_000, 20_000)) {
            SplittableRandom random = new SplittableRandom(seed);
            byte[] bytes = text(random).getBytes(UTF_8);
            for (int damaged = random.nextInt(3) * 200; damaged > 0; damaged--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
            }
            int from = random.nextInt(20);
            int length = bytes.length - from - random.nextInt(20);
            assertThat(ByteSlice.wrap(bytes, from, length).toUtf8())
                    .as("seed %d", seed)
                    .isEqualTo(new String(bytes, from, length, UTF_8));
        }
    }

    @Test
    void noPatternMakesManyParts() {
        for (int run : new int[] {1, 7, 127, 128, 129, 255}) {
            char[] text = new char[1 << 20];
            Arrays.fill(text, 'a');
            for (int i = run; i < text.length; i += run + 1) {
                // The samples lie at even positions.
                text[i | 1] = '…';
            }
            assertThat(Utf8.encode(new String(text))).hasSizeLessThan(text.length / 100);
        }
    }

    /// Returns a text whose share of rare characters lies between none and all, and changes on the way.
    private static String text(SplittableRandom random) {
        int length = Utf8.LONG_LENGTH + random.nextInt(-30, 8_000);
        StringBuilder text = new StringBuilder();
        while (text.length() < length) {
            int oneIn = 1 << random.nextInt(16);
            for (int i = random.nextInt(4_000 / (oneIn < 16 ? 10 : 1)); i >= 0; i--) {
                if (random.nextInt(oneIn) == 0) {
                    text.append(RARE.get(random.nextInt(RARE.size())));
                } else {
                    text.append((char) random.nextInt('a', 'z'));
                }
            }
        }
        return text.substring(0, length);
    }
}
