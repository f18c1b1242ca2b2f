package io.quorate.sql.compare.queries;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Comparison;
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
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// [CorrelatedQueries] and [TimingQueries] give PostgreSQL's answers, and reach the plans that they
/// are made for. Every third seed has little memory, and odd ones tell the planner that tables are
/// large.
@Scaled
@DefaultTier
class CorrelatedQueriesTest {
    private static final int QUERIES = Integer.getInteger("quorate.queries", Tier.size(150, 1_000));
    private static final long CRAMPED_ROW_BYTES = 1_500;
    private static final String MERGE = "Merge Append";

    /// Patterns in the plans that have run.
    private static final List<String> STEPS =
            List.of(
                    "for all rows.*InitPlan",
                    "for all rows.* on note",
                    "for all rows.* on secured",
                    "Anti Join",
                    "Presorted Key",
                    MERGE);

    @Test
    void answersAreThoseOfPostgres() throws IOException, InterruptedException {
        StringBuilder differences = new StringBuilder();
        Set<String> reached = new TreeSet<>();
        int seeds = 0;
        try (PostgresServer server = PostgresServer.start();
                Answer.Source postgres = server.connect()) {
            for (long seed : Seeds.from(3, 3, 100)) {
                seeds++;
                String ofSeed = compare(seed, postgres, reached);
                if (!ofSeed.isEmpty()) {
                    differences.append("-Dquorate.seed=%d: %s%n".formatted(seed, ofSeed));
                }
            }
        }
        assertThat(differences).isEmpty();
        // Two seeds in a row may have no partitions to merge.
        boolean hasPartitions = seeds > 2;
        assertThat(reached)
                .containsAll(
                        STEPS.stream()
                                .filter(step -> hasPartitions || !step.equals(MERGE))
                                .toList());
    }

    private static String compare(long seed, Answer.Source postgres, Set<String> reached) {
        LoneNode node = seed % 3 == 2 ? LoneNode.fromDisk(CRAMPED_ROW_BYTES) : new LoneNode();
        Statistics statistics = seed % 2 == 0 ? Statistics.ANALYZED : _ -> 5_000;
        try (node;
                Answer.Source quorate =
                        new QuorateSource(
                                node.engine(
                                        new Planner(
                                                statistics, EnumSet.allOf(PlannerRule.class))))) {
            Comparison comparison = new Comparison(postgres, quorate);
            comparison.prepare(
                    "DROP TABLE IF EXISTS heap, keyed, pairs, indexed, nothing, note, secured CASCADE");
            SampleTables.statements(seed).forEach(comparison::prepare);
            CorrelatedQueries.DEFINITIONS.forEach(comparison::prepare);
            TimingQueries.DEFINITIONS.forEach(comparison::prepare);
            comparison.prepare("ANALYZE");
            for (int number = 0; number < QUERIES && !comparison.isFull(); number++) {
                Queries.Query query = CorrelatedQueries.query(seed, number);
                comparison.compare(number, query.sql(), query.judge());
                if (number % 3 == 0) {
                    Queries.Query timed = TimingQueries.query(seed, number);
                    comparison.compare(number, timed.sql(), timed.judge());
                }
                if (!reached.containsAll(STEPS)) {
                    String explain = query.sql().replaceFirst("SELECT", "EXPLAIN ANALYZE $0");
                    if (quorate.ask(explain) instanceof Answer.Rows plan) {
                        String text = String.join(" ", plan.rows());
                        STEPS.stream()
                                .filter(step -> Pattern.compile(step).matcher(text).find())
                                .forEach(reached::add);
                    }
                }
            }
            return comparison.finish();
        }
    }
}
