package io.quorate.sql.optimize.cost;

import org.apache.calcite.plan.RelOptCost;
import org.apache.calcite.plan.RelOptCostFactory;
import org.apache.calcite.plan.RelOptUtil;

/// The estimated work of a plan. Plans compare by their disabled methods, and then by their work, whose unit is
/// one row read in key order by the region that stores it.
///
/// @param rows row versions read from storage, with a seek counted as several
/// @param cpu rows that operators process, weighted by operator
/// @param roundTrips requests that the gateway waits for, one after another
/// @param bytes sent from regions to the gateway
/// @param disabled operators whose method the session has switched off, however often they run
public record Cost(double rows, double cpu, double roundTrips, double bytes, int disabled)
        implements RelOptCost {
    public static final Cost ZERO = new Cost(0, 0, 0, 0);
    public static final Cost INFINITE = ofCpu(Double.POSITIVE_INFINITY);
    public static final RelOptCostFactory FACTORY = new Factory();

    private static final double ROWS_PER_ROUND_TRIP = 30;
    private static final double BYTES_PER_ROW = 64;

    /// Nested loops multiply costs, and must not reach [#INFINITE], which means that there is no plan.
    private static final double PRODUCT_MAX = 1e100;

    /// What a disabled operator adds to the [#total].
    private static final double DISABLED_ROWS = 1e10;

    public Cost(double rows, double cpu, double roundTrips, double bytes) {
        this(rows, cpu, roundTrips, bytes, 0);
    }

    public static Cost ofCpu(double cpu) {
        return new Cost(0, cpu, 0, 0);
    }

    /// Returns the cost of the same operator if its method may be switched off.
    public Cost disabledIf(boolean isDisabled) {
        return isDisabled ? withDisabled(disabled + 1) : this;
    }

    /// Returns the work alone.
    public Cost withoutDisabled() {
        return withDisabled(0);
    }

    private Cost withDisabled(int count) {
        return new Cost(rows, cpu, roundTrips, bytes, count);
    }

    /// Returns the cost as one number, in which a disabled operator outweighs most work.
    public double total() {
        return work() + disabled * DISABLED_ROWS;
    }

    private double work() {
        return rows + cpu + roundTrips * ROWS_PER_ROUND_TRIP + bytes / BYTES_PER_ROW;
    }

    @Override
    public Cost plus(RelOptCost other) {
        Cost that = (Cost) other;
        return new Cost(
                rows + that.rows,
                cpu + that.cpu,
                roundTrips + that.roundTrips,
                bytes + that.bytes,
                disabled + that.disabled);
    }

    @Override
    public Cost minus(RelOptCost other) {
        return isInfinite()
                ? this
                : plus(other.multiplyBy(-1)).withDisabled(disabled - ((Cost) other).disabled);
    }

    @Override
    public Cost multiplyBy(double factor) {
        if (isInfinite()) {
            return this;
        }
        double bounded = Math.min(factor, PRODUCT_MAX / Math.max(1, work()));
        return new Cost(
                rows * bounded, cpu * bounded, roundTrips * bounded, bytes * bounded, disabled);
    }

    @Override
    public double divideBy(RelOptCost other) {
        return total() / ((Cost) other).total();
    }

    @Override
    public double getRows() {
        return rows;
    }

    @Override
    public double getCpu() {
        return cpu;
    }

    @Override
    public double getIo() {
        return bytes;
    }

    @Override
    public boolean isInfinite() {
        return Double.isInfinite(cpu);
    }

    @Override
    @SuppressWarnings("NonOverridingEquals") // Calcite's interface declares it.
    public boolean equals(RelOptCost other) {
        return total() == ((Cost) other).total();
    }

    @Override
    public boolean isEqWithEpsilon(RelOptCost other) {
        return Math.abs(total() - ((Cost) other).total()) < RelOptUtil.EPSILON;
    }

    @Override
    public boolean isLe(RelOptCost other) {
        return !other.isLt(this);
    }

    @Override
    public boolean isLt(RelOptCost other) {
        Cost that = (Cost) other;
        return disabled == that.disabled || isInfinite() || that.isInfinite()
                ? work() < that.work()
                : disabled < that.disabled;
    }

    private static final class Factory implements RelOptCostFactory {
        @Override
        public Cost makeCost(double rowCount, double cpu, double io) {
            return new Cost(rowCount, cpu, 0, io);
        }

        @Override
        public Cost makeHugeCost() {
            return ofCpu(PRODUCT_MAX);
        }

        @Override
        public Cost makeInfiniteCost() {
            return INFINITE;
        }

        @Override
        public Cost makeTinyCost() {
            return ofCpu(1e-6);
        }

        @Override
        public Cost makeZeroCost() {
            return ZERO;
        }
    }
}
