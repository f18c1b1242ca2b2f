package io.quorate.sql.plan;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.function.AlteredImplementation;
import io.quorate.sql.function.SettingDependence;
import io.quorate.sql.type.RangeTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Types;

/// Which expressions and types can be sent to regions and to the tasks of stages.
public final class Pushdown {
    private Pushdown() {}

    /// Whether an expression can travel, once its arguments ([Expr.Correlated]) have values.
    public static boolean isPortable(Expr expr) {
        return !Exprs.any(expr, each -> !isPortableItself(each));
    }

    public static boolean isPortable(SqlType type) {
        SqlType element = type.element();
        if (element != null
                && (RangeTypes.isRangeOrMultirange(type)
                        || RangeTypes.isRangeOrMultirange(element))) {
            return isPortable(element);
        }
        return type.kind() != TypeKind.PSEUDO
                && type.kind() != TypeKind.RECORD
                && type.kind() != TypeKind.JSONPATH
                && Types.byOid(type.oid()) != null;
    }

    private static boolean isPortableItself(Expr expr) {
        return isPortable(expr.type())
                && switch (expr) {
                    case Expr.Constant _, Expr.ColumnRef _, Expr.Correlated _ -> true;
                    case Expr.And _, Expr.Or _, Expr.Not _, Expr.IsNull _, Expr.IsTruth _ -> true;
                    case Expr.Case _, Expr.Coalesce _, Expr.Extreme _ -> true;
                    case Expr.Call call -> isPortable(call.callee());
                    case Expr.IsDistinct distinct -> isPortable(distinct.equality());
                    case Expr.NullIf nullIf -> isPortable(nullIf.equality());
                    case Expr.InList list -> isPortable(list.equality());
                    case Expr.QuantifiedArray quantified -> isPortable(quantified.operator());
                    case Expr.Cast cast -> !cast.coercion().dependsOnSession();
                    case Expr.Parameter _, Expr.DomainValue _, Expr.CaseOf _ -> false;
                    case Expr.ArrayOf _, Expr.Subscript _, Expr.Row _, Expr.RowCompare _ -> false;
                    case Expr.Subquery _, Expr.PendingAggregate _ -> false;
                    case Expr.PendingGrouping _, Expr.PendingWindow _ -> false;
                };
    }

    private static boolean isPortable(Callee callee) {
        return SettingDependence.isPure(callee.oid(), callee.volatility())
                && !callee.isUserDefined()
                && (!(callee.implementation() instanceof AlteredImplementation altered)
                        || altered.isPortable())
                && !callee.returnsSet()
                && isPortable(callee.resultType())
                && callee.argumentTypes().stream().allMatch(Pushdown::isPortable);
    }
}
