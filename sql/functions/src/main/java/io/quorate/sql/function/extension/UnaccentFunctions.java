package io.quorate.sql.function.extension;

import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.unaccent.Unaccent;

/// The functions of `unaccent`.
public final class UnaccentFunctions {
    private UnaccentFunctions() {}

    public static void register(Registry registry) {
        registry.binding(
                "unaccent",
                call -> (_, a) -> Unaccent.strip(textAt(a, 0), call.revision().isNewer()));
    }
}
