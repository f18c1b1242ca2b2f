package io.quorate.pgwire;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.pgwire.codec.ReplyWriter;
import io.quorate.pgwire.message.FrontendMessage;
import io.quorate.sql.internal.replication.ChangeStream;
import io.quorate.sql.internal.replication.ReplicationSession;

/// The answers to replication commands, and the part of a conversation in which COPY data travels both ways.
final class ReplicationFlow {
    private static final int FLUSH_BYTES = 64 * 1024;

    private final ConnectionIo io;
    private final ReplyWriter reply;
    private final ConnectionDrain drain;

    /// The client has ended its half of the stream.
    private boolean isDone;

    ReplicationFlow(ConnectionIo io, ReplyWriter reply, ConnectionDrain drain) {
        this.io = io;
        this.reply = reply;
        this.drain = drain;
    }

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
                while (!isDone) {
                    drain.duringStream();
                    send(stream);
                    receive(stream, stream.pauseNanos());
                }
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
        try {
            io.send(
                    reply.buffer(),
                    () -> {
                        drain.duringStream();
                        receive(stream, 0);
                        stream.whileBlocked();
                    });
        } catch (QuorateException ended) {
            // A client that does not read cannot be told why.
            io.drop();
            throw ended;
        }
    }

    /// Takes the messages that have come, or come during the wait.
    private void receive(ChangeStream stream, long waitNanos) {
        for (FrontendMessage message = isDone ? null : io.next(waitNanos);
                message != null;
                message = isDone ? null : io.next(0)) {
            switch (message) {
                case FrontendMessage.CopyData data -> stream.receive(data.data());
                case FrontendMessage.CopyDone _ -> isDone = true;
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
    }
}
