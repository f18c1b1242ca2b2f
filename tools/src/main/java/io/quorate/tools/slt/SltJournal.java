package io.quorate.tools.slt;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What is done, in a text file, so that a run which was stopped goes on where it was. A line for each
/// file: `passed failed skipped millis name`; below it, indented, what failed or was slow.
final class SltJournal {
    private static final int FIELDS = 5;

    private final @Nullable Path file;

    SltJournal(@Nullable Path file) {
        this.file = file;
    }

    /// The files that are done, without what failed or was slow in them.
    List<SltResult> done() throws IOException {
        List<SltResult> done = new ArrayList<>();
        if (file == null || !Files.exists(file)) {
            return done;
        }
        for (String line : Files.readAllLines(file)) {
            if (line.isEmpty() || Character.isWhitespace(line.charAt(0))) {
                continue;
            }
            String[] fields = line.split(" ", FIELDS);
            if (fields.length != FIELDS) {
                throw new IllegalStateException(
                        file + " is no journal of this command: it has a line \"" + line + "\"");
            }
            done.add(
                    new SltResult(
                            new SltReport(
                                    fields[4],
                                    Long.parseLong(fields[0]),
                                    Long.parseLong(fields[1]),
                                    Long.parseLong(fields[2]),
                                    List.of(),
                                    List.of()),
                            Long.parseLong(fields[3])));
        }
        return done;
    }

    void add(SltResult result) throws IOException {
        if (file == null) {
            return;
        }
        SltReport report = result.report();
        List<String> lines = new ArrayList<>();
        lines.add(
                "%d %d %d %d %s"
                        .formatted(
                                report.passed(),
                                report.failed(),
                                report.skipped(),
                                result.millis(),
                                report.file()));
        lines.addAll(report.details());
        Files.write(file, lines, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
