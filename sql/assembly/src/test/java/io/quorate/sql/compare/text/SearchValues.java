package io.quorate.sql.compare.text;

import io.quorate.sql.compare.Chance;
import java.util.List;
import java.util.StringJoiner;

/// Generates `tsvector` and `tsquery` literals over a few lexemes, so that they often match.
final class SearchValues {
    private static final List<String> LEXEMES =
            List.of("a", "ab", "abc", "b", "ba", "c", "d", "é", "éa", "𐐀", "ｚ");

    private final Chance chance;

    SearchValues(long seed, long number) {
        chance = new Chance(seed, number);
    }

    Chance chance() {
        return chance;
    }

    String lexeme() {
        return LEXEMES.get(chance.below(chance.in100(80) ? 6 : LEXEMES.size()));
    }

    String vector() {
        StringJoiner entries = new StringJoiner(" ", "'", "'::tsvector");
        int positionsMax = chance.in100(85) ? 8 : 150;
        int strippedIn100 = chance.in100(80) ? 0 : 40;
        for (int i = chance.below(9); i > 0; i--) {
            StringBuilder entry = new StringBuilder(lexeme());
            int positions = chance.in100(strippedIn100) ? 0 : 1 + chance.below(3);
            for (int n = 0; n < positions; n++) {
                entry.append(n == 0 ? ':' : ',').append(1 + chance.below(positionsMax));
                entry.append(chance.oneOf("", "", "", "A", "B", "c"));
            }
            entries.add(entry);
        }
        return entries.toString();
    }

    /// With weights and prefixes.
    String query(int terms) {
        return "'" + (chance.in100(2) ? "" : node(terms, true)) + "'::tsquery";
    }

    String plainQuery(int terms) {
        return "'" + (chance.in100(4) ? "" : node(terms, false)) + "'::tsquery";
    }

    private String node(int terms, boolean hasMarks) {
        if (chance.in100(15)) {
            return "!(" + node(terms, hasMarks) + ")";
        }
        if (terms == 1) {
            return lexeme() + (hasMarks ? chance.oneOf("", "", "", "", ":*", ":A", ":bD*") : "");
        }
        int left = 1 + chance.below(terms - 1);
        String text =
                node(left, hasMarks)
                        + chance.oneOf("&", " & ", "|", " | ", "<->", " <-> ", " <2> ", "<0>")
                        + node(terms - left, hasMarks);
        return chance.in100(60) ? "(" + text + ")" : text;
    }

    /// A literal that is often malformed.
    String noise() {
        StringBuilder text = new StringBuilder("$$");
        for (int i = 1 + chance.below(8); i > 0; i--) {
            text.append(
                    chance.oneOf(
                            "a", "b", "é", " ", " ", "'", "'", "\\", ":", ":", "1", "0", ",", "*",
                            "A", "d", "&", "|", "!", "(", ")", "<->", "<", ">", "\t", "\""));
        }
        return text.append("$$").toString();
    }
}
