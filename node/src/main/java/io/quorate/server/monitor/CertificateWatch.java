package io.quorate.server.monitor;

import io.quorate.common.env.Env;
import io.quorate.common.event.Events;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the expiry of the node's certificate as a gauge, and as a daily event and log line from 30 days before it.
final class CertificateWatch {
    private static final Logger log = LoggerFactory.getLogger(CertificateWatch.class);
    private static final Duration WARNING_PERIOD = Duration.ofDays(30);
    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private final Env env;
    private final Supplier<Instant> source;
    private volatile Instant expiry;

    // Owned by the thread that calls round().
    private Instant nextWarning = Instant.MIN;
    private boolean wasExpired;

    /// @param source the expiry of the certificate in use; may read files
    CertificateWatch(Env env, Supplier<Instant> source) {
        this.env = env;
        this.source = source;
        expiry = source.get();
        env.metrics()
                .gauge(
                        "quorate_server_certificate_remaining_seconds",
                        () -> Duration.between(now(), expiry).toSeconds());
    }

    boolean isExpired() {
        return now().isAfter(expiry);
    }

    void round() {
        Instant current = source.get();
        if (!current.equals(expiry)) {
            expiry = current;
            Events.info(env, "certificate", describe("was replaced, and is valid until"));
        }
        Instant now = now();
        boolean isExpired = now.isAfter(current);
        boolean isDue = now.isAfter(nextWarning) && now.plus(WARNING_PERIOD).isAfter(current);
        if (isDue || (isExpired && !wasExpired)) {
            nextWarning = now.plus(WARNING_INTERVAL);
            log.warn(
                    "renew the node certificate with `quorate cert`, or the authority in ca.crt or client-ca.crt expiry={}",
                    current);
            Events.warning(env, "certificate", describe(isExpired ? "expired at" : "expires at"));
        }
        wasExpired = isExpired;
    }

    private String describe(String predicate) {
        return "the certificate of node "
                + env.node().value()
                + " "
                + predicate
                + " "
                + expiry
                + " (the earliest date of its certificates and authorities)";
    }

    private Instant now() {
        return Instant.ofEpochMilli(env.clock().wallMillis());
    }
}
