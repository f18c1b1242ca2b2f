package io.quorate.server.security;

import io.quorate.sql.internal.login.ClientOrigin.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.jspecify.annotations.Nullable;

/// Judges the certificates that clients send.
///
/// With an authority for clients, an invalid certificate fails the handshake, as in PostgreSQL.
/// Without one it is ignored, since libpq sends whichever certificate it has. So a handshake proves
/// only that the client has the key, and [#identify] decides what that is worth.
final class ClientTrust implements X509TrustManager {
    private final X509TrustManager nodes;
    private final @Nullable X509TrustManager clients;

    /// @param clients null if the node has no authority for clients
    ClientTrust(X509TrustManager nodes, @Nullable X509TrustManager clients) {
        this.nodes = nodes;
        this.clients = clients;
    }

    boolean hasAuthority() {
        return clients != null;
    }

    /// Validates the chain again, because a resumed TLS session may outlive it. A node's
    /// certificate is never a client's, even if one authority signs both.
    Certificate identify(X509Certificate[] chain, boolean admitsNodes) {
        boolean isNode = accepts(nodes, chain);
        if (isNode && admitsNodes) {
            return new Certificate.OfNode();
        }
        if (clients == null) {
            return new Certificate.Unverifiable();
        }
        return !isNode && accepts(clients, chain)
                ? new Certificate.OfClient(commonNameOf(chain[0]))
                : new Certificate.Absent();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        if (clients != null && !accepts(nodes, chain)) {
            clients.checkClientTrusted(chain, type);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        throw new CertificateException("this context is only for accepting clients");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return Stream.concat(Stream.ofNullable(clients), Stream.of(nodes))
                .flatMap(trust -> Stream.of(trust.getAcceptedIssuers()))
                .distinct()
                .toArray(X509Certificate[]::new);
    }

    private static boolean accepts(X509TrustManager trust, X509Certificate[] chain) {
        if (chain.length == 0) {
            return false;
        }
        try {
            trust.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            return true;
        } catch (CertificateException invalid) {
            return false;
        }
    }

    /// Returns the subject's first common name, as PostgreSQL takes it; empty if there is none.
    private static String commonNameOf(X509Certificate certificate) {
        X500Name subject = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
        return Stream.of(subject.getRDNs())
                .flatMap(names -> Stream.of(names.getTypesAndValues()))
                .filter(name -> name.getType().equals(BCStyle.CN))
                .findFirst()
                .map(name -> name.getValue() instanceof ASN1String text ? text.getString() : "")
                .orElse("");
    }
}
