package io.quorate.pgwire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.quorate.pgwire.internal.ClientSecurity;
import io.quorate.pgwire.internal.ProxyProtocol;
import io.quorate.pgwire.message.FrontendMessage;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers requests for encryption, and starts TLS after an SSLRequest or a direct ClientHello. It runs on the event
/// loop, so no byte is read between the answer and the switch to TLS.
final class TlsNegotiation extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(TlsNegotiation.class);
    private static final String ALPN = "postgresql";
    private static final byte HANDSHAKE_RECORD = 0x16;

    private final @Nullable ClientTls tls;
    private final Executor handshakes;
    private final Set<FrontendMessage.EncryptionRequest> answered = new HashSet<>();

    /// @param tls null if the server has no certificate
    TlsNegotiation(@Nullable ClientTls tls, Executor handshakes) {
        this.tls = tls;
        this.handshakes = handshakes;
    }

    /// Belongs before the decoder: it looks at the first byte.
    ChannelHandler directTls() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                if (tls != null
                        && message instanceof ByteBuf bytes
                        && bytes.isReadable()
                        && bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD) {
                    SslHandler handler = start(context, tls, true);
                    context.pipeline().addAfter(context.name(), null, handler);
                    ClientSecurity.offerNodeKeyLogin(
                            context.pipeline().context(handler), tls.contexts());
                }
                context.fireChannelRead(message);
                context.pipeline().remove(this);
            }
        };
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!(message instanceof FrontendMessage.EncryptionRequest request)) {
            context.fireChannelRead(message);
            context.pipeline().remove(this);
        } else if (!answered.add(request) || ((ClientChannel) context.channel()).tls() != null) {
            context.close();
        } else if (request.isTls() && tls != null) {
            context.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {'S'}));
            SslHandler handler = start(context, tls, false);
            context.pipeline().addFirst(handler);
            ClientSecurity.offerNodeKeyLogin(context.pipeline().context(handler), tls.contexts());
        } else {
            context.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {'N'}));
        }
    }

    /// @param isDirect whether the client must name the protocol by ALPN, which tells it from other users of TLS
    private SslHandler start(ChannelHandlerContext context, ClientTls tls, boolean isDirect) {
        ClientChannel channel = (ClientChannel) context.channel();
        SSLEngine engine = ClientSecurity.startTls(channel, tls.contexts());
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {ALPN});
        engine.setSSLParameters(parameters);
        channel.encryptWith(engine);
        SslHandler handler = new SslHandler(engine, handshakes);
        handler.handshakeFuture()
                .addListener(handshake -> {
                    if (!handshake.isSuccess()) {
                        log.info(
                                "TLS handshake failed remote={} reason=\"{}\"",
                                ProxyProtocol.clientOf(channel),
                                handshake.cause().getMessage());
                    } else if (isDirect && !ALPN.equals(engine.getApplicationProtocol())) {
                        channel.close();
                    }
                });
        return handler;
    }
}
