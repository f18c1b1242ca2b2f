package io.quorate.tests.sim.schedules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.PostgresServer;
import io.quorate.tests.sim.locks.PostgresDatabase;
import io.quorate.tests.sim.schedules.History.Event;
import io.quorate.tests.sim.schedules.Schedule.Kind;
import io.quorate.tests.sim.schedules.Schedule.Settings;
import io.quorate.tests.sim.schedules.Schedule.Step;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// No order and no stated difference explains a wrong outcome.
class OracleTest {
    private static final Schema SCHEMA =
            new Schema(
                    List.of("t"),
                    List.of("CREATE TABLE t (id int PRIMARY KEY, r int, u int, n int)"),
                    List.of(),
                    List.of("INSERT INTO t VALUES (1, 1, 1, 0)"),
                    List.of());
    private static final List<Step> INCREMENTS =
            List.of(
                    new Step(0, 0, 0, Kind.BOUNDARY, "BEGIN", ""),
                    new Step(1, 0, 0, Kind.WRITE, "UPDATE t SET n = n + 1", ""),
                    new Step(2, 1, 1, Kind.WRITE, "UPDATE t SET n = n + 10", ""),
                    new Step(3, 0, 0, Kind.BOUNDARY, "COMMIT", ""));

    @Test
    void refusesLostUpdatesAndNeedlessErrors() throws IOException, InterruptedException {
        try (PostgresServer server = PostgresServer.start()) {
            Runner postgres = new Runner(new PostgresDatabase(server));
            postgres.install(SCHEMA);
            Oracle oracle = new Oracle(postgres);
            Settings optimistic = new Settings(Schedule.READ_COMMITTED, true);
            for (Settings settings :
                    List.of(
                            Settings.DEFAULT,
                            optimistic,
                            new Settings(Schedule.SERIALIZABLE, false))) {
                assertThat(explain(oracle, settings, "", 11)).isPresent();
                assertThat(explain(oracle, settings, "", 10)).isEmpty();
                assertThat(explain(oracle, settings, "ERROR 40001", 11)).isEmpty();
            }
            assertThat(explain(oracle, optimistic, "ERROR 40001", 1))
                    .contains(Difference.SERIALIZATION_FAILURE);
            for (String error :
                    List.of("ERROR 40001", "ERROR 40P01", "ERROR 23503", "ERROR 55P03")) {
                assertThat(explain(oracle, Settings.DEFAULT, error, 1)).as(error).isEmpty();
            }
            assertThat(explainOldRead(oracle, "BEGIN READ ONLY", "SELECT 1", "COMMIT")).isPresent();
            for (String end : List.of("COMMIT", "ROLLBACK")) {
                assertThat(
                                explainOldRead(
                                        oracle, "BEGIN", "INSERT INTO t VALUES (1, 1, 1, 1)", end))
                        .as(end)
                        .isEmpty();
            }
            assertThat(explainWriteSkew(oracle)).isEmpty();
        }
    }

    /// Judges a transaction that reads a row beside an open TRUNCATE, and runs `next` after its commit.
    private static Optional<Explanation> explainOldRead(
            Oracle oracle, String begin, String next, String end) {
        List<Step> steps =
                List.of(
                        new Step(0, 0, 0, Kind.BOUNDARY, "BEGIN", ""),
                        new Step(1, 0, 0, Kind.DDL, "TRUNCATE t", ""),
                        new Step(2, 1, 1, Kind.BOUNDARY, begin, ""),
                        new Step(3, 1, 1, Kind.QUERY, "SELECT n FROM t", ""),
                        new Step(4, 0, 0, Kind.BOUNDARY, "COMMIT", ""),
                        new Step(5, 1, 1, Kind.WRITE, next, ""),
                        new Step(6, 1, 1, Kind.BOUNDARY, end, ""));
        Schedule schedule =
                new Schedule(Collections.nCopies(Runner.SESSIONS, Settings.DEFAULT), steps);
        return oracle.explain(
                schedule,
                oracle.run(schedule)
                        .replace(
                                Event::waited,
                                query ->
                                        new Event(
                                                query.step(),
                                                query.start(),
                                                query.start(),
                                                Set.of(),
                                                "0")));
    }

    /// Judges two SERIALIZABLE transactions that both commit, though each has missed the other's row.
    private static Optional<Explanation> explainWriteSkew(Oracle oracle) {
        List<Step> steps =
                List.of(
                        new Step(0, 0, 0, Kind.BOUNDARY, "BEGIN", ""),
                        new Step(
                                1, 0, 0, Kind.WRITE, "INSERT INTO t SELECT 2, count(*) FROM t", ""),
                        new Step(
                                2, 1, 1, Kind.WRITE, "INSERT INTO t SELECT 3, count(*) FROM t", ""),
                        new Step(3, 0, 0, Kind.BOUNDARY, "COMMIT", ""));
        History skewed =
                oracle.run(
                        new Schedule(
                                Collections.nCopies(Runner.SESSIONS, Settings.DEFAULT), steps));
        List<Settings> claimed =
                Collections.nCopies(Runner.SESSIONS, new Settings(Schedule.SERIALIZABLE, false));
        return oracle.explain(
                new Schedule(claimed, steps), new History(claimed, skewed.events(), skewed.rows()));
    }

    /// Judges a history in which the second increment has that answer, and the counter ends at that value.
    private static Optional<Explanation> explain(
            Oracle oracle, Settings settings, String answer, int counter) {
        Schedule schedule =
                new Schedule(Collections.nCopies(Runner.SESSIONS, settings), INCREMENTS);
        List<Event> events =
                oracle.run(schedule)
                        .replace(
                                Event::waited,
                                event -> event.replacedBy(event.step().sql(), answer))
                        .events();
        return oracle.explain(
                schedule,
                new History(
                        schedule.sessions(),
                        events,
                        Map.of(Schema.rowsSql("t"), "1|1|1|" + counter)));
    }
}
