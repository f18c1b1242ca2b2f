package io.quorate.tests.sim.hot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimRandom;
import io.quorate.sql.feed.PgOutputReader.Message;
import io.quorate.tests.sim.hot.Attempt.Form;
import io.quorate.tests.sim.locks.Interleaving.Connection;
import io.quorate.tests.sim.schedules.GeneratedStatements;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs generated statements behind a hot row, and replays them on PostgreSQL.
///
/// Each transaction first appends its id to that row's list, so its statements run while the
/// commits before it are pending, and must see them all. The list gives the one order in which
/// PostgreSQL must have the same answers and final rows.
final class HotSchedules implements HotWorkload {
    /// The classes of the errors that generated statements get on PostgreSQL too.
    private static final String[] STATEMENT_ERRORS = {
        "21", "22", "23", "24", "27", "34", "42", "44", "P0"
    };

    private final SimRandom random;
    private final GeneratedStatements statements;
    private final Connection postgres;
    private final Map<Integer, Turn> turns = new TreeMap<>();
    private final ListTable lists = new ListTable();

    /// A transaction with the statements that it has sent after its append.
    private record Turn(Attempt attempt, List<Sent> sent) {}

    private static final class Sent {
        final Step step;

        /// Null if the reply was lost, or withheld.
        @Nullable Reply reply;

        Sent(String sql, Step.Savepoint savepoint) {
            step =
                    Step.of(() -> sql, told -> reply = told)
                            .expecting(STATEMENT_ERRORS)
                            .in(savepoint);
        }
    }

    /// @param postgres shared by all runs, which lock it
    HotSchedules(SimRandom random, Connection postgres) {
        this.random = random;
        this.postgres = postgres;
        statements = new GeneratedStatements(random);
    }

    @Override
    public List<String> schema() {
        List<String> schema = new ArrayList<>(List.of("BEGIN"));
        schema.addAll(List.of(ListTable.CREATE, ListTable.FILL));
        statements.definitions().forEach(sql -> schema.addAll(List.of(sql.split("; ", -1))));
        schema.add("COMMIT");
        statements.placement().forEach(sql -> schema.addAll(List.of(sql.split("; ", -1))));
        schema.add("BEGIN");
        schema.addAll(statements.reset());
        schema.add("COMMIT");
        return schema;
    }

    @Override
    public List<String> tables() {
        return List.of("hot");
    }

    @Override
    public boolean locksInOrder() {
        return true;
    }

    @Override
    public void plan(Attempt attempt) {
        attempt.form = random.chance(0.3) ? Form.PIPELINE : Form.INTERACTIVE;
        for (int key : random.chance(0.4) ? List.of(FIRST, LAST) : List.of(FIRST)) {
            attempt.steps.add(
                    Step.of(
                            "UPDATE hot SET items = items || ' %d' WHERE id = %d"
                                    .formatted(attempt.id, key)));
        }
        List<Sent> sent = new ArrayList<>();
        if (random.chance(0.12)) {
            statements.reset().forEach(sql -> sent.add(new Sent(sql, Step.Savepoint.NONE)));
        } else {
            for (int left = 1 + random.nextInt(2); left > 0; left--) {
                List<String> group = statements.draw();
                Step.Savepoint savepoint = drawSavepoint(attempt, group);
                group.forEach(sql -> sent.add(new Sent(sql, savepoint)));
            }
        }
        sent.forEach(each -> attempt.steps.add(each.step));
        turns.put(attempt.id, new Turn(attempt, sent));
    }

    /// Only a transaction that commits has a place in the order, so savepoints let errors be compared.
    private Step.Savepoint drawSavepoint(Attempt attempt, List<String> group) {
        if (group.size() > 1 || random.chance(0.5)) {
            return Step.Savepoint.NONE;
        }
        return attempt.form == Form.INTERACTIVE && random.chance(0.8)
                ? Step.Savepoint.UNDONE_ON_ERROR
                : Step.Savepoint.UNDONE;
    }

    @Override
    public void judge(Function<String, List<List<String>>> query) {
        List<Long> order = lists.readFinal(query).getOrDefault((long) FIRST, List.of());
        turns.forEach((id, turn) -> turn.attempt().checkOutcome(order.contains((long) id)));
        synchronized (postgres) {
            require("ROLLBACK; DROP SCHEMA public CASCADE; CREATE SCHEMA public");
            require("SET enable_seqscan = off; SET enable_bitmapscan = off");
            require("SET synchronous_commit = off; SET log_min_messages = fatal");
            statements.definitions().forEach(this::require);
            require("BEGIN; " + String.join("; ", statements.reset()) + "; COMMIT");
            order.forEach(id -> replay(turns.get(id.intValue())));
            for (String sql : statements.finalQueries()) {
                assertThat(textOf(query.apply(sql))).as(sql).isEqualTo(sorted(require(sql)));
            }
        }
        var _ = query.apply("ADMIN CHECK TABLE " + String.join(", ", statements.tables()));
    }

    @Override
    public void judgeFeed(List<List<Message>> transactions) {
        lists.judgeFeed(transactions);
    }

    private void replay(Turn turn) {
        require("BEGIN");
        for (Sent sent : turn.sent()) {
            Reply reply = sent.reply;
            QuorateException error = reply == null ? null : reply.error();
            if (error != null && !sent.step.expects(error)) {
                // A fault has failed the statement, and its savepoint has undone it.
                continue;
            }
            String sql = sent.step.sql().get();
            boolean isUndone = error != null || sent.step.savepoint() == Step.Savepoint.UNDONE;
            if (isUndone) {
                require("SAVEPOINT s");
            }
            String theirs = postgres.ask(sql);
            if (isUndone) {
                require("ROLLBACK TO s");
            }
            // A row may break several rules, which the databases check in different orders.
            boolean agrees =
                    theirs.startsWith("ERROR")
                            ? error != null
                            : error == null
                                    && (reply == null
                                            || textOf(reply.rows()).equals(sorted(theirs)));
            if (!agrees) {
                throw turn.attempt()
                        .failure("PostgreSQL answers " + sql + " with [" + theirs + "]");
            }
        }
        String committed = postgres.ask("COMMIT");
        if (!committed.isEmpty()) {
            throw turn.attempt().failure("PostgreSQL answers COMMIT with " + committed);
        }
    }

    /// Writes rows as a [Connection] does, and sorts them.
    private static String textOf(List<List<String>> rows) {
        Map<String, String> spellings = Map.of("null", "NULL", "true", "t", "false", "f");
        return rows.stream()
                .map(row ->
                        row.stream()
                                .map(value -> spellings.getOrDefault(value, value))
                                .collect(Collectors.joining("|")))
                .sorted()
                .collect(Collectors.joining(", "));
    }

    private static String sorted(String rows) {
        return Stream.of(rows.split(", ", -1)).sorted().collect(Collectors.joining(", "));
    }

    private String require(String sql) {
        String answer = postgres.ask(sql);
        assertThat(answer).as(sql).doesNotStartWith("ERROR");
        return answer;
    }
}
