package io.quorate.sql.session.setting;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.SystemView.SettingType;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A number within a range, optionally with a unit of memory or time.
///
/// @param unit of the range and of a number written without one, such as `8kB` or `ms`; empty for none
record NumberRule(boolean isInteger, String unit, double min, double max) implements ValueRule {
    private static final Pattern NUMBER =
            Pattern.compile("([-+]?(?:\\d++\\.?\\d*+|\\.\\d++)(?:[eE][-+]?\\d++)?)\\s*(\\w*)");

    private static final MathContext SIX_DIGITS = new MathContext(6, RoundingMode.HALF_EVEN);

    /// Largest first.
    private static final List<Unit> BYTES =
            List.of(
                    new Unit("TB", 1L << 40),
                    new Unit("GB", 1L << 30),
                    new Unit("MB", 1L << 20),
                    new Unit("kB", 1L << 10),
                    new Unit("B", 1));

    private static final List<Unit> MICROS =
            List.of(
                    new Unit("d", 86_400_000_000L),
                    new Unit("h", 3_600_000_000L),
                    new Unit("min", 60_000_000),
                    new Unit("s", 1_000_000),
                    new Unit("ms", 1000),
                    new Unit("us", 1));

    private record Unit(String name, long size) {}

    /// A whole number without a unit.
    static NumberRule count(int min, int max) {
        return new NumberRule(true, "", min, max);
    }

    @Override
    public String accept(Input input) {
        double number = parse(input);
        if (number < min || number > max) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "%s%s is outside the valid range for parameter \"%s\" (%s .. %s)"
                            .formatted(
                                    plain(number),
                                    unit.isEmpty() ? "" : " " + unit,
                                    input.name(),
                                    plain(min),
                                    plain(max)));
        }
        for (Unit each : units()) {
            if (number > 0 && (number * unitSize()) % each.size() == 0) {
                return plain(number * unitSize() / each.size()) + each.name();
            }
        }
        return plain(number);
    }

    @Override
    public SettingType type() {
        return new SettingType(
                isInteger ? "integer" : "real",
                unit.isEmpty() ? null : unit,
                listed(min),
                listed(max),
                null);
    }

    @Override
    public String inBaseUnit(String accepted) {
        // File modes are octal, and keep their leading zero.
        if (isInteger && unit.isEmpty()) {
            return accepted;
        }
        double number = exact(new Input("", accepted, accepted));
        // A fixed value may be a fraction of the unit, and 0 would mean "off".
        return listed(isInteger && number > 0 ? Math.max(1, Math.rint(number)) : number);
    }

    /// Formats a number for `pg_settings`, which prints a real as C's `%g` does.
    private String listed(double number) {
        if (isInteger) {
            return plain(number);
        }
        BigDecimal rounded = new BigDecimal(number).round(SIX_DIGITS).stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        return exponent >= -4 && exponent < SIX_DIGITS.getPrecision()
                ? rounded.toPlainString()
                : String.format(
                        Locale.ROOT,
                        "%se%+03d",
                        rounded.scaleByPowerOfTen(-exponent).toPlainString(),
                        exponent);
    }

    /// The amount, in this rule's unit, of a value that [#accept] returned.
    long amount(String accepted) {
        return accepted.equals("0") ? 0 : (long) parse(new Input("", accepted, accepted));
    }

    private double parse(Input input) {
        return isInteger ? Math.rint(exact(input)) : exact(input);
    }

    private double exact(Input input) {
        Matcher written = NUMBER.matcher((isMemory() ? input.value() : input.folded()).strip());
        if (!written.matches()) {
            throw input.invalid();
        }
        // As in PostgreSQL, a whole number with a leading zero is octal.
        double number =
                isInteger && written.group(1).matches("[-+]?0[0-7]{1,20}")
                        ? Long.parseLong(written.group(1), 8)
                        : Double.parseDouble(written.group(1));
        if (!written.group(2).isEmpty()) {
            Unit given = find(written.group(2));
            if (given == null) {
                throw unit.isEmpty() ? input.invalid() : input.invalid().withHint(validUnits());
            }
            number = number * given.size() / unitSize();
        }
        if (Double.isInfinite(number)) {
            throw input.invalid();
        }
        return number;
    }

    private String validUnits() {
        List<String> names =
                units().reversed().stream().map(each -> '"' + each.name() + '"').toList();
        return "Valid units for this parameter are %s, and %s."
                .formatted(String.join(", ", names.subList(0, names.size() - 1)), names.getLast());
    }

    private long unitSize() {
        return unit.equals("8kB")
                ? 8192
                : Check.present(find(unit), "a setting has a valid unit").size();
    }

    private @Nullable Unit find(String name) {
        return units().stream().filter(each -> each.name().equals(name)).findFirst().orElse(null);
    }

    private List<Unit> units() {
        return unit.isEmpty() ? List.of() : isMemory() ? BYTES : MICROS;
    }

    private boolean isMemory() {
        return unit.endsWith("B");
    }

    private static String plain(double number) {
        return Math.abs(number) >= 1e20
                ? Double.toString(number)
                : BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }
}
