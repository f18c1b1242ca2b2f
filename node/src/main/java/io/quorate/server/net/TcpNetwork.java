package io.quorate.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.descriptor.DescriptorBudget;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Trace;
import io.quorate.common.env.scheduler.Scheduler;
import io.quorate.common.trace.TraceReport;
import io.quorate.pgwire.EventLoops;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The network between processes. Each node keeps one connection per [Priority] to every other, over which its calls
/// go out and their replies come back; its messages travel there too. Two nodes [share][Peer] one for foreground traffic.
public final class TcpNetwork implements Network, AutoCloseable {
    /// Stands for a process that listens before it has a node id. Only guests reach it.
    public static final NodeId UNNUMBERED = new NodeId(Integer.MAX_VALUE);

    private static final Logger log = LoggerFactory.getLogger(TcpNetwork.class);

    private static final long WARNING_INTERVAL_NANOS = 10_000_000_000L;

    /// Accepted connections that have not been admitted yet. Beyond this, the oldest is closed.
    private final int strangersMax = DescriptorBudget.ofThisProcess(1).listenerSockets();

    private final NodeId node;
    private final long clusterId;
    private final EventLoops loops;
    private final Map<NodeId, Peer> peers = new ConcurrentHashMap<>();
    private final ReentrantLock changingPeers = new ReentrantLock();
    private boolean closed; // guarded by changingPeers
    private final Map<String, Served<?, ?>> served = new ConcurrentHashMap<>();
    private final Map<String, Listened<?>> listened = new ConcurrentHashMap<>();
    private final Channel listener;
    private final Dialer dialer;

    /// When a refusal may be logged again: a refused peer retries many times a second.
    private volatile long nextWarningNanos = System.nanoTime();

    /// Connections that others opened. An event loop that ends leaves them open.
    private final ChannelGroup accepted = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

    /// Oldest first.
    private final Queue<Channel> strangers = new LinkedBlockingQueue<>();

