package io.quorate.sql.function.crypto;

/// The base-64 digits of `crypt(3)`.
final class CryptDigits {
    private static final String DIGITS =
            "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private CryptDigits() {}

    /// Returns the digit for the lowest six bits.
    static char digit(long bits) {
        return DIGITS.charAt((int) (bits & 63));
    }

    static boolean isDigit(int character) {
        return DIGITS.indexOf(character) >= 0;
    }

    /// Writes a number with its lowest digit first.
    static String format(int number, int digits) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < digits; i++) {
            text.append(digit(number >> (6 * i)));
        }
        return text.toString();
    }

    /// Reads what [#format] writes. Any other character counts as zero.
    static int parse(String text) {
        int number = 0;
        for (int i = 0; i < text.length(); i++) {
            number |= Math.max(0, DIGITS.indexOf(text.charAt(i))) << (6 * i);
        }
        return number;
    }
}
