package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.tso.api.Timestamp;
import java.util.HexFormat;

/// What a client keeps of a transaction with an unknown outcome, to ask for it later: sixteen
/// hexadecimal digits of the start timestamp, then the primary key.
record OutcomeToken(Timestamp start, ByteSlice primary) {
    private static final int START_DIGITS = 16;

    String text() {
        return HexFormat.of().toHexDigits(start.value()) + primary;
    }

    QuorateException unknown(String why) {
        return new QuorateException(
                        ErrorCode.TRANSACTION_RESOLUTION_UNKNOWN,
                        "whether the transaction committed is not known: " + why)
                .withDetail(text())
                .withHint("Ask later with SELECT quorate_txn_status('" + text() + "').");
    }

    /// Refuses a start that the oracle cannot have given out by `now`: asking for an outcome may leave a rollback
    /// record at that timestamp, where a later commit would meet it.
    static OutcomeToken parse(String text, Timestamp now) {
        try {
            if (text.length() <= START_DIGITS) {
                throw new IllegalArgumentException("too short");
            }
            long start = HexFormat.fromHexDigitsToLong(text, 0, START_DIGITS);
            if (start <= 0 || start > now.value() || start % 2 != 0) {
                throw new IllegalArgumentException("no start timestamp");
            }
            return new OutcomeToken(
                    new Timestamp(start),
                    ByteSlice.wrap(HexFormat.of().parseHex(text, START_DIGITS, text.length())));
        } catch (IllegalArgumentException e) {
            throw malformed(text, e);
        }
    }

    private static QuorateException malformed(String text, IllegalArgumentException cause) {
        return new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "\"" + text + "\" is no transaction token",
                        cause)
                .withHint("The token stands in the detail of the error that gave it.");
    }
}
