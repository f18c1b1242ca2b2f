package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.plan.ViewSearch.Form;
import io.quorate.sql.type.TypeKind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A conjunct that a key of a system view could search for: it compares a column of oids or names with operands.
public record ViewCondition(Expr.ColumnRef column, Form form, List<Expr> operands) {
    /// The functions that hold exactly for equal Java values.
    private static final Set<String> EQUALITIES =
            Set.of("oideq", "chareq", "nameeq", "texteq", "nameeqtext", "texteqname");

    private static final Map<String, Form> MATCHES =
            Map.of(
                    "namelike",
                    Form.LIKE,
                    "textlike",
                    Form.LIKE,
                    "nameregexeq",
                    Form.REGEX,
                    "textregexeq",
                    Form.REGEX);

    /// Null unless the conjunct is such a condition on the column in that slot.
    public static @Nullable ViewCondition of(Expr conjunct, int slot) {
        return switch (conjunct) {
            case Expr.Call call when EQUALITIES.contains(nameOf(call.callee())) -> {
                ViewCondition written = of(call.children(), slot, Form.VALUES);
                yield written != null ? written : of(call.children().reversed(), slot, Form.VALUES);
            }
            case Expr.Call call -> {
                Form form = MATCHES.get(nameOf(call.callee()));
                yield form == null ? null : of(call.children(), slot, form);
            }
            case Expr.InList list
                    when !list.negated() && EQUALITIES.contains(nameOf(list.equality())) ->
                    of(list.children(), slot, Form.VALUES);
            case Expr.QuantifiedArray any
                    when !any.all() && EQUALITIES.contains(nameOf(any.operator())) ->
                    of(any.children(), slot, Form.ARRAY);
            default -> null;
        };
    }

    /// Whether it is an equality with one value.
    public boolean isSingle() {
        return form == Form.VALUES && operands.size() == 1;
    }

    private static @Nullable ViewCondition of(List<Expr> sides, int slot, Form form) {
        return uncast(sides.getFirst()) instanceof Expr.ColumnRef column && column.slot() == slot
                ? new ViewCondition(column, form, sides.subList(1, sides.size()))
                : null;
    }

    /// The name of a built-in function; empty for a user's.
    private static String nameOf(Callee callee) {
        return callee.runsStatements() ? "" : callee.name();
    }

    /// Skips the casts that keep a value: between the kinds of oid, and from a name to text.
    private static Expr uncast(Expr expr) {
        if (expr instanceof Expr.Cast cast) {
            TypeKind from = cast.operand().type().kind();
            TypeKind to = cast.type().kind();
            if ((from == TypeKind.OID && to == TypeKind.OID)
                    || (from == TypeKind.NAME && to == TypeKind.TEXT)) {
                return uncast(cast.operand());
            }
        }
        return expr;
    }
}
