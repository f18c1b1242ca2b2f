package io.quorate.sql.optimize.option;

/// Which parts of plans several nodes carry out together.
public enum StageChoice {
    /// Joins of so many rows that it pays.
    AUTO(1_000_000),
    /// All that can be.
    ON(0),
    /// None.
    OFF(Double.POSITIVE_INFINITY);

    private final double rowsMin;

    StageChoice(double rowsMin) {
        this.rowsMin = rowsMin;
    }

    /// How many rows the sides of a join must have together.
    public double rowsMin() {
        return rowsMin;
    }
}
