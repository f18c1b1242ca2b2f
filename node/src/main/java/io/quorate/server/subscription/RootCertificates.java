package io.quorate.server.subscription;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.internal.replication.ConnectionString;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Spells out what root certificates imply in libpq. The JDBC driver verifies a server only if
/// `sslmode` says so, and reads `sslrootcert=system` as a file name, as libpq did before version 16.
public final class RootCertificates {
    /// The system's authorities on Debian, Red Hat, SUSE, and Alpine or macOS.
    private static final List<String> SYSTEM_BUNDLES =
            List.of(
                    "/etc/ssl/certs/ca-certificates.crt",
                    "/etc/pki/tls/certs/ca-bundle.crt",
                    "/etc/ssl/ca-bundle.pem",
                    "/etc/ssl/cert.pem");

    private RootCertificates() {}

    /// Returns the options with the `sslmode` and `sslrootcert` that apply on this machine.
    ///
    /// @param environment may name the system's authorities in `SSL_CERT_FILE`
    public static ConnectionString resolve(
            ConnectionString given, Map<String, String> environment) {
        Map<String, String> options = new LinkedHashMap<>(given.options());
        String mode = options.getOrDefault("sslmode", "prefer");
        String roots =
                options.getOrDefault(
                        "sslrootcert", System.getProperty("user.home") + "/.postgresql/root.crt");
        if (roots.equals("system") && !mode.equals("disable")) {
            // Anyone can get a certificate from a public authority, so the name must match too.
            options.put("sslmode", "verify-full");
            options.put("sslrootcert", systemBundle(environment));
        } else if (mode.equals("require") && Files.exists(Path.of(roots))) {
            options.put("sslmode", "verify-ca");
            options.put("sslrootcert", roots);
        }
        return new ConnectionString(options);
    }

    private static String systemBundle(Map<String, String> environment) {
        String named = environment.getOrDefault("SSL_CERT_FILE", "");
        if (!named.isEmpty()) {
            return named;
        }
        for (String bundle : SYSTEM_BUNDLES) {
            if (Files.exists(Path.of(bundle))) {
                return bundle;
            }
        }
        throw new QuorateException(
                        ErrorCode.CONNECTION_FAILURE,
                        "sslrootcert=system finds no root certificates on this machine")
                .withHint("Install the package ca-certificates, or name a file in SSL_CERT_FILE.");
    }
}
