package io.quorate.sql.extension;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.compare.Answer;
import io.quorate.sql.compare.Chance;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.sql.compare.QuorateSource;
import io.quorate.sql.script.LoneNode;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import io.quorate.testing.Tier;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Encrypts generated values in one database, and decrypts them in another. The seed fixes the values,
/// keys and options; each database draws its own salts and session keys.
@Scaled
@DefaultTier
final class PgcryptoTest {
    private final Answer.Source quorate = new QuorateSource(new LoneNode().engine());

    @BeforeEach
    void install() {
        install(quorate);
    }

    @AfterEach
    void close() {
        quorate.close();
    }

    @Test
    void decryptsItsOwnValues() throws Exception {
        for (int seed : Seeds.of(1, 20)) {
            CipherInputs in = new CipherInputs(new Chance(seed, 0), 9_000);
            Exchange exchange = new Exchange(quorate, quorate, in, true, "seed " + seed);
            exchange.run(keys(in.chance(), false), Tier.size(6, 40));
        }
    }

    @LongTier
    @ParameterizedTest
    @ValueSource(ints = {15, 18})
    void postgresAndQuorateDecryptEachOthersValues(int major) throws Exception {
        try (PostgresServer server = PostgresServer.startWithLegacyCiphers(major);
                Answer.Source postgres = server.connect()) {
            install(postgres);
            for (int seed : Seeds.of(1, 20)) {
                CipherInputs in = new CipherInputs(new Chance(seed, major), 200_000);
                List<PgpKeyRing> keys = keys(in.chance(), seed % 2 == 1);
                new Exchange(
                                postgres,
                                quorate,
                                in,
                                major >= 18,
                                "seed " + seed + ", from PostgreSQL")
                        .run(keys, 30);
                new Exchange(quorate, postgres, in, major >= 18, "seed " + seed + ", to PostgreSQL")
                        .run(keys, 30);
            }
        }
    }

    /// PostgreSQL refuses a packet that states a length above 16 MiB at once.
    @LongTier
    @Test
    void postgresDecryptsAValueOfMoreThan16MiB() throws Exception {
        try (PostgresServer server = PostgresServer.start();
                Answer.Source postgres = server.connect()) {
            install(postgres);
            String plain = "repeat('0123456789abcdef', 1100000)";
            String message =
                    value(quorate, "pgp_sym_encrypt(" + plain + ", 'k', 'compress-algo=1')");
            assertThat(value(postgres, "pgp_sym_decrypt('" + message + "', 'k') = " + plain))
                    .isEqualTo("t");

            String tooLarge =
                    value(
                            postgres,
                            "pgp_sym_encrypt(repeat('a', 270000000), 'k', 'compress-algo=2')");
            // The heap decides whether the memory ends before the limit of a value.
            assertThat(quorate.ask("SELECT length(pgp_sym_decrypt('" + tooLarge + "', 'k'))"))
                    .asString()
                    .matches(
                            "ERROR (54000: requested length too large|53200: out of memory for a row or value).*");
        }
    }

    @Test
    void damagedMessagesAndKeysGiveTheValueOrAnErrorOfPgcrypto() throws Exception {
        for (int seed : Seeds.of(1, 20)) {
            Chance chance = new Chance(seed, 1);
            for (PgpKeyRing key : keys(chance, false)) {
                String sealed =
                        bytes(
                                quorate,
                                "pgp_pub_encrypt('plain', %s, 'compress-algo=1')"
                                        .formatted(key.publicKey()));
                String locked =
                        bytes(quorate, "pgp_sym_encrypt('plain', 'k', 's2k-mode=1, sess-key=1')");
                for (int i = 0; i < Tier.size(6, 50); i++) {
                    assertPlainOrRefused(
                            "pgp_sym_decrypt(%s, 'k')".formatted(damaged(locked, chance)));
                    String decrypt = "pgp_pub_decrypt(%s, %s, '" + key.password() + "')";
                    assertPlainOrRefused(
                            decrypt.formatted(damaged(sealed, chance), key.secretKey()));
                    assertPlainOrRefused(
                            decrypt.formatted(sealed, damaged(key.secretKey(), chance)));
                }
            }
        }
    }

    private void assertPlainOrRefused(String call) {
        switch (quorate.ask("SELECT " + call)) {
            case Answer.Rows rows -> assertThat(rows.rows()).as(call).containsExactly("plain");
            case Answer.Failure failure ->
                    assertThat(failure.sqlState()).as(call).isEqualTo("39000");
        }
    }

    /// Changes one bit of a `bytea` literal, or cuts off its end.
    private static String damaged(String literal, Chance chance) {
        byte[] bytes = HexFormat.of().parseHex(literal, "'\\x".length(), literal.lastIndexOf('\''));
        int at = chance.below(bytes.length);
        if (chance.in100(20)) {
            return CipherInputs.literal(Arrays.copyOf(bytes, at));
        }
        bytes[at] = (byte) (bytes[at] ^ (1 << chance.below(8)));
        return CipherInputs.literal(bytes);
    }

