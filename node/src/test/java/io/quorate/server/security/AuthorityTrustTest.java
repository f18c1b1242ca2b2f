package io.quorate.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.internal.login.ClientOrigin.Certificate;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The dates and constraints of the certificates in `client-ca.crt` and `ca.crt`.
final class AuthorityTrustTest {
    private static final int VALID = 100;
    private static final int EXPIRED = -1;

    private final Instant now = Instant.now();
    private long serial;

    @TempDir private Path directory;

    private record Issued(X500Name name, KeyPair keys, X509Certificate certificate) {}

    @BeforeEach
    void createNodeCertificate() throws IOException {
        CertificateAuthority.create(directory.resolve("ca"), now)
                .issue(directory, List.of("localhost"), now, Duration.ofDays(VALID));
    }

    @Test
    void anExpiredCertificateInTheFileAdmitsNobody() throws Exception {
        Issued expired = issue("CN=old", null, EXPIRED, authority(5));
        Issued current = issue("CN=new", null, VALID, authority(5));
        Issued below = issue("CN=below", expired, VALID, authority(0));
        List<Issued> file = List.of(expired, current, below);
        assertThat(admits(file, issue("CN=ann", current, VALID))).isTrue();
        assertThat(admits(file, issue("CN=ann", expired, VALID))).isFalse();
        assertThat(admits(file, issue("CN=ann", below, VALID))).isFalse();
        assertThat(new NodeCertificates(directory).expiry()).isBefore(now);
        assertThat(admits(List.of(below), issue("CN=ann", below, VALID))).isTrue();

        for (int days : List.of(VALID, EXPIRED)) {
            Issued own = issue("CN=ann", null, days);
            assertThat(admits(List.of(own), own)).isEqualTo(days == VALID);
        }
    }

    @Test
    void aRenewedAuthorityReplacesItsExpiredCertificate() throws Exception {
        Issued expired = issue("CN=root", null, EXPIRED, authority(0));
        Issued renewed = issue(expired.name(), expired.keys(), null, VALID, authority(0));
        assertThat(admits(List.of(expired, renewed), issue("CN=ann", expired, VALID))).isTrue();
        assertThat(new NodeCertificates(directory).expiry()).isAfter(now);
    }

    @Test
    void theConstraintsOfAnAuthorityInTheFileApply() throws Exception {
        GeneralName shop = new GeneralName(new X500Name("O=shop"));
        Issued root = issue("O=shop,CN=root", null, VALID, authority(1), permits(shop));
        Issued below = issue("O=shop,CN=below", root, VALID, authority(5));
        assertThat(admits(List.of(root), issue("O=shop,CN=ann", root, VALID))).isTrue();
        assertThat(admits(List.of(root), issue("O=other,CN=ann", root, VALID))).isFalse();
        assertThat(admits(List.of(root, below), issue("O=other,CN=ann", below, VALID))).isFalse();
        assertThat(admits(List.of(root), issue("O=shop,CN=ann", below, VALID), below, root))
                .isTrue();
        Issued tooDeep = issue("O=shop,CN=deep", below, VALID, authority(0));
        assertThat(admits(List.of(root), issue("O=shop,CN=ann", tooDeep, VALID), tooDeep, below))
                .isFalse();
    }

    @Test
    void everyAuthorityOfAChainMustBeMeantForClients() throws Exception {
        for (KeyPurposeId purpose :
                List.of(
                        KeyPurposeId.id_kp_clientAuth,
                        KeyPurposeId.id_kp_serverAuth,
                        KeyPurposeId.anyExtendedKeyUsage)) {
            Extension usage =
                    Extension.create(
                            Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purpose));
            Issued limited = issue("CN=limited", null, VALID, authority(5), usage);
            Issued below = issue("CN=below", limited, VALID, authority(0));
            Issued root = issue("CN=root", null, VALID, authority(5));
            Issued sent = issue("CN=sent", root, VALID, authority(0), usage);
            assertThat(
                            List.of(
                                    admits(List.of(limited), issue("CN=ann", limited, VALID)),
                                    admits(List.of(limited, below), issue("CN=ann", below, VALID)),
                                    admits(List.of(root), issue("CN=ann", sent, VALID), sent)))
                    .as("%s", purpose)
                    .containsOnly(purpose.equals(KeyPurposeId.id_kp_clientAuth));
        }
    }

    @Test
    void onlyACommonNameWithADotCountsAsAHostName() throws Exception {
        GeneralName domain = new GeneralName(GeneralName.dNSName, "example.com");
        Issued root = issue("CN=root", null, VALID, authority(0), permits(domain));
        assertThat(admits(List.of(root), issue("CN=ann", root, VALID))).isTrue();
        assertThat(admits(List.of(root), issue("CN=a.example.com", root, VALID))).isTrue();
        assertThat(admits(List.of(root), issue("CN=a.example.org", root, VALID))).isFalse();
    }

    @Test
    void aNodeStartsWithEveryAuthorityThatEarlierReleasesAccepted() throws Exception {
        GeneralName shop = new GeneralName(new X500Name("O=shop"));
        Issued limited = issue("CN=limited", null, VALID, authority(0), permits(shop));
        Issued expired = issue("CN=old", null, EXPIRED, authority(0));
        for (Issued authority : List.of(limited, expired)) {
            Issued node = issue(NodeCertificates.COMMON_NAME, authority, VALID);
            PemFiles.write(directory.resolve("ca.crt"), List.of(authority.certificate()));
            PemFiles.write(directory.resolve("node.crt"), List.of(node.certificate()));
            PemFiles.write(directory.resolve("node.key"), node.keys().getPrivate());
            assertThat(new NodeCertificates(directory).expiry().isBefore(now))
                    .isEqualTo(authority.equals(expired));
        }
    }

    private boolean admits(List<Issued> file, Issued... chain) throws Exception {
        PemFiles.write(
                directory.resolve("client-ca.crt"),
                file.stream().map(Issued::certificate).toList());
        return new NodeCertificates(directory)
                        .identify(Stream.of(chain).map(Issued::certificate).toList(), false)
                instanceof Certificate.OfClient;
    }

    private static Extension authority(int pathLength) throws IOException {
        return Extension.create(Extension.basicConstraints, true, new BasicConstraints(pathLength));
    }

    private static Extension permits(GeneralName name) throws IOException {
        return Extension.create(
                Extension.nameConstraints,
                true,
                new NameConstraints(new GeneralSubtree[] {new GeneralSubtree(name)}, null));
    }

    /// @param issuer null for a self-signed certificate
    private Issued issue(String name, Issued issuer, int days, Extension... extensions)
            throws Exception {
        KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
        return issue(new X500Name(name), keys, issuer, days, extensions);
    }

    private Issued issue(
            X500Name name, KeyPair keys, Issued issuer, int days, Extension... extensions)
            throws Exception {
        X509v3CertificateBuilder builder =
                new JcaX509v3CertificateBuilder(
                        issuer == null ? name : issuer.name(),
                        BigInteger.valueOf(++serial),
                        Date.from(now.minus(Duration.ofDays(10))),
                        Date.from(now.plus(Duration.ofDays(days))),
                        name,
                        keys.getPublic());
        for (Extension extension : extensions) {
            builder.addExtension(extension);
        }
        KeyPair signer = issuer == null ? keys : issuer.keys();
        return new Issued(
                name,
                keys,
                new JcaX509CertificateConverter()
                        .getCertificate(
                                builder.build(
                                        new JcaContentSignerBuilder("SHA256withECDSA")
                                                .build(signer.getPrivate()))));
    }
}
