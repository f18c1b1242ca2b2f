package io.quorate.sql.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.error.QuorateException;
import io.quorate.sim.SimWorld;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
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
        List<String> ends = guessInParallel(100, () -> true);
        world.runFor(Duration.ofMillis(2_900));
        assertThat(ends).hasSizeBetween(2, 3);
        world.runFor(Duration.ofSeconds(7));
        assertThat(ends).hasSizeLessThanOrEqualTo(3 + 70);
        world.runFor(Duration.ofSeconds(30));
        assertThat(ends).hasSize(100).containsOnly("checked");
    }

    @Test
    void onlyAFewClientsWaitWhoseDepartureCannotBeSeen() {
        List<String> ends = guessInParallel(20, null);
        world.runFor(Duration.ofSeconds(10));
        assertThat(ends).hasSize(20).containsOnly("checked", "53300");
        assertThat(ends).filteredOn("checked"::equals).hasSize(16);
    }

    @Test
    void clientsThatLeaveGiveUpTheirPlaces() {
        AtomicBoolean isConnected = new AtomicBoolean(true);
        List<String> ends = guessInParallel(200, isConnected::get);
        world.runFor(Duration.ofMillis(500));
        isConnected.set(false);
        world.runFor(Duration.ofMillis(200));
        assertThat(ends).hasSize(200).containsOnly("left");
        assertThat(attempt("127.0.0.1", "admin", true)).isLessThanOrEqualTo(SECOND * 11 / 10);
    }

    @Test
    void aRightPasswordWaitsBrieflyBesideAPoolOfTheSameUser() {
        for (int i = 0; i < 20; i++) {
            world.env().tasks().start("pool", () -> failForever("shop"));
        }
        for (int i = 0; i < 20; i++) {
            world.runFor(Duration.ofSeconds(2));
            assertThat(attempt("127.0.0.1", "shop", true)).isLessThan(SECOND * 6);
        }
    }

    /// Returns the list to which each guess adds its outcome.
    private List<String> guessInParallel(int guesses, BooleanSupplier isConnected) {
        for (int i = 0; i < 10; i++) {
            attempt("127.0.0.1", "admin", false);
        }
        List<String> ends = new ArrayList<>();
        Runnable guess =
                () -> {
                    try {
                        ends.add(
                                throttle.awaitTurn(from("127.0.0.1"), "admin", isConnected)
                                        ? "checked"
                                        : "left");
                    } catch (QuorateException refused) {
                        ends.add(refused.code().sqlState());
                    }
                };
        for (int i = 0; i < guesses; i++) {
            world.env().tasks().start("guess", guess);
        }
        return ends;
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
            throttle.awaitTurn(from("127.0.0.1"), user, () -> true);
            throttle.record(from("127.0.0.1"), user, false);
            world.env().tasks().sleepNanos(SECOND / 4);
        }
    }

    /// The simulated time that it waited.
    private long attempt(String host, String user, boolean isRight) {
        long began = world.nowNanos();
        world.run(
                world.env(),
                () -> {
                    throttle.awaitTurn(from(host), user, () -> true);
                    throttle.record(from(host), user, isRight);
                });
        return world.nowNanos() - began;
    }

    private InetSocketAddress from(String host) {
        return new InetSocketAddress(InetAddress.ofLiteral(host), ++port % 65_536);
    }
}