    /// See [Frame.Hello#process].
    private final long process = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);

    /// The foreground connections that lower nodes have opened, newest first. A process can have several, until this node
    /// notices that it has given the others up.
    private final List<Offered> offered = new CopyOnWriteArrayList<>();

    private final Peer.Host host = new PeerHost();

    private volatile @Nullable Env env;
    private volatile @Nullable PeerGuard guard;

    private record Offered(long process, Connection connection) {}

    private record Served<Q, R>(Service<Q, R> service, Handler<Q, R> handler) {
        ByteSlice answer(NodeId from, ByteSlice request) {
            return encode(
                    service.replies(), handler.handle(from, decode(service.requests(), request)));
        }
    }

    private record Listened<M>(Topic<M> topic, Receiver<M> receiver) {
        void take(NodeId from, ByteSlice message) {
            receiver.receive(from, decode(topic.messages(), message));
        }
    }

    /// Listens on `address`; `others` are the addresses of the other nodes. Connections of another
    /// cluster are refused. Throws [java.net.BindException] when the port is taken.
    /// With TLS, only nodes that have the cluster's certificate are talked to.
    ///
    /// @param scheduler polls the connections; null for a thread of their own
    public TcpNetwork(
            NodeId node,
            long clusterId,
            InetSocketAddress address,
            Map<NodeId, InetSocketAddress> others,
            PeerTls tls,
            @Nullable Scheduler scheduler) {
        this(
                node,
                clusterId,
                address,
                others,
                tls,
                scheduler,
                InetAddress::getByName,
                Heartbeat.INTERVAL);
    }

    TcpNetwork(
            NodeId node,
            long clusterId,
            InetSocketAddress address,
            Map<NodeId, InetSocketAddress> others,
            PeerTls tls,
            @Nullable Scheduler scheduler,
            Dialer.Resolver resolver,
            Duration heartbeat) {
        this.node = node;
        this.clusterId = clusterId;
        loops = EventLoops.forPeers(scheduler);
        dialer = new Dialer(loops, resolver, heartbeat, tls);
        setPeers(others);
        ChannelFactory<NioServerSocketChannel> listeners =
                tls.isEnabled() ? NioServerSocketChannel::new : PlainChannel.Listener::new;
        Frame pong = new Frame.Reply(Frame.NO_CALL, 0, ByteSlice.EMPTY);
        try {
            listener =
                    loops.server()
                            .channelFactory(listeners)
                            .option(ChannelOption.SO_REUSEADDR, true)
                            .childOption(ChannelOption.TCP_NODELAY, true)
                            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, Outbox.WATER_MARK)
                            .childHandler(
                                    new ChannelInitializer<SocketChannel>() {
                                        @Override
                                        protected void initChannel(SocketChannel channel) {
                                            accepted.add(channel);
                                            addStranger(channel);
                                            channel.pipeline()
                                                    .addLast(
                                                            new Heartbeat(pong, heartbeat),
                                                            new Incoming());
                                            tls.accept(
                                                    channel,
                                                    loops.handshakes(),
                                                    reason -> logRefusal(channel, reason));
                                        }
                                    })
                            .bind(address)
                            .syncUninterruptibly()
                            .channel();
        } catch (Throwable e) {
            // Netty throws the checked BindException without declaring it.
            dialer.close();
            loops.close();
            throw e;
        }
    }

    /// Gives it the environment it is part of. Must come before the first call.
    public void attach(Env nodeEnv) {
        env = nodeEnv;
    }

    /// As [#setRoutes], with one address for each node.
    public void setPeers(Map<NodeId, InetSocketAddress> others) {
        Map<NodeId, List<InetSocketAddress>> routes = new TreeMap<>();
        others.forEach((id, address) -> routes.put(id, List.of(address)));
        setRoutes(routes);
    }

    /// Replaces the addresses of the other nodes. Those of one node are tried in turn until it answers. Connections to nodes that are
    /// gone or have moved are closed.
    public void setRoutes(Map<NodeId, List<InetSocketAddress>> others) {
        changingPeers.lock();
        try {
            peers.forEach((id, peer) -> {
                if (!peer.updateAddresses(others.getOrDefault(id, List.of()))) {
                    peers.remove(id);
                    peer.close();
                }
            });
            if (!closed) {
                others.forEach(
                        (id, at) -> peers.computeIfAbsent(id, _ -> new Peer(id, at, dialer, host)));
            }
        } finally {
            changingPeers.unlock();
        }
    }

    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public <Q, R> void serve(Service<Q, R> service, Handler<Q, R> handler) {
        served.put(service.name(), new Served<>(service, handler));
    }

    @Override
    public <M> void listen(Topic<M> topic, Receiver<M> receiver) {
        listened.put(topic.name(), new Listened<>(topic, receiver));
    }

    @Override
    public <Q, R> CallResult<R> call(
            NodeId to, Service<Q, R> service, Q request, long timeoutNanos) {
        if (to.equals(node)) {
            return callSelf(service, request);
        }
        Peer peer = peers.get(to);
        if (peer == null) {
            return new CallResult.NotSent<>(to + " is not a node of this cluster");
        }
        ByteSlice bytes = encode(service.requests(), request);
        if (isOversized(service.name(), bytes)) {
            return new CallResult.NotSent<>(OVERSIZED);
        }
        return switch (peer.call(env(), service.name(), bytes, timeoutNanos)) {
            case CallResult.Answered<Frame.Reply>(Frame.Reply reply) -> {
                noteReply(to, reply);
                yield decodeReply(service, reply);
            }
            case CallResult.NotSent<Frame.Reply> notSent -> new CallResult.NotSent<>(notSent.why());
            case CallResult.NoAnswer<Frame.Reply> none -> new CallResult.NoAnswer<>(none.why());
        };
    }

    @Override
    public <M> void send(NodeId to, Topic<M> topic, M message) {
        Peer peer = peers.get(to);
        if (peer != null) {
            ByteSlice bytes = encode(topic.messages(), message);
            if (!isOversized(topic.name(), bytes)) {
                peer.send(new Frame.Message(topic.name(), bytes));
            }
        }
    }

    @Override
    public void guardWith(PeerGuard newGuard) {
        guard = newGuard;
    }

    @Override
    public void repeatHandshakes(Predicate<NodeId> affected) {
        peers.forEach((id, peer) -> {
            if (affected.test(id)) {
                peer.disconnect();
            }
        });
        for (Channel channel : accepted) {
            Incoming incoming = channel.pipeline().get(Incoming.class);
            if (incoming != null) {
                channel.eventLoop().execute(() -> incoming.examineAgain(affected));
            }
        }
    }

    @Override
    public void close() {
        if (loops.isClosed()) {
            return;
        }
        listener.close().syncUninterruptibly();
        loops.awaitPoll();
        accepted.close().syncUninterruptibly();
        changingPeers.lock();
        try {
            closed = true;
            setPeers(Map.of());
        } finally {
            changingPeers.unlock();
        }
        dialer.close();
        loops.close();
    }

    /// A service's name fixes its types.
    @SuppressWarnings("unchecked")
    private <Q, R> CallResult<R> callSelf(Service<Q, R> service, Q request) {
        Served<Q, R> target = (Served<Q, R>) served.get(service.name());
        if (target == null) {
            return new CallResult.NotSent<>("this node does not serve " + service.name());
        }
        try {
            return new CallResult.Answered<>(target.handler().handle(node, request));
        } catch (RuntimeException failure) {
            if (!Cancellation.isCauseOf(failure)) {
                log.error("handler failed service={}", service.name(), failure);
            }
            return new CallResult.NoAnswer<>(String.valueOf(failure));
        }
    }

    /// For the thread of the call or of its handler.
    private void noteReply(NodeId other, Frame reply) {
        Peer peer = reply.body().length() >= Peer.LARGE_REPLY_BYTES ? peers.get(other) : null;
        if (peer != null && Priority.current() == Priority.FOREGROUND) {
            peer.noteLargeReply();
        }
    }

    private void addStranger(Channel channel) {
        strangers.add(channel);
        Channel oldest = strangers.size() > strangersMax ? strangers.poll() : null;
        if (oldest != null) {
            oldest.close();
        }
        channel.closeFuture().addListener(_ -> strangers.remove(channel));
    }

    private void logRefusal(Channel channel, String reason) {
        long now = System.nanoTime();
        if (now - nextWarningNanos >= 0) {
            nextWarningNanos = now + WARNING_INTERVAL_NANOS;
            log.warn("peer refused remote={} reason=\"{}\"", channel.remoteAddress(), reason);
        }
    }

    private Env env() {
        Env attached = env;
        if (attached == null) {
            throw new IllegalStateException("attach(env) comes before the first call");
        }
        return attached;
    }

    /// The sender checks: the receiver could only close the connection, which Raft and all other calls share.
    private static boolean isOversized(String name, ByteSlice payload) {
        if (payload.length() <= PAYLOAD_BYTES_MAX) {
            return false;
        }
        log.warn("oversized message not sent name={} bytes={}", name, payload.length());
        return true;
    }

    private <R> CallResult<R> decodeReply(Service<?, R> service, Frame.Reply reply) {
        try {
            TraceReport report =
                    reply.trace().isEmpty() ? null : decode(TraceReport.CODEC, reply.trace());
            Trace.current().addReply(env(), reply.roundTrips(), report);
            return new CallResult.Answered<>(decode(service.replies(), reply.reply()));
        } catch (RuntimeException failure) {
            log.error("unreadable reply service={}", service.name(), failure);
            return new CallResult.NoAnswer<>("unreadable reply: " + failure.getMessage());
        }
    }

    private static <T> ByteSlice encode(Codec<T> codec, T value) {
        ByteWriter out = new ByteWriter(128);
        codec.write(value, out);
        return out.intoSlice();
    }

    private static <T> T decode(Codec<T> codec, ByteSlice bytes) {
        return codec.read(new ByteReader(bytes));
    }

    private final class PeerHost implements Peer.Host {
        @Override
        public Frame.Hello hello(NodeId target, Priority priority) {
            PeerGuard current = guard;
            return new Frame.Hello(
                    clusterId,
                    node.value(),
                    target.value(),
                    VersionRange.SUPPORTED,
                    priority,
                    priority == Priority.FOREGROUND ? process : Frame.NO_PROCESS,
                    current == null ? ByteSlice.EMPTY : current.credentials());
        }

        @Override
        public @Nullable String examine(Frame.Hello hello) {
            PeerGuard current = guard;
            return current == null || hello.node() == Frame.GUEST
                    ? null
                    : current.examine(
                            new NodeId(hello.node()), hello.versions(), hello.credentials());
        }

        @Override
        public @Nullable Connection openedBy(long peerProcess) {
            for (Offered each : offered) {
                if (each.process() == peerProcess && each.connection().isActive()) {
                    return each.connection();
                }
            }
            return null;
        }

        @Override
        public Peer.Requests requestsFrom(NodeId sender, Priority priority) {
            return new Dispatcher(sender, priority);
        }
    }

    private record Admitted(
            NodeId from, Frame.Hello hello, Connection connection, Peer.Requests requests) {}

    /// A connection that another node opened.
    private final class Incoming extends FrameHandler {
        private @Nullable Admitted admitted;

        @Override
        void frame(Channel channel, Frame frame) {
            if (admitted == null) {
                greet(channel, frame);
                return;
            }
            switch (frame) {
                case Frame.Call ping when ping.id() == Frame.NO_CALL -> {
                    // This end sends heartbeats of its own.
                }
                case Frame.Call call -> admitted.requests().answer(channel, call);
                case Frame.Message message -> admitted.requests().take(message);
                case Frame.Reply reply -> admitted.connection().answered(reply);
                case Frame.Failed failed -> admitted.connection().failed(failed);
                case Frame.Hello _, Frame.Refused _ ->
                        throw new CorruptBytes("a connection has only one greeting");
            }
        }

        @Override
        void closed(String reason) {
            log.debug(
                    "connection ended from={} reason=\"{}\"",
                    admitted == null ? null : admitted.from(),
                    reason);
        }

        private void greet(Channel channel, Frame frame) {
            if (!(frame instanceof Frame.Hello hello)) {
                refuse(channel, "a connection begins with a greeting");
            } else if (hello.clusterId() != clusterId) {
                refuse(channel, sender(hello) + " is of another cluster; check --cluster");
            } else if (!hello.versions().overlaps(VersionRange.SUPPORTED)) {
                refuse(channel, incompatibility(hello));
            } else if (hello.target() != 0 && node.equals(UNNUMBERED)) {
                refuse(
                        channel,
                        "%s expects n%d here, but this node has an empty directory and finds no cluster at its --join"
                                .formatted(sender(hello), hello.target()));
            } else if (hello.target() != 0 && hello.target() != node.value()) {
                refuse(
                        channel,
                        "%s expects n%d here, but this is %s; check --peers"
                                .formatted(sender(hello), hello.target(), node));
            } else {
                String reason = host.examine(hello);
                if (reason == null) {
                    admit(channel, hello);
                } else {
                    Outbox.of(channel).send(host.hello(new NodeId(hello.node()), Priority.SYSTEM));
                    refuse(channel, reason);
                }
            }
        }

        /// Closes the connection if the guard now refuses its hello. For the channel's event loop.
        private void examineAgain(Predicate<NodeId> affected) {
            Admitted peer = admitted;
            if (peer != null && affected.test(peer.from()) && host.examine(peer.hello()) != null) {
                peer.connection().close();
            }
        }

        private void admit(Channel channel, Frame.Hello hello) {
            NodeId from = hello.node() == Frame.GUEST ? node : new NodeId(hello.node());
            Connection connection = new Connection(from, channel);
            admitted =
                    new Admitted(from, hello, connection, new Dispatcher(from, hello.priority()));
            strangers.remove(channel);
            if (hello.process() == Frame.NO_PROCESS) {
                return;
            }
            if (from.value() < node.value()) {
                Offered offer = new Offered(hello.process(), connection);
                offered.addFirst(offer);
                channel.closeFuture().addListener(_ -> offered.remove(offer));
            } else {
                connection.send(host.hello(from, hello.priority()));
            }
        }

        private static String sender(Frame.Hello hello) {
            return hello.node() == Frame.GUEST ? "the starting node" : "n" + hello.node();
        }

        private String incompatibility(Frame.Hello hello) {
            String advice =
                    hello.versions().newest() < VersionRange.SUPPORTED.oldest()
                            ? "stop all nodes, then start them all with the new release"
                            : "upgrade the older node, one release at a time";
            return "incompatible release: the connecting node runs cluster version %s, %s runs %s; %s"
                    .formatted(hello.versions(), node, VersionRange.SUPPORTED, advice);
        }

        private void refuse(Channel channel, String reason) {
            logRefusal(channel, reason);
            Outbox.of(channel).sendLast(new Frame.Refused(reason));
        }
    }

    /// Passes the calls and messages of one connection to their handlers.
    private final class Dispatcher implements Peer.Requests {
        private final NodeId sender;
        private final Priority priority;

        /// Of the calls that are being answered, by their numbers.
        private final Map<Long, Cancellation> answering = new ConcurrentHashMap<>();

        Dispatcher(NodeId sender, Priority priority) {
            this.sender = sender;
            this.priority = priority;
        }

        @Override
        public void answer(Channel channel, Frame.Call call) {
            Served<?, ?> target = served.get(call.service());
            if (target == null) {
                Outbox.of(channel)
                        .send(
                                new Frame.Failed(
                                        call.id(), "does not serve " + call.service(), false));
                return;
            }
            Cancellation cancellation = new Cancellation();
            answering.put(call.id(), cancellation);
            Runnable handling =
                    () -> {
                        Trace trace = new Trace(call.level());
                        Frame reply =
                                cancellation.callWith(
                                        env(), trace.binding(), () -> reply(target, call, trace));
                        answering.remove(call.id());
                        noteReply(sender, reply);
                        Outbox.of(channel).send(reply);
                    };
            priority.start(env().tasks(), call.service(), handling);
        }

        private Frame reply(Served<?, ?> target, Frame.Call call, Trace trace) {
            try {
                ByteSlice reply = target.answer(sender, call.request());
                return isOversized(call.service(), reply)
                        ? new Frame.Failed(call.id(), OVERSIZED, true)
                        : new Frame.Reply(
                                call.id(), trace.roundTrips(), reportBeside(reply, trace), reply);
            } catch (RuntimeException | StackOverflowError failure) {
                if (!Cancellation.isCauseOf(failure)) {
                    log.error("handler failed service={}", call.service(), failure);
                }
                return new Frame.Failed(call.id(), "%.1000s".formatted(failure), true);
            }
        }

        /// Empty if there is nothing to report, or if the reply leaves no room in its frame.
        private static ByteSlice reportBeside(ByteSlice reply, Trace trace) {
            TraceReport report = trace.report();
            ByteSlice bytes = report == null ? ByteSlice.EMPTY : encode(TraceReport.CODEC, report);
            return bytes.length() <= PAYLOAD_BYTES_MAX - reply.length() ? bytes : ByteSlice.EMPTY;
        }

        private void giveUp(long callId) {
            Cancellation cancellation = answering.get(callId);
            if (cancellation != null) {
                cancellation.cancel("the caller gave up");
            }
        }

        @Override
        public void take(Frame.Message message) {
            if (message.topic().equals(Frame.Message.GIVEN_UP)) {
                giveUp(new ByteReader(message.message()).getVarLong());
                return;
            }
            Listened<?> target = listened.get(message.topic());
            if (target != null) {
                env().tasks()
                        .attempt(message.topic(), () -> target.take(sender, message.message()));
            }
        }
    }
}
