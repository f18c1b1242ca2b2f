package io.quorate.region.engine;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lowers the priority of RocksDB's compaction threads on Linux, which derives their disk priority from it too.
///
/// RocksDB's own call sets the lowest priority. On a busy machine that would starve compactions until writes stall.
final class CompactionPriority {
    private static final Logger log = LoggerFactory.getLogger(CompactionPriority.class);

    /// Gives a thread a third of the weight of the others.
    private static final int NICE_STEP = 5;

    private static final int PRIO_PROCESS = 0;

    /// Counted from the field after the thread's name; see proc_pid_stat(5).
    private static final int NICE_FIELD = 16;

    private CompactionPriority() {}

    /// Idempotent, since the engines of a process share the threads. Subcompactions inherit the priority.
    static void lower() {
        Path process = Path.of("/proc/self");
        if (!Files.isDirectory(process.resolve("task"))) {
            return;
        }
        try {
            int nice = niceOf(process) + NICE_STEP;
            for (Path thread : threads()) {
                if (niceOf(thread) < nice
                        && !setNice(Integer.parseInt(thread.toFile().getName()), nice)) {
                    log.info("a compaction thread keeps its priority thread={}", thread);
                }
            }
        } catch (IOException e) {
            log.info("compactions keep their priority why={}", e.toString());
        }
    }

    /// The compaction threads' directories under `/proc`.
    static List<Path> threads() throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            for (Path thread : all) {
                try {
                    if (statOf(thread).contains("(rocksdb:low")) {
                        found.add(thread);
                    }
                } catch (IOException e) {
                    // Other threads may end meanwhile.
                    if (Files.exists(thread)) {
                        throw e;
                    }
                }
            }
        }
        return found;
    }

    static int niceOf(Path thread) throws IOException {
        String stat = statOf(thread);
        return Integer.parseInt(
                stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[NICE_FIELD]);
    }

    private static String statOf(Path thread) throws IOException {
        return Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
    }

    @SuppressWarnings("restricted")
    private static boolean setNice(int thread, int nice) {
        Linker linker = Linker.nativeLinker();
        ValueLayout integer = ValueLayout.JAVA_INT;
        MethodHandle setPriority =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("setpriority"),
                        FunctionDescriptor.of(integer, integer, integer, integer));
        try {
            return (int) setPriority.invokeExact(PRIO_PROCESS, thread, nice) == 0;
        } catch (Throwable e) {
            throw new IllegalStateException("setpriority cannot be called", e);
        }
    }
}
