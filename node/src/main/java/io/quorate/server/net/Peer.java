package io.quorate.server.net;

import io.netty.channel.Channel;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's connections to another: one per [Priority], so that no class of traffic waits behind another's bytes.
/// Each is opened when it is needed, and again after it broke.
final class Peer {
    private static final Logger log = LoggerFactory.getLogger(Peer.class);
    private static final Link CLOSED = new Link(null, "the connection was given up", Map.of());

    private final NodeId id;
    private final InetSocketAddress address;
    private final Dialer dialer;
    private final Function<Priority, Frame.Hello> hello;
    private final ReentrantLock lock = new ReentrantLock();
    private final AtomicLong nextCall = new AtomicLong();

    /// Written under `lock`.
    private final Map<Priority, Promise<Link>> links = new ConcurrentHashMap<>();

    private volatile boolean closed; // written under lock

    /// Whether an outage was logged and has not ended.
    private final AtomicBoolean unreachable = new AtomicBoolean();

    private final AtomicReference<String> lastRefusal = new AtomicReference<>("");

    /// What came of opening a connection: a channel, or why there is none.
    private record Link(
            @Nullable Channel channel,
            String why,
            Map<Long, Promise<CallResult<Frame.Reply>>> open) {}

    Peer(
            NodeId id,
            InetSocketAddress address,
            Dialer dialer,
            Function<Priority, Frame.Hello> hello) {
        this.id = id;
        this.address = address;
        this.dialer = dialer;
        this.hello = hello;
    }

    InetSocketAddress address() {
        return address;
    }

    CallResult<Frame.Reply> call(Env env, String service, ByteSlice request, long timeoutNanos) {
        Link connected = link(Priority.current()).await(env, timeoutNanos);
        if (connected == null) {
            return new CallResult.NotSent<>("no connection to " + id + " in time");
        }
        Channel channel = connected.channel();
        if (channel == null) {
            return new CallResult.NotSent<>("no connection to " + id + ": " + connected.why());
        }
        if (Outbox.of(channel).isFull()) {
            return new CallResult.NotSent<>("the send queue to " + id + " is full");
        }
        long callId = nextCall.incrementAndGet();
        Promise<CallResult<Frame.Reply>> answer = new Promise<>();
        connected.open().put(callId, answer);
        if (!channel.isActive()) {
            answer.complete(new CallResult.NoAnswer<>("connection to " + id + " closed"));
        }
        Outbox.of(channel).send(new Frame.Call(callId, service, request));
        CallResult<Frame.Reply> result =
                Network.await(
                        env,
                        answer,
                        timeoutNanos,
                        () -> Outbox.of(channel).send(Frame.Message.givenUp(callId)));
        connected.open().remove(callId);

        return result == null
                ? new CallResult.NoAnswer<>("no answer from " + id + " in time")
                : result;
    }

    /// Drops the message while the peer does not keep up: it would be stale when it arrives, and
    /// whoever sent it sends it again.
    void send(Frame message) {
        Link connected = link(Priority.current()).peek();
        Channel channel = connected == null ? null : connected.channel();
        if (channel != null && !Outbox.of(channel).isFull()) {
            Outbox.of(channel).send(message);
        }
    }

    /// For good.
    void close() {
        lock.lock();
        try {
            closed = true;
            for (Promise<Link> link : links.values()) {
                link.complete(CLOSED);
                Link connected = link.peek();
                Channel channel = connected == null ? null : connected.channel();
                if (channel != null) {
                    channel.close();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /// The connection that stands or is being opened.
    private Promise<Link> link(Priority priority) {
        Promise<Link> known = links.get(priority);
        if (known != null && !isBroken(known)) {
            return known;
        }
        lock.lock();
        try {
            Promise<Link> now = links.get(priority);
            if (now == null || isBroken(now)) {
                now = closed ? Promise.completed(CLOSED) : open(priority);
                links.put(priority, now);
            }
            return now;
        } finally {
            lock.unlock();
        }
    }

    private static boolean isBroken(Promise<Link> promise) {
        Link connected = promise.peek();
        if (connected == null) {
            return false;
        }
        Channel channel = connected.channel();
        return channel == null || !channel.isActive();
    }

    private Promise<Link> open(Priority priority) {
        Promise<Link> opened = new Promise<>();
        Map<Long, Promise<CallResult<Frame.Reply>>> calls = new ConcurrentHashMap<>();
        dialer.dial(
                address,
                new Outgoing(priority, calls),
                channel -> {
                    Outbox.of(channel).send(hello.apply(priority));
                    if (!opened.complete(new Link(channel, "", calls))) {
                        channel.close();
                    }
                },
                why -> {
                    logOutage(why);
                    opened.complete(new Link(null, why, calls));
                });
        return opened;
    }

    private void logOutage(String why) {
        if (!closed && unreachable.compareAndSet(false, true)) {
            log.warn(
                    "peer unreachable node={} address={}:{} reason=\"{}\"",
                    id,
                    address.getHostString(),
                    address.getPort(),
                    why);
        }
    }

    private void logRefusal(String reason) {
        unreachable.set(true);
        if (!reason.equals(lastRefusal.getAndSet(reason))) {
            log.warn("refused by peer node={} reason=\"{}\"", id, reason);
        }
    }

    /// Takes the replies to this node's calls.
    private final class Outgoing extends FrameHandler {
        private final Map<Long, Promise<CallResult<Frame.Reply>>> calls;

        private final Priority priority;
        private boolean isAdmitted;

        private Outgoing(Priority priority, Map<Long, Promise<CallResult<Frame.Reply>>> calls) {
            this.priority = priority;
            this.calls = calls;
        }

        @Override
        void frame(Channel channel, Frame frame) {
            if (!(frame instanceof Frame.Refused)) {
                noteReachable(channel);
            }
            switch (frame) {
                case Frame.Reply reply -> complete(reply.id(), new CallResult.Answered<>(reply));
                case Frame.Failed failed ->
                        complete(
                                failed.id(),
                                failed.ran()
                                        ? new CallResult.NoAnswer<>(failed.why())
                                        : new CallResult.NotSent<>(failed.why()));
                case Frame.Refused(String reason) -> logRefusal(reason);
                case Frame.Hello _, Frame.Call _, Frame.Message _ ->
                        throw new CorruptBytes("the called side sends replies only");
            }
        }

        @Override
        void closed(String reason) {
            logOutage(reason);
            calls.values()
                    .forEach(answer ->
                            answer.complete(
                                    new CallResult.NoAnswer<>("connection to " + id + " broke")));
        }

        /// Opens the other connections ahead of their use, because a message is dropped while its connection is down.
        private void noteReachable(Channel channel) {
            if (!isAdmitted && unreachable.compareAndSet(true, false)) {
                log.warn("peer reachable node={} address={}", id, channel.remoteAddress());
            }
            isAdmitted = true;
            if (priority == Priority.SYSTEM) {
                link(Priority.FOREGROUND);
                link(Priority.BULK);
            }
        }

        private void complete(long callId, CallResult<Frame.Reply> result) {
            Promise<CallResult<Frame.Reply>> answer = calls.remove(callId);
            if (answer != null) {
                answer.complete(result);
            }
        }
    }
}
