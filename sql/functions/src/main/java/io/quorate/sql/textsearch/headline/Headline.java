package io.quorate.sql.textsearch.headline;

import io.quorate.sql.textsearch.Analyzer;
import io.quorate.sql.textsearch.token.TokenType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.textsearch.TsQuery;
import java.util.BitSet;
import java.util.List;

/// Excerpts of documents, with the words that match a query marked.
///
/// @param hasNewerCovers whether it finds the matches as PostgreSQL 16 and later do
public record Headline(TsQuery query, HeadlineOptions options, boolean hasNewerCovers) {
    public String of(String document, Analyzer analyzer) {
        MatchedTokens tokens =
                new MatchedTokens(document, query, analyzer, options.shortWordBytes());
        BitSet shown = new BitSet();
        passages(tokens).forEach(span -> shown.set(span.first(), span.last() + 1));
        return render(tokens, shown);
    }

    /// The beginning of the document if nothing matches.
    private List<Span> passages(MatchedTokens tokens) {
        int last = tokens.size() - 1;
        if (options.highlightsAll() && options.fragmentsMax() == 0) {
            return List.of(new Span(0, last));
        }
        List<Span> covers =
                hasNewerCovers
                        ? Covers.findByMatches(tokens, query)
                        : Covers.find(tokens, query, options.coverTokensMax());
        List<Span> chosen =
                options.fragmentsMax() == 0
                        ? new BestPassage(tokens, options).choose(covers)
                        : new Fragments(tokens, options).choose(covers);
        return chosen.isEmpty()
                ? List.of(new Span(0, tokens.reach(0, options.wordsMin(), last)))
                : chosen;
    }

    private String render(MatchedTokens tokens, BitSet shown) {
        StringBuilder out = new StringBuilder();
        boolean hasBegun = false;
        boolean followsGap = false;
        for (int i = 0; i < shown.length(); i++) {
            MatchedTokens.Token token = tokens.get(i);
            if (token.isRepetition()) {
                continue;
            }
            if (shown.get(i)) {
                out.append(hasBegun && followsGap ? options.delimiter() : "").append(text(token));
                ValueSize.check(out.length());
                hasBegun = true;
            }
            followsGap = !shown.get(i);
        }
        return out.toString();
    }

    private String text(MatchedTokens.Token token) {
        if (token.type() == TokenType.TAG && !options.highlightsAll()) {
            return " ";
        }
        if (token.type().isCompound()) {
            // Its parts follow.
            return "";
        }
        return token.isHit()
                ? options.startMark() + token.text() + options.stopMark()
                : token.text();
    }
}
