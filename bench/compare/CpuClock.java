import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Reads the CPU time of a cluster's processes on Linux, less that of the JIT's and RocksDB's threads.
///
/// It reads each process's clock. A sum over threads would lose those that have ended, and `/proc/PID/stat` counts
/// only in steps of 10 ms.
final class CpuClock {
    private static final MethodHandle CLOCK_GETTIME =
            Linker.nativeLinker()
                    .downcallHandle(
                            Linker.nativeLinker().defaultLookup().findOrThrow("clock_gettime"),
                            FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));

    private final List<Integer> pids;
    private final List<Path> compilerThreads = new ArrayList<>();
    private final List<Path> storageThreads = new ArrayList<>();

    CpuClock(List<Integer> pids) {
        this.pids = pids;
    }

    /// Finds the threads to leave out. Readings from before this call cannot be compared with later ones.
    void findThreads() throws IOException {
        compilerThreads.clear();
        storageThreads.clear();
        for (int pid : pids) {
            try (DirectoryStream<Path> threads =
                    Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
                for (Path thread : threads) {
                    String name = nameOf(thread);
                    if (name.contains("CompilerThre")) {
                        compilerThreads.add(thread);
                    } else if (name.startsWith("rocksdb:")) {
                        storageThreads.add(thread);
                    }
                }
            }
        }
    }

    long nanos() throws IOException {
        return pids.stream().mapToLong(CpuClock::processNanos).sum()
                - threadNanos(compilerThreads)
                - storageNanos();
    }

    /// Returns the CPU time of flushes and compactions.
    long storageNanos() throws IOException {
        return threadNanos(storageThreads);
    }

    /// Returns an empty name for a thread that has just ended.
    private static String nameOf(Path thread) throws IOException {
        try {
            return Files.readString(thread.resolve("comm"));
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
            return "";
        }
    }

    private static long threadNanos(List<Path> threads) throws IOException {
        long nanos = 0;
        for (Path thread : threads) {
            nanos += Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ")[0]);
        }
        return nanos;
    }

    private static long processNanos(int pid) {
        int clock = ~pid << 3 | 2; // what clock_getcpuclockid returns
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment time = arena.allocate(JAVA_LONG, 2);
            if ((int) CLOCK_GETTIME.invokeExact(clock, time) == 0) {
                return time.getAtIndex(JAVA_LONG, 0) * 1_000_000_000
                        + time.getAtIndex(JAVA_LONG, 1);
            }
        } catch (Throwable e) {
            throw new AssertionError("cannot call clock_gettime", e);
        }
        throw new IllegalStateException("the node with the process id " + pid + " has ended");
    }
}
