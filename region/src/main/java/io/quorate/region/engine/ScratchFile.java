package io.quorate.region.engine;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A file that is written, read back and deleted. On Linux it stays in memory (`memfd_create`).
///
/// RocksDB syncs each SST file that it builds, and evicts it from the page cache. On a disk that costs a write and a read,
/// and the syncs of the Raft log wait behind both.
final class ScratchFile implements Closeable {
    private static final int MFD_CLOEXEC = 1;
    private static final int NO_DESCRIPTOR = -1;

    private static final @Nullable MethodHandle CREATE =
            function("memfd_create", ValueLayout.ADDRESS, ValueLayout.JAVA_INT);
    private static final @Nullable MethodHandle CLOSE = function("close", ValueLayout.JAVA_INT);

    private final Path onDisk;
    private int descriptor;

    /// @param onDisk used where the system offers no file in memory
    ScratchFile(Path onDisk) {
        this.onDisk = onDisk;
        try (Arena arena = Arena.ofConfined()) {
            descriptor = call(CREATE, arena.allocateFrom("quorate-sst"), MFD_CLOEXEC);
        }
        if (!Files.isWritable(path())) {
            closeDescriptor();
        }
    }

    Path path() {
        return descriptor == NO_DESCRIPTOR ? onDisk : Path.of("/proc/self/fd/" + descriptor);
    }

    @Override
    public void close() throws IOException {
        closeDescriptor();
        Files.deleteIfExists(onDisk);
    }

    private void closeDescriptor() {
        if (descriptor != NO_DESCRIPTOR) {
            call(CLOSE, descriptor);
            descriptor = NO_DESCRIPTOR;
        }
    }

    /// Returns -1 if the function fails or does not exist.
    private static int call(@Nullable MethodHandle function, Object... arguments) {
        try {
            return function == null ? -1 : (int) function.invokeWithArguments(arguments);
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("the C library cannot be called", e);
        }
    }

    @SuppressWarnings("restricted")
    private static @Nullable MethodHandle function(String name, MemoryLayout... parameters) {
        Linker linker = Linker.nativeLinker();
        FunctionDescriptor type = FunctionDescriptor.of(ValueLayout.JAVA_INT, parameters);
        return linker.defaultLookup()
                .find(name)
                .map(address -> linker.downcallHandle(address, type))
                .orElse(null);
    }
}
