package io.quorate.common.env;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.VersionRange;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// How nodes talk. Requests, replies and messages are immutable records: inside one process they
/// are handed over as they are, and only on the way out of it does a codec make bytes of them.
///
/// Calls and messages travel at the sender's [Priority], and a handler runs at its caller's. Traffic of one priority never
/// queues behind that of another, so it may overtake it.
public interface Network {
    /// How long a cancelled call is still waited for: else what is sent to undo it may overtake it.
    long LAST_WORD_NANOS = 10_000_000L;

    /// The largest encoded request, reply or message between processes: 64 MiB less room for a frame header.
    int PAYLOAD_BYTES_MAX = (64 << 20) - 1024;

    /// The `why` of a call whose request or reply exceeds [#PAYLOAD_BYTES_MAX]. A retry will not help.
    String OVERSIZED = "a message between nodes exceeds the limit of 64 MiB";

    /// A kind of call: a request from any node, answered by a handler that may block.
    record Service<Q, R>(String name, Codec<Q> requests, Codec<R> replies) {}

    /// A kind of message without an answer, which may be lost, doubled or overtaken.
    record Topic<M>(String name, Codec<M> messages) {}

    /// What came of a call.
    sealed interface CallResult<R> {
        record Answered<R>(R reply) implements CallResult<R> {}

        /// The request certainly never ran.
        record NotSent<R>(String why) implements CallResult<R> {}

        /// The request may have run, or may yet run: no answer in time, or the connection broke.
        record NoAnswer<R>(String why) implements CallResult<R> {}

        /// Whether the request (if not sent) or the reply (if not answered) was too large. The released form of this
        /// outcome is [Network#OVERSIZED], also between nodes, and only this method reads it.
        default boolean isOversized() {
            return switch (this) {
                case Answered<R> _ -> false;
                case NotSent<R>(String why) -> why.equals(OVERSIZED);
                case NoAnswer<R>(String why) -> why.equals(OVERSIZED);
            };
        }
    }

    /// Answers the calls of a service on this node, each on a virtual thread. Only once per service.
    <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler);

    /// Takes the messages of a topic on this node. The receiver must not block: it posts to a
    /// mailbox. Only once per topic.
    <M> void listen(Topic<M> topic, Receiver<M> receiver);

    /// Calls another node, or this one, and waits at most `timeoutNanos`. Where the caller's work is
    /// [cancelled][Cancellation] the handler's is too, if word gets there, and has a moment left to answer. The
    /// handler's [Trace] is added to the caller's.
    <Q, R> CallResult<R> call(NodeId to, Service<Q, R> service, Q request, long timeoutNanos);

    /// Whether calls run their handlers on the caller's thread, and so cost no round trip.
    default boolean isDirect() {
        return false;
    }

    /// Subjects all later handshakes to the guard. A network inside one process has no handshakes.
    default void guardWith(PeerGuard guard) {}

    /// Closes the connections that this node has opened to these peers, and has the guard examine
    /// again those that they have opened. Never blocks.
    default void repeatHandshakes(Predicate<NodeId> peers) {}

    /// How every network waits for what comes of a call; null if nothing does in time.
    ///
    /// @param giveUp tells the other node of a cancel
    static <R> @Nullable CallResult<R> await(
            Env env, Promise<CallResult<R>> result, long timeoutNanos, Runnable giveUp) {
        if (result.await(env, timeoutNanos) == null && Cancellation.isWanted()) {
            giveUp.run();
            Cancellation.ignore(() -> result.await(env, LAST_WORD_NANOS));
        }
        return result.peek();
    }

    /// Sends a message and forgets it. Never blocks.
    <M> void send(NodeId to, Topic<M> topic, M message);

    /// Answers one request. A thrown exception is logged and the caller gets no answer: expected
    /// failures are part of the reply type.
    interface Handler<Q, R> {
        R handle(NodeId from, Q request);
    }

    interface Receiver<M> {
        void receive(NodeId from, M message);
    }

    /// Decides which connections from other nodes a network accepts. Its methods must not block.
    interface PeerGuard {
        /// Returns the bytes that this node presents in a handshake.
        ByteSlice credentials();

        /// Examines what a peer has presented. Returns why it is refused, or null if it is accepted.
        ///
        /// @param release the cluster versions of the peer's release
        /// @param credentials empty if the peer has no guard
        @Nullable String examine(NodeId peer, VersionRange release, ByteSlice credentials);
    }
}
