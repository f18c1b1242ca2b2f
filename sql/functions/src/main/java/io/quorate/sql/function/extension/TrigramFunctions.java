package io.quorate.sql.function.extension;

import static io.quorate.sql.function.registry.Args.floatAt;
import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.trigram.Similarity;
import io.quorate.sql.trigram.Trigrams;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import java.util.Arrays;

/// The functions and operators of `pg_trgm`. Those that read a threshold are stable, so regions never evaluate them.
public final class TrigramFunctions {
    /// `show_trgm` sorts by signed bytes.
    private static final int SIGN_BITS = 0x80_8080;

    private TrigramFunctions() {}

    public static void register(Registry registry) {
        for (Similarity measure : Similarity.values()) {
            registry.function(measure.function(), (c, a) -> measure.of(textAt(a, 0), textAt(a, 1)));
            operators(registry, measure, "_op", 0, 1);
            if (measure != Similarity.WHOLE) {
                operators(registry, measure, "_commutator_op", 1, 0);
            }
        }
        registry.function("show_trgm", (c, a) -> shown(textAt(a, 0)));
        registry.function("show_limit", (c, a) -> (float) Similarity.WHOLE.threshold(c));
        registry.function(
                "set_limit",
                (c, a) -> {
                    c.changeSetting(
                            Similarity.WHOLE.setting(), Float.toString(floatAt(a, 0)), false);
                    return a[0];
                });
    }

    private static void operators(
            Registry registry, Similarity measure, String suffix, int wanted, int text) {
        registry.function(
                measure.function() + suffix,
                (c, a) -> measure.of(textAt(a, wanted), textAt(a, text)) >= measure.threshold(c));
        registry.function(
                measure.function() + "_dist" + suffix,
                (c, a) -> 1 - measure.of(textAt(a, wanted), textAt(a, text)));
    }

    private static SqlArray shown(String text) {
        int[] trigrams = Trigrams.of(text).distinct();
        ValueSize.checkElements(trigrams.length);
        return SqlArray.of(
                SqlType.TEXT,
                Arrays.stream(trigrams)
                        .map(trigram -> trigram ^ SIGN_BITS)
                        .sorted()
                        .mapToObj(trigram -> shown(trigram ^ SIGN_BITS))
                        .toList());
    }

    private static String shown(int trigram) {
        String text =
                new String(new int[] {trigram >> 16, trigram >> 8 & 0xff, trigram & 0xff}, 0, 3);
        return text.chars().allMatch(c -> c == ' ' || (c < 0x80 && Character.isLetterOrDigit(c)))
                ? text
                : "0x%06x".formatted(trigram);
    }
}
