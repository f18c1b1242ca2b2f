package io.quorate.pgwire;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.pgwire.codec.ReplyWriter;
import io.quorate.pgwire.message.FrontendMessage;
import io.quorate.sql.internal.replication.ChangeStream;
import io.quorate.sql.internal.replication.ReplicationSession;

/// The answers to replication commands, and the part of a conversation in which COPY data travels both ways.
record ReplicationFlow(ConnectionIo io, ReplyWriter reply, ConnectionDrain drain) {
    private static final int FLUSH_BYTES = 64 * 1024;

    /// Sends everything but the command's completion.
    void answer(ReplicationSession.Reply result) {
        if (!result.columns().isEmpty()) {
            reply.rowDescription(result.columns(), Portals.TEXT);
            reply.dataRow(result.columns(), Portals.TEXT, result.row().toArray());
        }
        ChangeStream stream = result.stream();
        if (stream != null) {
            try (stream) {
                reply.copyResponse('W', false, 0);
                do {
                    drain.duringStream();
                    send(stream);
                } while (receive(stream));
            }
            reply.bare('c');
            reply.commandComplete("COPY 0");
        }
    }

    private void send(ChangeStream stream) {
        while (reply.buffer().length() < FLUSH_BYTES) {
            ByteSlice data = stream.next();
            if (data == null) {
                break;
            }
            reply.copyData(data);
        }
        io.send(reply.buffer());
    }

    /// Takes the messages that come during the stream's pause. False once the client has ended the stream.
    private boolean receive(ChangeStream stream) {
        for (FrontendMessage message = io.next(stream.pauseNanos());
                message != null;
                message = io.next(0)) {
            switch (message) {
                case FrontendMessage.CopyData data -> stream.receive(data.data());
                case FrontendMessage.CopyDone _ -> {
                    return false;
                }
                case FrontendMessage.Terminate _,
                        FrontendMessage.Gone _,
                        FrontendMessage.Broken _ -> {
                    io.post(message);
                    throw new QuorateException(
                            ErrorCode.CONNECTION_FAILURE,
                            "the connection ended during replication");
                }
                case FrontendMessage.Flush _ -> {
                    // Everything has been sent.
                }
                default ->
                        throw new QuorateException(
                                ErrorCode.PROTOCOL_VIOLATION,
                                "unexpected message during replication");
            }
        }
        return true;
    }
}
