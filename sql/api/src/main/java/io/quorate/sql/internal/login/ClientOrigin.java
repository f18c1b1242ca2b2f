package io.quorate.sql.internal.login;

import java.net.InetSocketAddress;

/// What a connection shows of its client before a login.
///
/// @param address the client's own, also behind a listed proxy
/// @param isLoopback whether the client is on this machine's loopback. A client on the loopback of
///     another machine's proxy is not
/// @param lacksProxyHeader whether a listed proxy has connected without naming its client
public record ClientOrigin(
        InetSocketAddress address,
        boolean isLoopback,
        boolean lacksProxyHeader,
        boolean isEncrypted,
        Certificate certificate) {

    /// What the client's certificate proves.
    public sealed interface Certificate {
        /// The node has no authority for client certificates.
        record Unverifiable() implements Certificate {}

        /// The client has sent no valid client certificate.
        record Absent() implements Certificate {}

        /// The client has a valid client certificate.
        ///
        /// @param commonName empty if the subject has none
        record OfClient(String commonName) implements Certificate {}

        /// The client has asked to log in with a node's key, holds one, and connects from this machine.
        record OfNode() implements Certificate {}
    }
}
