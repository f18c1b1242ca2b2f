package io.quorate.sql.compare.queries;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Comparison;
import io.quorate.sql.compare.Judge;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Generated queries and expressions, answered by PostgreSQL too. Each query is also planned with one rule
/// switched off. Even seeds analyze the tables. `-Dquorate.locale=en-US` gives the database an ICU locale.
@Scaled
@DefaultTier
class QueryTest {
    private static final int QUERIES = Integer.getInteger("quorate.queries", Tier.size(300, 1000));

    /// The number of a query that differed, to begin there.
    private static final int FIRST = Integer.getInteger("quorate.firstQuery", 0);

    private static final int EXPRESSIONS = Integer.getInteger("quorate.expressions", 3 * QUERIES);

    @Test
    void answersAreThoseOfPostgres() throws IOException, InterruptedException {
        LoneNode node = new LoneNode();
        try (PostgresServer server = PostgresServer.start();
                Answer.Source postgres = connect(server, node);
                Answer.Source quorate = new QuorateSource(node.engine())) {
            Comparison expressions = new Comparison(postgres, quorate);
            for (int i = 0; i < EXPRESSIONS && !expressions.isFull(); i++) {
                expressions.compare(i, "SELECT " + Expressions.expression(seed(), i), Judge.EXACT);
            }
            Comparison queries = new Comparison(postgres, quorate);
            SampleTables.statements(seed()).forEach(queries::prepare);
            TimingQueries.DEFINITIONS.forEach(queries::prepare);
            if (seed() % 2 == 0) {
                queries.prepare("ANALYZE");
            }
            RuleRotation rotation = new RuleRotation(node, Statistics.ANALYZED);
            Comparison withoutRule = new Comparison(postgres, rotation);
            for (int i = FIRST; i < QUERIES && !queries.isFull(); i++) {
                rotation.switchOff(i / 3);
                Queries.Query mixed = Queries.mixed(seed(), i);
                for (Queries.Query query :
                        i % 3 == 0
                                ? List.of(mixed, TimingQueries.query(seed(), i))
                                : List.of(mixed)) {
                    queries.compare(i, query.sql(), query.judge());
                    withoutRule.compare(i, query.sql(), query.judge());
                }
            }
            rotation.close();
            assertThat(expressions.finish() + queries.finish() + withoutRule.finish()).isEmpty();
        }
    }

    /// With a locale, both sides get a new database first.
    private static Answer.Source connect(PostgresServer server, LoneNode node) throws IOException {
        String locale = System.getProperty("quorate.locale");
        if (locale == null) {
            return server.connect();
        }
        String create =
                "CREATE DATABASE quorate TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE '%s'"
                        .formatted(locale);
        try (Answer.Source postgres = server.connect();
                Session session = node.engine().open(QuorateSql.SUPERUSER, "postgres", Map.of())) {
            assertThat(postgres.ask(create)).isInstanceOf(Answer.Rows.class);
            Statements.run(session, "DROP DATABASE quorate");
            Statements.run(session, create);
        }
        return server.connect(QuorateSql.DATABASE);
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
