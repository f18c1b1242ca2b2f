package io.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.env.Env;
import io.quorate.common.env.Mailbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When a receiver gets what may lie for a while.
class MailboxSimTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void whoLooksInTimeAnywayIsNotWoken() {
        assertThat(receivedWaiting(5 * SECOND)).containsExactly("first", "second");
    }

    @Test
    void whoWouldSleepForLongerIs() {
        assertThat(receivedWaiting(6 * SECOND)).containsExactly("first");
    }

    private static List<String> receivedWaiting(long nanos) {
        try (SimWorld world = new SimWorld(1)) {
            Env env = world.env();
            Mailbox<String> mailbox = new Mailbox<>();
            List<String> received = new ArrayList<>();
            env.tasks().start("receiver", () -> mailbox.drain(env, received, 10, nanos));
            env.tasks()
                    .start(
                            "sender",
                            () -> {
                                for (String message : List.of("first", "second")) {
                                    env.tasks().sleepNanos(SECOND);
                                    mailbox.postWithin(5 * SECOND, message);
                                }
                            });
            world.runFor(Duration.ofSeconds(10));
            return received;
        }
    }
}
