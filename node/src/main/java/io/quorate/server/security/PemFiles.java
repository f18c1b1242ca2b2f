package io.quorate.server.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/// Certificates and private keys in PEM files. A key is read only from a private file. Errors name
/// the file and never quote it.
final class PemFiles {
    private PemFiles() {}

    /// Returns at least one certificate. The file may also hold keys, or be in DER form.
    static List<X509Certificate> certificates(Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (byte[] encoded : isPem(content) ? certificatesIn(content) : List.of(content)) {
                factory.generateCertificates(new ByteArrayInputStream(encoded))
                        .forEach(each -> certificates.add((X509Certificate) each));
            }
        } catch (CertificateException | IOException | DecoderException malformed) {
            throw new IOException(file + " holds no valid certificate", malformed);
        }
        if (certificates.isEmpty()) {
            throw new IOException(file + " holds no certificate");
        }
        return certificates;
    }

    private static List<byte[]> certificatesIn(byte[] content) throws IOException {
        List<byte[]> found = new ArrayList<>();
        try (PEMParser parser = parserOf(content)) {
            for (PemObject read = parser.readPemObject();
                    read != null;
                    read = parser.readPemObject()) {
                if (read.getType().matches(".*CERTIFICATE|PKCS7")) {
                    found.add(read.getContent());
                }
            }
        }
        return found;
    }

    /// Returns the unencrypted private key of a certificate.
    static PrivateKey key(Path file, X509Certificate certificate) throws IOException {
        return key(file, certificate, "");
    }

    /// Returns the private key of a certificate, from PKCS#8, PKCS#1 or SEC 1 in PEM or DER form.
    ///
    /// @param password empty for none
    static PrivateKey key(Path file, X509Certificate certificate, String password)
            throws IOException {
        byte[] content = readKey(file);
        String notTheKey =
                password.isEmpty()
                        ? " does not hold the unencrypted private key of its certificate"
                        : " does not hold the private key of its certificate, or has another password";
        try {
            for (Object read : keysIn(content, certificate)) {
                if (decrypted(read, password.toCharArray()) instanceof PrivateKeyInfo info) {
                    PrivateKey found =
                            KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
                                    .generatePrivate(new PKCS8EncodedKeySpec(info.getEncoded()));
                    if (belongsTo(found, certificate)) {
                        return found;
                    }
                }
            }
        } catch (IOException
                | GeneralSecurityException
                | PKCSException
                | RuntimeException malformed) {
            throw new IOException(file + notTheKey, malformed);
        }
        throw new IOException(file + notTheKey);
    }

    /// Whether a file holds a key that needs a password.
    static boolean isEncrypted(Path file, X509Certificate certificate) throws IOException {
        byte[] content = readKey(file);
        try {
            return keysIn(content, certificate).stream()
                    .anyMatch(read ->
                            read instanceof PEMEncryptedKeyPair
                                    || read instanceof PKCS8EncryptedPrivateKeyInfo);
        } catch (IOException | RuntimeException malformed) {
            throw new IOException(file + " holds no valid private key", malformed);
        }
    }

    private static List<Object> keysIn(byte[] content, X509Certificate certificate)
            throws IOException {
        return isPem(content) ? objectsIn(content) : List.of(derKey(content, certificate));
    }

    private static byte[] readKey(Path file) throws IOException {
        SecretFiles.requirePrivate(file);
        if (!Files.isRegularFile(file)) {
            throw new IOException(file + " is not a regular file");
        }
        return Files.readAllBytes(file);
    }

    private static boolean isPem(byte[] content) {
        return new String(content, StandardCharsets.ISO_8859_1).contains("-----BEGIN ");
    }

    private static PEMParser parserOf(byte[] content) {
        return new PEMParser(new StringReader(new String(content, StandardCharsets.ISO_8859_1)));
    }

    private static List<Object> objectsIn(byte[] content) throws IOException {
        List<Object> found = new ArrayList<>();
        try (PEMParser parser = parserOf(content)) {
            for (Object read = parser.readObject(); read != null; read = parser.readObject()) {
                found.add(read);
            }
        }
        return found;
    }

    /// DER has no label, so the first two fields tell the form. Only PKCS#8 names its algorithm.
    private static Object derKey(byte[] content, X509Certificate certificate) throws IOException {
        ASN1Sequence fields = ASN1Sequence.getInstance(content);
        if (fields.getObjectAt(0) instanceof ASN1Sequence) {
            return new PKCS8EncryptedPrivateKeyInfo(content);
        }
        if (fields.getObjectAt(1) instanceof ASN1Sequence) {
            return PrivateKeyInfo.getInstance(fields);
        }
        return new PrivateKeyInfo(
                SubjectPublicKeyInfo.getInstance(certificate.getPublicKey().getEncoded())
                        .getAlgorithm(),
                fields);
    }

    /// Returns a [PrivateKeyInfo] for any form of key, and another object as it is.
    private static Object decrypted(Object read, char[] password)
            throws IOException, PKCSException {
        return switch (read) {
            case PEMKeyPair pair -> pair.getPrivateKeyInfo();
            case PEMEncryptedKeyPair pair ->
                    pair.decryptKeyPair(new BcPEMDecryptorProvider(password)).getPrivateKeyInfo();
            case PKCS8EncryptedPrivateKeyInfo info ->
                    info.decryptPrivateKeyInfo(
                            new JcePKCSPBEInputDecryptorProviderBuilder()
                                    .setProvider(new BouncyCastleProvider())
                                    .build(password));
            default -> read;
        };
    }

    static String signatureAlgorithm(PrivateKey key) {
        return switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "RSA" -> "SHA256withRSA";
            default -> key.getAlgorithm();
        };
    }

    static void write(Path file, List<X509Certificate> certificates)
            throws IOException, GeneralSecurityException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            text.append(pem("CERTIFICATE", certificate.getEncoded()));
        }
        replace(file, text.toString(), "rw-r--r--");
    }

    static void write(Path file, PrivateKey key) throws IOException {
        replace(file, pem("PRIVATE KEY", key.getEncoded()), "rw-------");
    }

    /// Writes a key as PKCS#8 in DER form, which every version of the JDBC driver reads.
    static void writeDer(Path file, PrivateKey key) throws IOException {
        replace(file, key.getEncoded(), "rw-------");
    }

    private static boolean belongsTo(PrivateKey key, X509Certificate certificate)
            throws GeneralSecurityException {
        byte[] message = certificate.getEncoded();
        Signature signature = Signature.getInstance(signatureAlgorithm(key));
        signature.initSign(key);
        signature.update(message);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(message);
        return signature.verify(signed);
    }

    private static String pem(String type, byte[] content) throws IOException {
        StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            writer.writeObject(new PemObject(type, content));
        }
        return text.toString();
    }

    private static void replace(Path file, String text, String permissions) throws IOException {
        replace(file, text.getBytes(StandardCharsets.UTF_8), permissions);
    }

    /// Atomically, since a running node may read the file. A temporary file is readable by its owner only.
    private static void replace(Path file, byte[] content, String permissions) throws IOException {
        Path directory = Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
        Path written = Files.createTempFile(directory, ".quorate", ".new");
        try {
            Files.write(written, content, StandardOpenOption.SYNC);
            Files.setPosixFilePermissions(written, PosixFilePermissions.fromString(permissions));
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(written);
        }
    }
}
