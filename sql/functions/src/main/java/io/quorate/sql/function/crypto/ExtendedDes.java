package io.quorate.sql.function.crypto;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.function.registry.FunctionErrors;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The password hash `xdes` of BSD/OS. Its salt changes the rounds of DES, so no library's DES can
/// compute it. The tables are those of FIPS 46-3, which numbers the bits from the highest, as 1.
final class ExtendedDes {
    static final int ROUNDS_DEFAULT = 725;
    static final int ROUNDS_MAX = (1 << 24) - 1;

    /// `_`, four digits of rounds and four of salt.
    private static final Pattern SETTING = Pattern.compile("(?s)_(.{4})(.{4})");

    private static final int[] KEY_CHOICE = {
        57, 49, 41, 33, 25, 17, 9, 1, 58, 50, 42, 34, 26, 18, 10, 2, 59, 51, 43, 35, 27, 19, 11, 3,
        60, 52, 44, 36, 63, 55, 47, 39, 31, 23, 15, 7, 62, 54, 46, 38, 30, 22, 14, 6, 61, 53, 45,
        37, 29, 21, 13, 5, 28, 20, 12, 4
    };
    private static final int[] ROUND_KEY_CHOICE = {
        14, 17, 11, 24, 1, 5, 3, 28, 15, 6, 21, 10, 23, 19, 12, 4, 26, 8, 16, 7, 27, 20, 13, 2, 41,
        52, 31, 37, 47, 55, 30, 40, 51, 45, 33, 48, 44, 49, 39, 56, 34, 53, 46, 42, 50, 36, 29, 32
    };
    private static final int[] KEY_SHIFTS = {1, 1, 2, 2, 2, 2, 2, 2, 1, 2, 2, 2, 2, 2, 2, 1};
    private static final int[] PERMUTATION = {
        16, 7, 20, 21, 29, 12, 28, 17, 1, 15, 23, 26, 5, 18, 31, 10, 2, 8, 24, 14, 32, 27, 3, 9, 19,
        13, 30, 6, 22, 11, 4, 25
    };
    private static final int[] FINAL_PERMUTATION = {
        40, 8, 48, 16, 56, 24, 64, 32, 39, 7, 47, 15, 55, 23, 63, 31, 38, 6, 46, 14, 54, 22, 62, 30,
        37, 5, 45, 13, 53, 21, 61, 29, 36, 4, 44, 12, 52, 20, 60, 28, 35, 3, 43, 11, 51, 19, 59, 27,
        34, 2, 42, 10, 50, 18, 58, 26, 33, 1, 41, 9, 49, 17, 57, 25
    };

    /// Each S-box as four rows of 16 hexadecimal digits.
    private static final List<String> BOXES =
            List.of(
                    "e4d12fb83a6c59070f74e2d1a6cb953841e8d62bfc973a50fc8249175b3ea06d",
                    "f18e6b34972dc05a3d47f28ec01a69b50e7ba4d158c6932fd8a13f42b67c05e9",
                    "a09e63f51dc7b428d709346a285ecbf1d6498f30b12c5ae71ad069874fe3b52c",
                    "7de3069a1285bc4fd8b56f03472c1ae9a690cb7df13e52843f06a1d8945bc72e",
                    "2c417ab6853fd0e9eb2c47d150fa3986421bad78f9c5630eb8c71e2d6f09a453",
                    "c1af92680d34e75baf427c9561de0b389ef528c3704a1db6432c95fabe17608d",
                    "4b2ef08d3c975a61d0b7491ae35c2f8614bdc37eaf6805926bd814a7950fe23c",
                    "d2846fb1a93e50c71fd8a374c56b0e927b419ce206adf35821e74a8dfc90356b");

    private ExtendedDes() {}

    /// @param setting has one character for each byte, and so has the result
    static String hash(byte[] password, String setting) {
        Matcher parts = SETTING.matcher(setting);
        if (!parts.lookingAt()) {
            throw FunctionErrors.invalidParameter("invalid salt");
        }
        int rounds = CryptDigits.parse(parts.group(1));
        if (rounds == 0) {
            throw CryptoFailure.CRYPT_FAILED.error();
        }
        long[] roundKeys = roundKeys(key(password));
        int swapped = Integer.reverse(CryptDigits.parse(parts.group(2))) >>> 8;
        // The initial permutation leaves a zero block as it is, and undoes the final one between
        // rounds.
        long block = 0;
        for (int i = 0; i < rounds; i++) {
            Cancellation.step();
            block = encrypt(block, roundKeys, swapped);
        }
        long hash = select(block, 64, FINAL_PERMUTATION);
        StringBuilder text = new StringBuilder(parts.group());
        for (int shift = 58; shift > 0; shift -= 6) {
            text.append(CryptDigits.digit(hash >>> shift));
        }
        return text.append(CryptDigits.digit(hash << 2)).toString();
    }

    /// Folds the password into a key, which encrypts itself before it takes each further eight bytes.
    private static long key(byte[] password) {
        byte[] key = new byte[8];
        for (int i = 0; i < password.length; i++) {
            if (i > 0 && i % 8 == 0) {
                key = BlockAlgorithm.DES.apply(BlockAlgorithm.Mode.ECB, true, key, key, key);
            }
            key[i % 8] = (byte) (key[i % 8] ^ (password[i] << 1));
        }
        return ByteBuffer.wrap(key).getLong();
    }

    private static long[] roundKeys(long key) {
        long mask = (1 << 28) - 1;
        long chosen = select(key, 64, KEY_CHOICE);
        long high = chosen >>> 28;
        long low = chosen & mask;
        long[] keys = new long[KEY_SHIFTS.length];
        for (int round = 0; round < keys.length; round++) {
            int shift = KEY_SHIFTS[round];
            high = ((high << shift) | (high >>> (28 - shift))) & mask;
            low = ((low << shift) | (low >>> (28 - shift))) & mask;
            keys[round] = select((high << 28) | low, 56, ROUND_KEY_CHOICE);
        }
        return keys;
    }

    /// Runs DES without its initial and final permutations.
    ///
    /// @param swapped the bits that the two halves of each expanded block exchange
    private static long encrypt(long block, long[] roundKeys, int swapped) {
        int left = (int) (block >>> 32);
        int right = (int) block;
        for (long roundKey : roundKeys) {
            long expanded = 0;
            for (int box = 0; box < 8; box++) {
                expanded = (expanded << 6) | (Integer.rotateLeft(right, 4 * box + 5) & 63);
            }
            long differing = ((expanded >>> 24) ^ expanded) & swapped;
            int next = left ^ substitute(expanded ^ (differing << 24) ^ differing ^ roundKey);
            left = right;
            right = next;
        }
        return ((long) right << 32) | Integer.toUnsignedLong(left);
    }

    private static int substitute(long expanded) {
        long output = 0;
        for (int box = 0; box < 8; box++) {
            int input = (int) (expanded >>> (42 - 6 * box)) & 63;
            int row = ((input >> 4) & 2) | (input & 1);
            char digit = BOXES.get(box).charAt(16 * row + ((input >> 1) & 15));
            output = (output << 4) | HexFormat.fromHexDigit(digit);
        }
        return (int) select(output, 32, PERMUTATION);
    }

    private static long select(long input, int width, int[] positions) {
        long output = 0;
        for (int position : positions) {
            output = (output << 1) | ((input >>> (width - position)) & 1);
        }
        return output;
    }
}
