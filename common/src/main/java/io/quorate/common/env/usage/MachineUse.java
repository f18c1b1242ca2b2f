package io.quorate.common.env.usage;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.PlatformManagedObject;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/// Reads [ResourceUse] from the operating system. Only Linux tells of disk reads, and which processes share processors;
/// elsewhere a saturated host shows in `hostCpu` alone.
public final class MachineUse {
    private static final long NANOS_PER_MILLI = 1_000_000L;

    /// In `/sys/dev/block/*/stat`.
    private static final int READ_MILLIS_FIELD = 3;

    private static final long PROCESSOR_SET = processorSet();
    private static final PlatformManagedObject SYSTEM =
            ManagementFactory.getOperatingSystemMXBean();

    private MachineUse() {}

    /// @param directory any on the node's disk
    public static ResourceUse read(Path directory) {
        if (!(SYSTEM instanceof OperatingSystemMXBean system)) {
            return ResourceUse.UNKNOWN;
        }
        // Negative or NaN if unknown.
        double hostCpu = system.getCpuLoad();
        return new ResourceUse(
                PROCESSOR_SET,
                Runtime.getRuntime().availableProcessors(),
                Math.max(0, system.getProcessCpuTime()),
                hostCpu > 0 ? hostCpu : 0,
                diskReadNanos(directory));
    }

    /// Processes share processors if they run under one kernel with the same affinity. If they are limited to fewer than
    /// the host has, they must also be in the same container and control group, since each of those may have its own quota.
    private static long processorSet() {
        List<String> boot = lines("/proc/sys/kernel/random/boot_id", "");
        if (boot.isEmpty()) {
            ProcessHandle self = ProcessHandle.current();
            return hash(self.pid() + " " + self.info().startInstant());
        }
        String identity = boot + " " + lines("/proc/self/status", "Cpus_allowed_list");
        int hostProcessors = lines("/proc/stat", "cpu").size() - 1;
        if (Runtime.getRuntime().availableProcessors() < hostProcessors) {
            identity +=
                    lines("/proc/sys/kernel/hostname", "") + " " + lines("/proc/self/cgroup", "");
        }
        return hash(identity);
    }

    private static long hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
                .getMostSignificantBits();
    }

    private static long diskReadNanos(Path directory) {
        long device;
        try {
            device = (Long) Files.getAttribute(directory, "unix:dev");
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException noDevice) {
            return 0;
        }
        long major = (device >>> 8) & 0xfff;
        long minor = (device & 0xff) | ((device >>> 12) & 0xfff00);
        List<String> stat = lines("/sys/dev/block/" + major + ":" + minor + "/stat", "");
        String[] fields = String.join(" ", stat).trim().split(" +", -1);
        return fields.length > READ_MILLIS_FIELD
                ? Long.parseLong(fields[READ_MILLIS_FIELD]) * NANOS_PER_MILLI
                : 0;
    }

    /// Empty where the system has no such file.
    static List<String> lines(String file, String prefix) {
        try {
            return Files.readAllLines(Path.of(file)).stream()
                    .filter(line -> line.startsWith(prefix))
                    .toList();
        } catch (IOException absent) {
            return List.of();
        }
    }
}
