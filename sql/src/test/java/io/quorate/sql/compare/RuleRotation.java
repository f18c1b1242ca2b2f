package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.script.LoneNode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/// Answers with one planner rule switched off, a different one in turn. Without the rule, or with invented
/// statistics, a plan may take hours; then the ordinary planner answers, and the query is printed.
final class RuleRotation implements Answer.Source {
    private final List<Answer.Source> engines = new ArrayList<>();
    private final Answer.Source ordinary;
    private int current;

    /// The node's tables must exist.
    RuleRotation(LoneNode node, Statistics statistics) {
        for (PlannerRule rule : PlannerRule.values()) {
            Planner planner = new Planner(statistics, EnumSet.complementOf(EnumSet.of(rule)));
            Answer.Source engine = QuorateSource.withoutStages(node.engine(planner));
            assertThat(engine.ask("SET statement_timeout = '10s'")).isInstanceOf(Answer.Rows.class);
            engines.add(engine);
        }
        ordinary = new QuorateSource(node.engine());
        assertThat(ordinary.ask("SET statement_timeout = '60s'")).isInstanceOf(Answer.Rows.class);
    }

    void switchOff(int turn) {
        current = turn % engines.size();
    }

    @Override
    public Answer ask(String sql) {
        Answer answer = engines.get(current).ask(sql);
        if (answer instanceof Answer.Failure failure && failure.sqlState().equals("57014")) {
            System.out.println("too slow without " + PlannerRule.values()[current] + ": " + sql);
            return ordinary.ask(sql);
        }
        return answer;
    }

    @Override
    public void close() {
        engines.forEach(Answer.Source::close);
        ordinary.close();
    }
}
