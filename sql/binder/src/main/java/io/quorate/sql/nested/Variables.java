package io.quorate.sql.nested;

import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The names and values that a routine gives to its statements. A name is looked up when a statement is bound, and becomes a
/// parameter of its plan.
public interface Variables {
    Variables NONE = numbered(List.of(), new Object[0]);

    /// What a name means if it is both a column and a variable.
    enum Precedence {
        /// 42702.
        NEITHER,
        VARIABLE,
        COLUMN
    }

    /// @param slot in [#values]
    /// @param field of the record in that slot, from 0; [#WHOLE] for the value itself
    /// @param declared tells the fields of an anonymous record
    /// @param shape null if the type is fixed. Otherwise a plan is made again once [#shapeOf] no longer equals it
    record Variable(
            int slot, int field, SqlType type, DeclaredType declared, @Nullable Object shape) {
        public static final int WHOLE = -1;

        public static Variable of(int slot, SqlType type) {
            return new Variable(slot, WHOLE, type, DeclaredType.PLAIN, null);
        }

        public @Nullable Object valueIn(@Nullable Object[] values) {
            Object value = values[slot];
            return field == WHOLE || value == null
                    ? value
                    : ((TypedDatum) ((List<?>) value).get(field)).value();
        }
    }

    /// `$1` and so on, without names.
    static Variables numbered(List<SqlType> types, @Nullable Object[] values) {
        return new NumberedVariables(types, values, null);
    }

    /// The parameters of a dynamic statement in the routine that has these variables.
    default Variables ofDynamicStatement(List<SqlType> types, @Nullable Object[] values) {
        return new NumberedVariables(types, values, this);
    }

    /// The variable, or field of one, that all of a dotted name stands for; null if there is none.
    ///
    /// @param isRequired whether no column has the name, so that a more exact error than 42703 may be thrown
    @Nullable Variable find(List<String> name, boolean isRequired);

    /// `$number`, from 1; null if there is none.
    @Nullable Variable find(int number);

    Precedence precedence();

    /// The actual types of the inputs, if these are the variables of a routine with this name; otherwise null.
    default @Nullable List<SqlType> inputsOf(String routineName) {
        return null;
    }

    /// By slot. A record is a list of [TypedDatum].
    @Nullable Object[] values();

    /// See [Variable#shape].
    @Nullable Object shapeOf(int slot);
}
