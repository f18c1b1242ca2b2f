package io.quorate.sql.function.aggregate;

import io.quorate.sql.function.Accumulator;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.embedding.DenseVector;
import org.jspecify.annotations.Nullable;

/// Computes `avg` of `vector` or `halfvec`, from sums in double precision.
final class VectorAverage implements Accumulator, ValueSize.Sized {
    private final SqlType type;
    private double[] sums = {};
    private long count;

    VectorAverage(SqlType type) {
        this.type = type;
    }

    @Override
    public void add(@Nullable Object[] arguments) {
        if (arguments[0] instanceof DenseVector vector) {
            admit(vector);
            float[] elements = vector.elements();
            for (int i = 0; i < sums.length; i++) {
                sums[i] += elements[i];
            }
            count++;
        }
    }

    /// Checks that a vector has as many dimensions as the first.
    private void admit(DenseVector vector) {
        if (count == 0) {
            sums = new double[vector.dimensions()];
        }
        vector.requireDimensions(sums.length);
    }

    @Override
    public @Nullable Object keptValue() {
        return count == 0 ? null : this;
    }

    @Override
    public long heapBytes() {
        return (long) Double.BYTES * sums.length;
    }

    @Override
    public @Nullable DenseVector result() {
        float[] means = new float[sums.length];
        for (int i = 0; i < means.length; i++) {
            means[i] = (float) (sums[i] / count);
        }
        return count == 0 ? null : DenseVector.of(type, means);
    }
}
