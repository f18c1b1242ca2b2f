package io.quorate.sql.function.system;

import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.aggregate.Aggregates;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import org.jspecify.annotations.Nullable;

/// The functions over all enum types. What labels a type has is the catalog's knowledge.
public final class EnumFunctions {
    private EnumFunctions() {}

    public static void register(Registry registry) {
        registry.binding("enum_first", signature -> range(signature, "enum_first"));
        registry.binding("enum_last", signature -> range(signature, "enum_last"));
        registry.binding("enum_range_all", signature -> range(signature, "enum_range"));
        registry.binding("enum_range_bounds", signature -> range(signature, "enum_range"));
        registry.binding("enum_smaller", signature -> extreme(Aggregates.type(signature), -1));
        registry.binding("enum_larger", signature -> extreme(Aggregates.type(signature), 1));
    }

    private static Implementation range(Signature signature, String function) {
        long type = Aggregates.type(signature).oid();
        return (context, arguments) -> {
            @Nullable Object[] asked = new Object[arguments.length + 1];
            asked[0] = type;
            System.arraycopy(arguments, 0, asked, 1, arguments.length);
            return context.catalog().describe(function, asked);
        };
    }

    private static Implementation extreme(SqlType type, int direction) {
        return (context, arguments) -> {
            Object left = arguments[0];
            Object right = arguments[1];
            return left == null
                            || right == null
                            || Datums.compare(type, left, right) * direction > 0
                    ? left
                    : right;
        };
    }
}
