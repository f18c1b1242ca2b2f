package io.quorate.server.net;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.codec.VersionRange;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// One call over a connection of its own, by a process that has no node id yet or has not begun to listen.
public final class GuestCall {
    private static final int CONNECT_MILLIS = 1_000;
    private static final long CALL_ID = 1;

    /// Includes retired versions, so that a starting node can find out that others still run at one. The services for guests
    /// have not changed since version 2.
    private static final VersionRange VERSIONS =
            new VersionRange(2, VersionRange.SUPPORTED.newest());

    public sealed interface Result<R> {}

    public record Answered<R>(R reply) implements Result<R> {}

    /// The node accepted the connection, but could not answer yet.
    public record NotReady<R>(String why) implements Result<R> {}

    /// Whatever listens there is not the expected node; trying again will not help.
    public record Refused<R>(String why) implements Result<R> {}

    public record Unreachable<R>(String why) implements Result<R> {}

    private final long clusterId;
    private final InetSocketAddress address;
    private final int target;
    private final PeerTls tls;

    /// @param address resolved for each call
    /// @param target the node that is expected there; null for any
    public GuestCall(
            long clusterId, InetSocketAddress address, @Nullable NodeId target, PeerTls tls) {
        this.tls = tls;
        this.clusterId = clusterId;
        this.address = address;
        this.target = target == null ? 0 : target.value();
    }

    /// Blocks until the answer comes, or the node has been silent for five heartbeats.
    public <Q, R> Result<R> call(Network.Service<Q, R> service, Q request) {
        ByteWriter body = new ByteWriter();
        service.requests().write(request, body);
        ByteWriter out = new ByteWriter();
        out.putRaw(
                new Frame.Hello(
                                clusterId,
                                Frame.GUEST,
                                target,
                                VERSIONS,
                                Priority.SYSTEM,
                                Frame.NO_PROCESS,
                                ByteSlice.EMPTY)
                        .head());
        Frame call = new Frame.Call(CALL_ID, service.name(), body.intoSlice());
        out.putRaw(call.head());
        out.putRaw(call.body());
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address.getHostString(), address.getPort()),
                    CONNECT_MILLIS);
            socket.setSoTimeout((int) Heartbeat.INTERVAL.multipliedBy(5).toMillis());
            Socket secured = tls.dial(socket);
            secured.getOutputStream().write(out.backingArray(), 0, out.length());
            return awaitAnswer(secured, service);
        } catch (SSLException e) {
            // With such a cause, the connection broke during the handshake.
            return e.getCause() instanceof IOException
                    ? new Unreachable<>("connection closed")
                    : new Refused<>(PeerTls.describe(e));
        } catch (CorruptBytes e) {
            return new Refused<>("it is not the --listen address of a Quorate node");
        } catch (IOException e) {
            return new Unreachable<>(e.getMessage() == null ? "connection closed" : e.getMessage());
        }
    }

    private static <R> Result<R> awaitAnswer(Socket socket, Network.Service<?, R> service)
            throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            switch (read(in)) {
                case Frame.Reply(long id, _, _, ByteSlice reply) when id == CALL_ID -> {
                    return new Answered<>(service.replies().read(new ByteReader(reply)));
                }
                case Frame.Failed failed when failed.id() == CALL_ID -> {
                    return new NotReady<>(failed.why());
                }
                case Frame.Refused(String reason) -> {
                    return new Refused<>(reason);
                }
                case Frame.Reply _ ->
                        socket.getOutputStream().write(Frame.ping().head().toByteArray());
                case Frame.Failed _ -> {
                    // The answer to a ping.
                }
                case Frame.Hello _, Frame.Call _, Frame.Message _ ->
                        throw new CorruptBytes("the called side sends replies only");
            }
        }
    }

    private static Frame read(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length <= 0 || length > Frame.BYTES_MAX) {
            throw new CorruptBytes("a frame of " + length + " bytes");
        }
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return Frame.read(ByteSlice.wrap(bytes));
    }
}
