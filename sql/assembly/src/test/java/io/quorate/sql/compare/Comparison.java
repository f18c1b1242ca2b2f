package io.quorate.sql.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Asks PostgreSQL and Quorate the same, and keeps what differs, shortened.
public final class Comparison {
    private static final int SHOWN_MAX = Integer.getInteger("quorate.shown", 20);

    private final Answer.Source postgres;
    private final Answer.Source quorate;
    private final KnownDifferences known = new KnownDifferences();
    private final List<String> unexplained = new ArrayList<>();
    private final Map<String, Integer> explained = new TreeMap<>();
    private final Map<String, Integer> outcomes = new TreeMap<>();

    private int timedOut;

    public Comparison(Answer.Source postgres, Answer.Source quorate) {
        this.postgres = postgres;
        this.quorate = quorate;
    }

    /// Both must take it.
    public void prepare(String statement) {
        assertThat(postgres.ask(statement)).isInstanceOf(Answer.Rows.class);
        assertThat(quorate.ask(statement)).isInstanceOf(Answer.Rows.class);
    }

    /// How many queries exceeded a `statement_timeout` that the caller has set on Quorate. They are not compared.
    public int timedOut() {
        return timedOut;
    }

    /// Enough was found to look at.
    public boolean isFull() {
        return unexplained.size() >= SHOWN_MAX;
    }

    public void compare(int number, String sql, Judge judge) {
        Answer expected = postgres.ask(sql);
        outcomes.merge(
                expected instanceof Answer.Failure failure ? failure.sqlState() : "rows",
                1,
                Integer::sum);
        if (hasNone(expected)) {
            return;
        }
        Answer actual = quorate.ask(sql);
        if (actual instanceof Answer.Failure failure && failure.sqlState().equals("57014")) {
            timedOut++;
            System.out.println("number " + number + " timed out: " + sql);
            return;
        }
        String difference = judge.difference(expected, actual);
        if (difference == null) {
            return;
        }
        String shrunk =
                Shrinking.shrink(sql, shorter -> difference.equals(difference(shorter, judge)));
        String reason = known.reasonOf(causeOf(difference, shrunk, judge), shrunk);
        if (reason != null) {
            explained.merge(reason, 1, Integer::sum);
            return;
        }
        unexplained.add(
                "number "
                        + number
                        + ", "
                        + difference
                        + ": "
                        + shrunk
                        + "\nPostgreSQL: "
                        + postgres.ask(shrunk)
                        + "\nQuorate: "
                        + quorate.ask(shrunk));
    }

    /// Returns the kind of difference that explains the one found, or else that one.
    private String causeOf(String difference, String sql, Judge judge) {
        boolean magnifiesLastDigit =
                List.of("rows", "last digits").contains(difference)
                        && Shrinking.parts(sql).stream()
                                .anyMatch(part -> "last digit".equals(difference(part, judge)));
        if (magnifiesLastDigit) {
            return "last digit";
        }
        return hasTwoFaults(sql) ? "two faults" : difference;
    }

    /// Whether both databases refuse the statement, and each raises the other's error for a part of it.
    private boolean hasTwoFaults(String sql) {
        return postgres.ask(sql) instanceof Answer.Failure expected
                && quorate.ask(sql) instanceof Answer.Failure actual
                && refusesAPart(postgres, sql, actual)
                && refusesAPart(quorate, sql, expected);
    }

    private static boolean refusesAPart(Answer.Source database, String sql, Answer.Failure error) {
        return Shrinking.parts(sql).stream().map(database::ask).anyMatch(error::equals);
    }

    private @Nullable String difference(String sql, Judge judge) {
        Answer expected = postgres.ask(sql);
        return hasNone(expected) ? null : judge.difference(expected, quorate.ask(sql));
    }

    /// Where PostgreSQL gave up, or failed inside, there is nothing to compare with.
    private static boolean hasNone(Answer answer) {
        return answer instanceof Answer.Failure failure
                && (failure.sqlState().equals("57014") || failure.sqlState().equals("XX000"));
    }

    /// The differences without a known reason; what was asked goes to the log of the test.
    public String finish() {
        System.out.println("answers of PostgreSQL: " + outcomes);
        explained.forEach((reason, count) -> System.out.println(count + " times: " + reason));
        return String.join("\n\n", unexplained);
    }
}
