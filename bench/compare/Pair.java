import java.util.List;
import java.util.function.ToDoubleFunction;

/// The cost of one repeat in the same run on the baseline and on the candidate, and on the control beside them.
record Pair(Cost baseline, Cost control, Cost candidate) {
    record Cost(long cpuNanos, long elapsedNanos) {}

    enum Measure {
        CPU("CPU time", Cost::cpuNanos),
        ELAPSED("Elapsed time", Cost::elapsedNanos);

        final String title;
        private final ToDoubleFunction<Cost> nanos;

        Measure(String title, ToDoubleFunction<Cost> nanos) {
            this.title = title;
            this.nanos = nanos;
        }

        double of(Cost cost) {
            return nanos.applyAsDouble(cost);
        }

        /// Divides the candidate's time by the geometric mean of both copies of the baseline.
        Estimate candidate(List<Pair> pairs) {
            return estimate(
                    pairs,
                    pair -> of(pair.candidate) / Math.sqrt(of(pair.baseline) * of(pair.control)));
        }

        Estimate control(List<Pair> pairs) {
            return estimate(pairs, pair -> of(pair.control) / of(pair.baseline));
        }

        private static Estimate estimate(List<Pair> pairs, ToDoubleFunction<Pair> ratio) {
            return Estimate.of(pairs.stream().mapToDouble(ratio).toArray());
        }
    }
}
