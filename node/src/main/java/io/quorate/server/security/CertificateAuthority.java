package io.quorate.server.security;

import io.quorate.sql.internal.login.AddressRange;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;

/// The certificate authority of a cluster's nodes or of its clients, kept as `ca.crt` and `ca.key`. Its keys are ECDSA P-256.
@SuppressWarnings("JavaUtilDate") // The certificate APIs take nothing else.
public final class CertificateAuthority {
    private static final String KEY_FILE = "ca.key";
    private static final Duration LIFETIME = Duration.ofDays(3653);

    /// Allows for clocks that are behind.
    private static final Duration BACKDATING = Duration.ofHours(1);

    private static final int SERIAL_BITS = 127;
    private static final Pattern HOST_NAME =
            Pattern.compile("(\\*\\.)?[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}");

    /// The first one signs; others are trusted too, as while an authority is replaced.
    private final List<X509Certificate> certificates;

    private final PrivateKey key;

    private CertificateAuthority(List<X509Certificate> certificates, PrivateKey key) {
        this.certificates = certificates;
        this.key = key;
    }

    /// Whether the directory holds any part of an authority.
    public static boolean existsIn(Path directory) {
        return Files.exists(directory.resolve(KEY_FILE))
                || Files.exists(directory.resolve(NodeCertificates.AUTHORITY_FILE));
    }

    public static CertificateAuthority read(Path directory) throws IOException {
        List<X509Certificate> certificates =
                PemFiles.certificates(directory.resolve(NodeCertificates.AUTHORITY_FILE));
        return new CertificateAuthority(
                certificates, PemFiles.key(directory.resolve(KEY_FILE), certificates.getFirst()));
    }

