package io.quorate.sql.session.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimWorld;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.node.LockClient;
import io.quorate.sql.lock.rpc.LockSync;
import io.quorate.sql.lock.rpc.LockSync.Reply;
import io.quorate.tso.api.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// How long a session waits for a lock lease whose renewals have expired when they arrive, in
/// simulated time.
class LateRenewalsTest {
    private static final Reply RENEWED =
            new Reply.Renewed(
                    1,
                    1,
                    Timestamp.ZERO,
                    Timestamp.MAX,
                    new LockSync.Marks(1, true, Map.of()),
                    false,
                    List.of(),
                    null,
                    null);

    private final SimWorld world = new SimWorld(1);
    private final Env env = world.env();
    private final List<String> outcomes = new ArrayList<>();
    private long delayNanos = LockSpace.TABLES.leaseNanos();

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void aSessionWaitsWhileTheHostAnswers() {
        askForLease(RENEWED);
        world.runFor(Duration.ofSeconds(30));
        delayNanos = 1;
        world.runFor(Duration.ofSeconds(5));
        assertThat(outcomes).containsExactly("lease 1");
    }

    @Test
    void itGivesUpAfterAMinute() {
        askForLease(RENEWED);
        world.runFor(Duration.ofSeconds(65));
        assertThat(outcomes).containsExactly("57P03");
    }

    @Test
    void itGivesUpSoonWithoutAHost() {
        askForLease(new Reply.NotHost());
        world.runFor(Duration.ofSeconds(15));
        assertThat(outcomes).containsExactly("57P03");
    }

    private void askForLease(Reply reply) {
        LockClient client =
                new LockClient(
                        env,
                        LockSpace.TABLES,
                        _ -> {
                            Cancellation.sleep(env, delayNanos);
                            return reply;
                        });
        Runnable session =
                () -> {
                    try {
                        outcomes.add("lease " + client.trustedLease().id());
                    } catch (QuorateException error) {
                        outcomes.add(error.sqlState());
                    }
                };
        env.tasks().start("session", session);
    }
}
