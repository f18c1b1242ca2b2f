package io.quorate.sql.optimize.cost;

import org.apache.calcite.plan.RelOptCost;
import org.apache.calcite.plan.RelOptCostFactory;
import org.apache.calcite.plan.RelOptUtil;

/// The estimated work of a plan. Plans compare by [#total], whose unit is one row read in key order by the
/// region that stores it.
///
/// @param rows row versions read from storage, with a seek counted as several
/// @param cpu rows that operators process, weighted by operator
/// @param roundTrips requests that the gateway waits for, one after another
/// @param bytes sent from regions to the gateway
public record Cost(double rows, double cpu, double roundTrips, double bytes) implements RelOptCost {
    public static final Cost ZERO = new Cost(0, 0, 0, 0);
    public static final Cost INFINITE = ofCpu(Double.POSITIVE_INFINITY);
    public static final RelOptCostFactory FACTORY = new Factory();

    private static final double ROWS_PER_ROUND_TRIP = 30;
    private static final double BYTES_PER_ROW = 64;

    /// Nested loops multiply costs, and must not reach [#INFINITE], which means that there is no plan.
    private static final double PRODUCT_MAX = 1e100;

    public static Cost ofCpu(double cpu) {
        return new Cost(0, cpu, 0, 0);
    }

    public double total() {
        return rows + cpu + roundTrips * ROWS_PER_ROUND_TRIP + bytes / BYTES_PER_ROW;
    }

    @Override
    public Cost plus(RelOptCost other) {
        Cost that = (Cost) other;
        return new Cost(
                rows + that.rows, cpu + that.cpu, roundTrips + that.roundTrips, bytes + that.bytes);
    }

    @Override
    public Cost minus(RelOptCost other) {
        return isInfinite() ? this : plus(other.multiplyBy(-1));
    }

    @Override
    public Cost multiplyBy(double factor) {
        if (isInfinite()) {
            return this;
        }
        double bounded = Math.min(factor, PRODUCT_MAX / Math.max(1, total()));
        return new Cost(rows * bounded, cpu * bounded, roundTrips * bounded, bytes * bounded);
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
        return total() <= ((Cost) other).total();
    }

    @Override
    public boolean isLt(RelOptCost other) {
        return total() < ((Cost) other).total();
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
