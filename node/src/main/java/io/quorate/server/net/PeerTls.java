package io.quorate.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// Whether and how connections between nodes are encrypted. With TLS both ends present a certificate.
public final class PeerTls {
    public static final PeerTls NONE = new PeerTls(null);

    private static final String MISMATCH =
            "only one of the two nodes uses TLS; give --certs to all nodes or to none";
    private static final String[] PROTOCOLS = {"TLSv1.3"};

    /// No frame begins with this byte: its length would be too great.
    private static final byte HANDSHAKE_RECORD = 0x16;

    private final @Nullable Supplier<SSLContext> contexts;

    private PeerTls(@Nullable Supplier<SSLContext> contexts) {
        this.contexts = contexts;
    }

    /// @param contexts asked for each connection; its trust manager decides who is a peer
    public static PeerTls of(Supplier<SSLContext> contexts) {
        return new PeerTls(contexts);
    }

    boolean isEnabled() {
        return contexts != null;
    }

    /// Secures a connection that this node opens. What is written waits for the handshake.
    void dial(Channel channel, Executor handshakes) {
        if (contexts != null) {
            channel.pipeline().addFirst(handler(contexts.get(), true, handshakes));
        }
    }

    /// Secures an accepted connection. No frame passes before the handshake is complete.
    ///
    /// @param refused is told why a peer is turned away
    void accept(Channel channel, Executor handshakes, Consumer<String> refused) {
        if (contexts != null) {
            SslHandler handler = handler(contexts.get(), false, handshakes);
            handler.handshakeFuture()
                    .addListener(handshake -> {
                        if (handshake.cause() instanceof SSLException failure) {
                            refused.accept(describe(failure));
                        }
                    });
            channel.pipeline().addFirst(handler);
        }
        channel.pipeline().addFirst(new FirstByte(refused));
    }

    /// As [#dial], for a connected socket.
    Socket dial(Socket socket) throws IOException {
        if (contexts == null) {
            return socket;
        }
        SSLSocket secured =
                (SSLSocket)
                        contexts.get()
                                .getSocketFactory()
                                .createSocket(socket, null, socket.getPort(), true);
        secured.setEnabledProtocols(PROTOCOLS);
        return secured;
    }

    /// Netty's message for plaintext would quote all of it.
    static String describe(SSLException failure) {
        return failure instanceof NotSslRecordException
                ? MISMATCH
                : "TLS failed: " + failure.getMessage() + "; check --certs of both nodes";
    }

    private static SslHandler handler(SSLContext context, boolean isClient, Executor handshakes) {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(isClient);
        engine.setNeedClientAuth(!isClient);
        engine.setEnabledProtocols(PROTOCOLS);
        return new SslHandler(engine, handshakes);
    }

    /// Tells a peer in plaintext when only one of the two uses TLS.
    private final class FirstByte extends ChannelInboundHandlerAdapter {
        private final Consumer<String> refused;

        FirstByte(Consumer<String> refused) {
            this.refused = refused;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            boolean isTls = bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD;
            if (isTls == (contexts != null)) {
                context.fireChannelRead(bytes);
                context.pipeline().remove(this);
                return;
            }
            bytes.release();
            refused.accept(MISMATCH);
            Frame refusal = new Frame.Refused(MISMATCH);
            context.writeAndFlush(
                    Unpooled.wrappedBuffer(
                            refusal.head().toByteArray(), refusal.body().toByteArray()));
            context.close();
        }
    }
}
