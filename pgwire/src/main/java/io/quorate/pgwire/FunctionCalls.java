package io.quorate.pgwire;

import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.pgwire.codec.ReplyWriter;
import io.quorate.pgwire.message.FrontendMessage;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;

/// Answers the FunctionCall message, by which drivers read and write large objects.
final class FunctionCalls {
    private FunctionCalls() {}

    /// Outside a transaction block, the call commits before its result is sent.
    static void run(
            FrontendMessage.FunctionCall call,
            Session session,
            ReplyWriter reply,
            Runnable sendNotices) {
        // The conversion of the result can fail, so the call must not commit before it.
        if (session.clientEncoding().isUtf8()) {
            session.expectSync();
        }
        Prepared prepared = session.prepareCall(call.oid());
        FrontendMessage.Bind arguments = call.arguments();
        checkCounts(arguments, prepared.parameterTypes().length);
        ByteWriter encoded = new ByteWriter();
        boolean[] isNull = {true};
        try (Portal portal = session.bind(prepared, arguments.values(), arguments.binary())) {
            portal.execute(
                    0,
                    row -> {
                        Object value = row[0];
                        isNull[0] = value == null;
                        if (value != null && arguments.resultFormats()[0] == 1) {
                            portal.columns().getFirst().writeBinary(value, encoded);
                        } else if (value != null) {
                            portal.columns().getFirst().writeText(value, encoded);
                            session.clientEncoding().convertTail(encoded, 0);
                        }
                    });
        }
        session.sync();
        sendNotices.run();
        reply.functionResult(isNull[0] ? null : encoded.intoSlice());
    }

    private static void checkCounts(FrontendMessage.Bind arguments, int required) {
        int given = arguments.values().size();
        int formats = arguments.parameterFormats().length;
        if (given != required) {
            throw new QuorateException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "function call message contains %d arguments but function requires %d"
                            .formatted(given, required));
        }
        if (formats > 1 && formats != given) {
            throw new QuorateException(
                    ErrorCode.PROTOCOL_VIOLATION,
                    "function call message contains %d argument formats but %d arguments"
                            .formatted(formats, given));
        }
    }
}
