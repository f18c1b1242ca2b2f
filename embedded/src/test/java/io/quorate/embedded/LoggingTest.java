package io.quorate.embedded;

import static io.quorate.embedded.Sql.run;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.quorate.embedded.junit.QuorateTest;
import io.quorate.testing.DefaultTier;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/// The application's logging configuration applies to Calcite, and Logback's default level is DEBUG.
@QuorateTest
@DefaultTier
class LoggingTest {
    @Test
    void joinsArePlannedWhileCalciteLogsItsPlans(DataSource database) throws SQLException {
        run(database, "CREATE TABLE t (a int PRIMARY KEY); INSERT INTO t VALUES (1), (2)");
        Logger calcite = (Logger) LoggerFactory.getLogger("org.apache.calcite");
        Level before = calcite.getLevel();
        calcite.setAdditive(false);
        calcite.setLevel(Level.TRACE);
        try {
            assertThat(run(database, "SELECT x.a + y.a FROM t x, t y ORDER BY 1 DESC"))
                    .isEqualTo("4");
        } finally {
            calcite.setLevel(before);
            calcite.setAdditive(true);
        }
    }
}
