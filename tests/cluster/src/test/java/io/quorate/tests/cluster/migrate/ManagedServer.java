package io.quorate.tests.cluster.migrate;

import io.quorate.server.security.CertificateAuthority;
import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// A PostgreSQL 18 as a managed service runs it. It takes only TLS. Its customer has the user `admin`, who is no superuser, and
/// the superuser `postgres` stands for the provider.
final class ManagedServer implements AutoCloseable {
    /// The password of `admin` and `app`.
    static final String PASSWORD = "hush-hush";

    /// The authority's certificate, in the server's directory.
    static final String AUTHORITY = "ca.crt";

    private final Path home;
    private final SourceServer server;

    ManagedServer(Path home) throws IOException, GeneralSecurityException, SQLException {
        this.home = home;
        CertificateAuthority.create(home.resolve("ca"), Instant.now())
                .issue(home, List.of("127.0.0.1"), Instant.now(), Duration.ofDays(1));
        server = new SourceServer(home, 18);
        try {
            Files.writeString(
                    home.resolve("data/postgresql.conf"),
                    "ssl = on\nssl_cert_file = '../node.crt'\nssl_key_file = '../node.key'\n",
                    StandardOpenOption.APPEND);
            Files.writeString(
                    home.resolve("data/pg_hba.conf"),
                    "hostssl all all 127.0.0.1/32 scram-sha-256\n");
            server.crashAndRestart();
            Sql.execute(
                    providerUrl("postgres"),
                    """
                    CREATE USER admin CREATEDB CREATEROLE REPLICATION BYPASSRLS PASSWORD '%s' IN ROLE pg_create_subscription;
                    GRANT SET ON PARAMETER session_replication_role, track_counts TO admin
                    """
                            .formatted(PASSWORD));
            Sql.execute(
                    url("postgres"),
                    "CREATE USER app PASSWORD '%s'; GRANT app TO admin".formatted(PASSWORD));
        } catch (IOException | SQLException failure) {
            server.close();
            throw failure;
        }
    }

    int port() {
        return server.port();
    }

    /// The JDBC URL for `admin`.
    String url(String database) {
        return "jdbc:postgresql://127.0.0.1:%d/%s?user=admin&password=%s"
                .formatted(port(), database, PASSWORD);
    }

    String providerUrl(String database) {
        return server.url(database);
    }

    /// The options that every step of a move from this server needs. `admin` has CREATEROLE, and can read neither passwords nor
    /// the configuration files.
    List<String> options(String database) {
        return options(database, home.resolve(AUTHORITY));
    }

    List<String> options(String database, Path authority) {
        return List.of(
                "--source=postgresql://admin:%s@127.0.0.1:%d/%s?sslmode=verify-full&sslrootcert=%s"
                        .formatted(PASSWORD, port(), database, authority),
                "--pg-bin=" + Prerequisite.postgres(18).require(),
                "--accept-wider-access",
                "--accept=pg_authid",
                "--accept=pg_file_settings");
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
