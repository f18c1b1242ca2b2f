package io.quorate.sql.function.crypto;

import java.util.Set;
import org.bouncycastle.util.Strings;

/// Recognizes the algorithms that the functions of release 0.5.0 gained afterwards.
public final class LaterAlgorithms {
    /// The first cluster version whose nodes all have them.
    public static final int SINCE = 6;

    private static final int DIGEST_OF_TEXT = 13_640;
    private static final int DIGEST_OF_BYTES = 13_641;
    private static final int HMAC_OF_TEXT = 13_642;
    private static final int HMAC_OF_BYTES = 13_643;
    private static final int CRYPT = 13_644;
    private static final int GEN_SALT = 13_645;
    private static final int GEN_SALT_WITH_ROUNDS = 13_646;

    private static final Set<String> EARLIER_DIGESTS =
            Set.of("md5", "sha1", "sha224", "sha256", "sha384", "sha512");
    private static final Set<String> LATER_SALTS = Set.of("xdes", "sha256crypt", "sha512crypt");

    private LaterAlgorithms() {}

    /// Returns the position of the argument that selects a function's algorithm, or -1.
    public static int selector(int function) {
        return switch (function) {
            case GEN_SALT, GEN_SALT_WITH_ROUNDS -> 0;
            case DIGEST_OF_TEXT, DIGEST_OF_BYTES, CRYPT -> 1;
            case HMAC_OF_TEXT, HMAC_OF_BYTES -> 2;
            default -> -1;
        };
    }

    /// Whether this value of the function's [#selector] selects a later algorithm.
    public static boolean isSelected(int function, String value) {
        String name = Strings.toLowerCase(value);
        return switch (function) {
            case GEN_SALT, GEN_SALT_WITH_ROUNDS -> LATER_SALTS.contains(name);
            case CRYPT -> name.startsWith("_") || name.startsWith("$5$") || name.startsWith("$6$");
            default -> !EARLIER_DIGESTS.contains(name) && Digests.find(name) != null;
        };
    }
}
