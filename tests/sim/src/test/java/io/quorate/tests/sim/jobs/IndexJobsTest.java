package io.quorate.tests.sim.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Promise;
import io.quorate.common.env.Shortcut;
import io.quorate.tests.sim.schema.Scenario;
import io.quorate.tests.sim.schema.Scenario.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A statement that builds or drops an index is one job, from its first wait to its end.
final class IndexJobsTest {
    private static final String JOBS = " FROM quorate_internal.jobs WHERE kind LIKE 'index%'";
    private static final String TABLE = "CREATE TABLE t (id int PRIMARY KEY, note text)";
    private static final String ROWS =
            "INSERT INTO t SELECT i, md5(i::text) FROM generate_series(0, 199) i";

    private final Scenario scenario = new Scenario();
    private final Connection builder = scenario.connect(1);
    private final Connection operator = scenario.connect(2);

    @AfterEach
    void close() {
        scenario.close();
    }

    @Test
    void aBuildThatWaitsForAWriterIsListedAndCanBeCancelled() {
        builder.run(TABLE);
        scenario.connect(3).run("BEGIN; INSERT INTO t VALUES (1)");
        Promise<String> build = builder.startBlocked("CREATE INDEX CONCURRENTLY i ON t (note)");

        assertThat(operator.query("SELECT kind, description, status, phase, percent" + JOBS))
                .isEqualTo(
                        "index build|i on public.t|running|waiting for the open transactions that write to public.t|null");
        cancel(build);
        assertThat(operator.query("SELECT to_regclass('i') IS NULL")).isEqualTo("true");
    }

    @Test
    void aCancelledDropKeepsItsIndex() {
        builder.run(TABLE + "; CREATE INDEX i ON t (note)");
        scenario.connect(3).run("BEGIN; INSERT INTO t VALUES (1)");
        Promise<String> drop = builder.startBlocked("DROP INDEX CONCURRENTLY i");

        assertThat(operator.query("SELECT kind, description, status" + JOBS))
                .isEqualTo("index drop|i on public.t|running");
        cancel(drop);
        assertThat(operator.query("SELECT count(*) FROM pg_index WHERE indisvalid")).isEqualTo("2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                TABLE,
                TABLE
                        + " PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (100)"
                        + "; CREATE TABLE high PARTITION OF t DEFAULT"
            })
    void passesAndPartitionsShareOneJobWhoseProgressOnlyRises(String table) {
        Promise<String> build = startBuild(table);
        List<Integer> percents = new ArrayList<>();
        while (!build.isDone()) {
            String percent = operator.query("SELECT coalesce(percent, 0)" + JOBS);
            assertThat(percent).matches("\\d*");
            percents.add(percent.isEmpty() ? 0 : Integer.parseInt(percent));
        }

        assertThat(build.peek()).isEmpty();
        assertThat(percents)
                .isSorted()
                .anyMatch(percent -> percent > 0 && percent < 50)
                .anyMatch(percent -> percent > 50 && percent < 100);
        assertThat(operator.query("SELECT description, status" + JOBS))
                .isEqualTo("i on public.t|succeeded");
    }

    @Test
    void aCancelInTheSecondPassEndsTheBuild() {
        Promise<String> build = startBuild(TABLE);
        while (operator.query("SELECT id" + JOBS + " AND percent > 50").isEmpty()) {
            assertThat(build.isDone()).isFalse();
        }
        cancel(build);
        assertThat(operator.query("SELECT to_regclass('i') IS NULL")).isEqualTo("true");
    }

    @Test
    void aBuildThatFallsBackToItsGatewayHasNotFailed() {
        scenario.world.decline(Shortcut.LOCAL_BUILD);
        builder.run(TABLE + "; " + ROWS);
        builder.run("SET temp_file_limit = 0; CREATE INDEX i ON t (note)");

        assertThat(operator.query("SELECT status" + JOBS)).isEqualTo("succeeded");
    }

    private Promise<String> startBuild(String table) {
        scenario.world.decline(Shortcut.LOCAL_BUILD);
        builder.run(table + "; " + ROWS);
        return builder.start("CREATE INDEX CONCURRENTLY i ON t (lower(note))");
    }

    private void cancel(Promise<String> statement) {
        operator.run("CANCEL JOB " + operator.query("SELECT min(id)" + JOBS));
        assertThat(scenario.within(Duration.ofSeconds(5), statement)).isEqualTo("ERROR 57014");
        assertThat(operator.query("SELECT status" + JOBS)).isEqualTo("canceled");
    }
}
