package io.quorate.sql.history;

import io.quorate.common.env.Disk;
import java.io.IOException;
import java.util.ArrayList;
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

    /// A gap between the files counts as age only after the node has written this many later ones.
    private static final int SETTLED_HOURS = 24;

    private static final String DIRECTORY = "history";
    private static final String REWRITTEN = DIRECTORY + "/rewritten";

    private final Disk disk;

    /// The hour whose file is known to be intact up to `end`; -1 if there is none.
    private long appendedHour = -1;

    private long end;
    private StatementTexts appendedTexts = new StatementTexts();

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
                appendedTexts = new StatementTexts();
                file.read(Series.STATEMENTS, _ -> true, appendedTexts::note);
                age(hour);
            }
            if (end < FILE_BYTES_MAX) {
                end = file.write(pack(steps, appendedTexts), end);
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

    private List<Step> pack(List<Step> steps, StatementTexts texts) {

        return steps.stream()
                .map(step -> step.series() == Series.STATEMENTS ? texts.pack(step) : step)
                .toList();
    }

    /// Coarsens and deletes the files by their ages. The clock may have jumped, so a file's age is
    /// at first only the number of newer files. Those before and after the present are counted
    /// apart, which keeps their ages through a jump in either direction.
    private void age(long nowHour) throws IOException {
        List<Long> newestFirst = hours().reversed();
        List<Long> past = newestFirst.stream().filter(hour -> hour < nowHour).toList();
        List<Long> future = newestFirst.stream().filter(hour -> hour > nowHour).toList();
        for (List<Long> side : List.of(past, future)) {
            for (int rank = side.size(); rank > 0; rank--) {
                long hour = side.get(rank - 1);
                long age = Math.max(rank, settledAge(hour, nowHour, past));
                if (age > KEPT_HOURS) {
                    disk.delete(pathOf(hour));
                } else {
                    coarsen(hour, stepMillisAt(age));
                }
            }
        }
    }

    /// Returns the age of a file by the clock of a day ago, which has since proved steady; 0 if
    /// that clock says nothing about it. A file that is further ahead of the present than history
    /// lasts was written under a wrong one, and has expired.
    ///
    /// @param past the hours of the files before the present, newest first
    private static long settledAge(long hour, long nowHour, List<Long> past) {
        if (past.size() < SETTLED_HOURS) {
            return 0;
        }
        if (hour - nowHour > KEPT_HOURS) {
            return Long.MAX_VALUE;
        }
        long behind = past.get(SETTLED_HOURS - 1) - hour;
        return behind < 0 ? 0 : SETTLED_HOURS + behind;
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
                Rollup rollup = new Rollup(all, series.heldBytesMax());
                file.read(all, rollup::add);
                steps.addAll(rollup.steps());
            }
        }
        disk.delete(REWRITTEN);
        try (StepFile rewritten = open(REWRITTEN)) {
            rewritten.write(pack(steps, new StatementTexts()), 0);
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
