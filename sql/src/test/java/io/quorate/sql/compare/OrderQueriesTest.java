package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The generator reaches the operators that it is for, and their settings switch them off.
class OrderQueriesTest {
    private static final int QUERIES = 150;

    @Test
    void plansHaveEveryOrderedOperator() {
        try (Answer.Source quorate = QuorateSource.overNothing()) {
            SampleTables.statements(1).forEach(quorate::ask);
            List<String> plans =
                    IntStream.range(0, QUERIES).mapToObj(i -> plan(quorate, i)).toList();
            for (String step :
                    List.of("Merge Append", "Run Condition", "Presorted Key", "using ctid")) {
                assertThat(plans).as(step).anyMatch(plan -> plan.contains(step));
            }
            Map.of("enable_incremental_sort", "Incremental Sort")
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

    private static String plan(Answer.Source quorate, int number) {
        Answer plan = quorate.ask("EXPLAIN " + OrderQueries.query(1, number).sql());
        assertThat(plan).isInstanceOf(Answer.Rows.class);
        return plan.toString();
    }
}
