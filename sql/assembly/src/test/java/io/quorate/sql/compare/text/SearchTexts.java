package io.quorate.sql.compare.text;

import io.quorate.sql.compare.Chance;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates documents, queries and options for text search, as SQL literals.
record SearchTexts(Chance chance) {
    private static final List<String> PIECES =
            List.of(
                    """
                    a b ab cd com x e E 1 2 25 007 é ß Ж İ Σ 中 𐐀 ٣ ² \u0301 \u094d 😀 . . . .. - - - _ @ @ / / : + ~ & ; # , = ? ! % \\ ' " \
                    < > </ /> <a <b> <!-- --> <!D <?x <script> </script> <STYLE </style> &# &#x &amp; :// http:// :80 a.bc 1.2 e+ a-b ../ ./ \
                    ^ ( | `\
                    """
                            .split(" ", -1));
    private static final List<String> WORDS =
            List.of(
                    "the",
                    "a",
                    "of",
                    "and",
                    "fat",
                    "Fat",
                    "cats",
                    "rats",
                    "rat",
                    "running",
                    "sleepy",
                    "elephant",
                    "garden",
                    "mat",
                    "zoo",
                    "fat-rats",
                    "42",
                    "été");
    private static final List<String> FILLERS =
            List.of(
                    "lorem",
                    "ipsum",
                    "dolor",
                    "sit",
                    "in",
                    "it",
                    "3.5",
                    "<p>",
                    "</p>",
                    "&nbsp;",
                    "well-known",
                    "http://a.bc/d",
                    "x-1",
                    "amet,",
                    "elit.");

    /// Pieces of all token types, run together.
    String noise() {
        return literal(
                repeat(
                        1 + chance.below(14),
                        () ->
                                chance.in100(12)
                                        ? chance.oneOf(" ", " ", "\n", "\u2003")
                                        : chance.oneOf(PIECES),
                        ""));
    }

    String document() {
        int density = 5 + chance.below(90);
        return literal(
                repeat(
                        chance.below(70),
                        () -> chance.oneOf(chance.in100(density) ? WORDS : FILLERS),
                        " "));
    }

    String query() {
        return literal(query(1 + chance.below(5)));
    }

    String webQuery() {
        Supplier<String> piece =
                () ->
                        chance.in100(45)
                                ? chance.oneOf(WORDS)
                                : chance.oneOf(
                                        " ", " ", " ", " or ", "OR", "\"", "-", ":", "&", "(", "<",
                                        ",", "'", "_", "\\", "*");
        return literal(repeat(chance.below(12), piece, ""));
    }

    String headlineOptions() {
        int least = 1 + chance.below(8);
        return literal(
                "MinWords=%d, MaxWords=%d, ShortWord=%d, MaxFragments=%d, HighlightAll=%s"
                        .formatted(
                                least,
                                least + 1 + chance.below(10),
                                chance.below(6),
                                chance.in100(50) ? 0 : 1 + chance.below(4),
                                chance.in100(10)));
    }

    static String literal(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    private String query(int terms) {
        String not = chance.in100(10) ? "!" : "";
        if (terms == 1) {
            String word =
                    chance.in100(10)
                            ? "'" + repeat(3, () -> chance.oneOf(WORDS), " ") + "'"
                            : chance.oneOf(WORDS);
            return not + word + (chance.in100(15) ? chance.oneOf(":*", ":A", ":*BD") : "");
        }
        int left = 1 + chance.below(terms - 1);
        return not
                + "("
                + query(left)
                + chance.oneOf(" & ", " | ", " | ", " <-> ", " <-> ", " <2> ", " <0> ")
                + query(terms - left)
                + ")";
    }

    private static String repeat(int count, Supplier<String> piece, String separator) {
        return Stream.generate(piece).limit(count).collect(Collectors.joining(separator));
    }
}
