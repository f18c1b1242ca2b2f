package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Runs the queries and changes of the session scripts with other literals, from the cached plan of their shape and from a fresh plan.
/// Both must give the same rows, error and notices, and leave the same in sequences and in the tables that the statement changes.
///
/// `-Dquorate.seed` chooses the literals and a sample of the scripts, `-Dquorate.scripts=a,b` names scripts, and the long tier takes all.
@Scaled
final class VariedLiteralsTest {
    private static final int VARIATIONS = 3;
    private static final int ONE_SCRIPT_IN = Tier.size(100, 1);

    /// Statements that may not end with other literals, that wait or measure time, or that report on the cache and its settings.
    private static final Pattern UNSUITABLE =
            Pattern.compile(
                    "(?i)recursive|pg_sleep|statement_timestamp|pg_(terminate|cancel)_backend|distributed_queries|pg_stat_|pg_prepared_statements|quorate_internal");

    private static final Pattern TABLE =
            Pattern.compile("(?i)\\b(?:into|update|delete from) (?:only )?(?!set )([\\w.]+)");

    @TestFactory
    Stream<DynamicTest> cachedShapesBehaveAsFreshPlans() throws IOException {
        return SessionScript.chosen().stream()
                .filter(script ->
                        SessionScript.areNamed()
                                || script.name().equals("dead-branches")
                                || randomOf(script).nextInt(ONE_SCRIPT_IN) == 0)
                .map(script -> DynamicTest.dynamicTest(script.name(), () -> run(script)));
    }

    private static SplittableRandom randomOf(SessionScript script) {
        return new SplittableRandom(31 * seed() + (script.name() + ".txt").hashCode());
    }

    private static void run(SessionScript script) {
        SplittableRandom random = randomOf(script);
        LoneNode node = new LoneNode();
        node.setClusterVersion(script.clusterVersion());
        QuorateSql engine = node.engine();
        if (!script.databaseOptions().isEmpty()) {
            try (Session session = engine.open(QuorateSql.SUPERUSER, "postgres", Map.of())) {
                Statements.run(session, "DROP DATABASE " + QuorateSql.DATABASE);
                Statements.run(session, script.createDatabase());
            }
        }
        List<String> differences = new ArrayList<>();
        try (Session session = engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
                Session observer =
                        engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            for (SessionScript.Step step : script.steps()) {
                String sql = step.sql();
                List<Token> literals = literalsOf(sql);
                if (!literals.isEmpty()
                        && session.transactionStatus() == Session.TransactionStatus.IDLE) {
                    Trial trial = new Trial(session, observer, sequences(observer));
                    Sisters.plan(session, sql);
                    trial.compare(sql, differences);
                    for (int i = 0; i < VARIATIONS; i++) {
                        trial.compare(varied(sql, literals, random), differences);
                    }
                }
                // FLASHBACK needs regions, which a lone node lacks.
                if (!sql.regionMatches(true, 0, "FLASHBACK", 0, "FLASHBACK".length())) {
                    Statements.answer(session, sql);
                }
            }
        }
        assertThat(differences).as("-Dquorate.seed=%d", seed()).isEmpty();
    }

    /// Empty unless the text is one valid query or change.
    private static List<Token> literalsOf(String sql) {
        try {
            if (!Sisters.isPlanned(sql)
                    || UNSUITABLE.matcher(sql).find()
                    || Parser.parseScript(sql).size() != 1) {
                return List.of();
            }
        } catch (QuorateException syntaxError) {
            return List.of();
        }
        List<Token> literals = new ArrayList<>();
        Lexer lexer = new Lexer(sql);
        for (Token token = lexer.next(); token.kind() != TokenKind.END; token = lexer.next()) {
            if (Set.of(TokenKind.INTEGER, TokenKind.DECIMAL, TokenKind.STRING)
                    .contains(token.kind())) {
                literals.add(token);
            }
        }
        return literals;
    }

    /// Replaces about two literals: numbers by 0, 1 or 2, and strings by others of the statement or by the empty one.
    private static String varied(String sql, List<Token> literals, SplittableRandom random) {
        StringBuilder text = new StringBuilder(sql);
        for (Token literal : literals.reversed()) {
            if (random.nextInt(literals.size()) < 2) {
                Token other = literals.get(random.nextInt(literals.size()));
                String string =
                        other.kind() == TokenKind.STRING && !other.equals(literal)
                                ? sql.substring(other.start(), other.end())
                                : "''";
                String number =
                        random.nextInt(3) + (literal.kind() == TokenKind.DECIMAL ? ".0" : "");
                text.replace(
                        literal.start(),
                        literal.end(),
                        literal.kind() == TokenKind.STRING ? string : number);
            }
        }
        return text.toString();
    }

    /// The state of all sequences, as the statements that restore it.
    private static List<String> sequences(Session observer) {
        List<String> statements = new ArrayList<>();
        Statements.run(
                observer,
                """
                SELECT format('SELECT setval(%L, %s, %L)', format('%I.%I', schemaname, sequencename),
                    coalesce(last_value, start_value), last_value IS NOT NULL)
                FROM pg_sequences WHERE schemaname NOT LIKE 'pg_temp%' ORDER BY 1
                """,
                row -> statements.add(String.valueOf(row[0])));
        return statements;
    }

    /// Runs statements and undoes them.
    private record Trial(Session session, Session observer, List<String> sequencesBefore) {
        void compare(String sql, List<String> differences) {
            if (outcome(sql, false).equals(outcome(sql, true))) {
                return;
            }
            // Clocks, random numbers and ids also make two runs of one plan differ.
            Set<List<String>> fresh = new HashSet<>();
            Set<List<String>> cached = new HashSet<>();
            for (int i = 0; i < 8 && fresh.size() < 2; i++) {
                fresh.add(outcome(sql, false));
                cached.add(outcome(sql, true));
            }
            if (fresh.size() == 1 && !cached.containsAll(fresh)) {
                differences.add(sql + "\nfresh:  " + fresh + "\ncached: " + cached);
            }
        }

        private List<String> outcome(String sql, boolean isCached) {
            // A session with other planner settings does not use the plan cache.
            Statements.run(
                    session,
                    "BEGIN; DISCARD SEQUENCES; SET LOCAL distributed_queries = "
                            + (isCached ? "auto" : "off"));
            List<String> lines = new ArrayList<>(Statements.answer(session, sql));
            // A query of pg_settings can show the setting by which the two runs differ.
            lines.removeIf(line -> line.startsWith("distributed_queries|"));
            assertThat(lines)
                    .as(sql)
                    .noneMatch(line ->
                            line.startsWith("ERROR XX000: the statement cannot be planned"));
            TABLE.matcher(sql)
                    .results()
                    .forEach(table ->
                            lines.addAll(Statements.answer(session, "TABLE " + table.group(1))));
            Statements.run(session, "ROLLBACK");
            if (!sequencesBefore.isEmpty()) {
                List<String> after = sequences(observer);
                after.stream().filter(each -> !sequencesBefore.contains(each)).forEach(lines::add);
                sequencesBefore.stream()
                        .filter(each -> !after.contains(each))
                        .forEach(each -> Statements.run(observer, each));
            }
            // The order of ties depends on the plan.
            return lines.stream().sorted().toList();
        }
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
