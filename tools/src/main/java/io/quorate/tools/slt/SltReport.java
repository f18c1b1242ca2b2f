package io.quorate.tools.slt;

import java.util.List;
import java.util.stream.Stream;

/// What came out of one file.
///
/// @param skipped records for other engines
/// @param failures the first ones only; `failed` counts them all
/// @param slow records that took a second or more
public record SltReport(
        String file,
        long passed,
        long failed,
        long skipped,
        List<Failure> failures,
        List<Slow> slow) {
    public SltReport {
        failures = List.copyOf(failures);
        slow = List.copyOf(slow);
    }

    /// Returns the report of a file that could not be run. It counts as one failure.
    static SltReport ofBadFile(String file, List<Failure> faults) {
        return new SltReport(file, 0, 1, 0, faults, List.of());
    }

    /// One line: `select1.test: 1031 passed, 0 failed, 0 skipped`.
    public String summary() {
        return file + ": " + passed + " passed, " + failed + " failed, " + skipped + " skipped";
    }

    /// What failed or was slow, a line for the reason and the statement below it, indented.
    List<String> details() {
        Stream<String> failed =
                failures.stream().map(each -> told(each.line(), each.reason(), each.sql()));
        Stream<String> late =
                slow.stream()
                        .map(each ->
                                told(each.line(), "took " + each.millis() + " ms", each.sql()));
        return Stream.concat(failed, late).toList();
    }

    private String told(int line, String what, String sql) {
        String text = file + (line == 0 ? "" : ":" + line) + ": " + what + "\n" + sql;
        return "  " + text.strip().replace("\n", "\n    ");
    }

    /// @param line of the file, from 1; 0 for the file as a whole
    public record Failure(int line, String sql, String reason) {}

    /// @param line of the file, from 1
    public record Slow(int line, String sql, long millis) {}
}
