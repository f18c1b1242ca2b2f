package io.quorate.sql.internal;

import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;

/// Slows password guessing down by the client's address. Thread-safe.
///
/// An attempt waits before its password is checked, so neither parallel attempts nor a short timeout gain anything. Many
/// applications may share an address, so a user whose last attempt from it succeeded is exempt.
public final class LoginThrottle {
    private static final int FREE_FAILURES = 5;
    private static final long FIRST_DELAY_NANOS = 62_500_000L;
    private static final int DOUBLINGS_MAX = 4;
    private static final long WAIT_NANOS_MAX = 5_000_000_000L;
    private static final long FORGET_NANOS = 60_000_000_000L;
    private static final int ADDRESSES_MAX = 10_000;
    private static final int USERS_PER_ADDRESS_MAX = 64;

    private final Env env;

    /// Least recently used first. Guarded by this.
    private final SequencedMap<Object, Source> sources = new LinkedHashMap<>(16, 0.75f, true);

    private static final class Source {
        final Set<String> knownUsers = new HashSet<>();
        int failures;
        long failedNanos;
        long lastTurnNanos;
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

    public synchronized void record(SocketAddress client, String user, boolean succeeded) {
        Source source = sources.computeIfAbsent(hostOf(client), _ -> new Source());
        if (sources.size() > ADDRESSES_MAX) {
            sources.pollFirstEntry();
        }
        if (succeeded) {
            if (source.knownUsers.size() < USERS_PER_ADDRESS_MAX) {
                source.knownUsers.add(user);
            }
            return;
        }
        long now = env.clock().nanos();
        if (source.failures == 0 || now - source.failedNanos > FORGET_NANOS) {
            source.failures = 0;
            source.lastTurnNanos = now;
        }
        source.knownUsers.remove(user);
        source.failures = Math.min(source.failures + 1, FREE_FAILURES + DOUBLINGS_MAX);
        source.failedNanos = now;
    }

    private synchronized long reserve(SocketAddress client, String user) {
        Source source = sources.get(hostOf(client));
        long now = env.clock().nanos();
        if (source == null
                || source.failures < FREE_FAILURES
                || now - source.failedNanos > FORGET_NANOS
                || source.knownUsers.contains(user)) {
            return 0;
        }
        long spacingNanos = FIRST_DELAY_NANOS << (source.failures - FREE_FAILURES);
        long waitNanos = Math.max(0, source.lastTurnNanos + spacingNanos - now);
        if (waitNanos > WAIT_NANOS_MAX) {
            throw new QuorateException(
                            ErrorCode.TOO_MANY_CONNECTIONS,
                            "too many failed logins from your address")
                    .withHint("Try again in a few seconds.");
        }
        source.lastTurnNanos = now + waitNanos;
        return waitNanos;
    }

    private static Object hostOf(SocketAddress client) {
        return client instanceof InetSocketAddress internet && internet.getAddress() != null
                ? internet.getAddress()
                : client;
    }
}
