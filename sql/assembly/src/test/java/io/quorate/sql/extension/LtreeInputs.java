package io.quorate.sql.extension;

import io.quorate.sql.compare.Chance;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Paths and queries from few labels, so that they often match.
final class LtreeInputs {
    private final Chance chance;

    LtreeInputs(Chance chance) {
        this.chance = chance;
    }

    String path() {
        return joined(chance.below(5), ".", this::label);
    }

    String paths() {
        return "{" + joined(chance.below(4), ",", () -> '"' + path() + '"') + "}";
    }

    String lquery() {
        return joined(
                1 + chance.below(3),
                ".",
                () ->
                        (chance.in100(35)
                                        ? "*"
                                        : chance.oneOf("", "", "", "!")
                                                + joined(
                                                        1 + chance.below(3) / 2,
                                                        "|",
                                                        this::pattern))
                                + (chance.in100(70)
                                        ? ""
                                        : chance.oneOf(
                                                "{0}",
                                                "{1}", "{2}", "{,}", "{1,}", "{,1}", "{1,2}")));
    }

    String ltxtquery() {
        return switch (chance.below(9)) {
            case 0 -> "!" + ltxtquery();
            case 1 -> "(" + ltxtquery() + " )";
            case 2 -> ltxtquery() + " & " + ltxtquery();
            case 3 -> ltxtquery() + "|" + ltxtquery();
            default -> pattern();
        };
    }

    /// Seldom valid for any of the types.
    String syntax() {
        return joined(
                chance.below(6),
                "",
                () ->
                        chance.oneOf(
                                "a", "a", "1", ".", "*", "!", "|", "&", "(", ")", "{", "}", ",",
                                "{2,1}", "{70000}", "@", "%", " "));
    }

    private String label() {
        return chance.in100(60)
                ? chance.oneOf("a", "b")
                : chance.oneOf(
                        "A",
                        "ab",
                        "a_b",
                        "b__ab",
                        "_",
                        "0",
                        "é",
                        "É",
                        "ｚ",
                        "𐐀",
                        "a".repeat(64),
                        "a".repeat(65));
    }

    private String pattern() {
        return label() + (chance.in100(70) ? "" : chance.oneOf("*", "*", "@", "%", "*%", "@*%"));
    }

    private static String joined(int count, String separator, Supplier<String> part) {
        return Stream.generate(part).limit(count).collect(Collectors.joining(separator));
    }
}
