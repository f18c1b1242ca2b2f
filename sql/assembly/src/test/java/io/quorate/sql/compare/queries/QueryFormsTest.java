package io.quorate.sql.compare.queries;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.QuorateSql;
import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.optimize.option.PlannerRule;
import io.quorate.sql.optimize.statistics.Statistics;
import io.quorate.sql.script.LoneNode;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Generated queries, each asked in several ways that must give the same rows. This needs no other
/// database.
@Scaled
@DefaultTier
class QueryFormsTest {
    private static final int QUERIES = Integer.getInteger("quorate.queries", Tier.size(120, 250));
    private static final int SHOWN_MAX = 20;

    /// A handful of rows.
    private static final long ROW_BYTES = 2000;

    private final LoneNode node = new LoneNode();
    private final List<String> differences = new ArrayList<>();

    /// Each row either fulfils a condition, or its opposite, or neither is known (ternary logic
    /// partitioning, Rigger and Su 2020); and as many fulfil it in WHERE, where an index or a join may
    /// answer, as when it is only computed (NoREC, by the same authors).
    @Test
    void conditionsPartTheRows() {
        try (Answer.Source quorate = new QuorateSource(node.engine())) {
            SampleTables.statements(seed()).forEach(quorate::ask);
            for (int i = 0; i < QUERIES && differences.size() < SHOWN_MAX; i++) {
                Queries.Filtered query = Queries.filtered(seed(), i);
                String all = "SELECT * FROM " + query.from();
                String condition = query.condition();
                List<Answer> answers =
                        List.of(
                                quorate.ask(all),
                                quorate.ask(all + " WHERE " + condition),
                                quorate.ask(all + " WHERE NOT " + condition),
                                quorate.ask(all + " WHERE " + condition + " IS NULL"),
                                quorate.ask("SELECT " + condition + " FROM " + query.from()));
                List<List<String>> rows = new ArrayList<>();
                for (Answer answer : answers) {
                    switch (answer) {
                        case Answer.Rows given -> rows.add(given.sorted().rows());
                        // Some conditions are refused, as those that mix what cannot be compared.
                        case Answer.Failure failure ->
                                note(failure.errorClass().equals("42"), i, all, answers);
                    }
                }
                if (rows.size() < answers.size()) {
                    continue;
                }
                String sql = all + " WHERE " + condition;
                List<String> parts = new ArrayList<>(rows.get(1));
                parts.addAll(rows.get(2));
                parts.addAll(rows.get(3));
                parts.sort(null);
                note(parts.equals(rows.get(0)), i, sql, answers);
                long counted = rows.get(4).stream().filter("t"::equals).count();
                note(counted == rows.get(1).size(), i, sql, answers);
            }
        }
        assertThat(String.join("\n\n", differences)).isEmpty();
    }

    /// What EXPLAIN ANALYZE says of a plan's last step, most often a join here, is what came out of it.
    @Test
    void explainCountsRows() {
        try (Answer.Source quorate = new QuorateSource(node.engine())) {
            SampleTables.statements(seed()).forEach(quorate::ask);
            for (int i = 0; i < QUERIES && differences.size() < SHOWN_MAX; i++) {
                String sql = "SELECT * FROM " + Queries.filtered(seed(), i).from();
                Answer answer = quorate.ask(sql);
                Answer plan = quorate.ask("EXPLAIN (ANALYZE, TIMING OFF) " + sql);
                if (answer instanceof Answer.Rows rows && plan instanceof Answer.Rows lines) {
                    String counted = "(actual rows=" + rows.rows().size() + " loops=1)";
                    note(lines.rows().getFirst().endsWith(counted), i, sql, List.of(answer, plan));
                } else {
                    note(answer.getClass() == plan.getClass(), i, sql, List.of(answer, plan));
                }
            }
        }
        assertThat(String.join("\n\n", differences)).isEmpty();
    }

