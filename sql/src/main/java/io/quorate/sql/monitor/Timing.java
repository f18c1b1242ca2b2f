package io.quorate.sql.monitor;

/// A summary of durations in milliseconds.
///
/// @param squares the sum of the squared deviations from the mean
public record Timing(long count, double total, double min, double max, double squares) {
    static final Timing NONE = new Timing(0, 0, 0, 0, 0);

    static Timing ofNanos(long nanos) {
        double millis = nanos / 1e6;
        return new Timing(1, millis, millis, millis, 0);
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
