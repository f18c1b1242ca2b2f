package io.quorate.sql.internal;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.LruMap;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;

/// Slows password guessing down by the client's address. Thread-safe.
///
/// An attempt waits before its password is checked, so neither parallel attempts nor a short timeout gain anything. Many
/// applications may share an address, so a user whose last attempt from it succeeded is exempt. Users who keep failing,
/// like a pool with an old password, wait in a queue of their own, so that they cannot crowd the others out.
public final class LoginThrottle {
    /// The cluster setting that turns the throttle off.
    public static final String SETTING = "login_throttle";

    private static final String TOO_MANY = "too many failed logins from your address";
    private static final int FREE_FAILURES = 5;
    private static final long FIRST_DELAY_NANOS = 62_500_000L;
    private static final int DOUBLINGS_MAX = 4;
    private static final long WAIT_NANOS_MAX = 5_000_000_000L;
    private static final long FORGET_NANOS = 60_000_000_000L;
    private static final int ADDRESSES_MAX = 10_000;
    private static final int USERS_PER_ADDRESS_MAX = 64;
    private static final int FAILING_USERS_MAX = 16;

    private final Env env;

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

    /// A queue of attempts, spaced by the number of recent failures.
    private static final class Turns {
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

        /// Returns how long to wait.
        long reserve(long now) {
            if (failures < FREE_FAILURES || isForgotten(now)) {
                return 0;
            }
            long spacingNanos = FIRST_DELAY_NANOS << (failures - FREE_FAILURES);
            long waitNanos = Math.max(0, lastTurnNanos + spacingNanos - now);
            if (waitNanos > WAIT_NANOS_MAX) {
                throw new QuorateException(ErrorCode.TOO_MANY_CONNECTIONS, TOO_MANY)
                        .withHint("Try again in a few seconds.");
            }
            lastTurnNanos = now + waitNanos;
            return waitNanos;
        }
    }

    public LoginThrottle(Env env) {
        this.env = env;
    }

    /// Waits until a password from this address may be checked. Throws TOO_MANY_CONNECTIONS if too many wait already.
    public void awaitTurn(SocketAddress client, String user) {
        long waitNanos = reserve(client, user);
        if (waitNanos > 0) {
            env.tasks().sleepNanos(waitNanos);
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

    private synchronized long reserve(SocketAddress client, String user) {
        Source source = sources.get(hostOf(client));
        return source == null || source.knownUsers.contains(user)
                ? 0
                : source.turnsOf(user).reserve(env.clock().nanos());
    }

    private static Object hostOf(SocketAddress client) {
        return client instanceof InetSocketAddress internet && internet.getAddress() != null
                ? internet.getAddress()
                : client;
    }
}
