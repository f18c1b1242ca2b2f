package io.quorate.server.security;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.jspecify.annotations.Nullable;

/// Validates certificate chains against a file of authorities. Thread-safe.
///
/// Java ignores the dates, constraints and usages of a trust anchor, whereas OpenSSL checks them.
/// So each chain gets as its anchors only those authorities that may sign it now, and whose own
/// issuers in the file may too. An authority whose issuer is not in the file counts as a root.
final class AuthorityTrust implements X509TrustManager {
    /// Each authority with its issuers in the file. A root has none.
    private final Map<X509Certificate, List<X509Certificate>> issuers = new LinkedHashMap<>();

    AuthorityTrust(List<X509Certificate> authorities) {
        for (X509Certificate authority : authorities) {
            issuers.put(
                    authority,
                    isSelfIssued(authority)
                            ? List.of()
                            : authorities.stream()
                                    .filter(issuer -> hasSigned(issuer, authority))
                                    .toList());
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        List<X509Certificate> path = belowAuthorities(chain);
        trustFor(path, KeyPurposeId.id_kp_clientAuth)
                .checkClientTrusted(path.toArray(X509Certificate[]::new), type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        List<X509Certificate> path = belowAuthorities(chain);
        trustFor(path, KeyPurposeId.id_kp_serverAuth)
                .checkServerTrusted(path.toArray(X509Certificate[]::new), type);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return issuers.keySet().toArray(X509Certificate[]::new);
    }

    /// Returns the peer's certificate and those that follow it, up to the first one of the file.
    private List<X509Certificate> belowAuthorities(X509Certificate[] chain) {
        return Stream.concat(
                        Stream.of(chain).limit(1),
                        Stream.of(chain).skip(1).takeWhile(each -> !issuers.containsKey(each)))
                .toList();
    }

    /// Returns Java's validator with the authorities that may sign the path as its anchors.
    private X509TrustManager trustFor(List<X509Certificate> path, KeyPurposeId purpose)
            throws CertificateException {
        List<X509Certificate> anchors = new ArrayList<>();
        String reason = "no trusted authority has issued the certificate";
        for (X509Certificate authority : issuers.keySet()) {
            if (path.stream().anyMatch(each -> mayEndAt(each, authority))) {
                String objection = objectionOf(authority, path, purpose);
                if (objection == null) {
                    anchors.add(authority);
                } else {
                    reason = objection;
                }
            }
        }
        if (anchors.isEmpty()) {
            throw new CertificateException("PKIX path building failed: " + reason);
        }
        return ofAnchors(anchors);
    }

    /// Returns Java's validator, which ignores the dates and constraints of the anchors themselves.
    static X509TrustManager ofAnchors(List<X509Certificate> anchors) throws CertificateException {
        try {
            KeyStore trusted = KeyStore.getInstance("JKS");
            trusted.load(null, null);
            for (X509Certificate anchor : anchors) {
                trusted.setCertificateEntry("authority " + trusted.size(), anchor);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(trusted);
            return (X509TrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException unusable) {
            throw new CertificateException("cannot load the authorities: " + unusable, unusable);
        }
    }

    /// Returns why an authority, or every issuer of it, may not sign the path; null if it may.
    ///
    /// @param path begins with the peer's certificate, which may be the authority itself
    private @Nullable String objectionOf(
            X509Certificate authority, List<X509Certificate> path, KeyPurposeId purpose)
            throws CertificateException {
        String name = "the authority " + authority.getSubjectX500Principal();
        try {
            authority.checkValidity();
        } catch (CertificateExpiredException | CertificateNotYetValidException outdated) {
            return name + " is not valid now: " + outdated.getMessage();
        }
        List<X509Certificate> extended = new ArrayList<>(path);
        if (!path.getFirst().equals(authority)) {
            List<X509Certificate> between =
                    path.stream().skip(1).filter(each -> !isSelfIssued(each)).toList();
            int lengthMax = authority.getBasicConstraints();
            if (lengthMax >= 0 && between.size() > lengthMax) {
                return name + " allows at most " + lengthMax + " authorities below it";
            }
            String excluded = NameLimits.violationOf(authority, path.getFirst(), between);
            if (excluded != null) {
                return name + " has name constraints: " + excluded;
            }
            extended.add(authority);
        }
        for (X509Certificate signer : extended.subList(1, extended.size())) {
            List<String> purposes = signer.getExtendedKeyUsage();
            if (purposes != null && !purposes.contains(purpose.getId())) {
                return "the extended key usage of the authority %s lacks %s"
                        .formatted(signer.getSubjectX500Principal(), purpose.getId());
            }
        }
        String objection = null;
        for (X509Certificate issuer : issuers.getOrDefault(authority, List.of())) {
            if (!extended.contains(issuer)) {
                objection = objectionOf(issuer, extended, purpose);
                if (objection == null) {
                    break;
                }
            }
        }
        return objection;
    }

    /// Whether a certificate is the authority, or names the authority as its issuer.
    private static boolean mayEndAt(X509Certificate certificate, X509Certificate authority) {
        return certificate.equals(authority)
                || certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal());
    }

    private static boolean isSelfIssued(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
        if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException anotherKey) {
            return false;
        }
    }
}
