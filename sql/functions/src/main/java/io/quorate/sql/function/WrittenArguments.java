package io.quorate.sql.function;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeNames;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The arguments of a call as they were written.
///
/// @param types unknown for literals that have no type yet
/// @param names of `name => value`, null for those that go by their place; empty where all do
/// @param variadic the last one is marked `VARIADIC`: it is the array itself
public record WrittenArguments(
        List<SqlType> types, List<@Nullable String> names, boolean variadic) {

    /// By their places alone.
    public static WrittenArguments of(List<SqlType> types) {
        return new WrittenArguments(types, List.of(), false);
    }

    public boolean hasNames() {
        return names.stream().anyMatch(Objects::nonNull);
    }

    /// As errors show them: `integer, days => integer`.
    public String describe() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < types.size(); i++) {
            text.append(i == 0 ? "" : ", ");
            if (!names.isEmpty() && names.get(i) != null) {
                text.append(names.get(i)).append(" => ");
            }
            text.append(TypeNames.format(types.get(i).withTypmod(-1)));
        }
        return text.toString();
    }
}
