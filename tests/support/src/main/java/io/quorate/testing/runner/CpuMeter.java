package io.quorate.testing.runner;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Measures the CPU time of a process and of all processes that it starts, by sampling them.
///
/// Linux adds the time of an ended process to the parent that waits for it, so a child counts in
/// full however short it lives. A daemon such as PostgreSQL has no such parent: the meter finds it
/// by its working directory, and misses what it uses after the last sample. Without `/proc`, only
/// descendants count, each up to its last sample.
final class CpuMeter {
    /// The unit of the times in `/proc`.
    private static final long TICK_MILLIS = 10;

    /// One sample of a process.
    ///
    /// @param reapedMillis the time of the ended children for which the process has waited
    private record Usage(long parent, long ownMillis, long reapedMillis) {}

    private final ProcessHandle root;
    private final Optional<Path> daemonFolder;
    private Map<Long, Usage> previous = Map.of();
    private long totalMillis;

    /// @param daemonFolder a real path; processes that work below it count too
    CpuMeter(ProcessHandle root, Optional<Path> daemonFolder) {
        this.root = root;
        this.daemonFolder = daemonFolder;
    }

    /// Takes a sample, and returns the time used since the root process started.
    Duration sample() {
        Map<Long, Usage> current = readAll();
        Map<Long, Long> counted = countedTimeOfEnded(current);
        current.forEach((pid, now) -> {
            Usage before = previous.getOrDefault(pid, new Usage(0, 0, 0));
            long reaped = now.reapedMillis() - before.reapedMillis();
            totalMillis += Math.max(0, now.ownMillis() - before.ownMillis());
            totalMillis += Math.max(0, reaped - counted.getOrDefault(pid, 0L));
        });
        previous = current;
        return Duration.ofMillis(totalMillis);
    }

    /// Sums what earlier samples counted for the processes that have ended since, by their nearest
    /// living ancestor. That time appears again in the ancestor's reaped time.
    private Map<Long, Long> countedTimeOfEnded(Map<Long, Usage> current) {
        Map<Long, Long> counted = new HashMap<>();
        previous.forEach((pid, usage) -> {
            if (!current.containsKey(pid)) {
                long ancestor = usage.parent();
                while (!current.containsKey(ancestor) && previous.containsKey(ancestor)) {
                    ancestor = previous.get(ancestor).parent();
                }
                counted.merge(ancestor, usage.ownMillis() + usage.reapedMillis(), Long::sum);
            }
        });
        return counted;
    }

    /// Reads all processes again if one ends meanwhile, because its parent may or may not have had
    /// its time yet.
    private Map<Long, Usage> readAll() {
        Set<ProcessHandle> processes = new HashSet<>(Set.of(root));
        root.descendants().forEach(processes::add);
        ProcessHandle.allProcesses()
                .filter(each -> previous.containsKey(each.pid()) || worksInDaemonFolder(each))
                .forEach(processes::add);
        Map<Long, Usage> all = new HashMap<>();
        do {
            all.clear();
            processes.forEach(each -> read(each).ifPresent(usage -> all.put(each.pid(), usage)));
        } while (processes.removeIf(each -> !each.isAlive()));
        return all;
    }

    private boolean worksInDaemonFolder(ProcessHandle process) {
        try {
            return daemonFolder.isPresent()
                    && Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd"))
                            .startsWith(daemonFolder.get());
        } catch (IOException endedOrOfAnotherUser) {
            return false;
        }
    }

    private static Optional<Usage> read(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), ISO_8859_1);
            // The fields behind the program's name, from the third of proc_pid_stat(5).
            String[] at = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return Optional.of(
                    new Usage(
                            Long.parseLong(at[1]),
                            (Long.parseLong(at[11]) + Long.parseLong(at[12])) * TICK_MILLIS,
                            (Long.parseLong(at[13]) + Long.parseLong(at[14])) * TICK_MILLIS));
        } catch (IOException endedOrNotLinux) {
            return process.info().totalCpuDuration().map(own -> new Usage(0, own.toMillis(), 0));
        }
    }
}
