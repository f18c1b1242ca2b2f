package io.quorate.server.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's certificate, its key and the authorities that it trusts, from one directory. Changed files are loaded for
/// the next connection; while they are incomplete or invalid, the previous ones stay in use. Thread-safe.
public final class NodeCertificates implements Supplier<SSLContext> {
    static final String AUTHORITY_FILE = "ca.crt";
    static final String CERTIFICATE_FILE = "node.crt";
    static final String KEY_FILE = "node.key";

    /// Tells nodes from whatever else an authority has signed.
    static final String COMMON_NAME = "CN=quorate-node";

    private static final Logger log = LoggerFactory.getLogger(NodeCertificates.class);

    private final Path directory;
    private List<String> stamps; // guarded by this
    private Loaded loaded; // guarded by this

    private record Loaded(SSLContext context, Instant expiry) {}

    /// Throws if the files are missing or invalid.
    public NodeCertificates(Path directory) throws IOException {
        this.directory = directory;
        stamps = stamps();
        loaded = load();
    }

    /// For either end of a connection. It trusts only nodes of the cluster.
    @Override
    public SSLContext get() {
        return reloadIfChanged().context();
    }

    /// When the certificate in use, or one that it depends on, expires.
    public Instant expiry() {
        return reloadIfChanged().expiry();
    }

    public Path certificateFile() {
        return directory.resolve(CERTIFICATE_FILE).toAbsolutePath();
    }

    public Path keyFile() {
        return directory.resolve(KEY_FILE).toAbsolutePath();
    }

    private synchronized Loaded reloadIfChanged() {
        List<String> current = stamps();
        if (!current.equals(stamps)) {
            stamps = current;
            try {
                loaded = load();
                log.info(
                        "certificates reloaded directory={} expiry={}", directory, loaded.expiry());
            } catch (IOException invalid) {
                log.warn("keeping the previous certificates reason=\"{}\"", invalid.toString());
            }
        }
        return loaded;
    }

    private List<String> stamps() {
        return Stream.of(AUTHORITY_FILE, CERTIFICATE_FILE, KEY_FILE).map(this::stamp).toList();
    }

    private String stamp(String name) {
        try {
            Path file = directory.resolve(name);
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.fileKey()
                    + " "
                    + attributes.lastModifiedTime()
                    + " "
                    + attributes.size()
                    + " "
                    + Files.isReadable(file);
        } catch (IOException unreadable) {
            // Loading reports it.
            return unreadable.toString();
        }
    }

    private Loaded load() throws IOException {
        List<X509Certificate> authorities =
                PemFiles.certificates(directory.resolve(AUTHORITY_FILE));
        X509Certificate[] chain =
                PemFiles.certificates(directory.resolve(CERTIFICATE_FILE))
                        .toArray(X509Certificate[]::new);
        PrivateKey key = PemFiles.key(directory.resolve(KEY_FILE), chain[0]);
        try {
            NodeTrust trust = NodeTrust.of(authorities);
            trust.checkClientTrusted(chain, key.getAlgorithm());
            trust.checkServerTrusted(chain, "UNKNOWN");
            char[] noPassword = {};
            KeyStore own = KeyStore.getInstance("JKS");
            own.load(null, null);
            own.setKeyEntry("node", key, noPassword, chain);
            KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
            keys.init(own, noPassword);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), new TrustManager[] {trust}, null);
            return new Loaded(context, expiryOf(chain, authorities));
        } catch (GeneralSecurityException invalid) {
            throw new IOException(
                    "%s is not a valid node certificate of %s: %s"
                            .formatted(
                                    directory.resolve(CERTIFICATE_FILE),
                                    AUTHORITY_FILE,
                                    invalid.getMessage()),
                    invalid);
        }
    }

    private static Instant expiryOf(X509Certificate[] chain, List<X509Certificate> authorities) {
        X500Principal root = chain[chain.length - 1].getIssuerX500Principal();
        Optional<X509Certificate> authority =
                authorities.stream()
                        .filter(each -> each.getSubjectX500Principal().equals(root))
                        .max(Comparator.comparing(X509Certificate::getNotAfter));
        return Stream.concat(Stream.of(chain), authority.stream())
                .map(each -> each.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /// Accepts a valid chain whose subject is a node. Host names do not count: nodes change their addresses.
    private record NodeTrust(X509TrustManager chains) implements X509TrustManager {
        static NodeTrust of(List<X509Certificate> authorities)
                throws GeneralSecurityException, IOException {
            KeyStore trusted = KeyStore.getInstance("JKS");
            trusted.load(null, null);
            for (X509Certificate authority : authorities) {
                trusted.setCertificateEntry("authority " + trusted.size(), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(trusted);
            return new NodeTrust((X509TrustManager) factory.getTrustManagers()[0]);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            chains.checkClientTrusted(chain, type);
            requireNode(chain[0]);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            chains.checkServerTrusted(chain, type);
            requireNode(chain[0]);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return chains.getAcceptedIssuers();
        }

        private static void requireNode(X509Certificate certificate) throws CertificateException {
            X500Name subject =
                    X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
            RDN[] names = subject.getRDNs(BCStyle.CN);
            if (names.length != 1 || !new X500Name(names).equals(new X500Name(COMMON_NAME))) {
                throw new CertificateException("its subject lacks " + COMMON_NAME);
            }
        }
    }
}
