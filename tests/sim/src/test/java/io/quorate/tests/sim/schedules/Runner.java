package io.quorate.tests.sim.schedules;

import io.quorate.tests.sim.locks.Interleaving.Connection;
import io.quorate.tests.sim.locks.Interleaving.Database;
import io.quorate.tests.sim.schedules.History.Event;
import io.quorate.tests.sim.schedules.Schedule.Settings;
import io.quorate.tests.sim.schedules.Schedule.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs schedules on one database, each from the schema's first rows. Its sessions last from one schedule to the next.
final class Runner {
    static final int SESSIONS = 4;
    private static final int POLLS_MAX = 20_000;

    private final boolean isQuorate;
    private final Duration poll;
    private final Connection observer;
    private final List<Connection> sessions = new ArrayList<>();
    private final List<String> processIds = new ArrayList<>();
    private final List<Settings> settings =
            new ArrayList<>(Collections.nCopies(SESSIONS, Settings.DEFAULT));
    private Schema schema = Schema.empty();

    /// What restores the schema after the last schedule.
    private List<String> undo = List.of();

    Runner(Database database) {
        isQuorate = database.isQuorate();
        poll = Duration.ofMillis(isQuorate ? 30 : 1);
        observer = connect(database, 0);
        for (int i = 0; i < SESSIONS; i++) {
            sessions.add(connect(database, i));
            processIds.add(require(sessions.getLast(), "SELECT pg_backend_pid()"));
        }
    }

    private Connection connect(Database database, int number) {
        Connection connection = database.connect(number);
        require(connection, "SET search_path = script");
        if (!isQuorate) {
            // Index scans visit rows in key order.
            require(
                    connection,
                    "SET deadlock_timeout = 2; SET enable_seqscan = off; SET enable_bitmapscan = off; SET synchronous_commit = off; SET log_min_messages = fatal");
        }
        return connection;
    }

    /// Replaces the schema.
    void install(Schema next) {
        schema = next;
        undo = List.of();
        require(
                observer,
                "ROLLBACK; DROP SCHEMA IF EXISTS script CASCADE; BEGIN; CREATE SCHEMA script");
        schema.definitions().forEach(sql -> require(observer, adapted(sql)));
        require(observer, "COMMIT");
        if (isQuorate) {
            schema.placement().forEach(sql -> require(observer, sql));
            require(observer, "RESET tracing");
            sessions.forEach(each -> require(each, isTraced() ? Schema.TRACING : "RESET tracing"));
        }
    }

    History run(Schedule schedule) {
        reset(schedule.sessions());
        List<Step> remaining = new ArrayList<>(schedule.steps());
        List<Event> events = new ArrayList<>();
        Map<Integer, Event> running = new TreeMap<>();
        while (!remaining.isEmpty() || !running.isEmpty()) {
            Optional<Step> next =
                    remaining.stream()
                            .filter(step -> !running.containsKey(step.session()))
                            .findFirst();
            if (next.isPresent()) {
                Step step = next.get();
                remaining.remove(step);
                sessions.get(step.session()).send(adapted(step.sql()));
                events.add(new Event(step, events.size(), events.size(), new TreeSet<>(), ""));
                running.put(step.session(), events.getLast());
            }
            awaitAnswersOrWaits(running, events, remaining);
        }
        Map<String, String> rows = new TreeMap<>();
        Stream.concat(schema.tables().stream().map(Schema::rowsSql), schema.probes().stream())
                .forEach(sql -> rows.put(sql, sorted(require(observer, sql))));
        History history = new History(schedule.sessions(), events, rows);
        undo =
                events.stream()
                        .filter(event -> !event.step().undo().isEmpty() && history.commits(event))
                        .map(event -> event.step().undo())
                        .distinct()
                        .toList();
        return history;
    }

    /// Keeps PostgreSQL from trying to inline a volatile SQL function. The attempt fails, but locks the tables of the body
    /// even if no call follows.
    private String adapted(String sql) {
        return isQuorate
                ? sql
                : sql.replace("int LANGUAGE sql AS", "int SECURITY DEFINER LANGUAGE sql AS");
    }

    /// Quorate's answer to a check of all indexes and constraints.
    String checkTables() {
        return observer.ask(schema.checkSql());
    }

    /// Throws if the last trace of a session has a span that was not closed in its turn.
    void checkTraces() {
        for (Connection session : isTraced() ? sessions : List.<Connection>of()) {
            String misplaced =
                    require(
                            session,
                            "SELECT count(*) FROM quorate_internal.last_trace WHERE span ~ 'unfinished|   statement| transaction' OR span !~ '^( |transaction)'");
            if (!misplaced.equals("0")) {
                throw new AssertionError(
                        "a broken trace: " + session.ask("TABLE quorate_internal.last_trace"));
            }
        }
    }

