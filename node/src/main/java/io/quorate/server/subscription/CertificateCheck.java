package io.quorate.server.subscription;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.internal.replication.ConnectionString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import javax.net.ssl.HostnameVerifier;
import javax.net.ssl.SSLSession;
import org.postgresql.ssl.PGjdbcHostnameVerifier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The checks of a server's certificate that libpq has and the JDBC driver lacks: revocation lists, and the name of a host that is
/// reached by `hostaddr`. The driver calls it after it has verified the chain, and before it sends a password.
public final class CertificateCheck implements HostnameVerifier {
    private static final Logger log = LoggerFactory.getLogger(CertificateCheck.class);
    static final String TARGET = "quorateTarget";
    private static final String VERIFY_FULL = "verify-full";

    private final ConnectionString target;

    /// Called by the driver, with the result of [#addIfNeeded].
    public CertificateCheck(Properties properties) {
        target = ConnectionString.unchecked(properties.getProperty(TARGET));
    }

    /// Adds this check to the driver's properties of a connection whose options need it.
    static void addIfNeeded(ConnectionString target, Properties properties) {
        Map<String, String> options = target.options();
        String mode = options.getOrDefault("sslmode", "prefer");
        if (hasRevocationLists(options)
                && !(mode.startsWith("verify-") && options.containsKey("sslrootcert"))) {
            throw new QuorateException(
                    ErrorCode.CONNECTION_FAILURE,
                    "sslcrl and sslcrldir need sslrootcert, and the sslmode require, verify-ca or verify-full");
        }
        if (hasRevocationLists(options)
                || (mode.equals(VERIFY_FULL) && options.containsKey("hostaddr"))) {
            // The driver calls a verifier only in this mode.
            properties.setProperty("sslmode", VERIFY_FULL);
            properties.setProperty("sslhostnameverifier", CertificateCheck.class.getName());
            properties.setProperty(TARGET, target.toString());
        }
    }

    @Override
    public boolean verify(String host, SSLSession session) {
        if (hasRevocationLists(target.options())) {
            try {
                checkRevocation(List.of(session.getPeerCertificates()));
            } catch (IOException | GeneralSecurityException failure) {
                // The driver takes no reason.
                log.warn(
                        "the certificate of {} is revoked, or has no current revocation list: {}",
                        host,
                        failure.toString());
                return false;
            }
        }
        if (!VERIFY_FULL.equals(target.options().get("sslmode"))) {
            return true;
        }
        int server = target.addresses().indexOf(host + ":" + session.getPeerPort());
        return server >= 0
                && PGjdbcHostnameVerifier.INSTANCE.verify(target.hostNames().get(server), session);
    }

    private static boolean hasRevocationLists(Map<String, String> options) {
        return options.containsKey("sslcrl") || options.containsKey("sslcrldir");
    }

    /// Throws unless a path leads to a root on which each certificate has a current list that does not revoke it.
    private void checkRevocation(List<Certificate> chain)
            throws IOException, GeneralSecurityException {
        CertificateFactory factory = CertificateFactory.getInstance("X.509");
        List<Object> known = new ArrayList<>(chain);
        for (Path file : revocationLists()) {
            try (InputStream in = Files.newInputStream(file)) {
                known.addAll(factory.generateCRLs(in));
            }
        }
        Set<TrustAnchor> roots = new HashSet<>();
        try (InputStream in = Files.newInputStream(Path.of(target.options().get("sslrootcert")))) {
            for (Certificate each : factory.generateCertificates(in)) {
                // An intermediate authority in that file can be revoked too.
                if (each instanceof X509Certificate root
                        && root.getSubjectX500Principal().equals(root.getIssuerX500Principal())) {
                    roots.add(new TrustAnchor(root, null));
                } else {
                    known.add(each);
                }
            }
        }
        X509CertSelector server = new X509CertSelector();
        server.setCertificate((X509Certificate) chain.getFirst());
        PKIXBuilderParameters parameters = new PKIXBuilderParameters(roots, server);
        parameters.setRevocationEnabled(true);
        parameters.addCertStore(
                CertStore.getInstance("Collection", new CollectionCertStoreParameters(known)));
        CertPathBuilder.getInstance("PKIX").build(parameters);
    }

    private List<Path> revocationLists() throws IOException {
        List<Path> files = new ArrayList<>();
        String file = target.options().get("sslcrl");
        if (file != null) {
            files.add(Path.of(file));
        }
        String directory = target.options().get("sslcrldir");
        if (directory != null) {
            // These are the names that `openssl rehash` gives to revocation lists.
            try (DirectoryStream<Path> lists =
                    Files.newDirectoryStream(Path.of(directory), "*.r[0-9]*")) {
                lists.forEach(files::add);
            }
        }
        return files;
    }
}
