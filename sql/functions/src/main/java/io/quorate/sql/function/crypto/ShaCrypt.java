package io.quorate.sql.function.crypto;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.registry.FunctionErrors;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA512Digest;

/// The password hashes `$5$` and `$6$`, by Ulrich Drepper's specification of SHA-crypt. Unlike the
/// implementation in Commons Codec, this one can be cancelled.
final class ShaCrypt {
    static final int ROUNDS_MIN = 1_000;
    static final int ROUNDS_MAX = 999_999_999;
    static final int ROUNDS_DEFAULT = 5_000;
    static final int SALT_DIGITS = 16;

    private static final String ROUNDS_PREFIX = "rounds=";
    private static final Pattern ROUNDS = Pattern.compile("rounds=([+-]?\\d{1,18})\\$");

    private ShaCrypt() {}

    /// @param setting starts with `$5$` or `$6$`
    static String hash(CallContext context, byte[] password, String setting) {
        String prefix = setting.substring(0, 3);
        String rest = setting.substring(3);
        int rounds = ROUNDS_DEFAULT;
        if (rest.startsWith(ROUNDS_PREFIX)) {
            Matcher option = ROUNDS.matcher(rest);
            if (!option.lookingAt()) {
                throw FunctionErrors.syntax("could not parse salt options");
            }
            rounds = bounded(context, Long.parseLong(option.group(1)));
            prefix += ROUNDS_PREFIX + rounds + "$";
            rest = rest.substring(option.end());
        }
        String salt = saltAtStartOf(rest);
        Digest digest = setting.startsWith("$5$") ? new SHA256Digest() : new SHA512Digest();
        byte[] hash = stretch(digest, password, salt.getBytes(StandardCharsets.US_ASCII), rounds);
        return prefix + salt + "$" + encode(hash);
    }

    private static int bounded(CallContext context, long written) {
        int rounds = Math.clamp(written, ROUNDS_MIN, ROUNDS_MAX);
        if (rounds != written) {
            context.notice(
                    ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE.sqlState(),
                    String.format(
                            Locale.ROOT,
                            "rounds=%d %s supported value (%d), using %d instead",
                            written,
                            written < rounds ? "is below" : "exceeds maximum",
                            rounds,
                            rounds),
                    null);
        }
        return rounds;
    }

    private static String saltAtStartOf(String text) {
        int end = 0;
        while (end < Math.min(text.length(), SALT_DIGITS) && text.charAt(end) != '$') {
            if (!CryptDigits.isDigit(text.charAt(end))) {
                throw FunctionErrors.invalidParameter(
                        "invalid character in salt string: \""
                                + Character.toString(text.codePointAt(end))
                                + "\"");
            }
            end++;
        }
        return text.substring(0, end);
    }

    private static byte[] stretch(Digest digest, byte[] password, byte[] salt, int rounds) {
        byte[] alternate = Digests.finish(digest, password, salt, password);
        Digests.update(
                digest, Bytes.concat(password, salt, Bytes.repeat(alternate, password.length)));
        for (int bits = password.length; bits != 0; bits >>= 1) {
            Digests.update(digest, bits % 2 == 1 ? alternate : password);
        }
        byte[] hash = Digests.finish(digest);

        byte[] ofPassword = sequence(digest, password, password.length);
        byte[] ofSalt = sequence(digest, salt, 16 + Byte.toUnsignedInt(hash[0]));
        return mix(digest, hash, ofPassword, ofSalt, rounds);
    }

    /// Runs the rounds that SHA-crypt has in common with [Md5Crypt].
    static byte[] mix(Digest digest, byte[] first, byte[] ofPassword, byte[] ofSalt, int rounds) {
        byte[] hash = first;
        byte[] nothing = {};
        for (int round = 0; round < rounds; round++) {
            Cancellation.step();
            boolean isOdd = round % 2 == 1;
            hash =
                    Digests.finish(
                            digest,
                            isOdd ? ofPassword : hash,
                            round % 3 == 0 ? nothing : ofSalt,
                            round % 7 == 0 ? nothing : ofPassword,
                            isOdd ? hash : ofPassword);
        }
        return hash;
    }

    /// Digests the repeated input, and repeats the result to the input's length.
    private static byte[] sequence(Digest digest, byte[] input, int repetitions) {
        for (int i = 0; i < repetitions; i++) {
            Cancellation.step();
            Digests.update(digest, input);
        }
        return Bytes.repeat(Digests.finish(digest), input.length);
    }

    /// Each four digits hold a byte from each third of the hash. The order of the thirds rotates, in
    /// opposite directions for the two digests.
    private static String encode(byte[] hash) {
        int third = hash.length / 3;
        int rotation = hash.length == 32 ? 2 : 1;
        StringBuilder text = new StringBuilder();
        for (int group = 0; group < third; group++) {
            int bits = 0;
            for (int i = 0; i < 3; i++) {
                int index = group + third * ((i + rotation * group) % 3);
                bits = (bits << 8) | Byte.toUnsignedInt(hash[index]);
            }
            text.append(CryptDigits.format(bits, 4));
        }
        int rest = 0;
        for (int index = hash.length - 1; index >= 3 * third; index--) {
            rest = (rest << 8) | Byte.toUnsignedInt(hash[index]);
        }
        return text.append(CryptDigits.format(rest, hash.length % 3 + 1)).toString();
    }
}
