package io.quorate.server.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.quorate.pgwire.EventLoops;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/// Opens connections to other nodes. A host name is resolved for every attempt, because a restarted container keeps
/// its name but not its address. Resolving blocks, so it runs on neither a Raft loop nor the event loop.
final class Dialer implements AutoCloseable {
    private static final int CONNECT_MILLIS = 1_000;

    private final Bootstrap bootstrap;
    private final Resolver resolver;
    private final Duration heartbeat;
    private final PeerTls tls;
    private final Executor handshakes;

    /// Each peer has at most one lookup in flight.
    private final ExecutorService lookups =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("resolve-peer").factory());

    interface Resolver {
        InetAddress resolve(String host) throws UnknownHostException;
    }

    Dialer(EventLoops loops, Resolver resolver, Duration heartbeat, PeerTls tls) {
        this.tls = tls;
        handshakes = loops.handshakes();
        this.resolver = resolver;
        this.heartbeat = heartbeat;
        ChannelFactory<NioSocketChannel> channels =
                tls.isEnabled() ? NioSocketChannel::new : PlainChannel::new;
        bootstrap =
                new Bootstrap()
                        .group(loops.group())
                        .channelFactory(channels)
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, Outbox.WATER_MARK);
    }

    /// Returns at once, and later calls either `connected` or `failed`.
    void dial(
            InetSocketAddress address,
            FrameHandler handler,
            Consumer<Channel> connected,
            Consumer<String> failed) {
        lookups.execute(() -> {
            try {
                connect(address, handler)
                        .addListener((ChannelFuture future) -> {
                            if (future.isSuccess()) {
                                connected.accept(future.channel());
                            } else {
                                failed.accept(String.valueOf(future.cause().getMessage()));
                            }
                        });
            } catch (UnknownHostException unknown) {
                failed.accept("unknown host " + address.getHostString());
            } catch (RuntimeException failure) {
                failed.accept(failure.toString());
            }
        });
    }

    private ChannelFuture connect(InetSocketAddress address, FrameHandler handler)
            throws UnknownHostException {
        return bootstrap
                .clone()
                .handler(
                        new ChannelInitializer<SocketChannel>() {
                            @Override
                            protected void initChannel(SocketChannel channel) {
                                channel.pipeline()
                                        .addLast(new Heartbeat(Frame.ping(), heartbeat), handler);

                                tls.dial(channel, handshakes);
                            }
                        })
                .connect(resolver.resolve(address.getHostString()), address.getPort());
    }

    @Override
    public void close() {
        lookups.shutdown();
    }
}