    /// The planner without one of its rules, and without any, is slower and no more.
    @Test
    void noRuleChangesAnAnswer() {
        Map<PlannerRule, Answer.Source> without = new EnumMap<>(PlannerRule.class);
        try (Answer.Source usual = new QuorateSource(node.engine())) {
            SampleTables.statements(seed()).forEach(usual::ask);
            for (PlannerRule rule : PlannerRule.values()) {
                without.put(rule, planningBy(EnumSet.complementOf(EnumSet.of(rule))));
            }
            try (Answer.Source plain = planningBy(EnumSet.noneOf(PlannerRule.class))) {
                PlannerRule[] rules = PlannerRule.values();
                for (int i = 0; i < QUERIES && differences.size() < SHOWN_MAX; i++) {
                    Queries.Query query = Queries.mixed(seed(), i);
                    Answer expected = usual.ask(query.sql());
                    compare(i, "no rule", query, expected, plain);
                    PlannerRule rule = rules[i % rules.length];
                    compare(
                            i,
                            "no " + rule,
                            query,
                            expected,
                            Objects.requireNonNull(without.get(rule)));
                }
            }
        }
        without.values().forEach(Answer.Source::close);
        assertThat(String.join("\n\n", differences)).isEmpty();
    }

    /// A node without memory for rows works from disk, and answers the same.
    @Test
    void answersDoNotDependOnMemory() {
        try (Answer.Source usual = new QuorateSource(node.engine());
                Answer.Source fromDisk = new QuorateSource(LoneNode.fromDisk(ROW_BYTES).engine())) {
            SampleTables.statements(seed()).forEach(usual::ask);
            SampleTables.statements(seed()).forEach(fromDisk::ask);
            for (int i = 0; i < QUERIES && differences.size() < SHOWN_MAX; i++) {
                Queries.Query query = Queries.mixed(seed(), i);
                compare(i, "from disk", query, usual.ask(query.sql()), fromDisk);
            }
        }
        assertThat(String.join("\n\n", differences)).isEmpty();
    }

    /// Whatever can be is carried out by tasks, whose messages go through their codecs; with `INDEX_ACCESS` also
    /// what indexes lead to, which the asked node gives to the others.
    @ParameterizedTest
    @EnumSource(names = {"INDEX_ACCESS", "LOOKUP_JOIN"})
    void answersDoNotDependOnStages(PlannerRule without) {
        Set<PlannerRule> rules = EnumSet.complementOf(EnumSet.of(PlannerRule.LOOKUP_JOIN, without));
        try (Answer.Source filling = new QuorateSource(node.engine())) {
            SampleTables.statements(seed()).forEach(filling::ask);
        }
        try (QuorateSql engine = node.engine(new Planner(Statistics.ANALYZED, rules));
                Answer.Source usual = new QuorateSource(engine);
                Answer.Source inStages = new QuorateSource(engine)) {
            engine.start();
            inStages.ask("SET distributed_queries = on");
            for (int i = 0; i < QUERIES && differences.size() < SHOWN_MAX; i++) {
                Queries.Query query = Queries.mixed(seed(), i);
                compare(i, "in stages", query, usual.ask(query.sql()), inStages);
            }
            Answer done =
                    inStages.ask(
                            "SELECT value > 0 FROM quorate_internal.metrics"
                                    + " WHERE name = 'quorate_sql_stage_outputs_total'");
            assertThat(done).isEqualTo(new Answer.Rows(List.of(16), List.of("t")));
        }
        assertThat(String.join("\n\n", differences)).isEmpty();
    }

    private Answer.Source planningBy(Set<PlannerRule> rules) {
        return new QuorateSource(node.engine(new Planner(Statistics.ANALYZED, rules)));
    }

    private void compare(
            int number, String rules, Queries.Query query, Answer expected, Answer.Source other) {
        Answer actual = other.ask(query.sql());
        String difference = query.judge().difference(expected, actual);
        note(difference == null, number, rules + ": " + query.sql(), List.of(expected, actual));
    }

    private void note(boolean right, int number, String sql, List<Answer> answers) {
        if (!right) {
            List<String> texts = answers.stream().map(Answer::toString).toList();
            differences.add("query " + number + "\n" + sql + "\n" + String.join("\n", texts));
        }
    }

    private static long seed() {
        return Seeds.single(1);
    }
}
