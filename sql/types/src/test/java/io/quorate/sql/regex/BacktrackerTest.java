package io.quorate.sql.regex;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Back references that involve lookarounds match as in `java.util.regex`, which release 0.2.0 used.
@Scaled
final class BacktrackerTest {
    /// Each `@` stands for a generated pattern without groups.
    private static final List<String> FORMS =
            List.of(
                    "(@)(?!\\1)@",
                    "(@)@(?=@\\1+)",
                    "^(?!@(@)@\\1)@",
                    "(?=(@))\\1@",
                    "(?:([ab]@)(?!\\1))+@",
                    "(?<=(a|bb?))@\\1",
                    "(@)(?>@\\1|@)@",
                    "(@)\\1*+@",
                    "(?i)(?=(@))(@)(?!\\2(?=\\1))");

    private final SplittableRandom random = new SplittableRandom(Seeds.single(1));

    @Test
    void generatedPatternsMatchAsInJava() {
        for (int i = 0; i < Integer.getInteger("quorate.queries", 1_000); i++) {
            String pattern =
                    Pattern.compile("@")
                            .matcher(FORMS.get(i % FORMS.size()))
                            .replaceAll(_ -> part(2));
            String text = "";
            for (int length = random.nextInt(9); length > 0; length--) {
                text += oneOf("a", "a", "b", "b", "A", "é");
            }
            Matcher expected = Pattern.compile(pattern).matcher(text);
            Matches actual = Regex.compile(pattern, "", CharClasses.DEFAULT).in(text);
            String input = pattern + " on " + text;
            while (expected.find()) {
                assertThat(actual.find()).as(input).isTrue();
                // Java keeps what an abandoned round captured.
                int groups = pattern.startsWith("(?:") ? 0 : expected.groupCount();
                for (int group = 0; group <= groups; group++) {
                    assertThat(List.of(actual.start(group), actual.end(group)))
                            .as(input)
                            .isEqualTo(List.of(expected.start(group), expected.end(group)));
                }
            }
            assertThat(actual.find()).as(input).isFalse();
        }
    }

    @Test
    void roundsUseNoStack() {
        assertThat(
                        Regex.compile("^(?:(.)(?!\\1))*$", "", CharClasses.DEFAULT)
                                .isIn("a😀".repeat(20_000)))
                .isTrue();
    }

    private String part(int depth) {
        return switch (random.nextInt(depth == 0 ? 2 : 6)) {
            case 0, 1 -> oneOf("a", "b", ".", "[^a]") + quantifier();
            case 2, 3 -> part(depth - 1) + part(depth - 1);
            case 4 -> "(?:" + part(depth - 1) + "|" + part(depth - 1) + ")" + quantifier();
            default -> oneOf("", "(?<!a)", "(?=b)");
        };
    }

    private String quantifier() {
        return oneOf("", "", "*", "+", "?", "*?", "+?", "{2}", "{1,2}", "{0,2}?", "*+");
    }

    private String oneOf(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
