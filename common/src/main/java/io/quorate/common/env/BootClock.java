package io.quorate.common.env;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/// The clock that counts the time for which the machine slept, which `System.nanoTime` leaves out on
/// Linux and macOS: `clock_gettime` of the C library.
final class BootClock {
    /// CLOCK_BOOTTIME, see clock_gettime(2).
    private static final int LINUX_BOOTTIME = 7;

    /// CLOCK_MONOTONIC, which on macOS counts sleep.
    private static final int MACOS_MONOTONIC = 6;

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    /// A constant, so that the JIT compiler inlines the call.
    private static final MethodHandle CLOCK_GETTIME = link();

    private final int clock =
            System.getProperty("os.name").startsWith("Mac") ? MACOS_MONOTONIC : LINUX_BOOTTIME;

    /// Needs native access, which the launcher grants, as RocksDB does.
    @SuppressWarnings("restricted")
    private static MethodHandle link() {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow("clock_gettime"),
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS),
                Linker.Option.critical(true));
    }

    long nanos() {
        long[] time = new long[2];
        int failed;
        try {
            failed = (int) CLOCK_GETTIME.invokeExact(clock, MemorySegment.ofArray(time));
        } catch (Throwable e) {
            throw new IllegalStateException("clock_gettime cannot be called", e);
        }
        if (failed != 0) {
            throw new IllegalStateException("there is no clock " + clock + " on this machine");
        }
        return time[0] * NANOS_PER_SECOND + time[1];
    }
}
