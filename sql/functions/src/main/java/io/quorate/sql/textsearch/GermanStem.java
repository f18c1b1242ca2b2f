package io.quorate.sql.textsearch;

import java.util.regex.Pattern;

/// Stems a German word as PostgreSQL 18 does. Unlike 15, it reads `ae`, `oe` and `ue` as umlauts,
/// removes `-erin`, shortens `-ln`, and keeps `system` whole. These rules lie between the steps of
/// the older stemmer, so they cannot be added to it.
///
/// An inflection must lie behind the word's first syllable, and a derivation behind its second.
final class GermanStem {
    private static final String VOWELS = "aeiouyäöü";

    /// The letters after which `st` is an ending. So is `s` after these and after `r`.
    private static final String BEFORE_ST = "bdfghklmnt";

    private static final Pattern SPELLED_U_UMLAUT = Pattern.compile("(?<!q)ue");
    private static final int STEM_LENGTH_MIN = 3;

    /// A `u` or `y` between vowels is a consonant, and is in upper case meanwhile.
    private String word;

    private final int inflectionsFrom;
    private final int derivationsFrom;

    private GermanStem(String written) {
        word = withUmlauts(withConsonantsMarked(written));
        int firstSyllable = endOfSyllable(0);
        inflectionsFrom = Math.max(firstSyllable, STEM_LENGTH_MIN);
        derivationsFrom = endOfSyllable(firstSyllable);
    }

    /// @param written in lower case
    static String of(String written) {
        GermanStem stem = new GermanStem(written);
        stem.removeCaseEnding();
        stem.removeComparison();
        stem.removeDerivation();
        return stem.word
                .replace('U', 'u')
                .replace('Y', 'y')
                .replace('ä', 'a')
                .replace('ö', 'o')
                .replace('ü', 'u');
    }

    private static String withConsonantsMarked(String written) {
        char[] letters = written.toCharArray();
        for (int i = 1; i + 1 < letters.length; i++) {
            if ((letters[i] == 'u' || letters[i] == 'y')
                    && isVowel(letters[i - 1])
                    && isVowel(letters[i + 1])) {
                letters[i] = Character.toUpperCase(letters[i]);
            }
        }
        return new String(letters);
    }

    /// Also spells out `ß`. The `u` of `qu` begins no umlaut.
    private static String withUmlauts(String marked) {
        String word = marked.replace("ß", "ss").replace("ae", "ä").replace("oe", "ö");
        return word.contains("ue") ? SPELLED_U_UMLAUT.matcher(word).replaceAll("ü") : word;
    }

    private static boolean isVowel(char letter) {
        return VOWELS.indexOf(letter) >= 0;
    }

    /// Returns the position behind the first consonant that follows a vowel, or else the length.
    private int endOfSyllable(int from) {
        for (int i = from + 1; i < word.length(); i++) {
            if (isVowel(word.charAt(i - 1)) && !isVowel(word.charAt(i))) {
                return i + 1;
            }
        }
        return word.length();
    }

    private void removeCaseEnding() {
        String ending =
                ending(
                        inflectionsFrom,
                        "erinnen",
                        "erin",
                        "ern",
                        "lns",
                        "em",
                        "en",
                        "er",
                        "es",
                        "ln",
                        "e",
                        "s");
        switch (ending) {
            case "em" -> cutIf(!word.endsWith("system"), ending);
            case "e", "en", "es" -> {
                cut(ending);
                cutIf(word.endsWith("niss"), "s");
            }
            case "s" -> cutIf(follows(ending, BEFORE_ST + "r"), ending);
            case "ln", "lns" -> cut(ending.substring(1));
            default -> cut(ending);
        }
    }

    private void removeComparison() {
        String ending = ending(inflectionsFrom, "est", "en", "er", "st");
        cutIf(
                !ending.equals("st")
                        || (follows(ending, BEFORE_ST) && startOf(ending) > STEM_LENGTH_MIN),
                ending);
    }

    private void removeDerivation() {
        String ending =
                ending(derivationsFrom, "heit", "isch", "keit", "lich", "end", "ung", "ig", "ik");
        switch (ending) {
            case "end", "ung" -> {
                cut(ending);
                cutIf(!word.endsWith("eig"), ending(derivationsFrom, "ig"));
            }
            case "ig", "ik", "isch" -> cutIf(!follows(ending, "e"), ending);
            case "lich", "heit" -> {
                cut(ending);
                cut(ending(inflectionsFrom, "er", "en"));
            }
            case "keit" -> {
                cut(ending);
                cut(ending(derivationsFrom, "lich", "ig"));
            }
            default -> {}
        }
    }

    /// Returns the first candidate that the word ends with. Returns the empty string if there is
    /// none, or if that one starts before `from`.
    private String ending(int from, String... candidates) {
        for (String candidate : candidates) {
            if (word.endsWith(candidate)) {
                return startOf(candidate) >= from ? candidate : "";
            }
        }
        return "";
    }

    /// Whether the letter before an ending is one of these.
    private boolean follows(String ending, String letters) {
        return letters.indexOf(word.charAt(startOf(ending) - 1)) >= 0;
    }

    private int startOf(String ending) {
        return word.length() - ending.length();
    }

    private void cutIf(boolean condition, String ending) {
        if (condition) {
            cut(ending);
        }
    }

    private void cut(String ending) {
        word = word.substring(0, startOf(ending));
    }
}
