package io.quorate.sql.session.plancache;

import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The values that a cached plan takes from one statement's text, laid out as [StatementText] describes.
public final class TextValues {
    public static final TextValues NONE = new TextValues(new Object[0], null);

    private final @Nullable Object[] literals;

    /// For each value, the number of the client's parameter that supplies it, or 0. Null if parameters keep their places.
    private final int @Nullable [] numbers;

    TextValues(@Nullable Object[] literals, int @Nullable [] numbers) {
        this.literals = literals;
        this.numbers = numbers;
    }

    /// All values of a statement without parameters.
    public @Nullable Object[] literals() {
        return literals;
    }

    /// All values of one run.
    public @Nullable Object[] with(@Nullable Object[] parameters) {
        if (literals.length == 0) {
            return parameters;
        }
        @Nullable Object[] values = literals.clone();
        System.arraycopy(parameters, 0, values, 0, parameters.length);
        for (int i = 0; numbers != null && i < numbers.length; i++) {
            if (numbers[i] > 0) {
                values[i] = parameters[numbers[i] - 1];
            }
        }
        return values;
    }

    /// The types of the client's parameters.
    ///
    /// @param planned those of the plan's, where an integer may be wider than it was declared
    public List<SqlType> parameterTypes(List<SqlType> planned, List<@Nullable SqlType> declared) {
        if (numbers == null) {
            return planned;
        }
        List<SqlType> types = new ArrayList<>();
        for (int i = 0; i < numbers.length; i++) {
            if (numbers[i] > types.size()) {
                SqlType own = types.size() < declared.size() ? declared.get(types.size()) : null;
                types.add(own != null && own.kind().isInteger() ? own : planned.get(i));
            }
        }
        return types;
    }
}
