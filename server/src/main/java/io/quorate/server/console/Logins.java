package io.quorate.server.console;

import io.quorate.common.internal.LruMap;
import io.quorate.sql.internal.login.Proof;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The console's logins on one node, by their random tokens. They are kept in memory only.
final class Logins {
    private static final int LOGINS_MAX = 1_000;
    private static final int TOKEN_BYTES = 32;
    private static final Duration LIFETIME = Duration.ofHours(12);

    /// @param proof what the user has given; the login ends when a request would need another
    record Login(String user, String database, Proof proof) {}

    private record Entry(Login login, long sinceNanos) {}

    private final LruMap<String, Entry> entries = new LruMap<>(LOGINS_MAX);
    private final LongSupplier nanos;

    Logins(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /// Returns its token.
    synchronized String add(Login login) {
        byte[] secret = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(secret);
        String token = Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
        entries.put(token, new Entry(login, nanos.getAsLong()));
        return token;
    }

    synchronized @Nullable Login find(String token) {
        Entry entry = entries.get(token);
        return entry == null || nanos.getAsLong() - entry.sinceNanos() > LIFETIME.toNanos()
                ? null
                : entry.login();
    }

    synchronized void remove(String token) {
        entries.remove(token);
    }
}
