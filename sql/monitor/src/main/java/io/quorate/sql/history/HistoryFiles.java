package io.quorate.sql.history;

import io.quorate.common.env.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// A node's history on disk: one file for each hour, which is rewritten with longer steps as it ages. For one thread.
///
/// The number of steps and the size of each are limited, so no load can shorten the retention or exceed the stated size.
final class HistoryFiles {
    static final long HOUR_MILLIS = 3_600_000;
    static final int KEPT_HOURS = 14 * 24;

    /// More than an hour of full steps. Only a clock that keeps going back reaches it.
    static final long FILE_BYTES_MAX = 32 << 20;

    private static final String DIRECTORY = "history";
    private static final String REWRITTEN = DIRECTORY + "/rewritten";

    private final Disk disk;

    /// The hour whose file is known to be intact up to `end`; -1 if there is none.
    private long appendedHour = -1;

    private long end;

    HistoryFiles(Disk disk) {
        this.disk = disk;
    }

    /// The length of the steps in a file that is so many hours old.
    static long stepMillisAt(long ageHours) {
        if (ageHours <= 2) {
            return Step.SHORTEST_MILLIS;
        }
        return ageHours <= 48 ? HOUR_MILLIS / 12 : HOUR_MILLIS;
    }

    /// Before the first append to a file, it also ages the others.
    ///
    /// @param steps with the same start
    void append(List<Step> steps) throws IOException {
        long hour = steps.getFirst().startMillis() / HOUR_MILLIS;
        boolean isFirst = hour != appendedHour;
        appendedHour = -1;
        try (StepFile file = open(pathOf(hour))) {
            if (isFirst) {
                end = file.truncateTornTail();
                age(hour);
            }
            if (end < FILE_BYTES_MAX) {
                end = file.write(steps, end);
            }
        }
        appendedHour = hour;
    }

    void read(HistoryQuery query, Consumer<Step> steps) throws IOException {
        for (long hour : hours()) {
            if (query.overlaps(hour * HOUR_MILLIS, HOUR_MILLIS)) {
                try (StepFile file = open(pathOf(hour))) {
                    file.read(query, steps);
                }
            }
        }
    }

    /// Changes every stored step, durably. It holds one step in memory at a time, and drops damaged ones.
    void replaceSteps(UnaryOperator<Step> change) throws IOException {
        appendedHour = -1;
        List<Long> hours = hours();
        for (long hour : hours) {
            disk.delete(REWRITTEN);
            try (StepFile file = open(pathOf(hour));
                    StepFile rewritten = open(REWRITTEN)) {
                long position = 0;
                for (StepFile.Header header : file.headers()) {
                    Step step = file.stepOf(header);
                    if (step != null) {
                        position = rewritten.write(List.of(change.apply(step)), position);
                    }
                }
                rewritten.file().sync();
            }
            disk.rename(REWRITTEN, pathOf(hour));
        }
        if (!hours.isEmpty()) {
            disk.syncDirectory(DIRECTORY);
        }
    }

    /// After a clock has been set back, files lie on both sides of the present. Each still gets an age of its own, which bounds their size.
    private void age(long nowHour) throws IOException {
        List<Long> hours = new ArrayList<>(hours());
        hours.sort(Comparator.comparingLong(hour -> Math.abs(nowHour - hour)));
        for (int rank = hours.size() - 1; rank > 0; rank--) {
            long hour = hours.get(rank);
            long age = Math.max(rank, nowHour - hour);
            if (age > KEPT_HOURS) {
                disk.delete(pathOf(hour));
            } else {
                coarsen(hour, stepMillisAt(age));
            }
        }
    }

    /// A crash leaves the old file or the new one, which have the same sums.
    private void coarsen(long hour, long stepMillis) throws IOException {
        List<Step> steps = new ArrayList<>();
        try (StepFile file = open(pathOf(hour))) {
            if (file.headers().stream().allMatch(header -> header.millis() >= stepMillis)) {
                return;
            }
            long start = hour * HOUR_MILLIS;
            for (Series series : Series.values()) {
                HistoryQuery all =
                        new HistoryQuery(
                                series, start, start + HOUR_MILLIS, stepMillis, Entry.ANY_ROLE);
                Rollup rollup = new Rollup(all, series.stepBytesMax());
                file.read(all, rollup::add);
                steps.addAll(rollup.steps());
            }
        }
        disk.delete(REWRITTEN);
        try (StepFile rewritten = open(REWRITTEN)) {
            rewritten.write(steps, 0);
            rewritten.file().sync();
        }
        disk.rename(REWRITTEN, pathOf(hour));
    }

    private List<Long> hours() throws IOException {
        return disk.list(DIRECTORY).stream()
                .filter(name -> name.matches("0|[1-9][0-9]{0,9}"))
                .map(Long::valueOf)
                .sorted()
                .toList();
    }

    private StepFile open(String path) throws IOException {
        return new StepFile(disk.open(path));
    }

    private static String pathOf(long hour) {
        return DIRECTORY + "/" + hour;
    }
}
