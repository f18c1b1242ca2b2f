package io.quorate.sql.bind.scope;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.cast.TypedLiteral;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The literals of a statement that its plan leaves open, so that the plan serves every statement whose
/// text differs in them alone. An open literal is bound as a parameter of the literal's type, numbered
/// as the literals are.
///
/// What decides anything by its value while the statement is bound never gets here, and so stays
/// closed: the 1 of ORDER BY 1, the 10 of varchar(10). Whoever keeps a plan must know it by those
/// literals, too: [#holes()] has null for them. For one binding.
public final class OpenLiterals {
    private final int[] starts;
    private final @Nullable Hole[] holes;
    private final List<TypedLiteral> typed = new ArrayList<>(0);
    private int closings;
    private boolean readsSession;
    private boolean isAmbiguous;

    /// How a literal's value is read from its text.
    ///
    /// @param type of the parameter; unknown for a string that nothing gave a type
    /// @param negative whether a `-` before the digits belongs to a number
    /// @param coercion from the string; null for a number and where the type is unknown
    public record Hole(SqlType type, boolean negative, @Nullable Coercion coercion) {
        /// The value of a string. Throws what its type refuses it with.
        public @Nullable Object read(String text, SessionFormat format) {
            return coercion == null ? text : coercion.apply(text, format);
        }

        /// Whether settings, the clock or the schema may decide its value.
        public boolean readsSession() {
            return coercion != null && coercion.dependsOnSession() && !isPlain(type.kind());
        }
    }

    /// @param starts where those begin in the text that may be left open, in order
    public OpenLiterals(int[] starts) {
        this.starts = starts;
        this.holes = new Hole[starts.length];
    }

    /// For a plan of its own.
    public static OpenLiterals none() {
        return new OpenLiterals(new int[0]);
    }

    /// One per literal; null where the plan depends on its value.
    public @Nullable Hole[] holes() {
        return holes.clone();
    }

    /// Whether the bound statement is good for one session at one moment only, since a literal was read
    /// by its settings or by the clock: `'today'::date`.
    public boolean readsSession() {
        return readsSession;
    }

    /// The literals behind [#readsSession], without the names of objects, which the schema and the search path decide.
    public List<TypedLiteral> typed() {
        return List.copyOf(typed);
    }

    /// Whether one literal was taken for values of two types.
    public boolean isAmbiguous() {
        return isAmbiguous;
    }

    /// Binds something whose literals decide how it is planned.
    public <T> T closed(Supplier<T> binding) {
        closings++;
        try {
            return binding.get();
        } finally {
            closings--;
        }
    }

    /// @param constant what the literal means
    public Expr number(Expression.NumberLiteral literal, Expr.Constant constant) {
        int index = indexOf(literal.start());
        return index < 0
                ? constant
                : opened(
                        index,
                        new Hole(constant.type(), literal.text().startsWith("-"), null),
                        constant.type());
    }

    public Expr string(Expression.StringLiteral literal) {
        int index = indexOf(literal.start());
        return index < 0
                ? new Expr.Constant(literal.value(), SqlType.UNKNOWN)
                : opened(index, new Hole(SqlType.UNKNOWN, false, null), SqlType.UNKNOWN);
    }

    private Expr opened(int index, Hole hole, SqlType type) {
        if (holes[index] == null) {
            holes[index] = hole;
        }
        return new Expr.Parameter(index, type);
    }

    /// Whether the parameter is a literal of these and not one that the client numbered.
    public boolean has(Expr.Parameter parameter) {
        return parameter.index() < holes.length;
    }

    /// A string's type is settled.
    public Expr settle(Expr.Parameter parameter, SqlType type, Coercion coercion) {
        Hole before = holes[parameter.index()];
        isAmbiguous |= before != null && before.coercion() != null && !before.type().equals(type);
        holes[parameter.index()] = new Hole(type, false, coercion);
        return new Expr.Parameter(parameter.index(), type);
    }

    /// A string that stays closed was read as a constant.
    ///
    /// @param text null for NULL
    public void read(@Nullable Object text, Coercion coercion, Expr.Constant constant) {
        TypeKind kind = constant.type().kind();
        if (text != null && coercion.dependsOnSession() && !isPlain(kind)) {
            readsSession = true;
            if (kind != TypeKind.OID) {
                typed.add(new TypedLiteral(text, coercion, constant.value()));
            }
        }
    }

    /// Whether the text of the type's values means the same whatever the settings.
    private static boolean isPlain(TypeKind kind) {
        return switch (kind) {
            case BOOL, INT2, INT4, INT8, FLOAT4, FLOAT8, NUMERIC -> true;
            case TEXT, VARCHAR, BPCHAR, CITEXT, CHAR, NAME, BYTEA, UUID, JSON, JSONB -> true;
            default -> false;
        };
    }

    private int indexOf(int start) {
        return closings > 0 || start == Expression.NOT_SENT
                ? -1
                : Arrays.binarySearch(starts, start);
    }
}
