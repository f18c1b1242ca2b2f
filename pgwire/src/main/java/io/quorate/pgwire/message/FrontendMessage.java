package io.quorate.pgwire.message;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What a client says.
public sealed interface FrontendMessage {

    /// The first words of a connection.
    sealed interface Opening extends FrontendMessage {}

    /// Asks for TLS or GSS encryption before anything else.
    record EncryptionRequest(boolean isTls) implements Opening {}

    /// A step of authentication.
    ///
    /// @param mechanism empty in all but the first
    record SaslResponse(String mechanism, String data) implements Opening {
        @Override
        public String toString() {
            return "SaslResponse";
        }
    }

    record CancelRequest(int processId, ByteSlice secret) implements Opening {}

    record Startup(int major, int minor, Map<String, String> parameters) implements Opening {}

    record Query(String sql) implements FrontendMessage {}

    record Parse(String statement, String sql, int[] parameterTypes) implements FrontendMessage {}

    /// `parameterFormats` and `resultFormats` hold 0 (text) or 1 (binary): none, one for all, or one
    /// each.
    record Bind(
            String portal,
            String statement,
            int[] parameterFormats,
            List<@Nullable ByteSlice> values,
            int[] resultFormats)
            implements FrontendMessage {
        /// Of each value, whether it is in binary form. The number of formats must be valid.
        public boolean[] binary() {
            boolean[] binary = new boolean[values.size()];
            for (int i = 0; i < binary.length && parameterFormats.length > 0; i++) {
                binary[i] = parameterFormats[parameterFormats.length == 1 ? 0 : i] == 1;
            }
            return binary;
        }
    }

    record DescribeStatement(String statement) implements FrontendMessage {}

    record DescribePortal(String portal) implements FrontendMessage {}

    record Execute(String portal, int rowsMax) implements FrontendMessage {}

    record CloseStatement(String statement) implements FrontendMessage {}

    record ClosePortal(String portal) implements FrontendMessage {}

    record Flush() implements FrontendMessage {}

    record Sync() implements FrontendMessage {}

    record Terminate() implements FrontendMessage {}

    record CopyData(ByteSlice data) implements FrontendMessage {}

    record CopyDone() implements FrontendMessage {}

    record CopyFail(String reason) implements FrontendMessage {}

    /// @param arguments those of the function, with the format of its result
    record FunctionCall(int oid, Bind arguments) implements FrontendMessage {}

    /// Not a message yet: one whose strings go beyond ASCII. An earlier message may still change the
    /// client's encoding, so it is decoded when its turn comes.
    ///
    /// @param inUtf8 the message, if the encoding is UTF-8 by then
    record Encoded(char type, ByteSlice body, FrontendMessage inUtf8) implements FrontendMessage {}

    /// Not a message: a long one has been announced, and the connection reads nothing until
    /// `resume` is called. That takes null to receive the message, or the error to put in its place.
    record Postponed(int length, Consumer<@Nullable QuorateException> resume)
            implements FrontendMessage {}

    /// Not a message: the connection is over, by the client's will or not.
    record Gone() implements FrontendMessage {}

    /// Not a message: bytes that break the protocol. The connection ends with this error; without one
    /// it ends in silence, as PostgreSQL ends it for what cannot be one of its clients.
    record Broken(@Nullable String error, ErrorCode code) implements FrontendMessage {}

    /// Not a message: one that is well framed but wrong inside; an ordinary error.
    ///
    /// @param type the letter of the message
    record Malformed(String error, String sqlState, char type) implements FrontendMessage {
        /// Whether its sender waits for ReadyForQuery without sending another Sync.
        public boolean complete() {
            return type == 'Q' || type == 'F' || type == 'S';
        }
    }
}
