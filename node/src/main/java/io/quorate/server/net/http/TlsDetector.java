package io.quorate.server.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.quorate.pgwire.internal.ClientSecurity;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/// Starts TLS if a connection's first byte is that of a handshake, with which no HTTP method begins.
final class TlsDetector extends ChannelInboundHandlerAdapter {
    private static final byte HANDSHAKE_RECORD = 0x16;

    private final Supplier<SSLContext> contexts;

    TlsDetector(Supplier<SSLContext> contexts) {
        this.contexts = contexts;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes
                && bytes.isReadable()
                && bytes.getByte(bytes.readerIndex()) == HANDSHAKE_RECORD) {
            SSLEngine engine = ClientSecurity.startTls(context.channel(), contexts);
            context.pipeline().addAfter(context.name(), null, new SslHandler(engine));
        }
        context.fireChannelRead(message);
        context.pipeline().remove(this);
    }
}
