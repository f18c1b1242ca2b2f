package io.quorate.sql.function.crypto;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.ValueSize;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.bouncycastle.util.Strings;

/// The cipher of `encrypt` and `decrypt`, as `algorithm[-mode][/pad:padding]` names it.
record RawCipher(BlockAlgorithm algorithm, BlockAlgorithm.Mode mode, boolean isPadded) {
    private static final Map<String, BlockAlgorithm> ALGORITHMS =
            Map.of(
                    "aes", BlockAlgorithm.AES,
                    "rijndael", BlockAlgorithm.AES,
                    "bf", BlockAlgorithm.BLOWFISH,
                    "blowfish", BlockAlgorithm.BLOWFISH,
                    "cast5", BlockAlgorithm.CAST5,
                    "des", BlockAlgorithm.DES,
                    "3des", BlockAlgorithm.TRIPLE_DES,
                    "des3", BlockAlgorithm.TRIPLE_DES);
    private static final Pattern NAME =
            Pattern.compile(
                    "(?:aes|rijndael|bf|blowfish)(?:-(?:cbc|ecb|cfb))?"
                            + "|(?:cast5|des|3des)(?:-(?:cbc|ecb))?|des3-(?:cbc|ecb)");

    /// Throws 22023 for an unknown name or option.
    static RawCipher named(String written) {
        String type = StringTypes.fitName(Strings.toLowerCase(written));
        List<String> parts = List.of(type.split("/", -1));
        String padding = "pad:pkcs";
        for (String option : parts.subList(1, parts.size())) {
            if (option.startsWith("pad:")) {
                padding = option;
            } else if (!option.isEmpty()) {
                throw CryptoFailure.cannotUse(
                        type, option.contains(":") ? "Unknown option" : "Badly formatted type");
            }
        }
        boolean isPadded = padding.equals("pad:pkcs");
        if (!NAME.matcher(parts.getFirst()).matches()
                || !(isPadded || padding.equals("pad:none"))) {
            throw CryptoFailure.cannotUse(type, "No such cipher algorithm");
        }
        String[] words = parts.getFirst().split("-", -1);
        BlockAlgorithm.Mode mode =
                words.length == 1
                        ? BlockAlgorithm.Mode.CBC
                        : BlockAlgorithm.Mode.valueOf(words[1].toUpperCase(Locale.ROOT));
        return new RawCipher(
                Objects.requireNonNull(ALGORITHMS.get(words[0])),
                mode,
                isPadded && mode != BlockAlgorithm.Mode.CFB);
    }

    /// @param function the name for errors
    byte[] encrypt(String function, byte[] data, byte[] key, byte[] iv) {
        int padding = isPadded ? algorithm.blockBytes() - data.length % algorithm.blockBytes() : 0;
        ValueSize.check((long) data.length + padding);
        byte[] padded = Arrays.copyOf(data, data.length + padding);
        Arrays.fill(padded, data.length, padded.length, (byte) padding);
        if (!takesLength(padded.length)) {
            throw CryptoFailure.ENCRYPTION_FAILED.errorIn(function);
        }
        return algorithm.apply(mode, true, key, iv, padded);
    }

    /// @param function the name for errors
    ByteSlice decrypt(String function, byte[] data, byte[] key, byte[] iv) {
        if (!takesLength(data.length)) {
            throw CryptoFailure.DECRYPTION_FAILED.errorIn(function);
        }
        ValueSize.check(data.length);
        byte[] plain = algorithm.apply(mode, false, key, iv, data);
        if (isPadded && !endsWithPadding(plain)) {
            throw CryptoFailure.DECRYPTION_FAILED.errorIn(function);
        }
        return ByteSlice.wrap(plain, 0, plain.length - (isPadded ? plain[plain.length - 1] : 0));
    }

    private boolean takesLength(int length) {
        return mode == BlockAlgorithm.Mode.CFB || length % algorithm.blockBytes() == 0;
    }

    private boolean endsWithPadding(byte[] plain) {
        int padding = plain.length == 0 ? 0 : plain[plain.length - 1];
        boolean isValid = padding > 0 && padding <= algorithm.blockBytes();
        for (int i = 1; isValid && i <= padding; i++) {
            isValid = plain[plain.length - i] == padding;
        }
        return isValid;
    }
}
