package io.quorate.common.env.usage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Reads [ThreadTimes] from the scheduler statistics of Linux, which has a file for each thread.
/// Elsewhere the times stay 0. For any thread.
public final class ThreadTimesMeter {
    private final Path threads;

    // Guarded by this.
    private Map<Path, ThreadTimes> lastReadings = Map.of();
    private ThreadTimes total = ThreadTimes.UNKNOWN;

    /// Measures this process.
    public ThreadTimesMeter() {
        this(Path.of("/proc/self/task"));
    }

    ThreadTimesMeter(Path threads) {
        this.threads = threads;
    }

    /// Returns the times so far. A thread that has ended counts up to its last reading.
    public synchronized ThreadTimes read() {
        List<Path> living;
        try (Stream<Path> listed = Files.list(threads)) {
            living = listed.toList();
        } catch (IOException absent) {
            return total;
        }
        Map<Path, ThreadTimes> readings = new HashMap<>();
        for (Path thread : living) {
            ThreadTimes before = lastReadings.getOrDefault(thread, ThreadTimes.UNKNOWN);
            List<String> lines = MachineUse.lines(thread.resolve("schedstat").toString(), "");
            String[] fields = String.join(" ", lines).split(" ", -1);
            ThreadTimes now =
                    fields.length < 2
                            ? before
                            : new ThreadTimes(Long.parseLong(fields[0]), Long.parseLong(fields[1]));
            readings.put(thread, now);
            // A new thread may have the number of an ended one.
            total =
                    new ThreadTimes(
                            total.runNanos() + Math.max(0, now.runNanos() - before.runNanos()),
                            total.waitNanos() + Math.max(0, now.waitNanos() - before.waitNanos()));
        }
        lastReadings = readings;
        return total;
    }
}
