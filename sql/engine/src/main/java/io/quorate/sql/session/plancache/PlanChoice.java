package io.quorate.sql.session.plancache;

/// Counts the runs of a prepared statement that had its generic plan, and those that had a plan for their values.
public final class PlanChoice {
    private long genericRuns;
    private CustomRuns customRuns = CustomRuns.NONE;

    /// The runs that had custom plans.
    ///
    /// @param cost of all those plans, by which a node of release 0.3 chooses the next one
    public record CustomRuns(long count, double cost) {
        public static final CustomRuns NONE = new CustomRuns(0, 0);

        public CustomRuns since(CustomRuns earlier) {
            return new CustomRuns(count - earlier.count, cost - earlier.cost);
        }
    }

    /// Counts one run.
    ///
    /// @param added [CustomRuns#NONE] if it had the generic plan
    public void count(CustomRuns added) {
        if (added.count() == 0) {
            genericRuns++;
        } else {
            customRuns =
                    new CustomRuns(customRuns.count + added.count, customRuns.cost + added.cost);
        }
    }

    public long genericRuns() {
        return genericRuns;
    }

    public CustomRuns customRuns() {
        return customRuns;
    }
}
