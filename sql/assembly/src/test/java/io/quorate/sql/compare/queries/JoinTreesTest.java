package io.quorate.sql.compare.queries;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Chance;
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
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Generated join trees give PostgreSQL's answers under plans of all shapes: the planner is told other table sizes for
/// each query, and repeats it without one of the rules for joins, and under random settings for plans.
@Scaled
@DefaultTier
class JoinTreesTest {
    private static final int QUERIES = Integer.getInteger("quorate.queries", Tier.size(80, 5_000));

    private static final List<PlannerRule> JOIN_RULES =
            List.of(
                    PlannerRule.MOVE_OUTER_JOINS,
                    PlannerRule.BATCHED_JOIN,
                    PlannerRule.REORDER_JOINS,
                    PlannerRule.HASH_JOIN,
                    PlannerRule.COMMUTE_JOINS,
                    PlannerRule.FILTER_INTO_JOIN,
                    PlannerRule.PULL_UP_PROJECTIONS);

    private static final List<String> METHODS =
            List.of(
                    "seqscan",
                    "indexscan",
                    "indexonlyscan",
                    "bitmapscan",
                    "nestloop",
                    "hashjoin",
                    "mergejoin");

    /// A handful of rows, so that batches overflow.
    private static final long ROW_BYTES = 2000;

    private int number;

    @Test
    void answersAreThoseOfPostgres() throws IOException, InterruptedException {
        LoneNode roomy = new LoneNode();
        LoneNode cramped = LoneNode.fromDisk(ROW_BYTES);
        List<Answer.Source> sources = new ArrayList<>();
        try (PostgresServer server = PostgresServer.start();
                Answer.Source postgres = server.connect()) {
            for (Answer.Source source :
                    List.of(
                            postgres,
                            new QuorateSource(roomy.engine()),
                            new QuorateSource(cramped.engine()))) {
                SampleTables.statements(seed())
                        .forEach(statement ->
                                assertThat(source.ask(statement)).isInstanceOf(Answer.Rows.class));
                sources.add(source);
            }
            List<Answer.Source> planners = new ArrayList<>();
            planners.add(planning(roomy, EnumSet.allOf(PlannerRule.class)));
            planners.add(planning(cramped, EnumSet.allOf(PlannerRule.class)));
            JOIN_RULES.forEach(
                    rule -> planners.add(planning(roomy, EnumSet.complementOf(EnumSet.of(rule)))));
            planners.add(planning(cramped, EnumSet.allOf(PlannerRule.class)));
            sources.addAll(planners);
            List<Comparison> comparisons =
                    planners.stream().map(each -> new Comparison(postgres, each)).toList();
            int batched = 0;
            int merged = 0;
            for (;
                    number < QUERIES && comparisons.stream().noneMatch(Comparison::isFull);
                    number++) {
                Queries.Query query = JoinTreeQueries.query(seed(), number);
                comparisons.get(number % 2).compare(number, query.sql(), query.judge());
                comparisons
                        .get(2 + number % JOIN_RULES.size())
                        .compare(number, query.sql(), query.judge());
                assertThat(planners.getLast().ask(settings())).isInstanceOf(Answer.Rows.class);
                comparisons.getLast().compare(number, query.sql(), query.judge());
                if (merged < QUERIES / 20
                        && planners.getLast()
                                .ask("EXPLAIN " + query.sql())
                                .toString()
                                .contains("Merge Cond")) {
                    merged++;
                }
                if (batched < QUERIES / 20
                        && planners.getFirst().ask("EXPLAIN " + query.sql())
                                instanceof Answer.Rows plan) {
                    batched +=
                            plan.rows().stream().anyMatch(line -> line.contains("Batched")) ? 1 : 0;
                }
            }
            assertThat(comparisons.stream().map(Comparison::finish).collect(Collectors.joining()))
                    .isEmpty();
            assertThat(batched).as("plans with a batched join").isEqualTo(QUERIES / 20);
            assertThat(merged).as("plans with a merge join").isEqualTo(QUERIES / 20);
        } finally {
            sources.forEach(Answer.Source::close);
        }
    }

    private String settings() {
        Chance random = new Chance(-seed(), number);
        StringBuilder script = new StringBuilder("SET join_collapse_limit = ");
        script.append(random.oneOf("1", "1", "2", "3", "8"));
        for (String method : METHODS) {
            script.append("; SET enable_%s = %s".formatted(method, random.in100(55)));
        }
        return script.toString();
    }

    private Answer.Source planning(LoneNode node, Set<PlannerRule> rules) {
        Statistics sizes =
                table ->
                        new Chance(number, table.name().hashCode())
                                .oneOf(
                                        List.of(
                                                10, 10, 1_000, 1_000, 1_000, 20_000, 20_000,
                                                5_000_000));
        return QuorateSource.withoutStages(node.engine(new Planner(sizes, rules)));
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
