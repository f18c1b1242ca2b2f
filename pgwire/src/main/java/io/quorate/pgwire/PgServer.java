package io.quorate.pgwire;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.quorate.common.env.Env;
import io.quorate.common.memory.HeapBudget;
import io.quorate.pgwire.codec.FrontendDecoder;
import io.quorate.pgwire.internal.ProxyProtocol;
import io.quorate.sql.api.ClientLimits;
import io.quorate.sql.api.SqlEngine;
import io.quorate.sql.internal.login.LoginPath;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Listens for PostgreSQL clients and gives each a session of one SQL engine.
public final class PgServer implements AutoCloseable {
    private static final int BACKLOG = 256;

    /// An evicted socket keeps its descriptor until the event loop's next round.
    private static final int ACCEPTS_PER_ROUND = 4;

    /// How long all connections together may take to end.
    private static final long CLOSE_NANOS = 2_000_000_000L;

    private final Env env;
    private final SqlEngine engine;
    private final HeapBudget heap;
    private final StartupGate gate;
    private final LoginPath logins;
    private final ProxyProtocol proxies;
    private final int socketsMax;
    private final @Nullable ClientTls tls;
    private final CancelKeys cancelKeys = new CancelKeys();
    private final Set<PgConnection> connections = ConcurrentHashMap.newKeySet();
    private final EventLoops loops;
    private final ChannelGroup channels;
    private final LongAdder accepted;
    private final Channel listener;
    private volatile CommitFaults faults = CommitFaults.NONE;
    private volatile ConnectionDrain.Phase drainPhase = ConnectionDrain.Phase.SERVING;

    /// Binds to the address (port 0: any) and begins to accept. Throws
    /// [java.net.BindException] when the port is taken.
    ///
    /// @param tls null to offer none
    /// @param socketsMax client sockets in any state, more than `max_connections`
    /// @param proxies the IP addresses and CIDR ranges whose connections begin with a PROXY header
    public static <E extends SqlEngine & LoginPath.Source> PgServer start(
            Env env,
            E engine,
            InetSocketAddress address,
            @Nullable ClientTls tls,
            int socketsMax,
            List<String> proxies) {
        return new PgServer(
                env,
                engine,
                address,
                tls,
                socketsMax,
                ProxyProtocol.from(proxies),
                StartupGate.TIMEOUT);
    }

    <E extends SqlEngine & LoginPath.Source> PgServer(
            Env env,
            E engine,
            InetSocketAddress address,
            @Nullable ClientTls tls,
            int socketsMax,
            ProxyProtocol proxies,
            Duration loginTimeout) {
        this.proxies = proxies;
        this.socketsMax = socketsMax;
        this.tls = tls;
        this.env = env;
        this.engine = engine;
        ClientLimits limits = engine.limits();
        heap = limits.heap();
        gate = new StartupGate(limits.connectionsMax(), loginTimeout);
        logins = engine.loginPath();
        accepted = env.metrics().counter("quorate_pgwire_connections_total");
        env.metrics().gauge("quorate_pgwire_connections_open", connections::size);
        loops = new EventLoops(env.tasks().scheduler());
        channels = new DefaultChannelGroup(loops.group().next());
        ServerBootstrap bootstrap =
                loops.server()
                        .channelFactory(ClientChannel.Listener::new)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new ServerChannelRecvByteBufAllocator()
                                        .maxMessagesPerRead(ACCEPTS_PER_ROUND))
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.RECVBUF_ALLOCATOR, new HeapReceiveBuffers())
                        .childHandler(
                                new ChannelInitializer<ClientChannel>() {
                                    @Override
                                    protected void initChannel(ClientChannel channel) {
                                        accept(channel);
                                    }
                                });
        try {
            listener = bootstrap.bind(address).syncUninterruptibly().channel();
        } catch (Throwable e) {
            // Netty throws the checked BindException without declaring it.
            loops.close();
            throw e;
        }
    }

    /// The port it listens on.
    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /// Has the commits of all its clients fail as a test decides.
    public void injectFaults(CommitFaults injected) {
        faults = injected;
    }

    /// How many clients are connected, apart from the commands that manage the cluster.
    public int clientCount() {
        return (int) connections.stream().filter(PgConnection::isDrainable).count();
    }

    /// Begins a drain: refuses new clients with 57P03, and ends a connection with 57P01 when its pool checks it or it has
    /// been idle for two seconds. No transaction is interrupted, and cancel requests still arrive.
    public void drainClients() {
        enter(ConnectionDrain.Phase.MOVING);
    }

    /// As [#drainClients], but ends each connection as soon as it is outside a transaction.
    public void endClientsBetweenTransactions() {
        enter(ConnectionDrain.Phase.ENDING);
    }

    /// As [#drainClients], but ends the connections now and rolls their transactions back.
    public void endClientsNow() {
        enter(ConnectionDrain.Phase.ENDING);
        connections.stream().filter(PgConnection::isDrainable).forEach(PgConnection::disconnect);
    }

    /// Ends a drain.
    public void admitClients() {
        enter(ConnectionDrain.Phase.SERVING);
    }

    private void enter(ConnectionDrain.Phase phase) {
        drainPhase = phase;
        connections.forEach(PgConnection::wake);
    }

    /// Before [#close]: stops accepting and breaks every connection, as a crash does.
    public void dropClients() {
        listener.close().syncUninterruptibly();
        loops.awaitPoll();
        connections.forEach(PgConnection::drop);
    }

    /// Stops accepting, tells every client that the server shuts down, and ends the loops.
    @Override
    public void close() {
        if (loops.isClosed()) {
            return;
        }
        listener.close().syncUninterruptibly();
        loops.awaitPoll();
        connections.forEach(PgConnection::disconnect);
        long deadline = env.clock().nanos() + CLOSE_NANOS;
        connections.forEach(connection -> connection.awaitEnd(deadline - env.clock().nanos()));
        channels.close().awaitUninterruptibly();
        loops.close();
    }

    private void accept(ClientChannel channel) {
        accepted.increment();
        channels.add(channel);
        InputMemory input = new InputMemory(heap);
        ConnectionIo io = new ConnectionIo(env, channel, input, heap.clients());
        FrontendDecoder decoder = new FrontendDecoder(input);
        decoder.beginLogin();
        TlsNegotiation negotiation = new TlsNegotiation(tls, loops.handshakes());
        proxies.accept(channel);
        channel.pipeline().addLast(negotiation.directTls(), decoder, negotiation, gate, io);
        Authentication authentication =
                new Authentication(env, channel, io, decoder, gate, logins, tls);
        PgConnection connection =
                new PgConnection(
                        env,
                        engine,
                        cancelKeys,
                        io,
                        authentication,
                        () -> faults,
                        () -> drainPhase);
        connections.add(connection);
        connection.start(() -> connections.remove(connection));
        if (channels.size() > socketsMax) {
            gate.evictOldest("the limit of " + socketsMax + " client sockets is reached");
        }
    }
}
