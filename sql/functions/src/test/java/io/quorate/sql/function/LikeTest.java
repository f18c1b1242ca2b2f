package io.quorate.sql.function;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.function.text.Like;
import io.quorate.sql.type.StringTypes;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LikeTest {
    private static final List<String> LETTERS =
            List.of(
                    "a", "a", "A", "b", "i", "k", "\u212a", "İ", "σ", "Σ", "𐐀", "𐐨", "%", "_",
                    "\\", "|");

    private final Random random = new Random(1);

    @Test
    void matchesAsTheEquivalentRegularExpression() {
        for (int i = 0; i < 20_000; i++) {
            StringBuilder text = new StringBuilder();
            StringBuilder like = new StringBuilder();
            StringBuilder regex = new StringBuilder();
            for (int left = random.nextInt(7); left > 0; left--) {
                String letter = letter();
                switch (random.nextInt(6)) {
                    case 0, 1 -> {
                        like.append('%');
                        regex.append(".*");
                        text.append(
                                letter().repeat(
                                                text.isEmpty() && left < 4
                                                        ? random.nextInt(140)
                                                        : 1));
                    }
                    case 2 -> {
                        like.append('_');
                        regex.append('.');
                    }
                    default -> {
                        like.append("%_\\".contains(letter) ? "\\" : "").append(letter);
                        regex.append("|\\".contains(letter) ? "\\" : "").append(letter);
                    }
                }
                text.append(random.nextInt(4) == 0 ? letter().repeat(random.nextInt(3)) : letter);
            }
            assertThat(Like.matches(text.toString(), like.toString()))
                    .as("%s LIKE %s", text, like)
                    .isEqualTo(text.toString().matches(regex.toString()));
            assertThat(Like.matchesIgnoringCase(text.toString(), like.toString()))
                    .as("%s ILIKE %s", text, like)
                    .isEqualTo(
                            StringTypes.foldCase(text.toString())
                                    .matches(StringTypes.foldCase(regex.toString())));
        }
    }

    private String letter() {
        return LETTERS.get(random.nextInt(LETTERS.size()));
    }
}
