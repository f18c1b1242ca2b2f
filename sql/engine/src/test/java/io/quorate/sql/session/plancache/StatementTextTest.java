package io.quorate.sql.session.plancache;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import io.quorate.testing.DefaultTier;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What the one pass takes for a literal is one for the lexer.
@DefaultTier
final class StatementTextTest {
    private static final List<String> PIECES =
            List.of(
                    "a",
                    "e",
                    "u",
                    "x1",
                    "select",
                    "1",
                    "23",
                    "4.5",
                    ".5",
                    "6.",
                    "7e3",
                    "1e",
                    "2147483647",
                    "2147483648",
                    "9999999999",
                    "9223372036854775808",
                    "'b'",
                    "'it''s'",
                    "''",
                    "'",
                    "\"",
                    "\"Q\"",
                    "$",
                    "$1",
                    "$$",
                    "/*",
                    "*/",
                    "/**/",
                    "--",
                    " ",
                    " ",
                    "\n",
                    "-",
                    "+",
                    "*",
                    "/",
                    "(",
                    ")",
                    ",",
                    ".",
                    "..",
                    "::",
                    "&",
                    "ä",
                    "\u0001",
                    "\u0004",
                    ";");

    private final StatementText text = new StatementText();

    /// Other literals in the places of those that were found change nothing but themselves.
    @Test
    void whatIsTakenOutAreLiteralsForTheLexerToo() {
        SplittableRandom random = new SplittableRandom(7);
        int taken = 0;
        for (int i = 0; i < 200_000; i++) {
            StringBuilder sql = new StringBuilder();
            for (int left = 1 + random.nextInt(7); left > 0; left--) {
                sql.append(PIECES.get(random.nextInt(PIECES.size())));
            }
            List<Token> tokens = tokens(sql.toString());
            if (tokens == null || !text.take(sql.toString(), new int[0])) {
                continue;
            }
            taken++;
            assertThat(words(new ShapeText(text, new BitSet()).sql()))
                    .as("%s", sql)
                    .isEqualTo(words(sql.toString()));
            ValueSlots slots = text.slots();
            int[] starts =
                    IntStream.range(0, slots.count)
                            .filter(slots::isLiteral)
                            .map(slots::start)
                            .toArray();
            for (int at = starts.length - 1; at >= 0; at--) {
                int start = starts[at];
                Token token =
                        tokens.stream().filter(t -> t.start() == start).findFirst().orElseThrow();
                sql.replace(start, token.end(), other(token));
            }
            assertThat(Check.present(tokens(sql.toString()), "SQL").stream().map(Token::kind))
                    .as("tokens of %s", sql)
                    .isEqualTo(tokens.stream().map(Token::kind).toList());
        }
        assertThat(taken).isGreaterThan(20_000);
    }

    private static List<String> words(String sql) {
        return Check.present(tokens(sql), "SQL").stream()
                .map(each -> each.kind() + each.text())
                .toList();
    }

    private static String other(Token literal) {
        return switch (literal.kind()) {
            case STRING -> "'z''z'";
            case INTEGER -> "1234567";
            case DECIMAL -> literal.text().startsWith(".") ? ".75" : "12.5e-3";
            default -> throw new AssertionError(literal + " is no literal");
        };
    }

    @Test
    void textsThatDifferInLiteralsOfOneKindAreOne() {
        assertThat(rest("select a from t where b = 'x' and c = 1"))
                .isEqualTo(rest("select a from t where b = 'it''s' and c = 2147483647"))
                .isNotEqualTo(rest("select a from t where b = 'x' and c = 3000000000"))
                .isNotEqualTo(rest("select a from t where b = 'x' and c = 1.0"))
                .isNotEqualTo(rest("select a from t where b = 1 and c = 1"))
                .isNotEqualTo(rest("select a from t where b = 'x' and d = 1"));
        assertThat(rest("select 2147483648")).isNotEqualTo(rest("select 3000000000"));
    }

    @Test
    void whatItDoesNotKnowIsRefused() {
        for (String sql :
                List.of(
                        "select /* one",
                        "select 'a' -- one\n'b'",
                        "select E'\\'",
                        "select U&'d'",
                        "select $0",
                        "select $$a$$",
                        "select 'a'\n'b'",
                        "select 'a",
                        "select \"a",
                        "select 1a")) {
            assertThat(text.take(sql, new int[0])).as(sql).isFalse();
        }
    }

    @Test
    void statisticsIgnoreTheLengthsOfLists() {
        assertThat(StatementText.withoutLists("select $1 in ($2), a in (1) limit $3"))
                .isEqualTo(
                        StatementText.withoutLists(
                                "select $1 in ($2, $3), a in (-1, null, 2.5) limit $4 -- more"));
    }

    private TextKey rest(String sql) {
        assertThat(text.take(sql, new int[0])).isTrue();
        return text.shape().copy();
    }

    /// Null for what is no SQL.
    private static @Nullable List<Token> tokens(String sql) {
        List<Token> tokens = new ArrayList<>();
        try {
            Lexer lexer = new Lexer(sql);
            do {
                tokens.add(lexer.next());
            } while (tokens.getLast().kind() != TokenKind.END);
        } catch (QuorateException refused) {
            return null;
        }
        return tokens;
    }
}
