package io.quorate.tests.cluster.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.admin.ConnectionUrl;
import io.quorate.server.migrate.side.Source;
import io.quorate.server.migrate.side.Target;
import io.quorate.server.security.CertificateAuthority;
import io.quorate.server.subscription.RootCertificates;
import io.quorate.sql.internal.replication.ConnectionString;
import io.quorate.testing.LongTier;
import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.PrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// Options of libpq in a subscription and in the source of a move, against a PostgreSQL with TLS.
@LongTier
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ConnectionOptionsTest {
    private static final String UNVERIFIED = "could not be verified";

    private Path files;
    private SourceServer server;
    private LocalNode node;

    @BeforeAll
    void start(@TempDir Path home, @TempDir Path data) throws Exception {
        files = home;
        CertificateAuthority.create(home.resolve("ca"), Instant.now())
                .issue(home, List.of("shop.test"), Instant.now(), Duration.ofDays(1));
        server = new SourceServer(home, 15);
        Files.writeString(
                home.resolve("data/postgresql.conf"),
                "ssl = on\nssl_cert_file = '../node.crt'\nssl_key_file = '../node.key'\n",
                StandardOpenOption.APPEND);
        server.crashAndRestart();
        Sql.execute(
                server.url("postgres"),
                "CREATE TABLE t AS SELECT 1 AS n; CREATE PUBLICATION p FOR TABLE t");
        node = new LocalNode(data);
        Sql.execute(node.url("quorate"), "CREATE TABLE t (n int)");
    }

    @AfterAll
    void stop() throws IOException {
        try (SourceServer _ = server) {
            if (node != null) {
                node.close();
            }
        }
    }

    @Test
    void aSubscriptionConnectsWithThem() throws Exception {
        Path passwords = Files.createTempFile(files, "passwords", "");
        Files.writeString(
                passwords, "shop.test:*:*:postgres:" + SourceServer.PASSWORD.replace("\\", "\\\\"));
        String create =
                "CREATE SUBSCRIPTION s CONNECTION $$%s passfile=%s sslcrl=%s$$ PUBLICATION p";
        ConnectionString address =
                source(
                                "keepalives=1 keepalives_idle=30 tcp_user_timeout=60000 require_auth=scram-sha-256")
                        .address();
        Path revoking = revocationList(true);
        assertThatThrownBy(() ->
                        Sql.execute(
                                node.url("quorate"),
                                create.formatted(address, passwords, revoking)))
                .hasMessageContaining(UNVERIFIED);
        Sql.execute(
                node.url("quorate"), create.formatted(address, passwords, revocationList(false)));
        Await.until(
                "the row arrives",
                () -> Sql.longs(node.url("quorate"), "TABLE t").equals(List.of(1L)));
    }

    @Test
    void aServerThatFailsACheckIsRefused() throws Exception {
        String anyName = "host=other.test sslmode=verify-ca sslcrldir=";
        source(anyName + revocationList(false).getParent()).connect().close();
        assertRefused(anyName + revocationList(true).getParent(), UNVERIFIED);
        assertRefused(anyName + files, UNVERIFIED);
        assertRefused("host=other.test", UNVERIFIED);
        assertRefused("sslmode=require sslcrl=" + revocationList(true), UNVERIFIED);
        assertRefused("sslmode=prefer sslcrl=" + revocationList(false), "verify-ca");
        assertRefused("require_auth=md5", "uthentication");
    }

    @Test
    void rootCertificatesAreCheckedWithoutAVerifyingMode(@TempDir Path other) throws Exception {
        CertificateAuthority.create(other.resolve("ca"), Instant.now())
                .issue(other, List.of("shop.test"), Instant.now(), Duration.ofDays(1));
        for (String options :
                List.of(
                        "sslmode=require sslrootcert=" + other.resolve("ca.crt"),
                        "sslrootcert=system",
                        "sslmode=require sslrootcert=system",
                        "sslmode=verify-full sslrootcert=system")) {
            Source source = server.database("postgres", ConnectionString.parse(options).options());
            assertThatThrownBy(() -> source.connect().close(), "%s", options)
                    .hasMessageContaining("PKIX");
            assertThatThrownBy(source::schema).hasMessageContaining("certificate verify failed");
            assertThatThrownBy(() ->
                            Sql.execute(
                                    node.url("quorate"),
                                    "CREATE SUBSCRIPTION refused CONNECTION $$%s$$ PUBLICATION p"
                                            .formatted(source.address().withPasswords())))
                    .hasMessageContaining("PKIX");
            assertThatThrownBy(() -> Sql.execute(commandUrl(options), "SELECT 1"))
                    .hasMessageContaining("PKIX");
        }
        source("sslmode=require host=other.test").connect().close();
        source("sslmode=require sslrootcert=" + other.resolve("absent")).connect().close();
        String trusting = commandUrl("sslmode=require sslrootcert=" + files.resolve("ca.crt"));
        assertThat(Sql.longs(trusting, "TABLE t")).containsExactly(1L);
        assertThat(new Target(List.of(trusting), "d").address("d").options())
                .containsEntry("sslmode", "require");
    }

    @Test
    void theSystemsAuthoritiesVouchOnlyForTheRightName() throws Exception {
        Source trusted = trustedBySystem("shop.test");
        trusted.connect().close();
        assertThat(trusted.schema().statements()).isNotEmpty();
        assertThatThrownBy(() -> trustedBySystem("other.test").connect().close())
                .hasMessageContaining(UNVERIFIED);
    }

    @Test
    void pgDumpGetsThePasswordOfTheKey() throws Exception {
        Path key = Files.createTempFile(files, "client", ".key");
        try (JcaPEMWriter out = new JcaPEMWriter(Files.newBufferedWriter(key))) {
            out.writeObject(
                    new PKCS8Generator(
                            (PrivateKeyInfo) read("node.key"),
                            new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.PBE_SHA1_3DES)
                                    .setPassword("open sesame".toCharArray())
                                    .build()));
        }
        String options =
                "sslcert=%s sslkey=%s sslpassword=".formatted(files.resolve("node.crt"), key);
        assertThat(source(options + "'open sesame'").schema().statements())
                .anyMatch(each -> each.contains("CREATE TABLE public.t"));
        assertThatThrownBy(() -> source(options + "wrong").schema())
                .hasMessageContaining("private key");
    }

    private String commandUrl(String options) {
        return ConnectionUrl.completed(
                server.url("postgres") + "&" + options.replace(' ', '&'), Map.of());
    }

    private Source trustedBySystem(String host) {
        ConnectionString given =
                ConnectionString.parse("sslrootcert=system hostaddr=127.0.0.1 host=" + host);
        return server.database(
                "postgres",
                RootCertificates.resolve(
                                given, Map.of("SSL_CERT_FILE", files.resolve("ca.crt").toString()))
                        .options());
    }

    private void assertRefused(String options, String reason) {
        assertThatThrownBy(() -> source(options).connect().close(), "%s", options)
                .hasMessageContaining(reason);
    }

    private Source source(String options) {
        String all =
                "host=shop.test hostaddr=127.0.0.1 sslmode=verify-full sslrootcert=%s %s"
                        .formatted(files.resolve("ca.crt"), options);
        return server.database("postgres", ConnectionString.parse(all).options());
    }

    /// Writes a list into a directory of its own.
    private Path revocationList(boolean revokesServer) throws Exception {
        X509CertificateHolder certificate = (X509CertificateHolder) read("node.crt");
        X509v2CRLBuilder list =
                new X509v2CRLBuilder(certificate.getIssuer(), certificate.getNotBefore());
        list.setNextUpdate(certificate.getNotAfter());
        if (revokesServer) {
            list.addCRLEntry(
                    certificate.getSerialNumber(),
                    certificate.getNotBefore(),
                    CRLReason.keyCompromise);
        }
        PrivateKey key = new JcaPEMKeyConverter().getPrivateKey((PrivateKeyInfo) read("ca/ca.key"));
        Path file = Files.createTempDirectory(files, "lists").resolve("00000000.r0");
        try (JcaPEMWriter out = new JcaPEMWriter(Files.newBufferedWriter(file))) {
            out.writeObject(list.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)));
        }
        return file;
    }

    private Object read(String name) throws IOException {
        try (PEMParser in = new PEMParser(Files.newBufferedReader(files.resolve(name)))) {
            return in.readObject();
        }
    }
}
