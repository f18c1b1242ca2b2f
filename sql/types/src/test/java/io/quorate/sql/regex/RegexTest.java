package io.quorate.sql.regex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.sql.json.Json;
import io.quorate.sql.json.path.JsonPath;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// What shows only on long texts; `PatternsTest` compares short ones with PostgreSQL. A quadratic search would need
/// 10¹¹ steps for these, and never end.
class RegexTest {
    private static final int LENGTH = 500_000;
    private static final String RUN = "a".repeat(LENGTH);

    @Test
    void failedStartsDoNotRereadTheText() {
        Matches matches = Regex.compile("a*b", "", CharClasses.DEFAULT).in(RUN + " ab");
        assertThat(matches.find()).isTrue();
        assertThat(matches.start(0)).isEqualTo(LENGTH + 1);
    }

    @Test
    void lookaroundsDoNotRereadTheText() {
        assertThat(Regex.compile("(?=a*b)|(?<=ba*)", "", CharClasses.DEFAULT).isIn(RUN)).isFalse();
    }

    @Test
    void successiveMatchesDoNotRereadTheText() {
        Matches matches = Regex.compile("a{32}|(aaa)*b", "", CharClasses.DEFAULT).in(RUN.repeat(2));
        int count = 0;
        while (matches.find()) {
            count++;
        }
        assertThat(count).isEqualTo(2 * LENGTH / 32);
    }

    @Test
    void roundsOfAGroupDoNotRereadTheText() {
        Matches matches = Regex.compile("(a{32}|a*b)*", "", CharClasses.DEFAULT).in(RUN.repeat(2));
        assertThat(matches.find()).isTrue();
        assertThat(matches.start(1)).isEqualTo(2 * LENGTH - 32);
    }

    /// A search from the end of the previous match starts afresh, and so has no dead ends to stop at.
    @Test
    void deadEndsChangeNoMatch() {
        String text = randomText(3_000, "aaab😀");
        for (String pattern :
                List.of(
                        "a|a.*c",
                        "b+|(..)*c|😀(...)*$",
                        "a.*?(?:c|bbb)|b.*c",
                        "(?:a.*?bbb|.*c){1,1}?")) {
            Regex regex = Regex.compile(pattern, "", CharClasses.DEFAULT);
            Matches all = regex.in(text);
            int from = 0;
            for (Matches one = regex.in(text); one.find(); one = regex.in(text, from)) {
                assertThat(all.find()).isTrue();
                assertThat(List.of(all.start(0), all.end(0)))
                        .isEqualTo(List.of(one.start(0), one.end(0)));
                from = one.end(0);
            }
            assertThat(all.find()).isFalse();
        }
    }

    /// The automaton has 2²¹ states, so its cache is evicted again and again under the threads.
    @Test
    void threadsShareACacheThatOverflows() {
        Regex regex = Regex.compile("^[ab]*a[ab]{20}$", "", CharClasses.DEFAULT);
        String text = randomText(20_000, "ab");
        IntStream.range(0, 8)
                .parallel()
                .map(cut -> text.length() - cut)
                .forEach(end ->
                        assertThat(regex.isIn(text.substring(0, end)))
                                .isEqualTo(text.charAt(end - 21) == 'a'));
    }

    @Test
    void aPatternMayTellApartMoreCharactersThanATableHolds() {
        StringBuilder text = new StringBuilder();
        IntStream.range(0x4e00, 0x5200).forEach(text::appendCodePoint);
        Regex regex = Regex.compile(text.toString(), "", CharClasses.DEFAULT);
        assertThat(regex.isIn("x" + text)).isTrue();
        assertThat(regex.isIn(text.replace(900, 901, "\u5100").toString())).isFalse();
    }

    @Test
    void aWideRangeIgnoresCaseWithoutVisitingEachMember() {
        Regex regex =
                Regex.compile("[\\u0430-\\U0010ffff]".repeat(1_000), "i", CharClasses.DEFAULT);
        assertThat(regex.isIn("Я".repeat(1_000))).isTrue();
        assertThat(regex.isIn("1".repeat(1_000))).isFalse();
    }

    @Test
    void aStoredPathWithAnUnknownEscapeOpensAndFailsWhenApplied() {
        String text = "($ like_regex \"\\\\X\")";
        JsonPath path = JsonPath.parseStored(text);
        assertThat(path).hasToString(text);
        assertThatThrownBy(() ->
                        path.query(new Json.Text("a"), null, (_, left, _) -> left, null, true))
                .hasMessageContaining("invalid escape");
    }

    private static String randomText(int length, String alphabet) {
        int[] characters = alphabet.codePoints().toArray();
        StringBuilder text = new StringBuilder();
        new SplittableRandom(1)
                .ints(length, 0, characters.length)
                .forEach(index -> text.appendCodePoint(characters[index]));
        return text.toString();
    }
}
