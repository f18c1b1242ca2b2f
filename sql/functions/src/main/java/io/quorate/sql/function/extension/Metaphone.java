package io.quorate.sql.function.extension;

/// Lawrence Philips's Metaphone, with PostgreSQL's results. That of Commons Codec has other rules
/// for GH, MB, WH and more.
final class Metaphone {
    private static final String VOWELS = "AEIOU";
    private static final String SOFTENERS = "EIY";

    private final String word;
    private int position;

    private Metaphone(String word) {
        this.word = word;
    }

    /// @param word in upper case
    static String of(String word, int lengthMax) {
        return new Metaphone(word).encode(lengthMax);
    }

    private String encode(int lengthMax) {
        while (position < word.length() && !isLetter(0)) {
            position++;
        }
        StringBuilder code = new StringBuilder(initialSound());
        for (; position < word.length() && code.length() < lengthMax; position++) {
            if (isLetter(0) && (at(0) != at(-1) || at(0) == 'C')) {
                code.append(sound());
            }
        }
        return code.substring(0, Math.min(code.length(), lengthMax));
    }

    /// Consumes the letters that sound different at the start of a word.
    private String initialSound() {
        if (isAt("AE") || isAt("WH") || isAt("WR") || (is(0, "GKP") && is(1, "N"))) {
            position += 2;
            return String.valueOf(at(-1));
        }
        if (is(0, VOWELS + "X")) {
            position++;
            return is(-1, "X") ? "S" : String.valueOf(at(-1));
        }
        return "";
    }

    /// Returns the sound of the current letter, and moves on to the last letter of that sound.
    private String sound() {
        return switch (at(0)) {
            case 'B' -> is(-1, "M") ? "" : "B";
            case 'C' -> soundOfC();
            case 'D' -> is(1, "G") && is(2, SOFTENERS) ? spanning(2, "J") : "T";
            case 'G' -> soundOfG();
            case 'H' -> is(1, VOWELS) && !is(-1, "CGPST") ? "H" : "";
            case 'K' -> is(-1, "C") ? "" : "K";
            case 'P' -> is(1, "H") ? "F" : "P";
            case 'Q' -> "K";
            case 'S' -> soundOfS();
            case 'T' -> soundOfT();
            case 'V' -> "F";
            case 'W', 'Y' -> is(1, VOWELS) ? String.valueOf(at(0)) : "";
            case 'X' -> "KS";
            case 'Z' -> "S";
            default -> is(0, VOWELS) ? "" : String.valueOf(at(0));
        };
    }

    private String soundOfC() {
        if (is(1, SOFTENERS)) {
            return isAt("CIA") ? "X" : is(-1, "S") ? "" : "S";
        }
        return is(1, "H") ? spanning(2, is(-1, "S") || is(2, "R") ? "K" : "X") : "K";
    }

    private String soundOfG() {
        if (is(1, "H")) {
            return is(-3, "BDH") || is(-4, "H") ? "" : spanning(2, "F");
        }
        if (is(1, "N")) {
            return !isLetter(2) || isAt("GNED") ? "" : "K";
        }
        return is(1, SOFTENERS) ? "J" : "K";
    }

    private String soundOfS() {
        if (isAt("SCHW")) {
            return spanning(3, "X");
        }
        return isAt("SIA") || isAt("SIO") ? "X" : is(1, "H") ? spanning(2, "X") : "S";
    }

    private String soundOfT() {
        if (isAt("TIA") || isAt("TIO")) {
            return "X";
        }
        return is(1, "H") ? spanning(2, "0") : "T";
    }

    private String spanning(int letters, String sound) {
        position += letters - 1;
        return sound;
    }

    private boolean isAt(String letters) {
        return word.startsWith(letters, position);
    }

    private boolean is(int offset, String letters) {
        return letters.indexOf(at(offset)) >= 0;
    }

    private boolean isLetter(int offset) {
        return at(offset) >= 'A' && at(offset) <= 'Z';
    }

    private char at(int offset) {
        int index = position + offset;
        return index >= 0 && index < word.length() ? word.charAt(index) : ' ';
    }
}
