package io.quorate.tests.sim.mixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import io.quorate.tests.sim.SeedRunner;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@Scaled
class ExclusionSimTest {
    private static final String KEYS_READ = "Keys Read: ";

    private static final String CREATE =
            "CREATE EXTENSION btree_gist; CREATE TABLE t (id int PRIMARY KEY, room int, r int4range,"
                    + " EXCLUDE USING gist (r WITH &&, room WITH =))";

    @Test
    void noTwoCommittedRowsConflict() {
        new SeedRunner(1, 200)
                .run(seed -> {
                    try (Clients clients = new Clients(seed)) {
                        BookingRun.run(clients);
                    }
                });
    }

    @Test
    void aCheckReadsOnlyTheNeighbours() {
        alone(sql -> {
            sql.run(CREATE);
            sql.run(
                    "INSERT INTO t SELECT n, n % 2, int4range(10 * n, 10 * n + 5)"
                            + " FROM generate_series(1, 2000) n");
            assertThat(keysRead(sql, "INSERT INTO t VALUES (0, 0, '[10005,10010)')"))
                    .isBetween(2L, 8L);
            assertThat(keysRead(sql, "UPDATE t SET r = '[5005,5010)' WHERE id = 0"))
                    .isBetween(2L, 8L);
            assertThat(keysRead(sql, "INSERT INTO t VALUES (-1, 0, '(,)') ON CONFLICT DO NOTHING"))
                    .isBetween(1L, 8L);
            assertThat(
                            keysRead(
                                    sql,
                                    "INSERT INTO t VALUES (-1, 1, '[5,6)'), (-2, 1, '[19005,19006)')"))
                    .isBetween(4L, 100L);
        });
    }

    @Test
    void copyIsCheckedAlsoIntoANewTable() {
        alone(sql -> {
            sql.run("BEGIN; " + CREATE);
            List<String> rows =
                    IntStream.rangeClosed(0, 1_100)
                            .mapToObj(n -> "%d\t0\t[%d,%d)".formatted(n, n % 1_100, n % 1_100 + 1))
                            .toList();
            assertThat(failure(() -> sql.copy("t", rows)).code())
                    .isEqualTo(ErrorCode.EXCLUSION_VIOLATION);
            sql.run("ROLLBACK; " + CREATE);
            sql.copy("t", rows.subList(0, 1_100));
            sql.run("CREATE ROLE clerk; GRANT INSERT ON t TO clerk; SET ROLE clerk");
            QuorateException hidden = failure(() -> sql.copy("t", List.of(rows.getLast())));
            assertThat(hidden.code()).isEqualTo(ErrorCode.EXCLUSION_VIOLATION);
            assertThat(hidden.detail()).isEqualTo("Key conflicts with existing key.");
        });
    }

    /// A function's row is checked while a row of the outer statement hides the one that it overlaps.
    @Test
    void aRowThatVanishesBeforeItsCheckHidesNoConflict() {
        alone(sql -> {
            sql.run(CREATE + "; INSERT INTO t VALUES (1, 0, '[0,100)')");
            sql.run(
                    "CREATE FUNCTION f() RETURNS int LANGUAGE plpgsql AS $$BEGIN"
                            + " INSERT INTO t VALUES (3, 0, '[50,60)');DELETE FROM t WHERE id = 2;"
                            + "RETURN 9;END$$");
            assertThat(
                            failure(() ->
                                            sql.run(
                                                    "INSERT INTO t VALUES (2, 0, '[10,20)'), (4, f(), '[1,2)')"))
                                    .code())
                    .isEqualTo(ErrorCode.EXCLUSION_VIOLATION);
        });
    }

    /// A table without the constraint gets the same statements, and a join tells which of them violate it.
    @Test
    void exactlyTheViolatingStatementsFail() {
        alone(sql -> {
            sql.run("CREATE EXTENSION btree_gist");
            compare(sql, "room WITH =, r WITH &&", "a.room = b.room AND a.r && b.r");
            compare(sql, "r WITH &&, q WITH &&", "a.r && b.r AND a.q && b.q");
            compare(
                    sql,
                    "int4multirange(r, q) WITH &&",
                    "(a.r && b.r OR a.r && b.q OR a.q && b.r OR a.q && b.q)");
        });
    }

    private static void compare(Connection sql, String elements, String conflict) {
        sql.run(
                "CREATE TABLE free (id serial, room int, r int4range, q int4range)"
                        + "; CREATE TABLE bound (LIKE free, EXCLUDE USING gist (%s))"
                                .formatted(elements));
        int failed = 0;
        int steps = Tier.size(30, 1_000);
        for (int step = 0; step < steps; step++) {
            int first = 10 * step;
            String rows =
                    IntStream.rangeClosed(0, sql.random.nextInt(6))
                            .mapToObj(i ->
                                    "(%d, %d, %s, %s)"
                                            .formatted(
                                                    first + i,
                                                    sql.random.nextInt(2),
                                                    range(sql),
                                                    range(sql)))
                            .collect(Collectors.joining(", "));
            String change =
                    sql.random.chance(0.8)
                            ? "INSERT INTO $t VALUES " + rows
                            : "UPDATE $t SET r = %s WHERE id %% 50 = %d"
                                    .formatted(range(sql), sql.random.nextInt(50));
            // The other rows did not conflict before.
            String changed =
                    String.join(
                            ",",
                            sql.run("BEGIN; " + change.replace("$t", "free") + " RETURNING id"));
            boolean violates =
                    sql.number(
                                    "SELECT count(*) FROM free a, free b WHERE a.id = ANY ('{%s}') AND a.id <> b.id AND %s"
                                            .formatted(changed, conflict))
                            > 0;
            if (violates) {
                failed++;
                assertThat(failure(() -> sql.run(change.replace("$t", "bound"))).code())
                        .isEqualTo(ErrorCode.EXCLUSION_VIOLATION);
                sql.run("ROLLBACK");
            } else {
                sql.run(change.replace("$t", "bound") + "; COMMIT");
            }
        }
        assertThat(failed).as(elements).isBetween(1, steps - 3);
        sql.run("ADMIN CHECK TABLE bound; DROP TABLE free, bound");
    }

    private static String range(Connection sql) {
        int from = sql.random.nextInt(1_000);
        return "int4range(%d, %d)"
                .formatted(from, from + sql.random.nextInt(sql.random.chance(0.8) ? 8 : 200));
    }

    private static QuorateException failure(Runnable statement) {
        QuorateException error = catchThrowableOfType(QuorateException.class, statement::run);
        assertThat(error).as("the statement fails").isNotNull();
        return error;
    }

    private static long keysRead(Connection sql, String statement) {
        return sql.run("EXPLAIN ANALYZE " + statement).stream()
                .filter(line -> line.startsWith(KEYS_READ))
                .mapToLong(line -> Long.parseLong(line.substring(KEYS_READ.length())))
                .findFirst()
                .orElseThrow();
    }

    private static void alone(Consumer<Connection> work) {
        try (Clients clients = new Clients(1)) {
            clients.alone(work);
        }
    }
}
