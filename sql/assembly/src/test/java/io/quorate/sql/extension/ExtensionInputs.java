package io.quorate.sql.extension;

import io.quorate.sql.compare.Chance;
import java.util.function.Supplier;

/// Short texts, patterns and hstores from few parts, so that they often match.
final class ExtensionInputs {
    private static final String[] PARTS = {
        "a", "b", "ab", "abc", "Abc", "bab", "cab", "1", " ", " ", "-", "_", "%", "\\", "\n", "é",
        "É", "σ", "Σ", "ς", "İ", "ı", "i", "ſ", "s", "K", "k", "ǅ", "ß", "日", "𐐀", "𐐨", "😀"
    };

    private final Chance chance;

    ExtensionInputs(Chance chance) {
        this.chance = chance;
    }

    static String quoted(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    String text() {
        int parts = chance.in100(50) ? 10 : PARTS.length;
        return repeated(12, () -> PARTS[chance.below(parts)]);
    }

    /// A LIKE pattern that probably matches the text if case is ignored.
    String like(String text) {
        StringBuilder pattern = new StringBuilder();
        for (int character : text.codePoints().toArray()) {
            String literal =
                    (chance.in100(10) || "%_\\".indexOf(character) >= 0 ? "\\" : "")
                            + anyCase(character);
            pattern.append(chance.in100(80) ? literal : chance.oneOf("%", "_", "%" + literal));
        }
        return pattern.toString();
    }

    /// A regular expression that probably matches the text if case is ignored.
    String regex(String text) {
        int[] characters = text.codePoints().toArray();
        return chance.oneOf("", "", "^", "(?n)^", "(?i)", "(?c)")
                + regex(characters, 0, characters.length)
                + chance.oneOf("", "$");
    }

    private String regex(int[] characters, int from, int to) {
        if (to - from > 1) {
            int middle = from + 1 + chance.below(to - from - 1);
            String both = regex(characters, from, middle) + regex(characters, middle, to);
            return chance.in100(75)
                    ? both
                    : chance.oneOf(
                                    "(@)",
                                    "(@|xyz)",
                                    "(xyz|@)",
                                    "(@)+",
                                    "(xyz)?@",
                                    "@(xyz|)",
                                    "(?:xyz)*@",
                                    "(?!xyz)@",
                                    "@(?<!xyz)")
                            .replace("@", both);
        }
        if (to == from) {
            return "";
        }
        String literal = (characters[from] == '\\' ? "\\" : "") + anyCase(characters[from]);
        return chance.in100(85)
                ? literal
                : chance.oneOf(
                                ".", "@+", "@?", "@{1,2}", "[x@]", "[^x]", "\\y@", "\\s", "(?:@|x)",
                                "x{0}@")
                        .replace("@", literal);
    }

    private String anyCase(int character) {
        if (chance.in100(90)) {
            return Character.toString(character);
        }
        return Character.toString(
                chance.in100(50)
                        ? Character.toUpperCase(character)
                        : Character.toLowerCase(character));
    }

    /// Seldom a valid hstore.
    String hstoreSyntax() {
        return repeated(
                7,
                () ->
                        chance.oneOf(
                                "a=>", "é=>", "b", "1", "=>", "=", ",", ",", " ", "\"", "\"x\"",
                                "\\", "nUll"));
    }

    /// At most six pairs: of duplicate keys among more, PostgreSQL keeps an arbitrary one.
    String hstore() {
        return repeated(
                5,
                () ->
                        '"'
                                + word()
                                + "\"=>"
                                + (chance.in100(20) ? "NULL" : '"' + word() + '"')
                                + ",");
    }

    String word() {
        return chance.oneOf(
                "",
                "a",
                "a",
                "b",
                "ab",
                "é",
                "ｚa",
                "𐐀",
                "t",
                "1.50",
                "01",
                "a".repeat(300),
                "a".repeat(301));
    }

    /// An array of keys.
    String words() {
        String elements = repeated(4, () -> chance.in100(15) ? ",NULL" : ",\"" + word() + '"');
        return "{" + elements.replaceFirst(",", "") + "}";
    }

    private String repeated(int bound, Supplier<String> part) {
        StringBuilder text = new StringBuilder();
        for (int left = chance.below(bound); left > 0; left--) {
            text.append(part.get());
        }
        return text.toString();
    }
}
