package io.quorate.pgwire.internal;

import io.quorate.sql.internal.login.ClientOrigin;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;

/// The certificates that a node shows to its clients and takes from them. Thread-safe.
public interface ServedCertificates {
    /// Returns an engine that asks the client for a certificate if the node has an authority for clients.
    SSLEngine newClientEngine();

    /// Returns what a client's chain proves now.
    ///
    /// @param chain empty if the client has sent none
    /// @param admitsNodes whether this client may log in with a node's certificate
    ClientOrigin.Certificate identify(List<X509Certificate> chain, boolean admitsNodes);
}
