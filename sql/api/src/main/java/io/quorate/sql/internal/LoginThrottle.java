package io.quorate.sql.internal;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.LruMap;
import io.quorate.common.metrics.Limiter;
import io.quorate.common.metrics.WaitTime;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Slows password guessing down by the client's address. Thread-safe.
///
/// An attempt waits before its password is checked, so neither parallel attempts nor a short timeout gain anything. Many
/// applications may share an address, so a user whose last attempt from it succeeded is exempt. Users who keep failing,
/// like a pool with an old password, wait in a queue of their own, so that they cannot crowd the others out.
///
/// A right password cannot be told from a guess before its turn, so a long queue refuses nobody. It moves faster
/// instead, up to a fixed rate, and clients that leave give up their places. The limit on sockets bounds its length.
public final class LoginThrottle {
    /// The cluster setting that turns the throttle off.
    public static final String SETTING = "login_throttle";

    private static final String TOO_MANY = "too many failed logins from your address";
    private static final int FREE_FAILURES = 5;
    private static final long FIRST_DELAY_NANOS = 62_500_000L;
    private static final int DOUBLINGS_MAX = 4;

    /// An attempt that has waited this long follows its predecessor after [#SPACING_NANOS_MIN].
    private static final long OVERDUE_NANOS = 3_000_000_000L;

    private static final long SPACING_NANOS_MIN = 100_000_000L;

    /// The most attempts in a queue whose departure cannot be seen. Each holds a thread of the HTTP port.
    private static final int UNWATCHED_MAX = 16;

    private static final long FORGET_NANOS = 60_000_000_000L;
    private static final int ADDRESSES_MAX = 10_000;
    private static final int USERS_PER_ADDRESS_MAX = 64;
    private static final int FAILING_USERS_MAX = 16;

    private final Env env;
    private final WaitTime waitTime;

    /// Guarded by this.
    private final LruMap<Object, Source> sources = new LruMap<>(ADDRESSES_MAX);

    private static final class Source {
        final Set<String> knownUsers = new HashSet<>();

        /// By the hash of the name, which may be long. Who failed longest ago comes first.
        final SequencedMap<Integer, Integer> failuresByUser = new LinkedHashMap<>();

        /// For users who have used up their free failures. Counts all failures.
        final Turns repeated = new Turns();

        /// For the other users. Counts only their failures.
        final Turns first = new Turns();

        Turns turnsOf(String user) {
            int failures = failuresByUser.getOrDefault(user.hashCode(), 0);
            return failures < FREE_FAILURES ? first : repeated;
        }

        void failed(String user, long now) {
            if (repeated.isForgotten(now)) {
                failuresByUser.clear();
            }
            knownUsers.remove(user);
            repeated.failed(now);
            int failures = failuresByUser.getOrDefault(user.hashCode(), 0);
            if (failures < FREE_FAILURES) {
                first.failed(now);
            }
            failuresByUser.putLast(user.hashCode(), Math.min(failures + 1, FREE_FAILURES));
            if (failuresByUser.size() > FAILING_USERS_MAX) {
                failuresByUser.pollFirstEntry();
            }
        }
    }

    /// An attempt's place in a queue.
    private static final class Place {
        final Turns queue;
        final long sinceNanos;
        final boolean isWatched;

        Place(Turns queue, long sinceNanos, boolean isWatched) {
            this.queue = queue;
            this.sinceNanos = sinceNanos;
            this.isWatched = isWatched;
        }
    }

    /// A queue of attempts, spaced by the number of recent failures.
    private static final class Turns {
        private final SequencedSet<Place> waiting = new LinkedHashSet<>();
        private int failures;
        private long failedNanos;
        private long lastTurnNanos;

        boolean isForgotten(long now) {
            return failures == 0 || now - failedNanos > FORGET_NANOS;
        }

