package io.quorate.sql.script.limits;

import static io.quorate.sql.script.Statements.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.memory.HeapBudget;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.MemoryDisk;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The rows of system views are narrowed by conditions, and count against a limit.
class SystemViewMemoryTest {
    /// Fixed, because `max_connections` follows it, and the limit that the JVM reports can change after a collection.
    private static final long HEAP_BYTES = 2L << 30;

    private static final String CACHED =
            "SELECT value FROM quorate_internal.metrics WHERE name = 'quorate_sql_system_view_cache_bytes'";

    @Test
    void aViewThatDoesNotFitSpillsOnlyTheWantedRows() {
        try (Session session = sessionWith(256 << 10)) {
            answer(session, "SET temp_file_limit = 0");
            for (String view :
                    List.of(
                            "information_schema.columns",
                            "information_schema.column_privileges",
                            "pg_attribute")) {
                assertThat(answer(session, "SELECT count(*) FROM " + view).toString())
                        .as(view)
                        .contains("temp_file_limit");
            }
            assertThat(count(session, "information_schema.columns WHERE table_schema = 'tenant'"))
                    .isZero();
            assertThat(
                            count(
                                    session,
                                    "information_schema.columns WHERE table_name LIKE 't1_' AND column_name IN ('c1', 'c2')"))
                    .isEqualTo(20);
            assertThat(
                            count(
                                    session,
                                    "information_schema.column_privileges WHERE table_schema = current_schema AND column_name = 'c1'"))
                    .isEqualTo(80);
            assertThat(
                            count(
                                    session,
                                    "pg_attribute WHERE attrelid = 't1'::regclass AND attnum > 0"))
                    .isEqualTo(100);
            assertThat(number(session, CACHED)).isLessThanOrEqualTo(128 << 10);
        }
    }

    @Test
    void everyViewHasTheSameRowsFromDiskAsFromTheCache() {
        try (Session cached = sessionWith(256 << 20);
                Session spilled = sessionWith(16 << 10)) {
            List<String> views =
                    answer(
                            cached,
                            "SELECT oid::regclass FROM pg_class WHERE relnamespace <> 'public'::regnamespace AND relname !~ '^pg_(stat_|locks|timezone|cursors)'");
            assertThat(views).contains("pg_type", "information_schema.columns");
            for (String view : views.subList(1, views.size())) {
                assertThat(answer(spilled, "TABLE " + view))
                        .as(view)
                        .isEqualTo(answer(cached, "TABLE " + view))
                        .noneMatch(line -> line.startsWith("ERROR"));
            }
        }
    }

    @Test
    void aConditionFailsOnlyOnRowsThatTheQueryReaches() {
        try (Session session = sessionWith(256 << 10)) {
            String numbered =
                    "information_schema.columns WHERE table_schema || column_name = 'publicc1' AND substr(table_name, 2)::int = 7";
            assertThat(count(session, numbered)).isEqualTo(1);
            String failing =
                    "SELECT 1 FROM information_schema.columns WHERE table_schema = 'public' AND table_name::text::int = 1";
            assertThat(answer(session, failing).toString()).contains("22P02");
            answer(session, "CREATE ROLE guest; SET ROLE guest");
            assertThat(answer(session, failing)).containsExactly("?column?");
        }
    }

    @Test
    void aReplacedCopyCountsUntilItsLastReaderEnds() {
        try (Session session = sessionWith(256 << 20)) {
            count(session, "information_schema.columns");
            long oneCopy = number(session, CACHED);
            assertThat(oneCopy).isGreaterThan(1 << 20);
            answer(
                    session,
                    "BEGIN; DECLARE c NO SCROLL CURSOR FOR TABLE information_schema.columns; FETCH c; SET search_path = tenant");
            count(session, "information_schema.columns WHERE table_schema = 'tenant'");
            assertThat(number(session, CACHED))
                    .as("a narrow scan builds no copy")
                    .isEqualTo(oneCopy);
            count(session, "information_schema.columns");
            assertThat(number(session, CACHED)).isEqualTo(2 * oneCopy);
            assertThat(
                            answer(
                                            session,
                                            "SELECT column_name::text::int FROM information_schema.columns")
                                    .toString())
                    .contains("22P02");
            answer(session, "ROLLBACK");
            count(session, "information_schema.columns");
            assertThat(number(session, CACHED)).isEqualTo(oneCopy);
        }
    }

    private static long count(Session session, String from) {
        return number(session, "SELECT count(*) FROM " + from);
    }

    private static long number(Session session, String query) {
        return Long.parseLong(answer(session, query).get(1));
    }

    /// With 20 tables of 100 columns. The cache gets half as much as queries.
    private static Session sessionWith(long queryBytes) {
        Session session =
                new LoneNode(
                                new NodeMemory(queryBytes, 64 << 20, new HeapBudget(HEAP_BYTES)),
                                new MemoryDisk())
                        .engine()
                        .open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());
        String columns =
                IntStream.range(0, 100)
                        .mapToObj(i -> "c" + i + " int")
                        .collect(Collectors.joining(", "));
        for (int table = 0; table < 20; table++) {
            assertThat(answer(session, "CREATE TABLE t" + table + " (" + columns + ")"))
                    .containsExactly("CREATE TABLE");
        }
        assertThat(answer(session, "CREATE DOMAIN d AS int DEFAULT 1; CREATE SCHEMA tenant"))
                .endsWith("CREATE SCHEMA");
        return session;
    }
}
