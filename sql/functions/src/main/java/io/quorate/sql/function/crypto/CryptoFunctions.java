package io.quorate.sql.function.crypto;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.Md5Crypt;
import org.apache.commons.codec.digest.UnixCrypt;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.MD5Digest;
import org.bouncycastle.crypto.digests.SHA1Digest;
import org.bouncycastle.crypto.digests.SHA224Digest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA384Digest;
import org.bouncycastle.crypto.digests.SHA512Digest;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.KeyParameter;
import org.jspecify.annotations.Nullable;

/// The hashing and password functions of the extension `pgcrypto`.
public final class CryptoFunctions {
    /// bcrypt cannot be interrupted, and takes about a second at this cost.
    private static final int COST_MAX = 14;

    private static final int RANDOM_BYTES_MAX = 1024;
    private static final int BCRYPT_KEY_BYTES = 72;
    private static final int PASSWORD_BYTES_MAX = 1 << 16;
    private static final String DIGITS =
            "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final String BASE64 =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    private static final Pattern BCRYPT =
            Pattern.compile("\\$(2[aby])\\$(0[4-9]|[12]\\d|3[01])\\$([./A-Za-z0-9]{22})");
    private static final Pattern MD5_OR_DES =
            Pattern.compile("\\$1\\$[./A-Za-z0-9]{1,8}|[./A-Za-z0-9]{2}");

    private CryptoFunctions() {}

    public static void register(Registry registry) {
        registry.function(
                "pg_digest",
                (c, a) -> {
                    Digest digest = digest(Args.textAt(a, 1));
                    byte[] data = bytes(a, 0);
                    byte[] hash = new byte[digest.getDigestSize()];
                    digest.update(data, 0, data.length);
                    digest.doFinal(hash, 0);
                    return ByteSlice.wrap(hash);
                });
        registry.function(
                "pg_hmac",
                (c, a) -> {
                    HMac mac = new HMac(digest(Args.textAt(a, 2)));
                    byte[] data = bytes(a, 0);
                    byte[] hash = new byte[mac.getMacSize()];
                    mac.init(new KeyParameter(bytes(a, 1)));
                    mac.update(data, 0, data.length);
                    mac.doFinal(hash, 0);
                    return ByteSlice.wrap(hash);
                });
        registry.function("pg_random_bytes", (c, a) -> ByteSlice.wrap(random(c, Args.intAt(a, 0))));
        registry.function(
                "pg_gen_salt",
                (c, a) -> salt(c, Args.textAt(a, 0), a.length > 1 ? Args.intAt(a, 1) : 0));
        registry.function("pg_crypt", (c, a) -> crypt(c, bytes(a, 0), Args.textAt(a, 1)));
    }

    private static byte[] bytes(@Nullable Object[] arguments, int index) {
        return arguments[index] instanceof String text
                ? text.getBytes(StandardCharsets.UTF_8)
                : Args.bytesAt(arguments, index).toByteArray();
    }

    private static Digest digest(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "md5" -> new MD5Digest();
            case "sha1" -> new SHA1Digest();
            case "sha224" -> new SHA224Digest();
            case "sha256" -> new SHA256Digest();
            case "sha384" -> new SHA384Digest();
            case "sha512" -> new SHA512Digest();
            default ->
                    throw FunctionErrors.invalidParameter(
                            "Cannot use \"" + name + "\": No such hash algorithm");
        };
    }

    private static byte[] random(CallContext context, int count) {
        if (count < 1 || count > RANDOM_BYTES_MAX) {
            throw FunctionErrors.invalidParameter("Length not in range");
        }
        byte[] bytes = new byte[count];
        context.random().nextSecret(bytes);
        return bytes;
    }

    /// @param rounds 0 for the algorithm's default
    private static String salt(CallContext context, String algorithm, int rounds) {
        String digits =
                translate(
                        Base64.getEncoder().withoutPadding().encodeToString(random(context, 16)),
                        BASE64,
                        DIGITS);
        String salt =
                switch (algorithm.toLowerCase(Locale.ROOT)) {
                    case "bf" ->
                            rounds == 0 || (rounds >= 4 && rounds <= 31)
                                    ? String.format(
                                            Locale.ROOT,
                                            "$2a$%02d$%s",
                                            limited(rounds == 0 ? 6 : rounds),
                                            digits)
                                    : null;
                    case "md5" -> "$1$" + digits.substring(0, 8);
                    case "des" -> digits.substring(0, 2);
                    case "xdes" ->
                            throw FunctionErrors.unsupported("extended DES is not supported");
                    default ->
                            throw FunctionErrors.invalidParameter(
                                    "gen_salt: Unknown salt algorithm");
                };
        if (salt == null) {
            throw FunctionErrors.invalidParameter("gen_salt: Incorrect number of rounds");
        }
        return salt;
    }

    private static int limited(int cost) {
        if (cost > COST_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "bcrypt cost " + cost + " exceeds the maximum of " + COST_MAX);
        }
        return cost;
    }

    private static String crypt(CallContext context, byte[] password, String salt) {
        context.takeCpuSlot();
        Matcher bcrypt = BCRYPT.matcher(salt);
        if (bcrypt.lookingAt()) {
            return OpenBSDBCrypt.generate(
                    bcrypt.group(1),
                    Arrays.copyOf(password, Math.min(password.length, BCRYPT_KEY_BYTES)),
                    Base64.getDecoder().decode(translate(bcrypt.group(3), DIGITS, BASE64)),
                    limited(Integer.parseInt(bcrypt.group(2))));
        }
        Matcher other = MD5_OR_DES.matcher(salt);
        if (!other.lookingAt()) {
            throw salt.startsWith("_")
                    ? FunctionErrors.unsupported("extended DES is not supported")
                    : FunctionErrors.invalidParameter("invalid salt");
        }
        if (password.length > PASSWORD_BYTES_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "password is longer than " + PASSWORD_BYTES_MAX + " bytes");
        }
        return salt.startsWith("$")
                ? Md5Crypt.md5Crypt(password, other.group())
                : UnixCrypt.crypt(password, other.group());
    }

    private static String translate(String text, String from, String to) {
        StringBuilder result = new StringBuilder();
        text.chars().forEach(digit -> result.append(to.charAt(from.indexOf(digit))));
        return result.toString();
    }
}
