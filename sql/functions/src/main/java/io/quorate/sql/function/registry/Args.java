package io.quorate.sql.function.registry;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.datetime.Interval;
import io.quorate.sql.type.numeric.Numeric;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The arguments of a strict function, by their Java classes.
public final class Args {
    private Args() {}

    public static Object present(@Nullable Object[] arguments, int index) {
        return Objects.requireNonNull(arguments[index]);
    }

    public static long longAt(@Nullable Object[] arguments, int index) {
        return (Long) present(arguments, index);
    }

    public static int intAt(@Nullable Object[] arguments, int index) {
        return ((Long) present(arguments, index)).intValue();
    }

    /// Of a float4 or float8.
    public static double doubleAt(@Nullable Object[] arguments, int index) {
        return ((Number) present(arguments, index)).doubleValue();
    }

    public static float floatAt(@Nullable Object[] arguments, int index) {
        return (Float) present(arguments, index);
    }

    public static Numeric numericAt(@Nullable Object[] arguments, int index) {
        return (Numeric) present(arguments, index);
    }

    public static String textAt(@Nullable Object[] arguments, int index) {
        return (String) present(arguments, index);
    }

    public static boolean booleanAt(@Nullable Object[] arguments, int index) {
        return (Boolean) present(arguments, index);
    }

    public static ByteSlice bytesAt(@Nullable Object[] arguments, int index) {
        return (ByteSlice) present(arguments, index);
    }

    public static Interval intervalAt(@Nullable Object[] arguments, int index) {
        return (Interval) present(arguments, index);
    }

    public static SqlArray arrayAt(@Nullable Object[] arguments, int index) {
        return (SqlArray) present(arguments, index);
    }
}
