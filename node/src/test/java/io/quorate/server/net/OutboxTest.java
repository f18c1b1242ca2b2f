package io.quorate.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An outbox on a loopback connection whose socket takes little at a time.
final class OutboxTest {
    private static final int PATIENCE_MILLIS = 20_000;

    private final EventLoopGroup loops =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Channel channel;
    private final Socket peer;
    private final DataInputStream in;

    OutboxTest() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            ChannelFactory<PlainChannel> channels = PlainChannel::new;
            channel =
                    new Bootstrap()
                            .group(loops)
                            .channelFactory(channels)
                            .option(ChannelOption.TCP_NODELAY, true)
                            .option(ChannelOption.SO_SNDBUF, 16 << 10)
                            .handler(new ChannelInboundHandlerAdapter())
                            .connect(listener.getLocalSocketAddress())
                            .syncUninterruptibly()
                            .channel();
            peer = listener.accept();
        }
        peer.setSoTimeout(PATIENCE_MILLIS);
        in = new DataInputStream(peer.getInputStream());
    }

    @AfterEach
    void close() throws IOException {
        peer.close();
        loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void aPlatformThreadSendsWithoutTheEventLoop() throws Exception {
        Promise<Boolean> tested = new Promise<>();
        channel.eventLoop().execute(tested::await);
        try {
            Thread.ofPlatform().start(() -> Outbox.of(channel).send(message(0, 1))).join();

            assertThat(read()).isEqualTo(message(0, 1));
        } finally {
            tested.complete(true);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailedWriteIsReportedUnlessTheConnectionHasClosed(boolean closes) throws Exception {
        List<Throwable> reported = new CopyOnWriteArrayList<>();
        channel.config().setAutoRead(false);
        channel.pipeline()
                .addLast(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void exceptionCaught(
                                    ChannelHandlerContext context, Throwable cause) {
                                reported.add(cause);
                            }
                        });
        Promise<Boolean> isBusy = new Promise<>();
        Promise<Boolean> written = new Promise<>();
        channel.eventLoop()
                .execute(() -> {
                    isBusy.complete(true);
                    written.await();
                    if (closes) {
                        channel.close();
                    }
                });
        try {
            isBusy.await();
            peer.setSoLinger(true, 0);
            peer.close();
            Thread.ofPlatform().start(() -> Outbox.of(channel).send(message(0, 1))).join();
        } finally {
            written.complete(true);
        }
        channel.eventLoop().submit(() -> {}).sync();

        assertThat(reported.isEmpty()).as("%s", reported).isEqualTo(closes);
    }

    @Test
    void framesStayWholeAndInOrderWhenTheSocketIsFull() throws Exception {
        int frames = 100;
        for (int i = 0; i < frames; i++) {
            Outbox.of(channel).send(message(0, i));
        }
        for (int i = 0; i < frames; i++) {
            assertThat(read()).isEqualTo(message(0, i));
        }
    }

    @Test
    void threadsOfBothKindsKeepTheirOrder() throws Exception {
        int frames = 100;
        int[] next = new int[4];
        List<Thread> senders = new ArrayList<>();
        for (int sender = 0; sender < next.length; sender++) {
            int id = sender;
            senders.add(
                    (id == 0 ? Thread.ofVirtual() : Thread.ofPlatform())
                            .start(() -> {
                                for (int i = 0; i < frames; i++) {
                                    Outbox.of(channel).send(message(id, i));
                                    Thread.yield();
                                }
                            }));
        }
        for (int i = 0; i < frames * next.length; i++) {
            Frame.Message arrived = read();
            int sender = Integer.parseInt(arrived.topic());
            assertThat(arrived).isEqualTo(message(sender, next[sender]++));
        }
        for (Thread sender : senders) {
            sender.join();
        }
    }

    private static Frame.Message message(int sender, int number) {
        byte[] body = new byte[number % 5 == 0 ? 700 * number : number];
        Arrays.fill(body, (byte) number);
        return new Frame.Message(String.valueOf(sender), ByteSlice.wrap(body));
    }

    private Frame.Message read() throws IOException {
        return (Frame.Message) Frame.read(ByteSlice.wrap(in.readNBytes(in.readInt())));
    }
}
