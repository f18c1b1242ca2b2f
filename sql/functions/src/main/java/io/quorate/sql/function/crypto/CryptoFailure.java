package io.quorate.sql.function.crypto;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.type.StringTypes;

/// The failures that pgcrypto reports as 39000. Their texts are fixed, so they show no key or data.
enum CryptoFailure {
    ILLEGAL_ARGUMENT("Illegal argument to function"),
    CORRUPT_DATA("Wrong key or corrupt data"),
    CORRUPT_ARMOR("Corrupt ascii-armor"),
    CORRUPT_KEY("Corrupt key packet"),
    WRONG_KEY("Wrong key"),
    NOT_TEXT("Not text data"),
    UNSUPPORTED_CIPHER("Unsupported cipher algorithm"),
    UNSUPPORTED_DIGEST("Unsupported digest algorithm"),
    UNSUPPORTED_COMPRESSION("Unsupported compression algorithm"),
    UNKNOWN_KEY_ALGORITHM("Unknown public-key encryption algorithm"),
    BAD_S2K_MODE("Bad S2K mode"),
    UNEXPECTED_PACKET("Unexpected packet in key data"),
    KEY_VERSION("Only V4 key packets are supported"),
    SEVERAL_KEYS("Several keys given - pgcrypto does not handle keyring"),
    SEVERAL_SUBKEYS("Several subkeys not supported"),
    NO_ENCRYPTION_KEY("No encryption key found"),
    NEEDS_PUBLIC_KEY("Refusing to encrypt with secret key"),
    NEEDS_SECRET_KEY("Cannot decrypt with public key"),
    NEEDS_PASSWORD("Need password for secret key"),
    SESSION_KEY_TOO_BIG("Session key too big"),
    MATH_FAILED("Math operation failed"),
    /// PostgreSQL's text for a key that cannot serve the call. A hint gives the reason.
    UNFIT_KEY("pgcrypto bug"),
    RANDOM_LENGTH("Length not in range"),
    CRYPT_FAILED("crypt(3) returned NULL"),
    ENCRYPTION_FAILED("Encryption failed"),
    DECRYPTION_FAILED("Decryption failed");

    private final String message;

    CryptoFailure(String message) {
        this.message = message;
    }

    QuorateException error() {
        return new QuorateException(ErrorCode.EXTERNAL_ROUTINE_INVOCATION_EXCEPTION, message);
    }

    /// Returns the error with the name of the failed function before its text.
    QuorateException errorIn(String function) {
        return new QuorateException(
                ErrorCode.EXTERNAL_ROUTINE_INVOCATION_EXCEPTION, function + " error: " + message);
    }

    /// Returns the error 22023 for the name of a digest or cipher, which it cuts to an identifier's length.
    static QuorateException cannotUse(String name, String reason) {
        return FunctionErrors.invalidParameter(
                "Cannot use \"" + StringTypes.fitName(name) + "\": " + reason);
    }
}
