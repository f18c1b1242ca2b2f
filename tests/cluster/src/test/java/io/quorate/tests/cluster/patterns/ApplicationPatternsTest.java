package io.quorate.tests.cluster.patterns;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.tests.cluster.migrate.SourceServer;
import io.quorate.tests.cluster.patterns.ApplicationPattern.Invariant;
import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs each pattern of [PatternCatalog] on PostgreSQL 15, which shows that it needs no retries, and then on three node processes.
/// `-Dquorate.patterns=REGEX` selects patterns by name.
@Scaled
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ApplicationPatternsTest {
    private final long seed = Seeds.single(1);
    private SourceServer postgres;
    private NodeProcesses nodes;

    @BeforeAll
    void start(@TempDir Path ofPostgres, @TempDir Path ofNodes) throws IOException {
        postgres = new SourceServer(ofPostgres, 15);
        nodes = new NodeProcesses(QuorateCommand.class.getName(), 3, ofNodes, null);
    }

    /// Stops what has started.
    @AfterAll
    void stop() throws IOException {
        try (SourceServer _ = postgres;
                NodeProcesses started = nodes) {
            assertThat(started == null ? List.of() : started.halts()).isEmpty();
        }
    }

    static List<ApplicationPattern> patterns() {
        String selected = System.getProperty("quorate.patterns", ".*");
        return PatternCatalog.all().stream().filter(each -> each.name().matches(selected)).toList();
    }

    @ParameterizedTest
    @MethodSource("patterns")
    void whatPostgresCommitsNeedsNoRetry(ApplicationPattern pattern)
            throws SQLException, InterruptedException, ExecutionException {
        List<Invariant> shared =
                pattern.invariants().stream().filter(Invariant::holdsInPostgres).toList();

        assertThat(new PatternRun(pattern, List.of(postgres.url("postgres")), seed).run(shared))
                .as("%s on PostgreSQL", pattern)
                .isEmpty();
        assertThat(new PatternRun(pattern, nodes.urls(), seed).run(pattern.invariants()))
                .as("%s on Quorate", pattern)
                .isEmpty();
    }
}
