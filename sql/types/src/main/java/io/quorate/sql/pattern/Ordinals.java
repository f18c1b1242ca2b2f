package io.quorate.sql.pattern;

import java.util.Locale;

/// `st`, `nd`, `rd` and `th`; Roman numerals.
final class Ordinals {
    private static final int ROMAN_MAX = 3_999;
    private static final int[] VALUES = {1000, 900, 500, 400, 100, 90, 50, 40, 10, 9, 5, 4, 1};
    private static final String[] NUMERALS = {
        "M", "CM", "D", "CD", "C", "XC", "L", "XL", "X", "IX", "V", "IV", "I"
    };

    private Ordinals() {}

    /// The suffix of a number, in capitals if `like` is.
    static String suffix(String number, String like) {
        int length = number.length();
        char last = number.charAt(length - 1);
        boolean teen = length > 1 && number.charAt(length - 2) == '1';
        String suffix =
                teen
                        ? "th"
                        : switch (last) {
                            case '1' -> "st";
                            case '2' -> "nd";
                            case '3' -> "rd";
                            default -> "th";
                        };
        return like.equals("TH") ? suffix.toUpperCase(Locale.ROOT) : suffix;
    }

    /// Of 1 to 3999; for others fifteen `#`.
    static String roman(long number) {
        if (number < 1 || number > ROMAN_MAX) {
            return "#".repeat(15);
        }
        StringBuilder roman = new StringBuilder();
        long rest = number;
        for (int i = 0; i < VALUES.length; i++) {
            for (; rest >= VALUES[i]; rest -= VALUES[i]) {
                roman.append(NUMERALS[i]);
            }
        }
        return roman.toString();
    }
}
