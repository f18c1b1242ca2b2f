package io.quorate.sql.function.math;

import static io.quorate.sql.function.registry.Args.longAt;
import static io.quorate.sql.function.registry.Args.numericAt;

import io.quorate.common.check.Check;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.numeric.Numeric;
import io.quorate.sql.type.value.XidSnapshot;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/// Operators and functions of positions in a log and of the numbers of transactions. A transaction's
/// number is a timestamp, which no other one has.
public final class UnsignedFunctions {
    private static final BigInteger LIMIT = BigInteger.ONE.shiftLeft(Long.SIZE);

    private UnsignedFunctions() {}

    public static void register(Registry registry) {
        Comparisons.ofType(registry, "pg_lsn_", SqlType.PG_LSN);
        Comparisons.equalityAndOrder(registry, "xid8%s", SqlType.XID8);
        Comparisons.extremes(registry, "xid8_", SqlType.XID8);
        registry.function(
                "xid8cmp",
                (c, a) -> (long) Integer.signum(Long.compareUnsigned(longAt(a, 0), longAt(a, 1))));
        registry.function("pg_lsn_mi", (c, a) -> distance(longAt(a, 0), longAt(a, 1)));
        registry.function("pg_wal_lsn_diff", (c, a) -> distance(longAt(a, 0), longAt(a, 1)));
        registry.function(
                "pg_lsn_pli", (c, a) -> moved(longAt(a, 0), numericAt(a, 1), "add", "to"));
        registry.function(
                "numeric_pl_pg_lsn(numeric,pg_lsn)",
                (c, a) -> moved(longAt(a, 1), numericAt(a, 0), "add", "to"));
        registry.function(
                "pg_lsn_mii",
                (c, a) -> {
                    Numeric bytes = numericAt(a, 1);
                    return moved(longAt(a, 0), bytes.negate(), "subtract", "from");
                });
        registry.function("numeric_pg_lsn", (c, a) -> ofNumeric(numericAt(a, 0)));
        registry.function("pg_current_xact_id", (c, a) -> c.transactionId(false));
        registry.function("pg_current_xact_id_if_assigned", (c, a) -> c.transactionId(true));
        registry.function(
                "pg_current_snapshot", (c, a) -> c.catalog().describe("pg_current_snapshot", a));
        registry.function("xid_age", (c, a) -> c.catalog().describe("xid_age", a));
        registry.function("pg_snapshot_xmin", (c, a) -> snapshotAt(a, 0).xmin());
        registry.function("pg_snapshot_xmax", (c, a) -> snapshotAt(a, 0).xmax());
        registry.function("pg_snapshot_xip", (c, a) -> snapshotAt(a, 0).running().iterator());
        registry.function(
                "pg_visible_in_snapshot", (c, a) -> snapshotAt(a, 1).isVisible(longAt(a, 0)));
    }

    private static XidSnapshot snapshotAt(@Nullable Object[] arguments, int position) {
        return (XidSnapshot) Check.present(arguments[position], "the function is strict");
    }

    private static BigInteger unsigned(long value) {
        return new BigInteger(Long.toUnsignedString(value));
    }

    private static Numeric distance(long left, long right) {
        return Numeric.of(new BigDecimal(unsigned(left).subtract(unsigned(right))));
    }

    private static long moved(long position, Numeric bytes, String verb, String preposition) {
        if (bytes.isNaN()) {
            throw FunctionErrors.unsupported("cannot " + verb + " NaN " + preposition + " pg_lsn");
        }
        return ofNumeric(Numeric.of(new BigDecimal(unsigned(position))).add(bytes));
    }

    private static long ofNumeric(Numeric value) {
        if (!value.isFinite()) {
            throw FunctionErrors.unsupported(
                    "cannot convert " + (value.isNaN() ? "NaN" : "infinity") + " to pg_lsn");
        }
        BigInteger whole = value.toBigDecimal().setScale(0, RoundingMode.HALF_UP).toBigInteger();
        if (whole.signum() < 0 || whole.compareTo(LIMIT) >= 0) {
            throw FunctionErrors.invalidParameter("pg_lsn out of range");
        }
        return whole.longValue();
    }
}
