package io.quorate.sql.compare.queries;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.api.Session;
import io.quorate.sql.script.LoneNode;
import io.quorate.sql.script.Statements;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.ManagementFactory;
import java.util.Map;
import org.junit.jupiter.api.Test;

@DefaultTier
@Scaled
final class PlanningClassesTest {
    private static final int QUERIES = Tier.size(500, 1000);

    /// Code that is made for a statement would fill the metaspace of a server that is sent ever new ones.
    @Test
    void noQueryHasClassesOfItsOwn() {
        ClassLoadingMXBean classes = ManagementFactory.getClassLoadingMXBean();
        try (Session session =
                new LoneNode().engine().open(QuorateSql.SUPERUSER, QuorateSql.DATABASE, Map.of())) {
            for (String statement : SampleTables.statements(1)) {
                if (statement.startsWith("CREATE")) {
                    Statements.run(session, statement);
                }
            }
            plan(session, 0);
            long before = classes.getTotalLoadedClassCount();
            plan(session, QUERIES);
            assertThat(classes.getTotalLoadedClassCount() - before).isLessThan(QUERIES / 10);
        }
    }

    private static void plan(Session session, int first) {
        for (int number = first; number < first + QUERIES; number++) {
            try {
                session.parseScript(Queries.query(2, number).sql()).forEach(session::prepare);
            } catch (QuorateException refused) {
                assertThat(refused.code().sqlState()).as("a mistake of the query").startsWith("42");
            }
        }
    }
}
