package io.quorate.tools.bank.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A TCP relay in front of each node, through which the other nodes reach it. While a node is isolated, its
/// connections stay open and carry nothing, as with a pulled cable. Clients still reach it.
final class PeerRelays implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerRelays.class);

    /// A connection begins with a hello that has the sender's node id at this offset
    /// (`docs/internals/rpc.md`).
    private static final int SENDER_OFFSET = 18;

    private static final int BUFFER_BYTES = 64 << 10;
    private static final Partition NONE = new Partition(-1, new CountDownLatch(0));

    private final List<ServerSocket> listeners = new ArrayList<>();
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile Partition partition = NONE;

    private record Partition(int nodeId, CountDownLatch healed) {}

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
        partition = new Partition(nodeId, new CountDownLatch(1));
    }

    void heal() {
        Partition ended = partition;
        partition = NONE;
        ended.healed().countDown();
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
                List<Integer> ends = List.of(ByteBuffer.wrap(hello).getInt(SENDER_OFFSET), nodeId);
                node.getOutputStream().write(hello);
                Thread.startVirtualThread(() -> copy(node, caller, ends));
                copy(caller, node, ends);
            }
        } catch (IOException down) {
            log.debug("a relay cannot reach its node node={}", nodeId, down);
        } finally {
            sockets.remove(caller);
        }
    }

    /// Closes both sockets when either ends.
    private void copy(Socket from, Socket to, List<Integer> ends) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                Partition now = partition;
                if (ends.contains(now.nodeId())) {
                    now.healed().await();
                }
                to.getOutputStream().write(buffer, 0, count);
            }
        } catch (IOException ended) {
            log.debug("a relayed connection ends nodes={}", ends, ended);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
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
