package io.quorate.sql.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.RandomSource;
import io.quorate.sql.internal.SaslPrep;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// What the server keeps of a password for SCRAM-SHA-256 (RFC 5802, RFC 7677). It does not suffice to log in, but
/// allows guessing offline, so [#toString] leaves it out.
public record ScramVerifier(
        int iterations, ByteSlice salt, ByteSlice storedKey, ByteSlice serverKey) {
    private static final int SALT_BYTES = 16;

    private static final int ITERATIONS = 4096;

    /// Every login costs the client this many hashes.
    private static final int ITERATIONS_MAX = 1_000_000;

    private static final int KEY_BYTES = 32;
    private static final String HMAC = "HmacSHA256";
    private static final Pattern TEXT =
            Pattern.compile("SCRAM-SHA-256\\$(\\d{1,9}):([^$:]{4,128})\\$([^$:]+):([^$:]+)");

    /// With a random salt.
    public static ScramVerifier of(String password, RandomSource random) {
        byte[] salt = new byte[SALT_BYTES];
        random.nextSecret(salt);
        return of(SaslPrep.asPostgres(password), ByteSlice.wrap(salt), ITERATIONS);
    }

    private static ScramVerifier of(String password, ByteSlice salt, int iterations) {
        byte[] salted = salted(password, salt, iterations);
        return new ScramVerifier(
                iterations,
                salt,
                ByteSlice.wrap(sha256(hmac(salted, "Client Key"))),
                ByteSlice.wrap(hmac(salted, "Server Key")));
    }

    /// Reads PostgreSQL's text form; null if the text is not one.
    public static @Nullable ScramVerifier parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        ScramVerifier verifier;
        try {
            verifier =
                    new ScramVerifier(
                            Integer.parseInt(parts.group(1)),
                            decode(parts.group(2)),
                            decode(parts.group(3)),
                            decode(parts.group(4)));
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
        boolean isValid =
                verifier.iterations >= 1
                        && verifier.iterations <= ITERATIONS_MAX
                        && verifier.storedKey.length() == KEY_BYTES
                        && verifier.serverKey.length() == KEY_BYTES;
        return isValid ? verifier : null;
    }

    /// PostgreSQL's text form, as in `pg_authid.rolpassword`.
    public String text() {
        return "SCRAM-SHA-256$"
                + iterations
                + ":"
                + encode(salt)
                + "$"
                + encode(storedKey)
                + ":"
                + encode(serverKey);
    }

    /// A verifier that no password matches, for a user who cannot log in. It is derived from this one's secret and the
    /// name, so every node shows the same salt each time, as for a real user.
    public ScramVerifier decoy(String user) {
        byte[] secret = serverKey.toByteArray();
        ByteSlice key = ByteSlice.wrap(hmac(secret, "decoy key " + user));
        return new ScramVerifier(
                ITERATIONS,
                ByteSlice.wrap(hmac(secret, "decoy salt " + user)).slice(0, SALT_BYTES),
                key,
                key);
    }

    /// With the same salt, but matching no password: for one that has expired.
    public ScramVerifier unmatchable() {
        ScramVerifier decoy = decoy("");
        return new ScramVerifier(iterations, salt, decoy.storedKey, decoy.serverKey);
    }

    /// Clients that send a verifier prepare the password as PostgreSQL does or as the standard says.
    public boolean matches(String password) {
        return Stream.of(SaslPrep.asPostgres(password), SaslPrep.byStandard(password))
                .distinct()
                .anyMatch(this::matchesPrepared);
    }

    private boolean matchesPrepared(String password) {
        return MessageDigest.isEqual(
                of(password, salt, iterations).storedKey.toByteArray(), storedKey.toByteArray());
    }

    /// Whether a client's proof over the messages of an exchange is right. Takes constant time.
    public boolean accepts(byte[] proof, String authMessage) {
        if (proof.length != KEY_BYTES) {
            return false;
        }
        byte[] clientKey = hmac(storedKey.toByteArray(), authMessage);
        xor(clientKey, proof);
        return MessageDigest.isEqual(sha256(clientKey), storedKey.toByteArray());
    }

    /// The server's proof that it has the verifier.
    public byte[] sign(String authMessage) {
        return hmac(serverKey.toByteArray(), authMessage);
    }

    @Override
    public String toString() {
        return "ScramVerifier";
    }

    private static byte[] salted(String password, ByteSlice salt, int iterations) {
        PBEKeySpec key =
                new PBEKeySpec(
                        password.toCharArray(),
                        salt.toByteArray(),
                        iterations,
                        KEY_BYTES * Byte.SIZE);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(key)
                    .getEncoded();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("the runtime lacks PBKDF2", missing);
        }
    }

    private static byte[] hmac(byte[] key, String message) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(new SecretKeySpec(key, HMAC));
            return mac.doFinal(message.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("the runtime lacks " + HMAC, missing);
        }
    }

    private static byte[] sha256(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("the runtime lacks SHA-256", missing);
        }
    }

    private static void xor(byte[] target, byte[] other) {
        for (int i = 0; i < target.length; i++) {
            target[i] ^= other[i];
        }
    }

    private static ByteSlice decode(String base64) {
        return ByteSlice.wrap(Base64.getDecoder().decode(base64));
    }

    private static String encode(ByteSlice bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
