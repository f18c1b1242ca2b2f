package io.quorate.sql.regex;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Released versions match with `java.util.regex`, so that is the reference.
final class AtomicGroupsTest {
    private static final List<String> COUNTS =
            List.of("*", "+", "?", "*?", "+?", "??", "{2}", "{0,2}", "{1,3}?", "{2,}", "*+", "++");

    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void takeWhatABacktrackingMatcherTriesFirst() {
        for (int i = 0; i < 1_000; i++) {
            String pattern = "^(?>" + part(2) + part(1) + count() + ")";
            Regex regex = Regex.compile(pattern, "", CharClasses.DEFAULT);
            Pattern reference = Pattern.compile(pattern);
            for (int j = 0; j < 10; j++) {
                String text = Integer.toBinaryString(random.nextInt(2, 256)).substring(1);
                Matcher expected = reference.matcher(text);
                Matches actual = regex.in(text);
                assertThat(actual.find() ? actual.end(0) : -1)
                        .as("%s in %s", pattern, text)
                        .isEqualTo(expected.find() ? expected.end() : -1);
            }
        }
    }

    @Test
    void whatCannotBeRewrittenIsMatchedByBacktracking() {
        String nested = "(?>" + "(?:".repeat(60) + "a" + ")+?".repeat(60) + ")";
        for (String pattern :
                List.of(nested, "(?>(?:a*)*)", "(a)(?>\\1)", "(a){2,3}+", "(?>(?:ab){5000})")) {
            for (String text : List.of("b", "aa", "ab".repeat(5_000))) {
                assertThat(Regex.compile(pattern, "", CharClasses.DEFAULT).isIn(text))
                        .as(pattern)
                        .isEqualTo(Pattern.compile(pattern).matcher(text).find());
            }
        }
    }

    @Test
    void theLargestGroupsFitTheStack() {
        assertThat(
                        Regex.compile("^(?>a{1000})(?>b{0,500})$", "", CharClasses.DEFAULT)
                                .isIn("a".repeat(1_000) + "bb"))
                .isTrue();
    }

    /// A group that matches no empty text.
    private String part(int depth) {
        return switch (depth == 0 ? 0 : random.nextInt(4)) {
            case 0 -> List.of("0", "1", ".", "(?:01)").get(random.nextInt(4));
            case 1 -> "(?:" + part(depth - 1) + "|" + part(depth - 1) + ")";
            case 2 -> "(?:" + part(depth - 1) + count() + part(depth - 1) + ")";
            default -> "(?:" + part(depth - 1) + part(depth - 1) + count() + ")";
        };
    }

    private String count() {
        return COUNTS.get(random.nextInt(COUNTS.size()));
    }
}
