package io.quorate.sql.function.system;

import static io.quorate.sql.function.registry.Args.arrayAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.value.AclItem;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The operators of `aclitem`.
public final class AclFunctions {
    private AclFunctions() {}

    public static void register(Registry registry) {
        registry.function("aclitemeq", (_, a) -> textAt(a, 0).equals(textAt(a, 1)));
        registry.function(
                "aclcontains",
                (_, a) -> {
                    AclItem wanted = AclItem.parse(textAt(a, 1));
                    return Arrays.stream(arrayAt(a, 0).toArray())
                            .anyMatch(each -> itemOf(each).includes(wanted));
                });
    }

    /// Reads an element of an `aclitem[]`. Throws 22004 for NULL.
    public static AclItem itemOf(@Nullable Object element) {
        if (element == null) {
            throw FunctionErrors.nullNotAllowed("ACL arrays must not contain null values");
        }
        return AclItem.parse((String) element);
    }
}