    /// @param isNewer whether both databases have what PostgreSQL 18 added
    private record Exchange(
            Answer.Source writer,
            Answer.Source reader,
            CipherInputs in,
            boolean isNewer,
            String label) {
        void run(List<PgpKeyRing> keys, int rounds) {
            for (PgpKeyRing key : keys) {
                assertThat(value(reader, "pgp_key_id(" + key.publicKey() + ")"))
                        .isEqualTo(key.subkeyId());
                assertThat(value(reader, "pgp_key_id(" + key.secretKey() + ")"))
                        .isEqualTo(key.subkeyId());
            }
            for (int round = 0; round < rounds; round++) {
                rawCipher();
                withPassword();
                withKey(keys.get(round % 2), keys.get(1 - round % 2));
                armor();
                hashes();
            }
        }

        private void rawCipher() {
            Chance chance = in.chance();
            String plain = in.bytes(in.length());
            boolean hasIv = chance.in100(50);
            String rest =
                    in.bytes(chance.below(chance.in100(80) ? 34 : 70))
                            + (hasIv ? ", " + in.bytes(chance.below(20)) : "")
                            + ", "
                            + in.rawCipher(isNewer);
            String encrypt = (hasIv ? "encrypt_iv(" : "encrypt(") + plain + ", " + rest + ")";
            String decrypt = (hasIv ? "decrypt_iv(" : "decrypt(") + "%s, " + rest + ")";
            assertSame(decrypt.formatted(plain));
            if (assertSame(encrypt) instanceof Answer.Rows) {
                assertTrue(decrypt.formatted(bytes(writer, encrypt)) + " = " + plain);
            }
        }

        private void withPassword() {
            String password = in.password();
            String message = roundTrip("pgp_sym", password, password);
            assertThat(value(reader, "pgp_key_id(" + message + ")")).as(label).isEqualTo("SYMKEY");
            assertThat(reader.ask("SELECT pgp_sym_decrypt_bytea(" + message + ", 'wrong')"))
                    .as(label)
                    .asString()
                    .startsWith("ERROR 39000");
        }

        private void withKey(PgpKeyRing key, PgpKeyRing other) {
            String message =
                    roundTrip(
                            "pgp_pub",
                            key.publicKey(),
                            key.secretKey() + ", '" + key.password() + "'");
            assertThat(value(reader, "pgp_key_id(" + message + ")"))
                    .as(label)
                    .isEqualTo(key.subkeyId());
            String wrong =
                    in.chance()
                            .oneOf(
                                    other.secretKey() + ", '" + other.password() + "'",
                                    key.secretKey(),
                                    key.secretKey() + ", 'wrong'",
                                    key.publicKey());
            assertSame("pgp_pub_decrypt_bytea(" + message + ", " + wrong + ")");
        }

        /// Returns the message as a literal.
        private String roundTrip(String family, String encryptionKey, String decryptionKey) {
            boolean isText = in.chance().in100(50);
            String suffix = isText ? "" : "_bytea";
            String plain = isText ? in.text(in.length()) : in.bytes(in.length());
            String crlf = "convert-crlf=" + in.chance().below(2);
            String options = in.pgpOptions() + ", " + crlf;
            String message =
                    bytes(
                            writer,
                            "%s_encrypt%s(%s, %s, '%s')"
                                    .formatted(family, suffix, plain, encryptionKey, options));
            assertTrue(
                    "/* %s */ %s_decrypt%s(%s, %s, '%s') = %s"
                            .formatted(
                                    options, family, suffix, message, decryptionKey, crlf, plain));
            assertSame("md5(%s_decrypt(%s, %s))".formatted(family, message, decryptionKey));
            return message;
        }

        private void armor() {
            String plain = in.bytes(in.length());
            String armor =
                    "armor(" + plain + in.chance().oneOf("", ", '{a,b}', '{\"x: y\",\"\"}'") + ")";
            assertSame("md5(" + armor + ")");
            String armored =
                    "convert_from("
                            + bytes(writer, "convert_to(" + armor + ", 'UTF8')")
                            + ", 'UTF8')";
            assertTrue("dearmor(" + armored + ") = " + plain);
            assertSame("* FROM pgp_armor_headers(" + armored + ")");
        }

        private void hashes() {
            String digest = in.digest();
            String data = in.bytes(in.length());
            assertSame(
                    "digest(%s, %s), hmac(%1$s, %s, %2$s)"
                            .formatted(data, digest, in.bytes(in.chance().below(200))));
            String password = in.text(in.chance().below(70));
            String hash = value(writer, "crypt(" + password + ", " + in.salt(isNewer) + ")");
            assertTrue("crypt(%s, '%s') = '%2$s'".formatted(password, hash));
        }

        private void assertTrue(String condition) {
            assertThat(value(reader, condition)).as("%s: %.2000s", label, condition).isEqualTo("t");
        }

        private Answer assertSame(String selected) {
            Answer answer = writer.ask("SELECT " + selected);
            assertThat(reader.ask("SELECT " + selected))
                    .as("%s: %.2000s", label, selected)
                    .isEqualTo(answer);
            return answer;
        }
    }

    /// Returns an RSA key and an ElGamal key.
    private static List<PgpKeyRing> keys(Chance chance, boolean areLarge) throws Exception {
        return List.of(
                PgpKeyRing.generate(chance, true, areLarge),
                PgpKeyRing.generate(chance, false, areLarge));
    }

    private static void install(Answer.Source database) {
        assertThat(database.ask("CREATE EXTENSION pgcrypto")).isInstanceOf(Answer.Rows.class);
    }

    private static String value(Answer.Source database, String expression) {
        Answer answer = database.ask("SELECT " + expression);
        assertThat(answer).as("%.2000s", expression).isInstanceOf(Answer.Rows.class);
        return ((Answer.Rows) answer).rows().getFirst();
    }

    /// Returns the value of a `bytea` expression as a literal.
    private static String bytes(Answer.Source database, String expression) {
        return "'" + value(database, expression) + "'::bytea";
    }
}
