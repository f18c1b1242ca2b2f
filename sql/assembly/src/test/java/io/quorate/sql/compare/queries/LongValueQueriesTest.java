package io.quorate.sql.compare.queries;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.codec.VersionRange;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Comparison;
import io.quorate.sql.compare.Judge;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.script.LoneNode;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

/// [LongValueQueries] give PostgreSQL's answers. Of four seeds, one has little memory, one tells the
/// planner that tables are large, and one runs at the oldest cluster version. Every other query asks for stages.
@Scaled
@DefaultTier
class LongValueQueriesTest {
    private static final int QUERIES = Integer.getInteger("quorate.queries", Tier.size(50, 500));
    private static final long CRAMPED_ROW_BYTES = 1_500;

    @Test
    void answersAreThoseOfPostgres() throws IOException, InterruptedException {
        StringBuilder differences = new StringBuilder();
        try (PostgresServer server = PostgresServer.start();
                Answer.Source postgres = server.connect()) {
            for (long seed : Seeds.of(4, 100)) {
                String ofSeed = compare(seed, postgres);
                if (!ofSeed.isEmpty()) {
                    differences.append("-Dquorate.seed=%d: %s%n".formatted(seed, ofSeed));
                }
            }
        }
        assertThat(differences).isEmpty();
    }

    private static String compare(long seed, Answer.Source postgres) {
        LoneNode node = seed % 4 == 1 ? LoneNode.fromDisk(CRAMPED_ROW_BYTES) : new LoneNode();
        Statistics statistics = seed % 4 == 2 ? _ -> 5_000 : Statistics.ANALYZED;
        Planner planner = new Planner(statistics, EnumSet.allOf(PlannerRule.class));
        QuorateSql engine = node.engine(planner);
        engine.start();
        try (node;
                Answer.Source quorate = QuorateSource.withoutStages(engine)) {
            Comparison comparison = new Comparison(postgres, quorate);
            LongValueQueries.DEFINITIONS.forEach(comparison::prepare);
            if (seed % 4 == 3) {
                node.setClusterVersion(VersionRange.SUPPORTED.oldest());
            }
            for (int number = 0; number < QUERIES && !comparison.isFull(); number++) {
                quorate.ask("SET distributed_queries = " + (number % 2 == 0 ? "off" : "on"));
                for (String statement : LongValueQueries.statements(seed, number)) {
                    comparison.compare(number, statement, Judge.EXACT);
                }
            }
            return comparison.finish();
        }
    }
}
