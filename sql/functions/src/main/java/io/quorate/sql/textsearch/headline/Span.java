package io.quorate.sql.textsearch.headline;

/// The tokens from `first` to `last`, both included. It is empty if `last` is `first - 1`.
record Span(int first, int last) {
    boolean contains(Span other) {
        return first <= other.first && last >= other.last;
    }
}
