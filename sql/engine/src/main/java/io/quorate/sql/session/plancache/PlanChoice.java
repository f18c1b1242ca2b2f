package io.quorate.sql.session.plancache;

/// Counts the runs of a prepared statement that had its generic plan, and those that had a plan for their values.
public final class PlanChoice {
    private long genericRuns;
    private long customRuns;

    /// Counts one run.
    public void count(boolean isCustom) {
        if (isCustom) {
            customRuns++;
        } else {
            genericRuns++;
        }
    }

    public long genericRuns() {
        return genericRuns;
    }

    public long customRuns() {
        return customRuns;
    }
}
