package io.quorate.sql.textsearch.headline;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/// Chooses several passages. Covers are cut into pieces of the wanted length. Those with the most hits in the fewest
/// words are taken first, unless they overlap an earlier choice, and get context on both sides.
final class Fragments {
    private final MatchedTokens tokens;
    private final HeadlineOptions options;
    private final BitSet taken = new BitSet();

    private record Piece(int first, int last, int words, int hits) {}

    Fragments(MatchedTokens tokens, HeadlineOptions options) {
        this.tokens = tokens;
        this.options = options;
    }

    List<Span> choose(List<Span> covers) {
        List<Piece> pieces = new ArrayList<>();
        for (Span cover : covers) {
            for (int from = cover.first();
                    from <= cover.last();
                    from = pieces.getLast().last() + 1) {
                pieces.add(piece(from, cover.last()));
                ValueSize.checkElements(pieces.size());
            }
        }
        pieces.sort(Comparator.comparingInt(Piece::hits).reversed().thenComparingInt(Piece::words));
        List<Span> chosen = new ArrayList<>();
        for (Piece piece : pieces) {
            Cancellation.step();
            if (chosen.size() < options.fragmentsMax()
                    && taken.get(piece.first(), piece.last() + 1).isEmpty()) {
                Span span = withContext(piece);
                taken.set(span.first(), span.last() + 1);
                chosen.add(span);
            }
        }
        return chosen;
    }

    /// The first piece of the rest of a cover. It begins and ends with a hit where it can.
    private Piece piece(int from, int coverLast) {
        int first = from;
        while (first < coverLast && !tokens.get(first).isHit()) {
            first++;
        }
        int cut = tokens.reach(first, options.wordsMax(), coverLast);
        int words = tokens.words(first, cut);
        int hits = tokens.hits(first, cut);
        if (cut + 1 >= coverLast) {
            return new Piece(first, coverLast, words, hits);
        }
        int last = cut + 1;
        while (!tokens.get(last).isHit()) {
            last--;
        }
        return new Piece(first, last, words - tokens.words(last + 1, cut + 1), hits);
    }

    /// Half of the spare words may go before the piece, and what is left of them after it.
    private Span withContext(Piece piece) {
        long spare = (long) options.wordsMax() - piece.words();
        int first = piece.first();
        while (isFree(first - 1) && tokens.words(first, piece.first() - 1) < spare / 2) {
            first--;
        }
        while (first < piece.first() && !tokens.isGoodEdge(first)) {
            first++;
        }
        spare -= tokens.words(first, piece.first() - 1);
        int last = piece.last();
        while (isFree(last + 1) && tokens.words(piece.last() + 1, last) < spare) {
            last++;
        }
        while (last > piece.last() && !tokens.isGoodEdge(last)) {
            last--;
        }
        return new Span(first, last);
    }

    private boolean isFree(int index) {
        return index >= 0
                && index < tokens.size()
                && (!taken.get(index) || tokens.get(index).isRepetition());
    }
}
