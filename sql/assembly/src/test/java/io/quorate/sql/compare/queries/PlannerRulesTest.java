package io.quorate.sql.compare.queries;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.Comparison;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.script.LoneNode;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Generated queries give PostgreSQL's answers with a random planner rule switched off. Each seed has other rows and
/// partitions. Every third has little memory, and odd ones tell the planner other table sizes for each query.
@Scaled
@DefaultTier
class PlannerRulesTest {

    /// For each seed.
    private static final int DEFAULT_SEED = 3;

    private static final int QUERIES = Integer.getInteger("quorate.queries", Tier.size(100, 2_000));

    private static final Pattern OUTER_JOIN = Pattern.compile("(LEFT|RIGHT|FULL)( OUTER)? JOIN");
    private static final List<Integer> SIZES = List.of(10, 10, 1_000, 1_000, 20_000, 5_000_000);
    private static final long CRAMPED_ROW_BYTES = 4_000;

    private int number;

    @Test
    void answersAreThoseOfPostgres() throws IOException, InterruptedException {
        StringBuilder differences = new StringBuilder();
        try (PostgresServer server = PostgresServer.start();
                Answer.Source postgres = server.connect()) {
            for (long seed : Seeds.from(DEFAULT_SEED, 1, 100)) {
                String ofSeed = compare(seed, postgres);
                if (!ofSeed.isEmpty()) {
                    System.out.println(ofSeed);
                    differences.append("-Dquorate.seed=%d: %s%n".formatted(seed, ofSeed));
                }
            }
        }
        assertThat(differences).isEmpty();
    }

    private String compare(long seed, Answer.Source postgres) {
        LoneNode node = seed % 3 == 2 ? LoneNode.fromDisk(CRAMPED_ROW_BYTES) : new LoneNode();
        try (Answer.Source quorate = new QuorateSource(node.engine())) {
            Comparison setup = new Comparison(postgres, quorate);
            setup.prepare("DROP TABLE IF EXISTS heap, keyed, pairs, indexed, nothing");
            SampleTables.statements(seed).forEach(setup::prepare);
            TimingQueries.DEFINITIONS.forEach(setup::prepare);
            setup.prepare(seed % 2 == 0 ? "ANALYZE" : "SELECT");
        }
        Statistics invented = table -> new Chance(number, table.name().hashCode()).oneOf(SIZES);
        List<String> partitioned =
                SampleTables.ALL.stream()
                        .map(SampleTables.Table::name)
                        .filter(table -> SampleTables.isPartitioned(seed, table))
                        .toList();
        try (node;
                RuleRotation rotation =
                        new RuleRotation(node, seed % 2 == 0 ? Statistics.ANALYZED : invented)) {
            if (Tier.isLong() || seed != DEFAULT_SEED) {
                // A rare query has billions of intermediate rows unless its subqueries run in
                // PostgreSQL's order.
                rotation.limitTime("5s");
            }
            Comparison comparison = new Comparison(postgres, rotation);
            int withOuterJoins = 0;
            int withPartitions = 0;
            for (number = 0; number < QUERIES && !comparison.isFull(); number++) {
                Queries.Query query =
                        number % 6 == 0
                                ? JoinTreeQueries.query(seed, number)
                                : Queries.mixed(seed, number);
                rotation.switchOff(new Chance(-seed, number).below(PlannerRule.values().length));
                comparison.compare(number, query.sql(), query.judge());
                if (number % 2 == 0) {
                    Queries.Query timed = TimingQueries.query(seed, number);
                    comparison.compare(number, timed.sql(), timed.judge());
                }
                withOuterJoins += OUTER_JOIN.matcher(query.sql()).find() ? 1 : 0;
                withPartitions += partitioned.stream().anyMatch(query.sql()::contains) ? 1 : 0;
            }
            System.out.printf(
                    "seed %d: %d queries, %d with outer joins, %d with partitioned tables%n",
                    seed, number, withOuterJoins, withPartitions);
            assertThat(comparison.timedOut()).isLessThanOrEqualTo(QUERIES / 200);
            assertThat(withOuterJoins).isPositive();
            assertThat(withPartitions > 0).isEqualTo(!partitioned.isEmpty());
            return comparison.finish();
        }
    }
}
