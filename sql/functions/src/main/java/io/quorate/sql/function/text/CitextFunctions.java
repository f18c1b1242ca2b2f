package io.quorate.sql.function.text;

import static io.quorate.sql.function.registry.Args.intAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.check.Check;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.StringTypes;
import io.quorate.sql.type.collation.CaseMapping;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The functions of `citext`. They call those of `text`, which must be registered first.
public final class CitextFunctions {
    private CitextFunctions() {}

    public static void register(Registry registry) {
        Comparisons.ofType(registry, "citext_", SqlType.CITEXT);
        for (String name :
                List.of(
                        "regexp_match",
                        "regexp_matches",
                        "regexp_split_to_array",
                        "regexp_split_to_table")) {
            delegate(registry, "citext_" + name, name, a -> ignoringCase(a, 2));
        }
        delegate(registry, "citext_regexp_replace", "textregexreplace", a -> ignoringCase(a, 3));
        delegate(
                registry,
                "citext_replace",
                "textregexreplace",
                a -> new Object[] {a[0], literalPattern(textAt(a, 1)), a[2], "gi"});
        delegate(
                registry,
                "citext_strpos",
                "textpos",
                a ->
                        new Object[] {
                            StringTypes.foldCase(textAt(a, 0)), StringTypes.foldCase(textAt(a, 1))
                        });
        registry.binding(
                "citext_split_part",
                signature -> {
                    Implementation split = named(registry, "regexp_split_to_array").bind(signature);
                    return (c, a) -> {
                        @Nullable Object[] arguments = {a[0], literalPattern(textAt(a, 1)), "i"};
                        int number = intAt(a, 2);
                        return split.call(c, arguments) instanceof SqlArray parts
                                        && number >= 1
                                        && number <= parts.size()
                                ? parts.get(number - 1)
                                : null;
                    };
                });
        registry.binding(
                "citext_translate",
                signature -> {
                    Implementation translate = named(registry, "translate").bind(signature);
                    return (c, a) -> {
                        @Nullable Object[] arguments = {
                            a[0], StringTypes.foldCase(textAt(a, 1)), a[2]
                        };
                        arguments[0] = translate.call(c, arguments);
                        arguments[1] = CaseMapping.upper(textAt(a, 1));
                        return translate.call(c, arguments);
                    };
                });
    }

    private static void delegate(
            Registry registry,
            String name,
            String ofText,
            UnaryOperator<@Nullable Object[]> arguments) {
        SqlFunction.Binding binding = named(registry, ofText);
        registry.binding(
                name,
                signature -> {
                    Implementation implementation = binding.bind(signature);
                    return (c, a) -> implementation.call(c, arguments.apply(a));
                });
    }

    private static SqlFunction.Binding named(Registry registry, String name) {
        return Check.present(registry.functionNamed(name), "registered before: " + name);
    }

    /// Adds the flag `i`, unless the caller asks for `c`.
    private static @Nullable Object[] ignoringCase(@Nullable Object[] a, int flagsIndex) {
        String flags = a.length > flagsIndex ? textAt(a, flagsIndex) : "";
        @Nullable Object[] arguments = Arrays.copyOf(a, flagsIndex + 1);
        arguments[flagsIndex] = flags.contains("c") ? flags : flags + "i";
        return arguments;
    }

    /// A regular expression that matches this text.
    private static String literalPattern(String text) {
        return text.replaceAll("\\p{Punct}", "\\\\$0");
    }
}
