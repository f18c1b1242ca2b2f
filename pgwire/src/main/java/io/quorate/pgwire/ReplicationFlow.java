package io.quorate.pgwire;

import io.quorate.common.codec.PiecedBytes;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.pgwire.codec.ReplyWriter;
import io.quorate.pgwire.message.FrontendMessage;
import io.quorate.sql.internal.replication.ChangeStream;
import io.quorate.sql.internal.replication.ReplicationSession;
import org.jspecify.annotations.Nullable;

/// The answers to replication commands, and the part of a conversation in which COPY data travels both ways.
///
/// The stream may wait for the cluster for many seconds, and consumers give up on a silent server. A second thread therefore
/// sends keepalives during such a wait. The connection's thread lends it the output only while it is in [ChangeStream#next].
final class ReplicationFlow {
    private static final int FLUSH_BYTES = 64 * 1024;
    private static final long INTERIM_NANOS = 200_000_000L;

    private final Env env;
    private final ConnectionIo io;
    private final ReplyWriter reply;
    private final ConnectionDrain drain;

    /// The client has ended its half of the stream.
    private boolean isDone;

    /// The number of calls of [ChangeStream#next], and whether one is running. Guarded by `reply`.
    private long calls;

    private boolean isInCall;

    ReplicationFlow(Env env, ConnectionIo io, ReplyWriter reply, ConnectionDrain drain) {
        this.env = env;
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
            Promise<Boolean> ended = new Promise<>();
            try (stream) {
                env.tasks().start("replication-keepalive", () -> keepAlive(stream, ended));
                reply.copyResponse('W', false, 0);
                while (!isDone) {
                    drain.duringStream();
                    send(stream);
                    receive(stream, stream.pauseNanos());
                }
            } finally {
                ended.complete(true);
            }
            reply.bare('c');
            reply.commandComplete("COPY 0");
        }
    }

    private void send(ChangeStream stream) {
        while (reply.buffer().length() < FLUSH_BYTES) {
            PiecedBytes data = next(stream);
            if (data == null) {
                break;
            }
            io.dropOnError(() -> reply.copyData(data, () -> flush(stream)));
        }
        io.dropOnError(() -> flush(stream));
    }

    private void flush(ChangeStream stream) {
        io.send(
                reply.buffer(),
                () -> {
                    drain.duringStream();
                    receive(stream, 0);
                    stream.whileBlocked();
                });
    }

    private @Nullable PiecedBytes next(ChangeStream stream) {
        synchronized (reply) {
            calls++;
            isInCall = true;
        }
        try {
            return stream.next();
        } finally {
            synchronized (reply) {
                isInCall = false;
            }
        }
    }

    /// Sends a keepalive whenever the same call is running as at the previous check. It goes behind the buffered messages,
    /// since its position may cover them.
    private void keepAlive(ChangeStream stream, Promise<Boolean> ended) {
        long seenCalls = 0;
        while (ended.await(env, INTERIM_NANOS) == null) {
            synchronized (reply) {
                if (isInCall && calls == seenCalls && io.isWritable()) {
                    reply.copyData(stream.interimKeepalive());
                    io.sendWithoutWaiting(reply.buffer());
                }
                seenCalls = calls;
            }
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
                case FrontendMessage.Postponed postponed -> postponed.resume().accept(null);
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
