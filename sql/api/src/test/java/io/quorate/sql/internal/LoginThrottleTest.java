package io.quorate.sql.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimWorld;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class LoginThrottleTest {
    private static final long SECOND = 1_000_000_000L;

    @AutoClose private final SimWorld world = new SimWorld(1);
    private final LoginThrottle throttle = new LoginThrottle(world.env());
    private int port;

    @Test
    void guessesSlowDownAndOthersDoNot() {
        attempt("127.0.0.1", "shop", true);
        for (int i = 0; i < 5; i++) {
            assertThat(attempt("127.0.0.1", "admin", false)).isLessThan(SECOND / 100);
        }
        for (int i = 0; i < 5; i++) {
            attempt("127.0.0.1", "user" + i, false);
        }
        assertThat(attempt("127.0.0.1", "admin", true)).isGreaterThan(SECOND * 9 / 10);
        assertThat(attempt("127.0.0.1", "shop", true)).isLessThan(SECOND / 100);
        assertThat(attempt("127.0.0.2", "other", false)).isLessThan(SECOND / 100);

        attempt("127.0.0.1", "shop", false);
        assertThat(attempt("127.0.0.1", "shop", false)).isGreaterThan(SECOND * 9 / 10);
        world.runFor(Duration.ofMinutes(2));
        attempt("127.0.0.1", "shop", false);
        assertThat(attempt("127.0.0.1", "shop", false)).isLessThan(SECOND / 100);
    }

    @Test
    void parallelGuessesShareTheRate() {
        for (int i = 0; i < 10; i++) {
            attempt("127.0.0.1", "admin", false);
        }
        List<String> ends = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            world.env()
                    .tasks()
                    .start(
                            "guess",
                            () -> {
                                try {
                                    throttle.awaitTurn(from("127.0.0.1"), "admin");
                                    ends.add("checked");
                                } catch (QuorateException refused) {
                                    ends.add(refused.code().sqlState());
                                }
                            });
        }
        world.runFor(Duration.ofSeconds(10));
        assertThat(ends).hasSize(20).containsOnly("checked", "53300");
        assertThat(ends).filteredOn("checked"::equals).hasSizeBetween(4, 6);
    }

    @Test
    void aPoolWithAnOldPasswordDoesNotLockOtherUsersOfItsAddressOut() {
        for (int i = 0; i < 20; i++) {
            world.env().tasks().start("pool", () -> failForever("old"));
        }
        world.runFor(Duration.ofSeconds(10));
        assertThat(attempt("127.0.0.1", "admin", true)).isLessThan(SECOND * 2);
        world.runFor(Duration.ofMinutes(2));
        attempt("127.0.0.1", "shop", false);
        assertThat(attempt("127.0.0.1", "shop", true)).isLessThan(SECOND / 100);
    }

    private void failForever(String user) {
        while (true) {
            try {
                throttle.awaitTurn(from("127.0.0.1"), user);
                throttle.record(from("127.0.0.1"), user, false);
            } catch (QuorateException refused) {
                assertThat(refused.code().sqlState()).isEqualTo("53300");
            }
            world.env().tasks().sleepNanos(SECOND / 4);
        }
    }

    /// The simulated time that it waited.
    private long attempt(String host, String user, boolean isRight) {
        long began = world.nowNanos();
        world.run(
                world.env(),
                () -> {
                    throttle.awaitTurn(from(host), user);
                    throttle.record(from(host), user, isRight);
                });
        return world.nowNanos() - began;
    }

    private InetSocketAddress from(String host) {
        return new InetSocketAddress(InetAddress.ofLiteral(host), ++port % 65_536);
    }
}
