package io.quorate.sql.textsearch.headline;

import io.quorate.common.env.Cancellation;
import java.util.Comparator;
import java.util.List;

/// Chooses one passage. Each cover is fitted to the wanted length, and the first of the best results wins.
record BestPassage(MatchedTokens tokens, HeadlineOptions options) {
    private static final Comparator<Candidate> QUALITY =
            Comparator.comparing(Candidate::showsCover)
                    .thenComparingInt(Candidate::hits)
                    .thenComparing(Candidate::endsWell);

    private record Candidate(Span span, boolean showsCover, int hits, boolean endsWell) {}

    /// Empty if there are no covers.
    List<Span> choose(List<Span> covers) {
        return covers.stream()
                .map(this::candidate)
                .reduce((best, next) -> QUALITY.compare(next, best) > 0 ? next : best)
                .map(best -> List.of(best.span()))
                .orElse(List.of());
    }

    private Candidate candidate(Span cover) {
        boolean isShort = tokens.words(cover.first(), cover.last()) < options.wordsMax();
        Span span = isShort ? widened(cover) : shortened(cover);
        return new Candidate(
                span,
                span.contains(cover),
                tokens.hits(span.first(), span.last()),
                tokens.isGoodEdge(span.last()));
    }

    /// Grows to the right, and to the left only if the document ends too early.
    private Span widened(Span cover) {
        int first = cover.first();
        int last = cover.last();
        while (last + 1 < tokens.size() && !isLongEnough(first, last, last)) {
            last++;
        }
        if (tokens.words(first, last) < options.wordsMin() && first > 0) {
            do {
                first--;
            } while (first > 0 && !isLongEnough(first, last, first));
        }
        return new Span(first, last);
    }

    private boolean isLongEnough(int first, int last, int edge) {
        Cancellation.step();
        int words = tokens.words(first, last);
        return words >= options.wordsMax()
                || (words >= options.wordsMin() && tokens.isGoodEdge(edge));
    }

    /// Cuts after the most words that are allowed, and drops poor edges from there while enough words remain.
    private Span shortened(Span cover) {
        int cut = tokens.reach(cover.first(), options.wordsMax(), cover.last());
        int from = Math.min(cut + 1, cover.last());
        int droppable = options.wordsMax() - options.wordsMin();
        int last = from;
        while (tokens.words(last + 1, from) < droppable && !tokens.isGoodEdge(last)) {
            last--;
        }
        return new Span(cover.first(), Math.min(last, cut));
    }
}