        void failed(long now) {
            if (isForgotten(now)) {
                failures = 0;
            }
            if (failures == 0 || now - lastTurnNanos > 0) {
                lastTurnNanos = now;
            }
            failures = Math.min(failures + 1, FREE_FAILURES + DOUBLINGS_MAX);
            failedNanos = now;
        }

        Place enter(long now, boolean isWatched) {
            if (!isWatched
                    && waiting.stream().filter(each -> !each.isWatched).count() >= UNWATCHED_MAX) {
                throw new QuorateException(ErrorCode.TOO_MANY_CONNECTIONS, TOO_MANY)
                        .withHint("Try again in a few seconds.");
            }
            Place place = new Place(this, now, isWatched);
            waiting.add(place);
            return place;
        }

        boolean isThrottled(long now) {
            return failures >= FREE_FAILURES && !isForgotten(now);
        }

        /// Takes the attempt's turn and returns 0, or returns the time until its next try.
        long tryTurn(Place place, long now) {
            if (!isThrottled(now)) {
                return 0;
            }
            if (!waiting.getFirst().equals(place)) {
                return SPACING_NANOS_MIN;
            }
            long sinceTurnNanos = now - lastTurnNanos;
            long regularNanos = (FIRST_DELAY_NANOS << (failures - FREE_FAILURES)) - sinceTurnNanos;
            long overdueNanos =
                    Math.max(
                            OVERDUE_NANOS - (now - place.sinceNanos),
                            SPACING_NANOS_MIN - sinceTurnNanos);
            long waitNanos = Math.clamp(Math.min(regularNanos, overdueNanos), 0, SPACING_NANOS_MIN);
            if (waitNanos == 0) {
                lastTurnNanos = now;
            }
            return waitNanos;
        }
    }

    public LoginThrottle(Env env) {
        this.env = env;
        waitTime = env.metrics().waitTime(Limiter.LOGINS, env.clock()::nanos);
    }

    /// Waits until a password from this address may be checked. Returns false if the client leaves first.
    ///
    /// @param isConnected null if the protocol cannot tell. Throws TOO_MANY_CONNECTIONS if too many such clients wait already
    public boolean awaitTurn(
            SocketAddress client, String user, @Nullable BooleanSupplier isConnected) {
        Place place = enter(client, user, isConnected != null);
        if (place == null) {
            return true;
        }
        try (WaitTime.Wait _ = waitTime.begin()) {
            while (isConnected == null || isConnected.getAsBoolean()) {
                long waitNanos = tryTurn(place);
                if (waitNanos == 0) {
                    return true;
                }
                env.tasks().sleepNanos(waitNanos);
            }
            return false;
        } finally {
            leave(place);
        }
    }

    /// Whether [#awaitTurn] has thrown this error.
    public static boolean hasRefused(QuorateException error) {
        return error.message().equals(TOO_MANY);
    }

    public synchronized void record(SocketAddress client, String user, boolean succeeded) {
        Source source = sources.computeIfAbsent(hostOf(client), _ -> new Source());
        if (!succeeded) {
            source.failed(user, env.clock().nanos());
            return;
        }
        source.failuresByUser.remove(user.hashCode());
        if (source.knownUsers.size() < USERS_PER_ADDRESS_MAX) {
            source.knownUsers.add(user);
        }
    }

    /// Returns null if the attempt need not wait.
    private synchronized @Nullable Place enter(
            SocketAddress client, String user, boolean isWatched) {
        Source source = sources.get(hostOf(client));
        if (source == null || source.knownUsers.contains(user)) {
            return null;
        }
        Turns queue = source.turnsOf(user);
        long now = env.clock().nanos();
        return queue.isThrottled(now) ? queue.enter(now, isWatched) : null;
    }

    private synchronized long tryTurn(Place place) {
        return place.queue.tryTurn(place, env.clock().nanos());
    }

    private synchronized void leave(Place place) {
        place.queue.waiting.remove(place);
    }

    private static Object hostOf(SocketAddress client) {
        return client instanceof InetSocketAddress internet && internet.getAddress() != null
                ? internet.getAddress()
                : client;
    }
}
