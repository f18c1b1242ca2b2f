package io.quorate.pgwire;

import java.net.InetSocketAddress;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// How a server offers TLS to its clients.
///
/// @param contexts asked for each connection, so that it can answer with renewed certificates
/// @param plaintext who may log in without TLS
public record ClientTls(Supplier<SSLContext> contexts, Plaintext plaintext) {
    public enum Plaintext {
        NONE,
        LOOPBACK,
        ANY;

        boolean admits(@Nullable InetSocketAddress client) {
            return switch (this) {
                case NONE -> false;
                case LOOPBACK -> client != null && client.getAddress().isLoopbackAddress();
                case ANY -> true;
            };
        }
    }
}
