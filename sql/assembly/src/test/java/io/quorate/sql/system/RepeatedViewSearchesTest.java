package io.quorate.sql.system;

import static io.quorate.sql.script.Statements.answer;
import static io.quorate.sql.script.Statements.run;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A statement that searches a system view many times does not compute its rows each time.
final class RepeatedViewSearchesTest {
    private static final String SEARCHES =
            """
            SELECT sum((SELECT ordinal_position FROM information_schema.columns
                WHERE table_name = 'wide' AND table_schema = 's' || n %% 2 AND ordinal_position = n LIMIT 1))
            FROM generate_series(1, %d) n
            """;

    private final Session session =
            new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of());

    @BeforeEach
    void createTables() {
        String columns =
                IntStream.range(0, 200)
                        .mapToObj(i -> "c" + i + " int DEFAULT 1")
                        .collect(Collectors.joining(", "));
        run(session, "CREATE SCHEMA s0; CREATE TABLE s0.wide (" + columns + ")");
        run(session, "CREATE SCHEMA s1; CREATE TABLE s1.wide (" + columns + ")");
    }

    @AfterEach
    void close() {
        session.close();
    }

    @Test
    void laterSearchesCostLittle() {
        run(session, SEARCHES.formatted(20));
        assertThat(bytesAllocatedBy(SEARCHES.formatted(200)))
                .isLessThan(4 * bytesAllocatedBy(SEARCHES.formatted(20)));
    }

    @Test
    void answersDoNotDependOnMemory() {
        for (String memory : List.of("64MB", "512kB", "64kB")) {
            run(session, "SET work_mem = '" + memory + "'");
            assertThat(answer(session, SEARCHES.formatted(20))).containsExactly("sum", "210");
            assertThat(
                            answer(
                                    session,
                                    """
                                    SELECT count(*) FROM generate_series(1, 3000) n
                                    JOIN pg_attribute ON attrelid = ('s' || n % 2 || '.wide')::regclass AND attnum = n % 3
                                    """))
                    .containsExactly("count", "2000");
        }
    }

    @Test
    void aRoleFindsOnlyItsOwnRows() {
        run(session, "CREATE ROLE guest; GRANT SELECT ON s1.wide TO guest; SET ROLE guest");
        assertThat(answer(session, SEARCHES.formatted(40))).containsExactly("sum", "400");
    }

    private long bytesAllocatedBy(String query) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        run(session, query);
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
