package io.quorate.sql.compare.queries;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Comparison;
import io.quorate.sql.compare.Judge;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.script.LoneNode;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/// Generated queries and expressions, answered by PostgreSQL too. Each query is also planned with one rule
/// switched off. Even seeds analyze the tables.
class QueryTest {
    private static final long SEED = Long.getLong("quorate.seed", 1);
    private static final int QUERIES =
            Integer.getInteger("quorate.queries", Boolean.getBoolean("quorate.full") ? 1000 : 500);

    /// The number of a query that differed, to begin there.
    private static final int FIRST = Integer.getInteger("quorate.first", 0);

    private static final int EXPRESSIONS = Integer.getInteger("quorate.expressions", 3 * QUERIES);

    @Test
    void answersAreThoseOfPostgres() throws IOException, InterruptedException {
        Optional<PostgresServer> found = PostgresServer.start();
        Assumptions.assumeTrue(found.isPresent(), "PostgreSQL 15 is not installed");
        LoneNode node = new LoneNode();
        try (PostgresServer server = found.get();
                Answer.Source postgres = server.connect();
                Answer.Source quorate = new QuorateSource(node.engine())) {
            Comparison expressions = new Comparison(postgres, quorate);
            for (int i = 0; i < EXPRESSIONS && !expressions.isFull(); i++) {
                expressions.compare(i, "SELECT " + Expressions.expression(SEED, i), Judge.EXACT);
            }
            Comparison queries = new Comparison(postgres, quorate);
            SampleTables.statements(SEED).forEach(queries::prepare);
            if (SEED % 2 == 0) {
                queries.prepare("ANALYZE");
            }
            RuleRotation rotation = new RuleRotation(node, Statistics.ANALYZED);
            Comparison withoutRule = new Comparison(postgres, rotation);
            for (int i = FIRST; i < QUERIES && !queries.isFull(); i++) {
                Queries.Query query = Queries.mixed(SEED, i);
                queries.compare(i, query.sql(), query.judge());
                rotation.switchOff(i / 3);
                withoutRule.compare(i, query.sql(), query.judge());
            }
            rotation.close();
            assertThat(expressions.finish() + queries.finish() + withoutRule.finish()).isEmpty();
        }
    }
}
