package io.quorate.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's connections to another: one per [Priority], so that no class of traffic waits behind another's bytes.
/// Each is opened when it is needed, and again after it broke.
///
/// Of two nodes' foreground connections, both use the one that the lower node has opened, so that replies share a socket write
/// with calls and Raft messages. The higher node's own connection tells it which process has the peer's address. It uses no
/// connection of another process, such as a stale copy of the peer. Nor does it share while replies are large, since Raft
/// messages would wait behind them.
final class Peer {
    private static final Logger log = LoggerFactory.getLogger(Peer.class);
    private static final Link CLOSED = new Link(null, "the connection was given up");

    static final int LARGE_REPLY_BYTES = 256 << 10;
    private static final long UNSHARED_NANOS = 10_000_000_000L;

    private final NodeId id;
    private final Dialer dialer;
    private final Host host;
    private final ReentrantLock lock = new ReentrantLock();

    /// Written under `lock`.
    private final Map<Priority, Promise<Link>> links = new ConcurrentHashMap<>();

    private volatile boolean closed; // written under lock

    /// How often this node has closed its connections on purpose. Written under `lock`.
    private final AtomicInteger disconnects = new AtomicInteger();

    /// Where the peer may be. Guarded by `lock`.
    private List<InetSocketAddress> addresses;

    /// The one of them that is dialed, until that fails. Guarded by `lock`.
    private InetSocketAddress address;

    /// Whether an outage was logged and has not ended.
    private final AtomicBoolean unreachable = new AtomicBoolean();

    private final AtomicReference<String> lastRefusal = new AtomicReference<>("");

    /// As the peer has named it on this node's own foreground connection.
    private volatile long process = Frame.NO_PROCESS;

    private volatile long unsharedUntilNanos = System.nanoTime();

    /// What came of opening a connection: that, or why there is none.
    private record Link(@Nullable Connection connection, String why) {}

    /// What a peer needs of its node's network.
    interface Host {
        Frame.Hello hello(NodeId target, Priority priority);

        /// Returns why the guard refuses the sender of a hello; null if it does not.
        @Nullable String examine(Frame.Hello hello);

        /// The active foreground connection that a process of a lower node has opened; null if there is none.
        @Nullable Connection openedBy(long process);

        /// Serves the requests that arrive on one connection.
        Requests requestsFrom(NodeId sender, Priority priority);
    }

    interface Requests {
        void answer(Channel channel, Frame.Call call);

        void take(Frame.Message message);
    }

    Peer(NodeId id, List<InetSocketAddress> addresses, Dialer dialer, Host host) {
        this.id = id;
        this.addresses = addresses;
        address = addresses.getFirst();
        this.dialer = dialer;
        this.host = host;
    }

    /// Replaces the addresses. Returns false, and changes nothing, if they lack the one in use.
    boolean updateAddresses(List<InetSocketAddress> updated) {
        lock.lock();
        try {
            if (!updated.contains(address)) {
                return false;
            }
            addresses = updated;
            return true;
        } finally {
            lock.unlock();
        }
    }

    CallResult<Frame.Reply> call(Env env, String service, ByteSlice request, long timeoutNanos) {
        Link connected = link(Priority.current()).await(env, timeoutNanos);
        if (connected == null) {
            return new CallResult.NotSent<>("no connection to " + id + " in time");
        }
        Connection own = connected.connection();
        return own == null
                ? new CallResult.NotSent<>("no connection to " + id + ": " + connected.why())
                : sharedOr(own, Priority.current()).call(env, service, request, timeoutNanos);
    }

    /// Drops the message while there is no connection.
    void send(Frame message) {
        Priority priority = Priority.current();
        Link connected = link(priority).peek();
        Connection own = connected == null ? null : connected.connection();
        if (own != null) {
            sharedOr(own, priority).send(message);
        }
    }

    /// Records a foreground reply of at least [#LARGE_REPLY_BYTES], in either direction.
    void noteLargeReply() {
        unsharedUntilNanos = System.nanoTime() + UNSHARED_NANOS;
    }