    public static CertificateAuthority create(Path directory, Instant now) throws IOException {
        try {
            KeyPair keys = newKeys();
            BigInteger serial = newSerial();
            X500Principal name =
                    new X500Principal("CN=Quorate CA " + serial.toString(16).substring(0, 8));
            X509v3CertificateBuilder builder =
                    new JcaX509v3CertificateBuilder(
                                    name,
                                    serial,
                                    Date.from(now.minus(BACKDATING)),
                                    Date.from(now.plus(LIFETIME)),
                                    name,
                                    keys.getPublic())
                            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                            .addExtension(
                                    Extension.keyUsage,
                                    true,
                                    new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
                            .addExtension(
                                    Extension.subjectKeyIdentifier,
                                    false,
                                    new JcaX509ExtensionUtils()
                                            .createSubjectKeyIdentifier(keys.getPublic()));
            List<X509Certificate> certificates = List.of(sign(builder, keys.getPrivate()));
            PemFiles.write(directory.resolve(KEY_FILE), keys.getPrivate());
            PemFiles.write(directory.resolve(NodeCertificates.AUTHORITY_FILE), certificates);
            return new CertificateAuthority(certificates, keys.getPrivate());
        } catch (GeneralSecurityException | OperatorCreationException failure) {
            throw new IOException(
                    "cannot make a certificate authority: " + failure.getMessage(), failure);
        }
    }

    /// Throws [IllegalArgumentException] unless it is a DNS name or an IP address.
    public static void checkHost(String host) {
        if (!IPAddress.isValid(host) && !HOST_NAME.matcher(host).matches()) {
            throw new IllegalArgumentException(
                    "\"" + host + "\" is not a host name or an IP address");
        }
    }

    /// Writes what [NodeCertificates] reads, with a new key. Returns the end of the certificate's validity, which is
    /// not after the authority's.
    ///
    /// @param hosts the names and addresses by which clients reach the nodes that get it
    public Instant issue(Path directory, Collection<String> hosts, Instant now, Duration lifetime)
            throws IOException {
        List<GeneralName> names =
                hosts.stream()
                        .map(host ->
                                new GeneralName(
                                        IPAddress.isValid(host)
                                                ? GeneralName.iPAddress
                                                : GeneralName.dNSName,
                                        host))
                        .toList();
        try {
            KeyPair keys = newKeys();
            X509v3CertificateBuilder builder =
                    leaf(
                                    new X500Principal(NodeCertificates.COMMON_NAME),
                                    keys,
                                    now,
                                    lifetime,
                                    KeyPurposeId.id_kp_serverAuth,
                                    KeyPurposeId.id_kp_clientAuth)
                            .addExtension(
                                    Extension.subjectAlternativeName,
                                    false,
                                    new GeneralNames(names.toArray(GeneralName[]::new)));
            X509Certificate certificate = sign(builder, key);
            PemFiles.write(directory.resolve(NodeCertificates.AUTHORITY_FILE), certificates);
            PemFiles.write(directory.resolve(NodeCertificates.KEY_FILE), keys.getPrivate());
            PemFiles.write(
                    directory.resolve(NodeCertificates.CERTIFICATE_FILE), List.of(certificate));
            return certificate.getNotAfter().toInstant();
        } catch (GeneralSecurityException | OperatorCreationException failure) {
            throw new IOException("cannot make a certificate: " + failure.getMessage(), failure);
        }
    }

    /// Returns the names and addresses in the directory's node certificate; none if it has none.
    public static List<String> hostsIn(Path directory) throws IOException {
        Path file = directory.resolve(NodeCertificates.CERTIFICATE_FILE);
        if (!Files.exists(file)) {
            return List.of();
        }
        Collection<List<?>> names;
        try {
            names = PemFiles.certificates(file).getFirst().getSubjectAlternativeNames();
        } catch (GeneralSecurityException malformed) {
            throw new IOException("cannot read the hosts of " + file + "; name them", malformed);
        }
        List<String> hosts = new ArrayList<>();
        for (List<?> name : names == null ? List.<List<?>>of() : names) {
            String host = String.valueOf(name.get(1));
            if (name.getFirst().equals(GeneralName.dNSName)) {
                hosts.add(host);
            } else if (name.getFirst().equals(GeneralName.iPAddress)) {
                hosts.add(AddressRange.text(InetAddress.ofLiteral(host)));
            }
        }
        return hosts;
    }

    /// Writes a client certificate for a role, with a new key, as `client.crt`, `client.key` and
    /// `client.pk8`. Returns the end of its validity.
    public Instant issueForClient(Path directory, String role, Instant now, Duration lifetime)
            throws IOException {
        X500Name subject = new X500Name(new RDN[] {new RDN(BCStyle.CN, new DERUTF8String(role))});
        if (subject.equals(new X500Name(NodeCertificates.COMMON_NAME))) {
            throw new IOException("\"" + role + "\" is the name of nodes, not of a client");
        }
        try {
            KeyPair keys = newKeys();
            X500Principal name = new X500Principal(subject.getEncoded());
            X509Certificate certificate =
                    sign(leaf(name, keys, now, lifetime, KeyPurposeId.id_kp_clientAuth), key);
            PemFiles.write(directory.resolve("client.key"), keys.getPrivate());
            PemFiles.writeDer(directory.resolve("client.pk8"), keys.getPrivate());
            PemFiles.write(directory.resolve("client.crt"), List.of(certificate));
            return certificate.getNotAfter().toInstant();
        } catch (GeneralSecurityException | OperatorCreationException failure) {
            throw new IOException("cannot make a certificate: " + failure.getMessage(), failure);
        }
    }

    /// Adds this authority to those that a node's directory trusts for clients. Returns the file
    /// if it has changed, and otherwise null.
    public @Nullable Path trustForClientsIn(Path directory) throws IOException {
        Path file = directory.resolve(NodeCertificates.CLIENT_AUTHORITY_FILE);
        Set<X509Certificate> trusted =
                new LinkedHashSet<>(Files.exists(file) ? PemFiles.certificates(file) : List.of());
        if (!trusted.addAll(certificates)) {
            return null;
        }
        try {
            PemFiles.write(file, List.copyOf(trusted));
        } catch (GeneralSecurityException failure) {
            throw new IOException("cannot write " + file + ": " + failure.getMessage(), failure);
        }
        return file;
    }

    /// Begins a certificate that cannot sign others, and that ends no later than the authority.
    private X509v3CertificateBuilder leaf(
            X500Principal subject,
            KeyPair keys,
            Instant now,
            Duration lifetime,
            KeyPurposeId... purposes)
            throws IOException, GeneralSecurityException {
        X509Certificate issuer = certificates.getFirst();
        Instant end =
                Collections.min(List.of(now.plus(lifetime), issuer.getNotAfter().toInstant()));
        if (!end.isAfter(now)) {
            throw new IOException("the certificate authority expired at " + end);
        }
        JcaX509ExtensionUtils identifiers = new JcaX509ExtensionUtils();
        return new JcaX509v3CertificateBuilder(
                        issuer,
                        newSerial(),
                        Date.from(now.minus(BACKDATING)),
                        Date.from(end),
                        subject,
                        keys.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        identifiers.createSubjectKeyIdentifier(keys.getPublic()))
                .addExtension(
                        Extension.authorityKeyIdentifier,
                        false,
                        identifiers.createAuthorityKeyIdentifier(issuer.getPublicKey()));
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static BigInteger newSerial() {
        return new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS - 1);
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        return new JcaX509CertificateConverter()
                .getCertificate(
                        builder.build(
                                new JcaContentSignerBuilder(PemFiles.signatureAlgorithm(key))
                                        .build(key)));
    }
}
