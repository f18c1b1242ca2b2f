package io.quorate.embedded;

import static io.quorate.embedded.Sql.run;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.common.env.MachineTasks;
import io.quorate.common.env.Turns;
import io.quorate.common.error.InternalErrors;
import io.quorate.testing.DefaultTier;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@DefaultTier
class NewClusterTest {
    @Test
    void eachDatabaseInheritsTheVersionOfPostgres() throws SQLException {
        try (QuorateCluster cluster =
                QuorateCluster.start(QuorateCluster.Options.DEFAULT.withPostgresVersion(18))) {
            run(cluster.dataSource(), "CREATE DATABASE copied");
            run(cluster.dataSource(), "CREATE DATABASE pristine TEMPLATE template0");
            for (String database : new String[] {"quorate", "postgres", "copied", "pristine"}) {
                cluster.use(database);
                assertThat(run(cluster.dataSource(3), "SHOW server_version_num"))
                        .isEqualTo("180000");
            }
        }
    }

    @Test
    void aStatementThatOutlivesItsNodeIsNotLoggedAsABug() {
        Logger log = (Logger) LoggerFactory.getLogger(InternalErrors.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try {
            NodeThreads threads = new NodeThreads(new MachineTasks(Turns.ofThisProcess(), _ -> {}));
            CompletableFuture<String> state = new CompletableFuture<>();
            CompletableFuture<Boolean> begun = new CompletableFuture<>();
            threads.start(
                    "statement",
                    () -> {
                        try {
                            begun.complete(true);
                            threads.sleepNanos(60_000_000_000L);
                        } catch (RuntimeException | Error failure) {
                            state.complete(InternalErrors.ofStatement(failure).sqlState());
                        }
                    });
            begun.join();
            threads.end();
            assertThat(state).isCompletedWithValue("57P01");
            assertThat(lines.list).isEmpty();
        } finally {
            log.detachAppender(lines);
        }
    }
}
