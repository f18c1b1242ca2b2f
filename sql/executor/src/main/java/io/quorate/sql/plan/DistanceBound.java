package io.quorate.sql.plan;

import io.quorate.sql.type.numeric.Numeric;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The part of a vector scan's filter that, once it fails, fails for all greater distances.
///
/// @param condition over a row of the distance alone
/// @param factors values without a row. The condition is a bound only if all of them are positive
public record DistanceBound(Scalar condition, List<Scalar> factors) {
    /// Returns the sign of a finite number, and 0 for any other value.
    public static int signOf(@Nullable Object value) {
        return switch (value) {
            case Numeric number when number.isFinite() -> number.signum();
            case Number number when Double.isFinite(number.doubleValue()) ->
                    (int) Math.signum(number.doubleValue());
            case null, default -> 0;
        };
    }
}
