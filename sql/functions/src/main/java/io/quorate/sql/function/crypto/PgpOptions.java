package io.quorate.sql.function.crypto;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.function.registry.FunctionErrors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import org.bouncycastle.bcpg.CompressionAlgorithmTags;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.S2K;
import org.bouncycastle.util.Strings;
import org.jspecify.annotations.Nullable;

/// The options of one call of a PGP function, from text such as `compress-algo=1, cipher-algo=aes256`.
final class PgpOptions {
    private static final String WORD = "[ \\t\\n]*+([=,]|[^ \\t\\n=,]++)[ \\t\\n]*+";
    private static final Pattern OPTION = Pattern.compile(WORD + "=" + WORD + "(?:,|\\z)");

    /// Nine digits exceed every option's range, so further ones make no difference.
    private static final Pattern NUMBER = Pattern.compile("[+-]?0*\\d{1,9}");

    PgpCipher cipher = PgpCipher.AES_128;

    /// The cipher for the key that is derived from the password; null for [#cipher].
    @Nullable PgpCipher s2kCipher;

    int s2kMode = S2K.SALTED_AND_ITERATED;
    int s2kDigest = HashAlgorithmTags.SHA1;

    /// The least number of bytes to digest; 0 for a random one.
    int s2kCount;

    int compression = CompressionAlgorithmTags.UNCOMPRESSED;
    int compressionLevel = 6;
    boolean hasSessionKey;
    boolean hasMdc = true;
    boolean convertsCrlf;
    boolean isUnicode;
    boolean ignoresCipherFailure;

    PgpOptions(String written) {
        String text = Strings.toLowerCase(written);
        Matcher option = OPTION.matcher(text);
        for (int start = 0; start < text.length(); start = option.end()) {
            Cancellation.step();
            if (!option.region(start, text.length()).lookingAt()) {
                throw CryptoFailure.ILLEGAL_ARGUMENT.error();
            }
            set(option.group(1), option.group(2));
        }
    }

    private void set(String name, String value) {
        Matcher digits = NUMBER.matcher(value);
        // As in PostgreSQL, a value that is no number counts as 0.
        int number = digits.lookingAt() ? Integer.parseInt(digits.group()) : 0;
        switch (name) {
            case "cipher-algo" -> cipher = PgpCipher.named(value);
            case "s2k-cipher-algo" -> s2kCipher = PgpCipher.named(value);
            case "s2k-digest-algo" -> s2kDigest = StringToKey.digestNamed(value);
            case "s2k-mode" -> {
                require(StringToKey.isMode(number));
                s2kMode = number;
            }
            case "s2k-count" -> {
                require(s2kMode == S2K.SALTED_AND_ITERATED);
                require(number >= StringToKey.COUNT_MIN && number <= StringToKey.COUNT_MAX);
                s2kCount = number;
            }
            case "compress-algo" -> {
                require(number >= 0 && number <= CompressionAlgorithmTags.BZIP2);
                compression = number;
            }
            case "compress-level" -> {
                require(number >= 0 && number <= Deflater.BEST_COMPRESSION);
                compressionLevel = number;
            }
            case "sess-key" -> hasSessionKey = number != 0;
            case "disable-mdc" -> hasMdc = number == 0;
            case "convert-crlf" -> convertsCrlf = number != 0;
            case "unicode-mode" -> isUnicode = number != 0;
            case "ignore-cipher-failure" -> ignoresCipherFailure = number != 0;
            default ->
                    throw name.equals("debug") || name.startsWith("expect-")
                            ? FunctionErrors.unsupported(
                                    "the PGP options debug and expect-* are not supported")
                            : CryptoFailure.ILLEGAL_ARGUMENT.error();
        }
    }

    private static void require(boolean isLegal) {
        if (!isLegal) {
            throw CryptoFailure.ILLEGAL_ARGUMENT.error();
        }
    }
}
