package io.quorate.tools.slt;

/// A file that ran to its end.
record SltResult(SltReport report, long millis) {
    /// Records a second, of those that ran.
    long rate() {
        return rate(report.passed() + report.failed(), millis);
    }

    static long rate(long records, long millis) {
        return 1000 * records / Math.max(1, millis);
    }
}
