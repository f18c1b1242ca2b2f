package io.quorate.sql.nested;

import io.quorate.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// See [Variables#numbered].
final class NumberedVariables implements Variables {
    private final List<SqlType> types;
    private final @Nullable Object[] values;

    /// The variables of the routine that runs the statement, which the statement cannot read.
    private final @Nullable Variables enclosing;

    NumberedVariables(
            List<SqlType> types, @Nullable Object[] values, @Nullable Variables enclosing) {
        this.enclosing = enclosing;
        this.types = types;
        this.values = values;
    }

    @Override
    public @Nullable Variable find(List<String> name, boolean isRequired) {
        return null;
    }

    @Override
    public @Nullable Variable find(int number) {
        return number >= 1 && number <= types.size()
                ? Variable.of(number - 1, types.get(number - 1))
                : null;
    }

    @Override
    public @Nullable List<SqlType> inputsOf(String routineName) {
        return enclosing == null ? null : enclosing.inputsOf(routineName);
    }

    @Override
    public Precedence precedence() {
        return Precedence.COLUMN;
    }

    @Override
    public @Nullable Object[] values() {
        return values;
    }

    @Override
    public @Nullable Object shapeOf(int slot) {
        return null;
    }
}
