package io.quorate.sql.function.text;

import io.quorate.common.env.Cancellation;

/// Searches whose time is the product of two lengths. They can be cancelled.
public final class TextSearch {
    /// A search for so many characters, or in so many, ends soon by itself.
    private static final int SHORT_LENGTH = 64;

    private TextSearch() {}

    /// As [String#indexOf(String, int)].
    public static int indexOf(String text, String part, int from) {
        if (part.length() <= SHORT_LENGTH) {
            return text.indexOf(part, from);
        }
        String front = part.substring(0, SHORT_LENGTH);
        int at = text.indexOf(front, from);
        while (at >= 0 && !text.startsWith(part, at)) {
            Cancellation.step();
            at = text.indexOf(front, at + 1);
        }
        return at;
    }

    /// Called before each walk over a set of characters.
    static void beforeWalk(String characters) {
        if (characters.length() > SHORT_LENGTH) {
            Cancellation.step();
        }
    }
}
