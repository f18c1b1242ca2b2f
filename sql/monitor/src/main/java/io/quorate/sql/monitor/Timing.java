package io.quorate.sql.monitor;

/// A summary of durations in milliseconds.
///
/// @param squares the sum of the squared deviations from the mean
public record Timing(long count, double total, double min, double max, double squares) {
    /// Collects durations in place, without allocating. Not thread-safe.
    static final class Builder {
        private long count;
        private long totalNanos;
        private long minNanos;
        private long maxNanos;

        /// Deviations are summed from the first duration, which keeps the variance precise.
        private long firstNanos;

        private double squaresFromFirst;

        void add(long nanos) {
            if (count++ == 0) {
                firstNanos = nanos;
                minNanos = nanos;
            }
            totalNanos += nanos;
            minNanos = Math.min(minNanos, nanos);
            maxNanos = Math.max(maxNanos, nanos);
            double distance = (double) (nanos - firstNanos);
            squaresFromFirst += distance * distance;
        }

        Timing build() {
            double distances = (double) (totalNanos - count * firstNanos);
            double squares =
                    count == 0 ? 0 : Math.max(0, squaresFromFirst - distances * distances / count);
            return new Timing(
                    count, totalNanos / 1e6, minNanos / 1e6, maxNanos / 1e6, squares / 1e12);
        }
    }

    public double mean() {
        return count == 0 ? 0 : total / count;
    }

    /// Of the population.
    public double standardDeviation() {
        return count == 0 ? 0 : Math.sqrt(squares / count);
    }

    Timing plus(Timing other) {
        if (count == 0 || other.count == 0) {
            return count == 0 ? other : this;
        }
        long both = count + other.count;
        double distance = other.mean() - mean();
        return new Timing(
                both,
                total + other.total,
                Math.min(min, other.min),
                Math.max(max, other.max),
                squares + other.squares + distance * distance * count * other.count / both);
    }
}
