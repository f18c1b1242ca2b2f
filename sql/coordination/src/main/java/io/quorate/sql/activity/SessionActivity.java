package io.quorate.sql.activity;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.FirstCode;
import io.quorate.common.codec.Fixed;
import io.quorate.common.codec.OwnCodec;
import org.jspecify.annotations.Nullable;

/// What a session does. Times are microseconds since 2000-01-01 UTC; 0 where there is nothing yet.
///
/// @param database its oid
/// @param address of the client, as numbers; null where it is unknown
/// @param transactionMicros when the running transaction began
/// @param queryMicros when the last statement began
/// @param changeMicros when `state` was entered
/// @param query the running statement, or the last one; only its beginning where it is long
/// @param progress of the index that it builds; null if none
/// @param isWalSender whether it is a replication connection; [SessionWire.Reply] carries that
/// @param encryption carried likewise; null if its node did not tell
/// @param isQueued whether it waits for memory; carried likewise
@OwnCodec
public record SessionActivity(
        @Fixed int processId,
        long database,
        String user,
        String application,
        @Nullable String address,
        int port,
        @Fixed long startMicros,
        @Fixed long transactionMicros,
        @Fixed long queryMicros,
        @Fixed long changeMicros,
        State state,
        String query,
        @Nullable IndexProgress progress,
        boolean isWalSender,
        @Nullable Encryption encryption,
        boolean isQueued) {
    static final Codec<SessionActivity> CODEC =
            Codecs.record(SessionActivity.class)
                    .with("address", Codecs.nullAs("", Codecs.of(String.class)))
                    .without("isWalSender", false)
                    .without("encryption", null)
                    .without("isQueued", false);

    /// The TLS version and cipher suite of a connection.
    public record Encryption(String protocol, String cipher) {
        public static final Encryption NONE = new Encryption("", "");
    }

    public SessionActivity asWalSender() {
        return with(true, encryption, isQueued);
    }

    SessionActivity with(
            boolean newIsWalSender, @Nullable Encryption newEncryption, boolean newIsQueued) {
        return new SessionActivity(
                processId,
                database,
                user,
                application,
                address,
                port,
                startMicros,
                transactionMicros,
                queryMicros,
                changeMicros,
                state,
                query,
                progress,
                newIsWalSender,
                newEncryption,
                newIsQueued);
    }

    /// As PostgreSQL has them.
    @FirstCode(1)
    public enum State {
        ACTIVE("active"),
        IDLE("idle"),
        IN_TRANSACTION("idle in transaction"),
        FAILED("idle in transaction (aborted)");

        private final String words;

        State(String words) {
            this.words = words;
        }

        @Override
        public String toString() {
            return words;
        }
    }
}