    private boolean isTraced() {
        return schema.placement().contains(Schema.TRACING);
    }

    private void reset(List<Settings> wanted) {
        if (!isQuorate) {
            // A difference may put a statement before a COMMIT, which is not sent if that statement
            // fails.
            sessions.forEach(session -> require(session, "ROLLBACK"));
        }
        // Another change may depend on a new table, as a replaced view does.
        if (undo.contains(Schema.REINSTALL)
                || (undo.size() > 1 && undo.stream().anyMatch(sql -> sql.contains("DROP TABLE")))) {
            install(schema);
        } else if (!undo.isEmpty()) {
            require(observer, schema.clearSql() + "; " + adapted(String.join("; ", undo)));
        }
        // Without the spaces, PostgreSQL gets all statements in one message.
        require(observer, isQuorate ? schema.resetSql() : schema.resetSql().replace("; ", ";"));

        for (int i = 0; i < SESSIONS; i++) {
            if (!settings.set(i, wanted.get(i)).equals(wanted.get(i))) {
                require(sessions.get(i), wanted.get(i).sql(isQuorate));
            }
        }
        if (isQuorate && schema.hasReferenceTables()) {
            loadCopies();
        }
    }

    /// The reset has revoked the nodes' copies of the reference tables. A read starts a new load.
    private void loadCopies() {
        require(observer, "SELECT pg_sleep(0.6)");
        for (Connection session : sessions) {
            schema.tables().forEach(table -> require(session, Schema.rowsSql(table)));
        }
        require(observer, "SELECT pg_sleep(0.1)");
    }

    /// Returns when each running statement has ended or waits for a session's next turn. A deadlock is left to the database.
    private void awaitAnswersOrWaits(
            Map<Integer, Event> running, List<Event> events, List<Step> remaining) {
        for (int polls = 0; polls < POLLS_MAX; polls++) {
            int before = running.size();
            Duration patience = poll;
            for (Event event : List.copyOf(running.values())) {
                Connection session = sessions.get(event.step().session());
                if (session.endsWithin(patience)) {
                    running.remove(event.step().session());
                    events.set(
                            event.start(),
                            new Event(
                                    event.step(),
                                    event.start(),
                                    events.size() - 1,
                                    event.blockers(),
                                    answerOf(session, event.step())));
                } else {
                    // That time has passed for the other sessions too.
                    patience = Duration.ZERO;
                }
            }
            if (running.isEmpty() || (running.size() == before && allWait(running, remaining))) {
                return;
            }
        }
        throw new AssertionError("statements neither end nor wait: " + running.values());
    }

    private boolean allWait(Map<Integer, Event> running, List<Step> remaining) {
        Map<Integer, List<Integer>> blockers = new TreeMap<>();
        for (int session : running.keySet()) {
            String ids =
                    require(
                            observer,
                            "SELECT array_to_string(pg_blocking_pids("
                                    + processIds.get(session)
                                    + "), ',')");
            blockers.put(
                    session, Arrays.stream(ids.split(",", -1)).map(processIds::indexOf).toList());
        }
        Set<Integer> resting = new HashSet<>();
        remaining.stream()
                .map(Step::session)
                .filter(session -> !running.containsKey(session))
                .forEach(resting::add);
        for (int round = 0; round < running.size(); round++) {
            blockers.forEach((session, others) -> {
                if (resting.containsAll(others)) {
                    resting.add(session);
                }
            });
        }
        if (!resting.containsAll(running.keySet())) {
            return false;
        }
        running.forEach((session, event) -> {
            if (event.blockers().isEmpty()) {
                event.blockers().addAll(blockers.get(session));
            }
        });
        return true;
    }

    /// PostgreSQL has only an internal error for a sequence that is dropped while `nextval` waits for it.
    private String answerOf(Connection session, Step step) {
        String answer = session.answer();
        return !isQuorate && answer.equals("ERROR XX000") && step.sql().contains("nextval")
                ? "ERROR 42P01"
                : sorted(answer);
    }

    private static String sorted(String rows) {
        return Arrays.stream(rows.split(", ", -1)).sorted().collect(Collectors.joining(", "));
    }

    private static String require(Connection connection, String sql) {
        String answer = connection.ask(sql);
        if (answer.startsWith("ERROR")) {
            throw new AssertionError(sql + ": " + answer);
        }
        return answer;
    }
}
