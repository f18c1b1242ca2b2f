package io.quorate.server.security;

import java.io.IOException;
import java.io.InputStream;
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
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/// Certificates and private keys in PEM files. Errors name the file and never quote it.
final class PemFiles {
    private PemFiles() {}

    /// At least one.
    static List<X509Certificate> certificates(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            List<X509Certificate> certificates =
                    CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                            .map(X509Certificate.class::cast)
                            .toList();
            if (certificates.isEmpty()) {
                throw new IOException(file + " holds no certificate");
            }
            return certificates;
        } catch (CertificateException malformed) {
            throw new IOException(file + " holds no valid certificate", malformed);
        }
    }

    /// The private key of a certificate.
    static PrivateKey key(Path file, X509Certificate certificate) throws IOException {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        try (PEMParser parser = new PEMParser(new StringReader(text))) {
            for (Object read = parser.readObject(); read != null; read = parser.readObject()) {
                Object key = read instanceof PEMKeyPair pair ? pair.getPrivateKeyInfo() : read;
                if (key instanceof PrivateKeyInfo info) {
                    PrivateKey found =
                            KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm())
                                    .generatePrivate(new PKCS8EncodedKeySpec(info.getEncoded()));
                    if (belongsTo(found, certificate)) {
                        return found;
                    }
                }
            }
        } catch (IOException | GeneralSecurityException | RuntimeException malformed) {
            throw new IOException(notTheKey(file), malformed);
        }
        throw new IOException(notTheKey(file));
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

    private static String notTheKey(Path file) {
        return file + " does not hold the unencrypted private key of its certificate";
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

    /// Atomically, since a running node may read the file. A temporary file is readable by its owner only.
    private static void replace(Path file, String text, String permissions) throws IOException {
        Path directory = Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
        Path written = Files.createTempFile(directory, ".quorate", ".new");
        try {
            Files.writeString(written, text, StandardOpenOption.SYNC);
            Files.setPosixFilePermissions(written, PosixFilePermissions.fromString(permissions));
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(written);
        }
    }
}
