package io.quorate.pgwire.internal;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.AbstractSniHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import io.quorate.sql.internal.login.ClientOrigin;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// Sets up the TLS of a client's connection, and reports the connection's [ClientOrigin].
public final class ClientSecurity {
    /// The TLS server name by which a client asks to log in with a node's key. No host has it.
    public static final String NODE_KEY_HOST = "node-key.invalid";

    /// Set when TLS starts.
    private static final AttributeKey<Supplier<ClientOrigin.Certificate>> CERTIFICATE =
            AttributeKey.valueOf("quorate.clientCertificate");

    private ClientSecurity() {}

    /// Returns the server's engine for a connection, to be wrapped in an [SslHandler].
    ///
    /// @param contexts client certificates count only if it is a [ServedCertificates]
    public static SSLEngine startTls(Channel channel, Supplier<SSLContext> contexts) {
        SSLEngine engine;
        if (contexts instanceof ServedCertificates served) {
            engine = served.newClientEngine();
            channel.attr(CERTIFICATE).set(() -> served.identify(chainOf(engine), false));
        } else {
            engine = contexts.get().createSSLEngine();
            channel.attr(CERTIFICATE).set(ClientOrigin.Certificate.Unverifiable::new);
        }
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        return engine;
    }

    /// Lets a process on this machine log in with a node's key, if it names [#NODE_KEY_HOST].
    ///
    /// @param tls the context of an [SslHandler] that has read nothing yet
    public static void offerNodeKeyLogin(ChannelHandlerContext tls, Supplier<SSLContext> contexts) {
        if (contexts instanceof ServedCertificates served && isLocal(tls.channel())) {
            SSLEngine engine = ((SslHandler) tls.handler()).engine();
            tls.pipeline().addBefore(tls.name(), null, new NodeKeyRequest(served, engine));
        }
    }

    /// Holds the ClientHello back until its server name is known. Other clients are not asked for
    /// a node's certificate, since a driver fails on a key that it cannot read once it is asked.
    private static final class NodeKeyRequest extends AbstractSniHandler<Boolean> {
        private final ServedCertificates served;
        private final SSLEngine engine;

        NodeKeyRequest(ServedCertificates served, SSLEngine engine) {
            this.served = served;
            this.engine = engine;
        }

        @Override
        protected Future<Boolean> lookup(ChannelHandlerContext context, @Nullable String host) {
            return context.executor().newSucceededFuture(NODE_KEY_HOST.equals(host));
        }

        @Override
        protected void onLookupComplete(
                ChannelHandlerContext context, @Nullable String host, Future<Boolean> isRequested) {
            if (isRequested.getNow()) {
                engine.setWantClientAuth(true);
                context.channel()
                        .attr(CERTIFICATE)
                        .set(() -> served.identify(chainOf(engine), true));
            }
            context.pipeline().remove(this);
        }
    }

    /// Describes a connection whose first request has arrived. From any thread.
    public static ClientOrigin originOf(Channel channel) {
        Supplier<ClientOrigin.Certificate> certificate = channel.attr(CERTIFICATE).get();
        return new ClientOrigin(
                ProxyProtocol.clientOf(channel),
                ProxyProtocol.isLoopback(channel),
                ProxyProtocol.lacksHeader(channel),
                certificate != null,
                certificate == null ? new ClientOrigin.Certificate.Absent() : certificate.get());
    }

    private static boolean isLocal(Channel channel) {
        InetAddress peer = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        InetAddress own = ((InetSocketAddress) channel.localAddress()).getAddress();
        return !ProxyProtocol.hasHeader(channel) && (peer.isLoopbackAddress() || peer.equals(own));
    }

    private static List<X509Certificate> chainOf(SSLEngine engine) {
        try {
            return Stream.of(engine.getSession().getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException noneSent) {
            return List.of();
        }
    }
}
