package io.quorate.sql.function.crypto;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.common.env.RandomSource;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.registry.FunctionErrors;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.UnixCrypt;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;

/// Computes `crypt` and `gen_salt`.
final class PasswordHashes {
    /// bcrypt cannot be interrupted, and takes about a second at this cost.
    private static final int COST_MAX = 14;

    private static final int BCRYPT_KEY_BYTES = 72;
    private static final int PASSWORD_BYTES_MAX = 1 << 16;
    private static final String BCRYPT_DIGITS =
            "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final String BASE64 =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    private static final Pattern BCRYPT =
            Pattern.compile("\\$(2[aby])\\$(0[4-9]|[12]\\d|3[01])\\$([./A-Za-z0-9]{22})");

    private PasswordHashes() {}

    /// @param rounds 0 for the algorithm's default
    static String salt(RandomSource random, String algorithm, int rounds) {
        String digits =
                translate(
                        Base64.getEncoder()
                                .withoutPadding()
                                .encodeToString(Bytes.random(random, 16)),
                        BASE64,
                        BCRYPT_DIGITS);
        return switch (algorithm.toLowerCase(Locale.ROOT)) {
            case "bf" ->
                    String.format(
                            Locale.ROOT, "$2a$%02d$%s", limited(chosen(rounds, 6, 4, 31)), digits);
            case "md5" -> "$1$" + digits.substring(0, 8);
            case "des" -> digits.substring(0, 2);
            case "xdes" -> extendedDesSalt(rounds, digits);
            case "sha256crypt" -> shaSalt("$5$", rounds, digits);
            case "sha512crypt" -> shaSalt("$6$", rounds, digits);
            default -> throw FunctionErrors.invalidParameter("gen_salt: Unknown salt algorithm");
        };
    }

    private static String extendedDesSalt(int written, String digits) {
        int rounds = chosen(written, ExtendedDes.ROUNDS_DEFAULT, 1, ExtendedDes.ROUNDS_MAX);
        // An even count would reveal a weak DES key.
        if (rounds % 2 == 0) {
            throw incorrectRounds();
        }
        return "_" + CryptDigits.format(rounds, 4) + digits.substring(0, 4);
    }

    private static String shaSalt(String prefix, int written, String digits) {
        int rounds =
                chosen(written, ShaCrypt.ROUNDS_DEFAULT, ShaCrypt.ROUNDS_MIN, ShaCrypt.ROUNDS_MAX);
        return prefix + "rounds=" + rounds + "$" + digits.substring(0, ShaCrypt.SALT_DIGITS);
    }

    private static int chosen(int written, int byDefault, int min, int max) {
        int rounds = written == 0 ? byDefault : written;
        if (rounds < min || rounds > max) {
            throw incorrectRounds();
        }
        return rounds;
    }

    private static QuorateException incorrectRounds() {
        return FunctionErrors.invalidParameter("gen_salt: Incorrect number of rounds");
    }

    private static int limited(int cost) {
        if (cost > COST_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "bcrypt cost " + cost + " exceeds the maximum of " + COST_MAX);
        }
        return cost;
    }

    static String crypt(CallContext context, byte[] password, String salt) {
        context.takeCpuSlot();
        Matcher bcrypt = BCRYPT.matcher(salt);
        if (bcrypt.lookingAt()) {
            return OpenBSDBCrypt.generate(
                    bcrypt.group(1),
                    Arrays.copyOf(password, Math.min(password.length, BCRYPT_KEY_BYTES)),
                    Base64.getDecoder().decode(translate(bcrypt.group(3), BCRYPT_DIGITS, BASE64)),
                    limited(Integer.parseInt(bcrypt.group(2))));
        }
        if (password.length > PASSWORD_BYTES_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "password is longer than " + PASSWORD_BYTES_MAX + " bytes");
        }
        if (salt.startsWith("$5$") || salt.startsWith("$6$")) {
            return ShaCrypt.hash(context, password, salt);
        }
        // The older algorithms take any bytes as their salt, so each character here is one byte.
        String hash = olderHash(password, new String(salt.getBytes(UTF_8), ISO_8859_1));
        return new String(hash.getBytes(ISO_8859_1), UTF_8);
    }

    /// As in PostgreSQL, a setting without a known prefix is the salt of traditional DES.
    private static String olderHash(byte[] password, String setting) {
        if (setting.startsWith("_")) {
            return ExtendedDes.hash(password, setting);
        }
        if (setting.startsWith(Md5Crypt.PREFIX)) {
            return Md5Crypt.hash(password, setting);
        }
        if (setting.startsWith("$2$")) {
            throw CryptoFailure.CRYPT_FAILED.error();
        }
        if (setting.length() < 2 || setting.startsWith("$2a$") || setting.startsWith("$2x$")) {
            throw FunctionErrors.invalidParameter("invalid salt");
        }
        String salt = setting.substring(0, 2);
        String digits = CryptDigits.format(CryptDigits.parse(salt), 2);
        return salt + UnixCrypt.crypt(password, digits).substring(2);
    }

    private static String translate(String text, String from, String to) {
        StringBuilder result = new StringBuilder();
        text.chars().forEach(digit -> result.append(to.charAt(from.indexOf(digit))));
        return result.toString();
    }
}
