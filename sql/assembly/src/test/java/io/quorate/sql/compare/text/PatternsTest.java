package io.quorate.sql.compare.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.script.LoneNode;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Generated regular expressions, wildcard patterns and JSON paths give a live PostgreSQL's answers and errors.
@Scaled
@DefaultTier
class PatternsTest {
    private static final int ROUNDS = Integer.getInteger("quorate.queries", Tier.size(600, 30_000));
    private static final int DIFFERENCES_MAX = 20;

    private final List<String> differences = new ArrayList<>();

    @Test
    void answersAreThoseOfPostgres() throws IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start();
                Answer.Source postgres = server.connect();
                Answer.Source quorate = new QuorateSource(new LoneNode().engine())) {
            for (int i = 0; i < ROUNDS && differences.size() < DIFFERENCES_MAX; i++) {
                Patterns patterns = new Patterns(seed(), i);
                for (String call :
                        List.of(
                                patterns.regexCall(),
                                patterns.wildcardCall(),
                                patterns.pathCall())) {
                    compare(call, postgres.ask("SELECT " + call), quorate);
                }
                String scrambled = patterns.scrambledCall();
                Answer expected = postgres.ask("SELECT " + scrambled);
                if (!mayBeExtension(expected)) {
                    compare(scrambled, expected, quorate);
                }
            }
        }
        assertThat(String.join("\n", differences)).as("-Dquorate.seed=" + seed()).isEmpty();
    }

    /// The errors that PostgreSQL gives for the forms that only Quorate accepts.
    private static boolean mayBeExtension(Answer answer) {
        return answer instanceof Answer.Failure failure
                && failure.message().matches(".*(quantifier operand invalid|character range)");
    }

    private static boolean isInvalidBracket(Answer answer) {
        return answer instanceof Answer.Failure failure
                && failure.message().matches(".*(brackets \\[] not balanced|character range)");
    }

    /// After a subscript has failed in a filter, PostgreSQL computes `last` in the further subscripts
    /// of the outer array from the size of the inner one.
    private static boolean losesLast(String call, Answer answer) {
        return answer instanceof Answer.Failure failure
                && failure.message().equals("jsonpath array subscript is out of bounds")
                && call.matches("(?s).*'strict .*,[^\\]']*last[^']*\\?[^']*\\[.*");
    }

    private void compare(String call, Answer expected, Answer.Source quorate) {
        Answer actual = quorate.ask("SELECT " + call);
        // A pattern with two errors may be refused for either.
        boolean areBothInvalid = isInvalidBracket(expected) && isInvalidBracket(actual);
        if (!actual.equals(expected)
                && !areBothInvalid
                && !(losesLast(call, expected) && actual instanceof Answer.Rows)) {
            differences.add("%s\n  expected %s\n  actual %s".formatted(call, expected, actual));
        }
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
