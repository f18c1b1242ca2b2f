package io.quorate.server.net;

import io.netty.channel.Channel;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Sends calls and messages over an open connection, whichever end has opened it. A call is answered on the same connection.
final class Connection {
    private final NodeId peer;
    private final Channel channel;
    private final AtomicLong lastCallId = new AtomicLong();
    private final Map<Long, Promise<CallResult<Frame.Reply>>> calls = new ConcurrentHashMap<>();

    Connection(NodeId peer, Channel channel) {
        this.peer = peer;
        this.channel = channel;
        channel.closeFuture().addListener(_ -> failCalls());
    }

    boolean isActive() {
        return channel.isActive();
    }

    void close() {
        channel.close();
    }

    CallResult<Frame.Reply> call(Env env, String service, ByteSlice request, long timeoutNanos) {
        Outbox outbox = Outbox.of(channel);
        if (outbox.isFull()) {
            return new CallResult.NotSent<>("the send queue to " + peer + " is full");
        }
        long callId = lastCallId.incrementAndGet();
        Promise<CallResult<Frame.Reply>> answer = new Promise<>();
        calls.put(callId, answer);
        if (!channel.isActive()) {
            answer.complete(new CallResult.NoAnswer<>("connection to " + peer + " closed"));
        }
        outbox.send(new Frame.Call(callId, service, Trace.current().levelOfCalls(), request));
        CallResult<Frame.Reply> result =
                Network.await(
                        env,
                        answer,
                        timeoutNanos,
                        () -> outbox.send(Frame.Message.givenUp(callId)));
        calls.remove(callId);
        return result == null
                ? new CallResult.NoAnswer<>("no answer from " + peer + " in time")
                : result;
    }

    /// Drops the message while the peer does not keep up: it would be stale when it arrives, and its sender repeats it.
    void send(Frame message) {
        Outbox outbox = Outbox.of(channel);
        if (!outbox.isFull()) {
            outbox.send(message);
        }
    }

    void answered(Frame.Reply reply) {
        complete(reply.id(), new CallResult.Answered<>(reply));
    }

    void failed(Frame.Failed failed) {
        complete(
                failed.id(),
                failed.ran()
                        ? new CallResult.NoAnswer<>(failed.why())
                        : new CallResult.NotSent<>(failed.why()));
    }

    private void complete(long callId, CallResult<Frame.Reply> result) {
        Promise<CallResult<Frame.Reply>> answer = calls.remove(callId);
        if (answer != null) {
            answer.complete(result);
        }
    }

    private void failCalls() {
        for (long callId : calls.keySet()) {
            complete(callId, new CallResult.NoAnswer<>("connection to " + peer + " broke"));
        }
    }
}
