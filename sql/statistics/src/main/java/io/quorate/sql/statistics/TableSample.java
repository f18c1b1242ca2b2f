package io.quorate.sql.statistics;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.exec.coprocessor.SampledRows;
import io.quorate.sql.plan.Fragment;
import java.util.List;

/// The merged samples and sketches of a table, and their extrapolation to the rows that were not read.
public final class TableSample {
    static final int ROWS_MAX = 30_000;

    /// Three standard errors of an overlap that is computed from sketches, as a fraction of their union.
    private static final double OVERLAP_NOISE = 0.025;

    private final SampledRows all;

    /// The sketches of the even windows, and of the odd ones.
    private final List<SampledRows> halves;

    private final double fraction;
    private final int windows;

    /// @param fraction the probability that a row is read
    /// @param windows in how many runs of consecutive rows
    TableSample(Fragment fragment, double fraction, int windows) {
        this.fraction = fraction;
        this.windows = windows;
        all = new SampledRows(fragment, ROWS_MAX, SampledRows.BYTES_MAX);
        halves =
                fraction == 1
                        ? List.of()
                        : List.of(new SampledRows(fragment, 0, 0), new SampledRows(fragment, 0, 0));
    }

    void add(int half, ByteSlice result) {
        all.add(result);
        if (!isWhole()) {
            halves.get(half).add(result);
        }
    }

    public SampledRows read() {
        return all;
    }

    /// Whether every row was read.
    boolean isWhole() {
        return halves.isEmpty();
    }

    public long tableRows() {
        return Math.round(all.rowsRead() / fraction);
    }

    /// The number of distinct values in the table, by capture and recapture between the halves, corrected for sampling
    /// without replacement. Rows of one window count as one capture, so clustered values do not look frequent.
    public double distinct(int column) {
        double seen = all.distinct(column);
        if (isWhole() || seen == 0) {
            return seen;
        }
        double overlap = halves.get(0).distinct(column) + halves.get(1).distinct(column) - seen;
        double twice = overlap < OVERLAP_NOISE * seen ? 0 : Math.min(seen, overlap);
        double once = seen - twice;
        double unseen = once * once / (4 * twice + once * fraction / (1 - fraction));
        // A window's first value is no sign of further values between the windows; only changes
        // within windows are.
        double byChanges = Math.max(seen, (seen - windows) / fraction);
        return Math.min(Math.min(seen + unseen, byChanges), (double) tableRows());
    }
}
