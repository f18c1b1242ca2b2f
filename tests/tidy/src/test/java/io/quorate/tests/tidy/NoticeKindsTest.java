package io.quorate.tests.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.Scaled;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Keeps a notice from taking the place of a result or an error: each one must be classed in a list.
@Scaled
class NoticeKindsTest {
    private static final String LIST = "tests/tidy/src/test/resources/notices.txt";

    private static final Pattern LITERAL = Pattern.compile("\"(?:[^\"\\\\]|\\\\.)*+\"");

    /// A call that raises a notice, up to the end of its statement. A logger's `warn` is none.
    private static final Pattern CALL =
            Pattern.compile(
                    "(?:(?<!log\\.|void )\\b(?:notice|warn)|new (?:Session\\.)?Notice|notices\\.send"
                            + "|\\bwarn(?:ings)?(?:\\(\\))?\\s*\\.(?:accept|add))\\((?:"
                            + LITERAL
                            + "|[^\";])*+");

    @Test
    void everyNoticeIsClassed() {
        Set<String> raised = new TreeSet<>();
        for (Path file : Code.sources()) {
            if (Code.root().relativize(file).toString().matches("(sql/.*|pgwire)/src/main/.*")) {
                CALL.matcher(Code.read(file))
                        .results()
                        .forEach(call -> raised.add(keyOf(call, file)));
            }
        }
        assertThat(raised).contains("\"there is no transaction in progress\"");

        List<String> classed = Code.read(Code.root().resolve(LIST)).lines().toList();
        assertThat(raised.stream().filter(key -> !classed.contains(key)))
                .as("apply or refuse the input, or else class its notice in " + LIST)
                .isEmpty();
    }

    /// Returns the call's longest text, or the name of its file if the message is built elsewhere.
    private static String keyOf(MatchResult call, Path file) {
        return LITERAL.matcher(call.group())
                .results()
                .map(MatchResult::group)
                .filter(text -> text.contains(" "))
                .reduce((longest, text) -> text.length() > longest.length() ? text : longest)
                .orElse(String.valueOf(file.getFileName()));
    }
}
