package io.quorate.tools.slt;

import java.io.PrintWriter;
import java.util.Map;
import java.util.TreeMap;

/// Counts what passed and failed, by folder and in all.
final class SltSummary {
    private final Map<String, Sum> folders = new TreeMap<>();
    private Sum total = new Sum(0, 0, 0, 0, 0);

    private record Sum(long files, long passed, long failed, long skipped, long millis) {
        Sum plus(Sum other) {
            return new Sum(
                    files + other.files,
                    passed + other.passed,
                    failed + other.failed,
                    skipped + other.skipped,
                    millis + other.millis);
        }

        @Override
        public String toString() {
            return "%,d passed, %,d failed, %,d skipped in %,d files; %,d a second of a connection"
                    .formatted(
                            passed,
                            failed,
                            skipped,
                            files,
                            SltResult.rate(passed + failed, millis));
        }
    }

    void add(String folder, SltResult result) {
        SltReport report = result.report();
        Sum one = new Sum(1, report.passed(), report.failed(), report.skipped(), result.millis());
        folders.merge(folder, one, Sum::plus);
        total = total.plus(one);
    }

    boolean allPassed() {
        return total.failed == 0 && total.passed > 0;
    }

    void print(PrintWriter out) {
        if (folders.size() > 1) {
            folders.forEach((folder, sum) ->
                    out.println((folder.isEmpty() ? "(top)" : folder) + ": " + sum));
        }
        out.println("total: " + total);
        if (total.passed + total.failed == 0) {
            out.println("No record ran, so the run fails.");
        }
        out.flush();
    }
}
