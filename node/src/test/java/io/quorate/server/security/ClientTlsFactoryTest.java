package io.quorate.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Properties;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.PasswordCallback;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS8EncryptedPrivateKeyInfoBuilder;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEOutputEncryptorBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Where the password of an encrypted client key comes from.
public final class ClientTlsFactoryTest {
    private static final String PASSWORD = "sesame";

    @TempDir private Path directory;

    private final Properties properties = new Properties();
    private PrivateKey key;

    /// Stands for a user who types the password. The driver creates it by its name.
    public static final class Typist implements CallbackHandler {
        @Override
        public void handle(Callback[] callbacks) {
            ((PasswordCallback) callbacks[0]).setPassword(PASSWORD.toCharArray());
        }
    }

    @BeforeEach
    void encryptKey() throws IOException, OperatorCreationException {
        CertificateAuthority.create(directory.resolve("ca"), Instant.now())
                .issueForClient(directory, "ann", Instant.now(), Duration.ofDays(1));
        Path certificate = directory.resolve("client.crt");
        Path file = directory.resolve("client.pk8");
        key = PemFiles.key(file, PemFiles.certificates(certificate).getFirst());
        JcePKCSPBEOutputEncryptorBuilder cipher =
                new JcePKCSPBEOutputEncryptorBuilder(
                                PKCSObjectIdentifiers.pbeWithSHAAnd3_KeyTripleDES_CBC)
                        .setProvider(new BouncyCastleProvider());
        Files.write(
                file,
                new JcaPKCS8EncryptedPrivateKeyInfoBuilder(key)
                        .build(cipher.build(PASSWORD.toCharArray()))
                        .getEncoded());
        properties.setProperty("sslcert", certificate.toString());
        properties.setProperty("sslkey", file.toString());
        properties.setProperty("sslpasswordcallback", Typist.class.getName());
    }

    @Test
    void aPasswordThatIsNotGivenIsAskedFor() {
        assertThat(loadKey()).isEqualTo(key);
    }

    @Test
    void aGivenPasswordIsNotAskedFor() {
        properties.setProperty("sslpassword", "");
        assertThat(loadKey()).isNull();
    }

    @Test
    void anUnencryptedKeyNeedsNoQuestion() {
        properties.setProperty("sslpasswordcallback", "missing.Handler");
        assertThat(loadKey()).isNull();
        properties.setProperty("sslkey", directory.resolve("client.key").toString());
        assertThat(loadKey()).isEqualTo(key);
    }

    @Test
    void aKeyThatOtherUsersCanReadIsRefusedInEveryForm() throws IOException {
        Path file = directory.resolve("client.pk8");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(loadKey()).isNull();
        properties.setProperty("sslkey", Files.move(file, directory.resolve("a.p12")).toString());
        assertThatThrownBy(() -> ClientTlsFactory.addIfNeeded(properties))
                .hasMessageContaining("a.p12 is open to other users");
    }

    private @Nullable PrivateKey loadKey() {
        ClientTlsFactory.ClientKey manager = new ClientTlsFactory.ClientKey(properties);
        String alias = manager.chooseClientAlias(new String[] {key.getAlgorithm()}, null, null);
        return alias == null ? null : manager.getPrivateKey(alias);
    }
}
