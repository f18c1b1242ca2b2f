package io.quorate.sql.immutable;

import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/// Sums up the results of the calls of one signature.
final class CallResults {
    private final CRC32 checksum = new CRC32();
    private boolean hasValue;
    private boolean needsSession;

    /// Makes a call, and adds its result's text or its error's SQLSTATE.
    void add(Supplier<@Nullable String> call) {
        String result;
        try {
            String text = call.get();
            hasValue |= text != null;
            result = text == null ? "NULL" : text.length() + ":" + text;
        } catch (QuorateException error) {
            needsSession |= Restart.of(error) == Restart.NEEDS_SESSION;
            result = "ERROR " + error.sqlState();
        }
        checksum.update((result + "\n").getBytes(StandardCharsets.UTF_8));
    }

    String checksum() {
        return HexFormat.of().toHexDigits((int) checksum.getValue());
    }

    /// Whether a call returned something other than NULL or an error.
    boolean hasValue() {
        return hasValue;
    }

    /// Whether a call failed only because it was made outside a session.
    boolean needsSession() {
        return needsSession;
    }
}
