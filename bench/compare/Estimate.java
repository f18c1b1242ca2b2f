import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// A geometric mean of ratios, and the half width of its 95 % confidence interval. Both are natural logarithms.
record Estimate(double mean, double margin) {
    /// Builds that differ by less than 5 % count as the same.
    private static final double TOLERANCE = Math.log(1.05);

    enum Verdict {
        /// The two copies of the baseline differ, so the candidate's ratio means nothing.
        UNUSABLE,
        SLOWER,
        FASTER,
        /// The whole range is within the tolerance.
        SAME,
        /// The range is too wide for another verdict.
        UNDECIDED
    }

    /// Estimates the mean of two or more ratios.
    static Estimate of(double[] ratios) {
        double[] logs = Arrays.stream(ratios).map(Math::log).toArray();
        double mean = Arrays.stream(logs).average().orElseThrow();
        double squares = Arrays.stream(logs).map(log -> (log - mean) * (log - mean)).sum();
        int freedom = logs.length - 1;
        return new Estimate(
                mean, studentQuantile(freedom) * Math.sqrt(squares / freedom / logs.length));
    }

    /// Averages independent estimates, with equal weights.
    static Estimate average(List<Estimate> parts) {
        double squares = parts.stream().mapToDouble(part -> part.margin * part.margin).sum();
        return new Estimate(
                parts.stream().mapToDouble(Estimate::mean).average().orElseThrow(),
                Math.sqrt(squares) / parts.size());
    }

    /// Judges this ratio of the candidate's time to the baseline's.
    Verdict verdict(Estimate control) {
        double distance = Math.abs(mean);
        // A time of zero gives no number, which fails every comparison.
        if (!(Math.abs(control.mean) <= TOLERANCE)) {
            return Verdict.UNUSABLE;
        }
        if (distance > TOLERANCE && distance > margin) {
            return mean > 0 ? Verdict.SLOWER : Verdict.FASTER;
        }
        return distance + margin <= TOLERANCE ? Verdict.SAME : Verdict.UNDECIDED;
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%.3f (%.2f–%.2f)",
                Math.exp(mean),
                Math.exp(mean - margin),
                Math.exp(mean + margin));
    }

    /// Approximates the 97.5th percentile of Student's t, within 1 % from two degrees of freedom.
    private static double studentQuantile(double freedom) {
        return 1.96 + (2.372 + (2.823 + (2.556 + 1.59 / freedom) / freedom) / freedom) / freedom;
    }
}
