package io.quorate.sql.optimize.range;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.exec.expression.Folding;
import io.quorate.sql.row.KeyConversion;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.zone.Zone;
import org.jspecify.annotations.Nullable;

/// Computes the operands that partitions are chosen by, as far as they are known before a statement runs. For one thread.
public final class KnownValues {
    private final @Nullable Object @Nullable [] parameters;
    private final @Nullable SessionFormat format;
    private int misses;

    private KnownValues(@Nullable Object @Nullable [] parameters, @Nullable SessionFormat format) {
        this.parameters = parameters;
        this.format = format;
    }

    /// What holds for every run.
    public static KnownValues constants() {
        return new KnownValues(null, null);
    }

    /// Also the parameters, the transaction's time and the time zone of one run.
    public static KnownValues ofRun(@Nullable Object[] parameters, SessionFormat format) {
        return new KnownValues(parameters, format);
    }

    /// How often something was asked for that only a run knows.
    public int misses() {
        return misses;
    }

    /// Whether a run may know the value before it reads anything.
    public static boolean isKnowable(Expr expr) {
        return Exprs.isRowless(expr)
                && !Exprs.any(
                        expr,
                        each -> each instanceof Expr.Subquery || each instanceof Expr.Correlated);
    }

    /// Null if it is unknown, or if computing it fails.
    public Expr.@Nullable Constant of(Expr expr) {
        if (expr instanceof Expr.Constant constant) {
            return constant;
        }
        @Nullable Object[] values = parameters;
        if (values == null || format == null) {
            if (Exprs.isImmutable(expr) && !Exprs.any(expr, Expr.Parameter.class::isInstance)) {
                return Folding.tryCompute(expr);
            }
            misses++;
            return null;
        }
        Expr closed =
                Exprs.rewrite(
                        expr,
                        each ->
                                each instanceof Expr.Parameter parameter
                                        ? new Expr.Constant(
                                                values[parameter.index()], parameter.type())
                                        : each);
        return closed instanceof Expr.Constant constant
                ? constant
                : Folding.tryCompute(closed, format);
    }

    /// Whether the conversion can be made: the time zone is known, or it needs none.
    boolean allows(KeyConversion conversion) {
        if (format == null && conversion.needsZone()) {
            misses++;
            return false;
        }
        return true;
    }

    Zone zone() {
        return Check.present(format, "the zone is known").zone();
    }
}
