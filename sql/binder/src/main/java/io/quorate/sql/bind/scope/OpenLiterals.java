package io.quorate.sql.bind.scope;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.cast.TypedLiteral;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The literals of a statement that its plan leaves open, so that the plan serves every statement whose
/// text differs in them alone. An open literal is bound as a parameter of the literal's type.
///
/// What decides anything by its value while the statement is bound never gets here, and so stays
/// closed: the 1 of ORDER BY 1, the 10 of varchar(10). Whoever keeps a plan must know it by those
/// literals, too: [#holeOf] is null for them. For one binding.
public final class OpenLiterals {
    /// The indexes of parameters, by the offset of their literal.
    private final Map<Integer, Integer> values = new HashMap<>();

    /// The same for row counts, by the position of the keyword VALUES.
    private final Map<Integer, Integer> rowCounts = new HashMap<>();

    private final BitSet arrays = new BitSet(0);
    private final Map<Integer, Hole> holes = new HashMap<>();
    private final Set<Object> sessionTexts = new HashSet<>();
    private final List<TypedLiteral> typed = new ArrayList<>(0);

    /// Whether a literal behind [#readsSession] is no date, timestamp or interval.
    private boolean hasOtherSessionText;

    private int closings;

    private boolean isRefused;

    /// How a literal's value is read from its text.
    ///
    /// @param type of the parameter; unknown for a string that nothing gave a type
    /// @param negative whether a `-` before the digits belongs to a number
    /// @param coercion from the string; null for a number and where the type is unknown
    /// @param element null unless the parameter is an array of such literals, whose elements have this type
    public record Hole(
            SqlType type,
            boolean negative,
            @Nullable Coercion coercion,
            @Nullable SqlType element) {
        Hole(SqlType type, boolean negative, @Nullable Coercion coercion) {
            this(type, negative, coercion, null);
        }

        /// The value of a string. Throws what its type refuses it with.
        public @Nullable Object read(String text, SessionFormat format) {
            return coercion == null ? text : coercion.apply(text, format);
        }

        /// Whether settings, the clock or the schema may decide its value.
        public boolean readsSession() {
            return coercion != null && coercion.dependsOnSession() && !isPlain(type.kind());
        }
    }

    private OpenLiterals() {}

    /// Without open literals so far.
    public static OpenLiterals none() {
        return new OpenLiterals();
    }

    /// Has the literal at an offset of the text bound as the parameter with this index.
    public void openValue(int start, int parameter) {
        values.put(start, parameter);
    }

    /// Has the `ARRAY[…]` whose only element is at an offset bound as a parameter.
    public void openArray(int start, int parameter) {
        values.put(start, parameter);
        arrays.set(parameter);
    }

    /// Has a parameter tell how many rows of the VALUES at a position count.
    public void openRowCount(int position, int parameter) {
        rowCounts.put(position, parameter);
    }

    /// Null where binding needed the value.
    public @Nullable Hole holeOf(int parameter) {
        Hole hole = holes.get(parameter);
        return hole != null && arrays.get(parameter) && hole.element() == null ? null : hole;
    }

    /// Whether a literal has a type that settings, the clock or the schema help to read.
    private boolean readsSession() {
        return !sessionTexts.isEmpty();
    }

    /// Whether the literals have their values in every session and at all times, as
    /// `date '2024-02-29'` has and `date 'today'` has not. Reads them again to find out.
    public boolean areFixed() {
        SessionFormat strictest = SessionFormat.DEFAULT.preferringOwnAbbreviations();
        return !hasOtherSessionText && typed.stream().allMatch(each -> each.isFixed(strictest));
    }

    /// Whether a string is one of those behind [#readsSession].
    public boolean wasReadBySession(String text) {
        return sessionTexts.contains(text);
    }

    /// The literals behind [#readsSession], without the names of objects, which the schema and the search path decide.
    public List<TypedLiteral> typed() {
        return List.copyOf(typed);
    }

    /// False if a literal was read by the session or taken for two types, a row count was not applied, or after [#refuse].
    public boolean serveOtherTexts() {
        return !isRefused && !readsSession() && holes.keySet().containsAll(rowCounts.values());
    }

    /// Notes that open literals or padded lists would change the statement's meaning.
    public void refuse() {
        isRefused = true;
    }

    /// Whether an expression has an open literal, or a subquery that may have one.
    public boolean mayOccurIn(Expr expr) {
        return !holes.isEmpty()
                && Exprs.any(
                        expr,
                        each ->
                                each instanceof Expr.Subquery
                                        || (each instanceof Expr.Parameter parameter
                                                && has(parameter)));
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

    /// The parameter for an open array; any other expression as it is.
    public Expr array(Expr bound) {
        if (bound instanceof Expr.ArrayOf(List<Expr> children, SqlType type)
                && children.size() == 1
                && children.getFirst() instanceof Expr.Parameter only
                && arrays.get(only.index())
                && !only.type().isArray()) {
            holes.computeIfPresent(
                    only.index(),
                    (_, hole) -> new Hole(hole.type(), false, hole.coercion(), type.element()));
            return new Expr.Parameter(only.index(), type);
        }
        return bound;
    }

    /// The rows of the VALUES at a position, without those that only pad it.
    public Rel rows(Rel.Values rows, int position) {
        Integer index = rowCounts.get(position);
        if (index == null || rows.types().contains(SqlType.UNKNOWN)) {
            return rows;
        }
        holes.put(index, new Hole(SqlType.INT8, false, null));
        return new Rel.Limit(
                rows,
                new Expr.Parameter(index, SqlType.INT8).expecting((long) rows.rows().size()),
                null);
    }

    private Expr opened(int index, Hole hole, SqlType type) {
        holes.putIfAbsent(index, hole);
        return new Expr.Parameter(index, type);
    }

    /// Whether the parameter is a literal of these and not one that the client numbered.
    public boolean has(Expr.Parameter parameter) {
        return holes.containsKey(parameter.index());
    }

    /// A string's type is settled.
    public Expr settle(Expr.Parameter parameter, SqlType type, Coercion coercion) {
        Hole before = holes.get(parameter.index());
        isRefused |= before != null && before.coercion() != null && !before.type().equals(type);
        holes.put(parameter.index(), new Hole(type, false, coercion));
        return new Expr.Parameter(parameter.index(), type);
    }

    /// A string that stays closed was read as a constant.
    ///
    /// @param text null for NULL
    public void read(@Nullable Object text, Coercion coercion, Expr.Constant constant) {
        TypeKind kind = constant.type().kind();
        if (text != null && coercion.dependsOnSession() && !isPlain(kind)) {
            sessionTexts.add(text);
            hasOtherSessionText |=
                    switch (kind) {
                        case DATE, TIMESTAMP, TIMESTAMPTZ, INTERVAL -> false;
                        default -> true;
                    };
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
        return closings > 0 || values.isEmpty() ? -1 : values.getOrDefault(start, -1);
    }
}
