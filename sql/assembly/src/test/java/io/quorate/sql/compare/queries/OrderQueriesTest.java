package io.quorate.sql.compare.queries;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.script.LoneNode;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The operators that use an order: the generator reaches them, their settings switch them off, and they change no answer.
@Scaled
class OrderQueriesTest {
    private static final int QUERIES = 150;

    @Test
    void plansHaveEveryOrderedOperator() {
        try (Answer.Source quorate = QuorateSource.overNothing()) {
            SampleTables.statements(1).forEach(quorate::ask);
            List<String> plans =
                    IntStream.range(0, QUERIES).mapToObj(i -> plan(quorate, i)).toList();
            for (String step :
                    List.of(
                            "Merge Append",
                            "Run Condition",
                            "Presorted Key",
                            "Merge Left Join",
                            "using ctid")) {
                assertThat(plans).as(step).anyMatch(plan -> plan.contains(step));
            }
            Map.of(
                            "enable_incremental_sort",
                            "Incremental Sort",
                            "enable_mergejoin",
                            "Merge Cond",
                            "enable_tidscan",
                            "using ctid")
                    .forEach((setting, step) -> {
                        int number =
                                IntStream.range(0, QUERIES)
                                        .filter(i -> plans.get(i).contains(step))
                                        .findFirst()
                                        .orElseThrow();
                        quorate.ask("SET " + setting + " = off");
                        assertThat(plan(quorate, number)).doesNotContain(step);
                        quorate.ask("RESET " + setting);
                        assertThat(plan(quorate, number)).contains(step);
                    });
        }
    }

    /// With groups and partitions that outgrow the first batch, and with memory for a handful of rows.
    @Test
    void longGroupsAnswerAsWithPlainSorts() {
        long seed = Seeds.single(1);
        LoneNode node = LoneNode.fromDisk(seed % 2 == 1 ? 4_000 : 1 << 24);
        Set<PlannerRule> plainRules =
                EnumSet.complementOf(
                        EnumSet.of(
                                PlannerRule.NORMALIZE_CONDITIONS,
                                PlannerRule.INDEX_ORDER,
                                PlannerRule.MERGE_APPEND,
                                PlannerRule.MERGE_JOIN,
                                PlannerRule.WINDOW_ORDER,
                                PlannerRule.POSTPONE_SUBQUERIES));
        try (Answer.Source usual = new QuorateSource(node.engine())) {
            SampleTables.statements(seed).forEach(usual::ask);
            assertThat(
                            usual.ask(
                                    """
                                    INSERT INTO keyed SELECT g, nullif(g % 3, 2) * 4, chr(120 + g % 2) FROM generate_series(12, 110) g;
                                    INSERT INTO pairs SELECT 4 + g % 2, 'c' || g, g % 7 FROM generate_series(1, 70) g
                                    """))
                    .isInstanceOf(Answer.Rows.class);
            try (Answer.Source plain =
                    new QuorateSource(node.engine(new Planner(Statistics.ANALYZED, plainRules)))) {
                for (int i = 0; i < Integer.getInteger("quorate.queries", 60); i++) {
                    Queries.Query query = OrderQueries.query(seed, i);
                    Answer expected = plain.ask(query.sql());
                    Answer actual = usual.ask(query.sql());
                    assertThat(expected).as(query.sql()).isInstanceOf(Answer.Rows.class);
                    assertThat(query.judge().difference(expected, actual))
                            .as("%s%n%s%n%s", query.sql(), expected, actual)
                            .isNull();
                }
            }
        }
    }

    private static String plan(Answer.Source quorate, int number) {
        Answer plan = quorate.ask("EXPLAIN " + OrderQueries.query(1, number).sql());
        assertThat(plan).isInstanceOf(Answer.Rows.class);
        return plan.toString();
    }
}