    private Connection sharedOr(Connection own, Priority priority) {
        Connection shared = priority == Priority.FOREGROUND ? host.openedBy(process) : null;
        return shared != null && System.nanoTime() - unsharedUntilNanos >= 0 ? shared : own;
    }

    /// For good.
    void close() {
        lock.lock();
        try {
            closed = true;
            Connection shared = host.openedBy(process);
            if (shared != null) {
                shared.close();
            }
            disconnect();
        } finally {
            lock.unlock();
        }
    }

    /// Closes the connections that this node has opened. Their next use opens them again.
    void disconnect() {
        lock.lock();
        try {
            disconnects.incrementAndGet();
            for (Promise<Link> link : links.values()) {
                link.complete(CLOSED);
                Link connected = link.peek();
                Connection own = connected == null ? null : connected.connection();
                if (own != null) {
                    own.close();
                }
            }
            links.clear();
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
        Connection own = connected.connection();
        return own == null || !own.isActive();
    }

    private Promise<Link> open(Priority priority) {
        if (priority == Priority.FOREGROUND) {
            process = Frame.NO_PROCESS;
        }
        Promise<Link> opened = new Promise<>();
        InetSocketAddress dialed = address;
        Outgoing outgoing = new Outgoing(priority, dialed);
        dialer.dial(
                dialed,
                outgoing,
                channel -> {
                    Outbox.of(channel).send(host.hello(id, priority));
                    if (!opened.complete(new Link(outgoing.connection(), ""))) {
                        channel.close();
                    }
                },
                why -> {
                    logOutage(dialed, why);
                    skip(dialed);
                    opened.complete(new Link(null, why));
                });
        return opened;
    }

    /// Moves on to the next address, unless another connection's failure has done so.
    private void skip(InetSocketAddress failed) {
        lock.lock();
        try {
            if (address.equals(failed)) {
                address = addresses.get((addresses.indexOf(failed) + 1) % addresses.size());
            }
        } finally {
            lock.unlock();
        }
    }

    private void logOutage(InetSocketAddress dialed, String why) {
        if (!closed && unreachable.compareAndSet(false, true)) {
            log.warn(
                    "peer unreachable node={} address={}:{} reason=\"{}\"",
                    id,
                    dialed.getHostString(),
                    dialed.getPort(),
                    why);
        }
    }

    private void logRefusal(String reason) {
        unreachable.set(true);
        if (!reason.equals(lastRefusal.getAndSet(reason))) {
            log.warn("refused by peer node={} reason=\"{}\"", id, reason);
        }
    }

    /// A connection that this node has opened.
    private final class Outgoing extends FrameHandler {
        private final Priority priority;
        private final InetSocketAddress dialed;
        private final Requests requests;
        private volatile @Nullable Connection connection;
        private final int disconnectsBefore = disconnects.get();
        private boolean isAdmitted;

        private Outgoing(Priority priority, InetSocketAddress dialed) {
            this.dialed = dialed;
            this.priority = priority;
            requests = host.requestsFrom(id, priority);
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            connection = new Connection(id, context.channel());
        }

        Connection connection() {
            return Check.present(connection, "a channel has its handlers before it connects");
        }

        @Override
        void frame(Channel channel, Frame frame) {
            if (frame instanceof Frame.Hello hello && hello.process() == Frame.NO_PROCESS) {
                // A refusal follows. The credentials may tell this node's guard the reason.
                var _ = host.examine(hello);
                return;
            }
            if (!(frame instanceof Frame.Refused)) {
                noteReachable(channel);
            }
            switch (frame) {
                case Frame.Reply reply -> connection().answered(reply);
                case Frame.Failed failed -> connection().failed(failed);
                case Frame.Call call -> requests.answer(channel, call);
                case Frame.Message message -> requests.take(message);
                case Frame.Hello hello -> process = hello.process();
                case Frame.Refused(String reason) -> logRefusal(reason);
            }
        }

        @Override
        void closed(String reason) {
            if (disconnects.get() != disconnectsBefore) {
                return;
            }
            logOutage(dialed, reason);
            if (!isAdmitted) {
                skip(dialed);
            }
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
    }
}
