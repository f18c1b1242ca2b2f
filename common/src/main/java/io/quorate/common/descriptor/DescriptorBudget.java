package io.quorate.common.descriptor;

import com.sun.management.UnixOperatingSystemMXBean;
import io.quorate.common.env.Priority;
import java.lang.management.ManagementFactory;

/// One node's shares of the file descriptors that its process may have open. Everything that clients can make a node open
/// has a share, so that the log and the storage engine always get theirs.
///
/// @param limit of the process, as `ulimit -n`
/// @param nodes how many share the process
/// @param eventLoops of the process
/// @param peers the other nodes of the cluster
public record DescriptorBudget(long limit, int nodes, int eventLoops, int peers) {
    /// For jars, the JDK's own files and the standard streams.
    private static final int PROCESS_RESERVE = 128;

    /// For listeners, the first log segments, and the files being written by flushes and compactions.
    private static final int NODE_RESERVE = 36;

    /// A selector and its wakeup channel.
    private static final int PER_EVENT_LOOP = 2;

    /// A connection for each priority and direction.
    private static final int PER_PEER = 2 * Priority.values().length;

    /// RocksDB takes no lower limit.
    private static final int ENGINE_FILES_MIN = 20;

    private static final int ENGINE_FILES_MAX = 16_384;
    private static final int SHARE_MIN = 4;
    private static final int LISTENER_SOCKETS_MAX = 256;
    private static final int TEMPORARY_FILES_MAX = 4_096;
    private static final int LOGIN_SOCKETS_MAX = 10_000;

    public static DescriptorBudget ofThisProcess(int nodes) {
        long limit =
                ManagementFactory.getOperatingSystemMXBean()
                                instanceof UnixOperatingSystemMXBean unix
                        ? unix.getMaxFileDescriptorCount()
                        : -1;
        return new DescriptorBudget(limit < 0 ? Integer.MAX_VALUE : limit, nodes, 0, 0);
    }

    public DescriptorBudget withNetwork(int eventLoops, int peers) {
        return new DescriptorBudget(limit, nodes, eventLoops, peers);
    }

    /// The storage engine's open files.
    public int engineFiles() {
        return Math.clamp(shared() / 5, ENGINE_FILES_MIN, ENGINE_FILES_MAX);
    }

    /// Temporary files that stay open between reads and writes.
    public int temporaryFiles() {
        return Math.clamp(shared() / 16, SHARE_MIN, TEMPORARY_FILES_MAX);
    }

    /// Connections to the HTTP port; as many again to the peer port before their handshake. Independent of the network, because
    /// the listeners open before the peers are known.
    public int listenerSockets() {
        return Math.clamp(withNetwork(0, 0).shared() / 32, SHARE_MIN, LISTENER_SOCKETS_MAX);
    }

    /// Client sockets beyond `max_connections`, for logins and cancel requests.
    public int loginSockets() {
        return Math.clamp(shared() / 16, SHARE_MIN, LOGIN_SOCKETS_MAX);
    }

    /// The highest `max_connections`.
    public int connections() {
        return Math.clamp(rest(), SHARE_MIN, Integer.MAX_VALUE / 2);
    }

    /// Whether even the smallest shares exceed the limit.
    public boolean isTooLow() {
        return rest() < SHARE_MIN;
    }

    /// An eighth stays free for further log segments, snapshots, peers that join later, and sockets that are being closed.
    private long rest() {
        return shared()
                - shared() / 8
                - engineFiles()
                - temporaryFiles()
                - 2L * listenerSockets()
                - loginSockets();
    }

    private long shared() {
        return (limit - PROCESS_RESERVE - (long) PER_EVENT_LOOP * eventLoops) / nodes
                - NODE_RESERVE
                - (long) PER_PEER * peers;
    }
}
