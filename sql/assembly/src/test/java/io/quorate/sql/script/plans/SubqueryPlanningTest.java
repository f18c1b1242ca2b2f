package io.quorate.sql.script.plans;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// A subquery's plan for all rows is made by the first run that needs it.
final class SubqueryPlanningTest {
    private static final String QUERY =
            "select (select count(*) from post where author = g) from generate_series(1, current_setting('app.authors')::int) g";

    /// Grows whenever the optimizer plans a scan.
    private final AtomicLong estimates = new AtomicLong();

    private final Statistics counted =
            table -> {
                estimates.incrementAndGet();
                return Statistics.ANALYZED.rows(table);
            };

    private final QuorateSql engine =
            new LoneNode().engine(new Planner(counted, EnumSet.allOf(PlannerRule.class)));

    @Test
    void thePlanIsMadeLateAndOnceForAllSessions() {
        try (Session first = open();
                Session second = open()) {
            answer(first, "create table post as select g author from generate_series(1, 2000) g");
            answer(first, "analyze post");
            run(first, 1);
            long withoutPlan = estimates.get();
            run(second, 1);
            assertThat(estimates).hasValue(withoutPlan);

            run(first, 50);
            long withPlan = estimates.get();
            assertThat(withPlan).isGreaterThan(withoutPlan);
            run(second, 60);
            run(first, 1);
            assertThat(estimates).hasValue(withPlan);

            assertThat(answer(first, "explain analyze " + QUERY))
                    .noneMatch(line -> line.contains("for all rows"));
            assertThat(answer(second, "explain analyze " + QUERY))
                    .anyMatch(line -> line.contains("SubPlan 1 for all rows"));
        }
    }

    @Test
    void explainShowsASubqueryInsideAnAggregateOrAWindow() {
        try (Session session = open()) {
            answer(session, "create table post as select g author from generate_series(1, 2000) g");
            answer(session, "analyze post");
            for (String over : List.of("", "over ()")) {
                String query =
                        "select sum((select count(*) from post where author = g)) %s from generate_series(1, 50) g"
                                .formatted(over);
                assertThat(answer(session, "explain analyze " + query))
                        .anyMatch(line -> line.contains("SubPlan 1 for all rows"));
            }
        }
    }

    private static void run(Session session, int authors) {
        answer(session, "set app.authors = " + authors);
        assertThat(answer(session, QUERY)).hasSize(1 + authors).containsOnly("count", "1");
    }

    private Session open() {
        return engine.open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
    }

    private static List<String> answer(Session session, String sql) {
        return Statements.answer(session, sql);
    }
}
