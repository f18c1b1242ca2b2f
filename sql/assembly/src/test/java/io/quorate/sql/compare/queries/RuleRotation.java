package io.quorate.sql.compare.queries;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.script.LoneNode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/// Answers with one planner rule switched off, a different one in turn.
final class RuleRotation implements Answer.Source {
    private final List<Answer.Source> engines = new ArrayList<>();
    private int current;

    /// The node's tables must exist.
    RuleRotation(LoneNode node, Statistics statistics) {
        for (PlannerRule rule : PlannerRule.values()) {
            Planner planner = new Planner(statistics, EnumSet.complementOf(EnumSet.of(rule)));
            engines.add(QuorateSource.withoutStages(node.engine(planner)));
        }
    }

    /// Statements that take longer fail with 57014.
    void limitTime(String timeout) {
        for (Answer.Source engine : engines) {
            assertThat(engine.ask("SET statement_timeout = '" + timeout + "'"))
                    .isInstanceOf(Answer.Rows.class);
        }
    }

    void switchOff(int turn) {
        current = turn % engines.size();
    }

    @Override
    public Answer ask(String sql) {
        return engines.get(current).ask(sql);
    }

    @Override
    public void close() {
        engines.forEach(Answer.Source::close);
    }
}
