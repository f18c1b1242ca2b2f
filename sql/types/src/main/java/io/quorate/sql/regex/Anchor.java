package io.quorate.sql.regex;

/// A condition on the characters before and after a position.
enum Anchor {
    TEXT_START,
    TEXT_END,
    LINE_START,
    LINE_END,
    WORD_START,
    WORD_END,
    WORD_BOUNDARY,
    NO_WORD_BOUNDARY;

    /// All that an anchor asks about a character.
    enum Neighbor {
        NONE,
        NEWLINE,
        WORD,
        OTHER
    }

    boolean holds(Neighbor before, Neighbor after) {
        boolean wordBefore = before == Neighbor.WORD;
        boolean wordAfter = after == Neighbor.WORD;
        return switch (this) {
            case TEXT_START -> before == Neighbor.NONE;
            case TEXT_END -> after == Neighbor.NONE;
            case LINE_START -> before == Neighbor.NONE || before == Neighbor.NEWLINE;
            case LINE_END -> after == Neighbor.NONE || after == Neighbor.NEWLINE;
            case WORD_START -> !wordBefore && wordAfter;
            case WORD_END -> wordBefore && !wordAfter;
            case WORD_BOUNDARY -> wordBefore != wordAfter;
            case NO_WORD_BOUNDARY -> wordBefore == wordAfter;
        };
    }
}
