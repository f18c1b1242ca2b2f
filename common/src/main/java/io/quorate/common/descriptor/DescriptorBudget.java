package io.quorate.common.descriptor;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// One node's shares of the file descriptors that its process may have open. Everything that clients can make a node open
/// has a share, so that the log and the storage engine always get theirs.
///
/// @param limit of the process, as `ulimit -n`
/// @param nodes how many share the process
public record DescriptorBudget(long limit, int nodes) {
    /// For jars, the JDK's own files and the standard streams.
    private static final int PROCESS_RESERVE = 128;

    /// For listeners, selectors, the first log segments and peers, and the files being written by flushes and compactions.
    private static final int NODE_RESERVE = 40;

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
        return new DescriptorBudget(limit < 0 ? Integer.MAX_VALUE : limit, nodes);
    }

    /// The storage engine's open files.
    public int engineFiles() {
        return Math.clamp(shared() / 5, ENGINE_FILES_MIN, ENGINE_FILES_MAX);
    }

    /// Temporary files that stay open between reads and writes.
    public int temporaryFiles() {
        return Math.clamp(shared() / 16, SHARE_MIN, TEMPORARY_FILES_MAX);
    }

    /// Connections to the HTTP port; as many again to the peer port before their handshake.
    public int listenerSockets() {
        return Math.clamp(shared() / 32, SHARE_MIN, LISTENER_SOCKETS_MAX);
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

    /// An eighth stays free for further log segments, snapshots, peers, and sockets that are being closed.
    private long rest() {
        return shared()
                - shared() / 8
                - engineFiles()
                - temporaryFiles()
                - 2L * listenerSockets()
                - loginSockets();
    }

    private long shared() {
        return (limit - PROCESS_RESERVE) / nodes - NODE_RESERVE;
    }
}
