package io.quorate.tools.bank.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A TCP relay in front of each node, through which the other nodes reach it. The connections of a cut link
/// stay open and carry nothing, as with a pulled cable. Clients still reach every node.
public final class PeerRelays implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerRelays.class);

    /// A connection begins with a hello that has the sender's node id at this offset
    /// (`docs/internals/rpc.md`).
    private static final int SENDER_OFFSET = 18;

    private static final int CHUNK_BYTES = 16 << 10;
    private static final int CHUNKS_MAX = 4096;
    private static final Duration POLL = Duration.ofMillis(10);

    private final List<ServerSocket> listeners = new ArrayList<>();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final Map<Link, Long> delayNanos = new ConcurrentHashMap<>();

    private record Link(int low, int high) {
        static Link of(int one, int other) {
            return new Link(Math.min(one, other), Math.max(one, other));
        }
    }

    /// @param bytes empty at the end of the stream
    private record Chunk(long readNanos, ByteBuffer bytes) {}

    /// @param ports where the relay of each node listens, from node 1 on
    /// @param nodePorts where those nodes listen
    PeerRelays(List<Integer> ports, List<Integer> nodePorts) throws IOException {
        try {
            for (int i = 0; i < ports.size(); i++) {
                ServerSocket listener =
                        new ServerSocket(ports.get(i), 0, InetAddress.getLoopbackAddress());
                listeners.add(listener);
                int nodeId = i + 1;
                int nodePort = nodePorts.get(i);
                Thread.startVirtualThread(() -> accept(listener, nodeId, nodePort));
            }
        } catch (IOException taken) {
            close();
            throw taken;
        }
    }

    void isolate(int nodeId) {
        heal();
        for (int other = 1; other <= listeners.size(); other++) {
            cut(nodeId, other);
        }
    }

    /// Delays both directions between two nodes, which are numbered from 1.
    public void delay(int one, int other, Duration eachWay) {
        delayNanos.put(Link.of(one, other), eachWay.toNanos());
    }

    public void cut(int one, int other) {
        delayNanos.put(Link.of(one, other), Long.MAX_VALUE);
    }

    public void heal() {
        delayNanos.clear();
    }

    @Override
    public void close() {
        heal();
        listeners.forEach(PeerRelays::closeQuietly);
        sockets.forEach(PeerRelays::closeQuietly);
    }

    private void accept(ServerSocket listener, int nodeId, int nodePort) {
        try {
            while (true) {
                Socket caller = listener.accept();
                sockets.add(caller);
                Thread.startVirtualThread(() -> relay(caller, nodeId, nodePort));
            }
        } catch (IOException closed) {
            log.debug("a relay ends node={}", nodeId, closed);
        }
    }

    private void relay(Socket caller, int nodeId, int nodePort) {
        try (caller;
                Socket node = new Socket(InetAddress.getLoopbackAddress(), nodePort)) {
            caller.setTcpNoDelay(true);
            node.setTcpNoDelay(true);
            byte[] hello = caller.getInputStream().readNBytes(SENDER_OFFSET + Integer.BYTES);
            if (hello.length == SENDER_OFFSET + Integer.BYTES) {
                Link link = Link.of(ByteBuffer.wrap(hello).getInt(SENDER_OFFSET), nodeId);
                node.getOutputStream().write(hello);
                Thread.startVirtualThread(() -> forward(node, caller, link));
                forward(caller, node, link);
            }
        } catch (IOException down) {
            log.debug("a relay cannot reach its node node={}", nodeId, down);
        } finally {
            sockets.remove(caller);
        }
    }

    /// Closes both sockets when either ends. A second thread reads ahead, so that a delay does not limit the bandwidth.
    private void forward(Socket from, Socket to, Link link) {
        BlockingQueue<Chunk> chunks = new LinkedBlockingQueue<>(CHUNKS_MAX);
        Thread reader = Thread.startVirtualThread(() -> readAhead(from, chunks));
        try (from;
                to) {

            Chunk chunk;
            do {
                chunk = chunks.take();
                while (System.nanoTime() - chunk.readNanos() < delayNanos.getOrDefault(link, 0L)) {
                    Thread.sleep(POLL);
                }
                to.getOutputStream().write(chunk.bytes().array());
            } while (chunk.bytes().hasRemaining());
        } catch (IOException | InterruptedException ended) {
            log.debug("a relayed connection ends link={}", link, ended);
        } finally {
            reader.interrupt();
        }
    }

    private static void readAhead(Socket from, BlockingQueue<Chunk> chunks) {
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            int count;
            do {
                count = read(from, buffer);
                chunks.put(
                        new Chunk(
                                System.nanoTime(), ByteBuffer.wrap(Arrays.copyOf(buffer, count))));
            } while (count > 0);
        } catch (InterruptedException _) {
            // The writer has ended.
        }
    }

    /// Returns 0 once the connection is closed or reset.
    private static int read(Socket from, byte[] buffer) {
        try {
            InputStream in = from.getInputStream();
            return Math.max(0, in.read(buffer));
        } catch (IOException _) {
            return 0;
        }
    }

    private static void closeQuietly(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception failed) {
            log.debug("a relay's socket cannot be closed", failed);
        }
    }
}
