package io.quorate.server.security;

import io.quorate.pgwire.internal.ServedCertificates;
import io.quorate.sql.internal.login.ClientOrigin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node's certificate, its key and the authorities that it trusts, from one directory. That may also hold a
/// certificate to show to clients instead, and the authorities of clients' certificates. Changed files are loaded for
/// the next connection; while they are incomplete or invalid, the previous ones stay in use. Thread-safe.
public final class NodeCertificates implements Supplier<SSLContext>, ServedCertificates {
    static final String AUTHORITY_FILE = "ca.crt";
    static final String CLIENT_AUTHORITY_FILE = "client-ca.crt";
    public static final String CERTIFICATE_FILE = "node.crt";
    public static final String KEY_FILE = "node.key";
    private static final String SERVER_CERTIFICATE_FILE = "server.crt";
    private static final String SERVER_KEY_FILE = "server.key";

    /// Tells nodes from whatever else an authority has signed.
    static final String COMMON_NAME = "CN=quorate-node";

    private static final Logger log = LoggerFactory.getLogger(NodeCertificates.class);

    private final Path directory;
    private List<String> stamps; // guarded by this
    private Loaded loaded; // guarded by this

    /// @param hasServerCertificate whether `forClients` shows that and not the node's
    private record Loaded(
            SSLContext context,
            SSLContext forClients,
            ClientTrust clients,
            boolean hasServerCertificate,
            Instant expiry) {}

    /// Throws if the files are missing or invalid.
    public NodeCertificates(Path directory) throws IOException {
        this.directory = directory;
        stamps = stamps();
        loaded = load();
    }

    /// For either end of a connection between nodes. It trusts only nodes of the cluster.
    @Override
    public SSLContext get() {
        return reloadIfChanged().context();
    }

    @Override
    public SSLEngine newClientEngine() {
        Loaded current = reloadIfChanged();
        SSLEngine engine = current.forClients().createSSLEngine();
        engine.setWantClientAuth(current.clients().hasAuthority());
        return engine;
    }

    @Override
    public ClientOrigin.Certificate identify(List<X509Certificate> chain, boolean admitsNodes) {
        return inUse().clients().identify(chain.toArray(X509Certificate[]::new), admitsNodes);
    }

    /// When the node's or the server's certificate, one that they depend on, or an authority of
    /// clients expires.
    public Instant expiry() {
        return reloadIfChanged().expiry();
    }

    /// The certificate that clients see.
    public Path certificateFile() {
        return file(inUse().hasServerCertificate() ? SERVER_CERTIFICATE_FILE : CERTIFICATE_FILE);
    }

    /// The key of [#certificateFile].
    public Path keyFile() {
        return file(inUse().hasServerCertificate() ? SERVER_KEY_FILE : KEY_FILE);
    }

    /// The authorities of clients' certificates; null if there are none.
    public @Nullable Path clientAuthorityFile() {
        return inUse().clients().hasAuthority() ? file(CLIENT_AUTHORITY_FILE) : null;
    }

    private Path file(String name) {
        return directory.resolve(name).toAbsolutePath();
    }

    private synchronized Loaded inUse() {
        return loaded;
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
        return Stream.of(
                        AUTHORITY_FILE,
                        CERTIFICATE_FILE,
                        KEY_FILE,
                        SERVER_CERTIFICATE_FILE,
                        SERVER_KEY_FILE,
                        CLIENT_AUTHORITY_FILE)
                .map(this::stamp)
                .toList();
    }

    private String stamp(String name) {
        try {
            Path file = directory.resolve(name);
            PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
            return attributes.fileKey()
                    + " "
                    + attributes.lastModifiedTime()
                    + " "
                    + attributes.size()
                    + " "
                    + PosixFilePermissions.toString(attributes.permissions())
                    + " "
                    + attributes.owner()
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
        X509Certificate[] chain = chainIn(CERTIFICATE_FILE);
        PrivateKey key = PemFiles.key(directory.resolve(KEY_FILE), chain[0]);
        try {
            // An authority of nodes that expires degrades the cluster, but must not stop it.
            NodeTrust trust = new NodeTrust(AuthorityTrust.ofAnchors(authorities));
            trust.checkClientTrusted(chain, key.getAlgorithm());
            trust.checkServerTrusted(chain, "UNKNOWN");
            List<X509Certificate> ofClients =
                    isPresent(CLIENT_AUTHORITY_FILE)
                            ? List.of(chainIn(CLIENT_AUTHORITY_FILE))
                            : List.of();
            ClientTrust clients =
                    new ClientTrust(
                            trust, ofClients.isEmpty() ? null : new AuthorityTrust(ofClients));
            boolean hasServerCertificate =
                    isPresent(SERVER_CERTIFICATE_FILE) || isPresent(SERVER_KEY_FILE);
            X509Certificate[] served =
                    hasServerCertificate ? chainIn(SERVER_CERTIFICATE_FILE) : chain;
            PrivateKey servedKey =
                    hasServerCertificate
                            ? PemFiles.key(directory.resolve(SERVER_KEY_FILE), served[0])
                            : key;
            List<Instant> expiries = new ArrayList<>(expiriesOf(ofClients));
            expiries.add(expiryOf(chain, authorities));
            // Public chains may end in an expired certificate that clients do not need.
            expiries.add(served[0].getNotAfter().toInstant());
            return new Loaded(
                    contextOf(key, chain, trust),
                    contextOf(servedKey, served, clients),
                    clients,
                    hasServerCertificate,
                    Collections.min(expiries));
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

    private boolean isPresent(String name) {
        return Files.exists(directory.resolve(name));
    }

    private X509Certificate[] chainIn(String name) throws IOException {
        return PemFiles.certificates(directory.resolve(name)).toArray(X509Certificate[]::new);
    }

    private static SSLContext contextOf(PrivateKey key, X509Certificate[] chain, TrustManager trust)
            throws GeneralSecurityException, IOException {
        char[] noPassword = {};
        KeyStore own = KeyStore.getInstance("JKS");
        own.load(null, null);
        own.setKeyEntry("own", key, noPassword, chain);
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(own, noPassword);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), new TrustManager[] {trust}, null);
        return context;
    }

    /// Returns the time at which each authority ends. A renewed one has several certificates.
    private static Collection<Instant> expiriesOf(List<X509Certificate> authorities) {
        return authorities.stream()
                .collect(
                        Collectors.toMap(
                                X509Certificate::getSubjectX500Principal,
                                each -> each.getNotAfter().toInstant(),
                                BinaryOperator.maxBy(Comparator.<Instant>naturalOrder())))
                .values();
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
