package io.quorate.common.env.usage;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;

/// The memory of this process.
///
/// @param residentBytes including what the storage engine holds off the heap; outside Linux only the heap
/// @param totalBytes of the machine, or the limit of the container; 0 if unknown
public record MemoryUse(long residentBytes, long totalBytes) {
    public static MemoryUse read() {
        List<String> resident = MachineUse.lines("/proc/self/status", "VmRSS:");
        return new MemoryUse(
                resident.isEmpty()
                        ? Runtime.getRuntime().totalMemory()
                        : Long.parseLong(resident.getFirst().replaceAll("\\D", "")) * 1024,
                ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                        ? system.getTotalMemorySize()
                        : 0);
    }
}
