package io.quorate.tests.sim.progress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.env.NodeId;
import io.quorate.testing.Scaled;
import io.quorate.tests.sim.Cluster;
import io.quorate.tests.sim.SeedRunner;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Scaled
class ProgressSimTest {
    @Test
    void aHealthyMajorityCommitsInTimeAndLosesNothing() {
        new SeedRunner(2, 200).run(ProgressRun::run);
    }

    /// Its requests still arrive, so it could renew its leases for ever.
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    INSERT INTO mutex VALUES (1) | INSERT INTO mutex VALUES (1)
                    SELECT pg_advisory_lock(2)   | SELECT pg_advisory_lock(2)
                    SELECT * FROM mutex          | ALTER TABLE mutex ADD n int
                    """)
    void aNodeThatReceivesNothingLosesItsLocks(String holding, String waiting) {
        try (ProgressRun run = new ProgressRun(1)) {
            NodeId deaf = Cluster.NODES.getLast();
            run.inSession(deaf, "BEGIN", holding);
            Cluster.NODES.subList(0, 2).forEach(peer -> run.world.network().cut(peer, deaf));
            assertThatCode(() ->
                            run.inSession(
                                    Cluster.NODES.getFirst(),
                                    "SET statement_timeout = '35s'",
                                    waiting))
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void aSequenceLeavesAnOwnerBehindASlowLinkWithoutAGap() {
        try (ProgressRun run = new ProgressRun(1)) {
            NodeId caller = Cluster.NODES.get(1);
            NodeId owner = Cluster.NODES.get(2);
            String draw = "SELECT nextval('ticket')";
            run.inSession(owner, draw);
            run.world.network().delay(caller, owner, Duration.ofMillis(200));
            long startNanos = run.world.nowNanos();
            assertThat(
                            run.inSession(
                                            caller,
                                            Collections.nCopies(50, draw).toArray(String[]::new))
                                    .getFirst())
                    .containsExactly(51L);
            assertThat(Duration.ofNanos(run.world.nowNanos() - startNanos))
                    .isLessThan(Duration.ofSeconds(5));
        }
    }

    @Test
    void aLockThatIsNeverReleasedIsNoticed() {
        try (ProgressRun run = new ProgressRun(1)) {
            run.inSession(Cluster.NODES.getFirst(), "SELECT pg_advisory_lock(1)");
            run.startClients();
            assertThatThrownBy(() ->
                            run.requireProgress(
                                    "a leaked lock", Cluster.NODES, Duration.ofSeconds(20)))
                    .hasMessageContainingAll("no progress", "pg_advisory_xact_lock");
        }
    }
}
