package io.quorate.pgwire;

import io.quorate.sql.internal.login.ClientOrigin;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/// How a server offers TLS to its clients.
///
/// @param contexts asked for each connection, so that it can answer with renewed certificates
/// @param plaintext who may log in without TLS
public record ClientTls(Supplier<SSLContext> contexts, Plaintext plaintext) {
    public enum Plaintext {
        NONE,
        LOOPBACK,
        ANY;

        /// Whether this client may log in without TLS.
        public boolean admits(ClientOrigin client) {
            return switch (this) {
                case NONE -> false;
                case LOOPBACK -> client.isLoopback();
                case ANY -> true;
            };
        }
    }
}
