package io.quorate.sql.function.math;

import static io.quorate.sql.function.registry.Args.doubleAt;

import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import java.util.function.DoubleUnaryOperator;

/// Angles in degrees, and the inverse hyperbolic functions. Each result in degrees is scaled by that
/// of a known angle, so that `sind(30)` is 0.5 and `atand(1)` is 45 exactly.
public final class DegreeFunctions {
    private static final double RADIANS = Math.PI / 180;

    /// Beyond it 1 is nothing beside the square.
    private static final double LARGE = 1L << 28;

    private DegreeFunctions() {}

    public static void register(Registry registry) {
        unary(registry, "dsind", DegreeFunctions::sine);
        unary(registry, "dcosd", DegreeFunctions::cosine);
        unary(registry, "dtand", a -> quotient(a, false));
        unary(registry, "dcotd", a -> quotient(a, true));
        unary(registry, "dasind", a -> Math.copySign(arcSine(Math.abs(domain(a))), a));
        unary(registry, "dacosd", a -> domain(a) < 0 ? 90 + arcSine(-a) : arcCosine(a));
        unary(registry, "datand", a -> Math.atan(a) / Math.atan(1) * 45);
        registry.function(
                "datan2d",
                (c, a) -> Math.atan2(doubleAt(a, 0), doubleAt(a, 1)) / Math.atan(1) * 45);
        unary(registry, "dasinh", DegreeFunctions::areaSine);
        unary(
                registry,
                "dacosh",
                a -> {
                    if (a < 1) {
                        throw FunctionErrors.inputOutOfRange();
                    }
                    return a > LARGE
                            ? Math.log(a) + Math.log(2)
                            : Math.log(a + Math.sqrt(a * a - 1));
                });
        unary(
                registry,
                "datanh",
                a -> {
                    if (a < -1 || a > 1) {
                        throw FunctionErrors.inputOutOfRange();
                    }
                    return 0.5 * Math.log1p(2 * a / (1 - a));
                });
    }

    private static void unary(Registry registry, String name, DoubleUnaryOperator function) {
        registry.function(
                name,
                (c, a) -> {
                    double value = doubleAt(a, 0);
                    return Double.isNaN(value) ? (Object) value : function.applyAsDouble(value);
                });
    }

    private static double domain(double value) {
        if (value < -1 || value > 1) {
            throw FunctionErrors.inputOutOfRange();
        }
        return value;
    }

    private static double areaSine(double value) {
        double size = Math.abs(value);
        if (Double.isInfinite(size)) {
            return value;
        }
        double result =
                size > LARGE
                        ? Math.log(size) + Math.log(2)
                        : Math.log1p(size + size * size / (1 + Math.sqrt(1 + size * size)));
        return Math.copySign(result, value);
    }

    private static double sine(double degrees) {
        double angle = reduced(degrees);
        boolean negative = Math.copySign(1, angle) < 0;
        angle = Math.abs(angle);
        if (angle > 180) {
            angle = 360 - angle;
            negative = !negative;
        }
        double sine = sineOfQuarter(angle > 90 ? 180 - angle : angle);
        return negative ? -sine : sine;
    }

    private static double cosine(double degrees) {
        double angle = Math.abs(reduced(degrees));
        angle = angle > 180 ? 360 - angle : angle;
        return angle > 90 ? -cosineOfQuarter(180 - angle) : cosineOfQuarter(angle);
    }

    /// Tangent or cotangent.
    private static double quotient(double degrees, boolean inverse) {
        double angle = reduced(degrees);
        boolean negative = Math.copySign(1, angle) < 0;
        angle = Math.abs(angle);
        if (angle > 180) {
            angle = 360 - angle;
            negative = !negative;
        }
        if (angle > 90) {
            angle = 180 - angle;
            negative = !negative;
        }
        double quotient = inverse ? cotangent(angle) / cotangent(45) : tangent(angle) / tangent(45);
        return quotient == 0 ? 0 : negative ? -quotient : quotient;
    }

    private static double tangent(double ofQuarter) {
        return sineOfQuarter(ofQuarter) / cosineOfQuarter(ofQuarter);
    }

    private static double cotangent(double ofQuarter) {
        return cosineOfQuarter(ofQuarter) / sineOfQuarter(ofQuarter);
    }

    private static double reduced(double degrees) {
        if (Double.isInfinite(degrees)) {
            throw FunctionErrors.inputOutOfRange();
        }
        return degrees % 360;
    }

    private static double sineOfQuarter(double degrees) {
        return degrees <= 30 ? smallSine(degrees) : largeCosine(90 - degrees);
    }

    private static double cosineOfQuarter(double degrees) {
        return degrees <= 60 ? largeCosine(degrees) : smallSine(90 - degrees);
    }

    /// Up to 30 degrees.
    private static double smallSine(double degrees) {
        return Math.sin(degrees * RADIANS) / Math.sin(30 * RADIANS) / 2;
    }

    /// Up to 60 degrees.
    private static double largeCosine(double degrees) {
        double distance = 1 - Math.cos(degrees * RADIANS);
        return 1 - distance / (1 - Math.cos(60 * RADIANS)) / 2;
    }

    private static double arcCosine(double value) {
        return value <= 0.5 ? 90 - arcSine(value) : Math.acos(value) / Math.acos(0.5) * 60;
    }

    private static double arcSine(double value) {
        return value <= 0.5
                ? Math.asin(value) / Math.asin(0.5) * 30
                : 90 - Math.acos(value) / Math.acos(0.5) * 60;
    }
}
