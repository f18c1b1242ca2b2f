package io.quorate.server.net.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.compression.StandardCompressionOptions;
import io.netty.handler.codec.http.HttpContentCompressor;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.common.descriptor.DescriptorBudget;
import io.quorate.pgwire.internal.ProxyProtocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// One HTTP port. With a certificate it takes both HTTP and HTTPS, and the handler decides what needs which.
public final class HttpListener implements AutoCloseable {
    /// An evicted connection keeps its descriptor until the event loop's next round.
    private static final int ACCEPTS_PER_ROUND = 4;

    private static final int RUNNING_REQUESTS_MAX = 64;
    private static final int BODY_BYTES_MAX = 16 << 10;

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("http", true), NioIoHandler.newFactory());

    /// Oldest first. Owned by the event loop.
    private final SequencedSet<Channel> connections = new LinkedHashSet<>();

    private final Semaphore running = new Semaphore(RUNNING_REQUESTS_MAX);
    private final int connectionsMax;
    private final Channel listener;

    /// Binds to the address (port 0: any) and begins to accept.
    ///
    /// @param tls asked for each connection; null to offer none
    public HttpListener(
            InetSocketAddress address,
            @Nullable Supplier<SSLContext> tls,
            Function<Request, Response> handler)
            throws IOException {
        this(
                address,
                tls,
                ProxyProtocol.NONE,
                handler,
                DescriptorBudget.ofThisProcess(1).listenerSockets());
    }

    /// @param connectionsMax beyond this, the oldest is closed
    public HttpListener(
            InetSocketAddress address,
            @Nullable Supplier<SSLContext> tls,
            ProxyProtocol proxies,
            Function<Request, Response> handler,
            int connectionsMax)
            throws IOException {
        this.connectionsMax = connectionsMax;
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(loop)
                        .channel(NioServerSocketChannel.class)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new ServerChannelRecvByteBufAllocator()
                                        .maxMessagesPerRead(ACCEPTS_PER_ROUND))
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel channel) {
                                        proxies.accept(channel);
                                        accept(channel, tls, handler);
                                    }
                                })
                        .bind(address)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        listener = bound.channel();
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    @Override
    public void close() {
        listener.close().syncUninterruptibly();
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /// The oldest connection makes room, so that silent sockets cannot lock out a health check.
    private void accept(
            SocketChannel channel,
            @Nullable Supplier<SSLContext> tls,
            Function<Request, Response> handler) {
        if (connections.size() == connectionsMax) {
            connections.removeFirst().close();
        }
        connections.add(channel);
        channel.closeFuture().addListener(_ -> connections.remove(channel));
        if (tls != null) {
            channel.pipeline().addLast(new TlsDetector(tls));
        }
        channel.pipeline()
                .addLast(
                        new HttpServerCodec(),
                        new HttpContentCompressor(1 << 10, StandardCompressionOptions.gzip()),
                        new HttpObjectAggregator(BODY_BYTES_MAX, true),
                        new Exchange(handler, running));
    }
}
