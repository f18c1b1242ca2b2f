package io.quorate.sql.type.embedding;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedValue;
import io.quorate.sql.type.Typmods;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.numeric.FloatText;
import io.quorate.sql.type.numeric.NumberText;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A value of `vector` or `halfvec`: from 1 to 16,000 finite numbers. Those of a `halfvec` are held as floats that have been
/// rounded to 16 bits, so both types share all arithmetic. Immutable.
public final class DenseVector implements TypedValue, ValueSize.Sized {
    private static final int OVERHEAD_BYTES = 40;

    private final SqlType type;
    private final float[] elements;

    /// Takes elements that are known to be valid.
    DenseVector(SqlType type, float[] elements) {
        this.type = type;
        this.elements = elements;
    }

    /// Checks the elements and rounds them in place. The caller gives up the array. The type's modifier is ignored.
    public static DenseVector of(SqlType type, float... elements) {
        checkDimensions(type, elements.length);
        for (int i = 0; i < elements.length; i++) {
            checkFinite(type, elements[i]);
            float rounded = round(type, elements[i]);
            if (Float.isInfinite(rounded)) {
                throw outOfRange(type, FloatText.format(elements[i], 1));
            }
            elements[i] = rounded;
        }
        return new DenseVector(type.withTypmod(Typmods.NONE), elements);
    }

    /// Converts an array of `real`, `double precision`, `integer` or `numeric`.
    public static DenseVector ofArray(SqlType type, SqlArray array) {
        if (array.dimensions() > 1) {
            throw invalid("array must be 1-D");
        }
        checkDimensions(type, array.size());
        float[] elements = new float[array.size()];
        for (int i = 0; i < elements.length; i++) {
            Object element = array.get(i);
            if (element == null) {
                throw new QuorateException(
                        ErrorCode.NULL_VALUE_NOT_ALLOWED, "array must not contain nulls");
            }
            elements[i] =
                    element instanceof Number number
                            ? number.floatValue()
                            : NumberText.parseFloat4(element.toString());
        }
        return of(type, elements);
    }

    @Override
    public SqlType type() {
        return type;
    }

    /// Returns the array itself, which must not be changed.
    public float[] elements() {
        return elements;
    }

    public int dimensions() {
        return elements.length;
    }

    /// Returns the Euclidean length.
    public double norm() {
        double sum = 0;
        for (double element : elements) {
            sum += element * element;
        }
        return Math.sqrt(sum);
    }

    /// Converts to the other vector type, or to `real[]`.
    public Object castTo(SqlType target) {
        if (!target.isArray()) {
            return of(target, elements.clone());
        }
        @Nullable Object[] boxed = new Object[elements.length];
        for (int i = 0; i < boxed.length; i++) {
            boxed[i] = elements[i];
        }
        return SqlArray.of(SqlType.FLOAT4, boxed);
    }

    /// Returns this vector, or throws 22000 if it has another number of dimensions.
    public DenseVector requireDimensions(int expected) {
        if (expected != elements.length) {
            throw invalid("expected " + expected + " dimensions, not " + elements.length);
        }
        return this;
    }

    /// Throws 22000 unless the two can be operands of one operator.
    public void requireSameDimensions(DenseVector other) {
        if (elements.length != other.elements.length) {
            throw invalid(
                    "different "
                            + type.name()
                            + " dimensions "
                            + elements.length
                            + " and "
                            + other.elements.length);
        }
    }

    @Override
    public long heapBytes() {
        return OVERHEAD_BYTES + (long) Float.BYTES * elements.length;
    }

    /// Tells `-0` from `0`, unlike SQL's equality.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DenseVector vector
                && type.sameTypeAs(vector.type)
                && Arrays.equals(elements, vector.elements);
    }

    /// Agrees with SQL's equality too.
    @Override
    public int hashCode() {
        int hash = 1;
        for (float element : elements) {
            hash = 31 * hash + (element == 0 ? 0 : Float.hashCode(element));
        }
        return hash;
    }

    @Override
    public String toString() {
        return VectorText.format(this);
    }

    static boolean isHalf(SqlType type) {
        return type.sameTypeAs(ExtensionTypes.HALFVEC);
    }

    /// Rounds to the precision of the type's elements. A number that is too large becomes infinite.
    static float round(SqlType type, float element) {
        return isHalf(type) ? Float.float16ToFloat(Float.floatToFloat16(element)) : element;
    }

    static void checkDimensions(SqlType type, long dimensions) {
        if (dimensions < 1) {
            throw invalid(type.name() + " must have at least 1 dimension");
        }
        if (dimensions > Typmods.DIMENSIONS_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    type.name()
                            + " cannot have more than "
                            + Typmods.DIMENSIONS_MAX
                            + " dimensions");
        }
    }

    static void checkFinite(SqlType type, float element) {
        if (!Float.isFinite(element)) {
            throw invalid(
                    (Float.isNaN(element) ? "NaN" : "infinite value")
                            + " not allowed in "
                            + type.name());
        }
    }

    static QuorateException outOfRange(SqlType type, String element) {
        return new QuorateException(
                ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE,
                "\"" + element + "\" is out of range for type " + type.name());
    }

    static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.DATA_EXCEPTION, message);
    }
}
