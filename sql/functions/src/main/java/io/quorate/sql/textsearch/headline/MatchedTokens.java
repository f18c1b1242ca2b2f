package io.quorate.sql.textsearch.headline;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.textsearch.Analyzer;
import io.quorate.sql.textsearch.token.Characters;
import io.quorate.sql.textsearch.token.TokenType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.textsearch.TsQuery;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tokens of a document with the terms of a query that they match. A token that matches several terms is repeated for
/// each. A repetition is not shown and is no hit, but counts towards the length of a passage, as in PostgreSQL.
final class MatchedTokens {
    private static final int TOKEN_BYTES = 112;

    private final List<Token> tokens = new ArrayList<>();
    private final List<Term> terms;
    private final int shortWordBytes;

    /// @param wordsBefore and `hitsBefore`: counts over the tokens before it
    record Token(
            TokenType type,
            String text,
            int position,
            @Nullable Term term,
            boolean isRepetition,
            int wordsBefore,
            int hitsBefore) {
        boolean isWord() {
            return type != TokenType.BLANK && type != TokenType.TAG && !type.isCompound();
        }

        boolean isHit() {
            return term != null && !isRepetition;
        }
    }

    private int words;
    private int hits;

    MatchedTokens(String document, TsQuery query, Analyzer analyzer, int shortWordBytes) {
        this.shortWordBytes = shortWordBytes;
        terms = query.terms().reversed();
        analyzer.tokens(document, this::match);
    }

    int size() {
        return tokens.size();
    }

    Token get(int index) {
        return tokens.get(index);
    }

    int words(int first, int last) {
        return wordsBefore(last + 1) - wordsBefore(first);
    }

    int hits(int first, int last) {
        return hitsBefore(last + 1) - hitsBefore(first);
    }

    /// The last token of the shortest span from `first` with so many words, or `limit` if that comes earlier.
    int reach(int first, int count, int limit) {
        int last = first - 1;
        while (last < limit && words(first, last) < count) {
            Cancellation.step();
            last++;
        }
        return last;
    }

    /// Whether a passage reads well if it begins or ends with the token.
    boolean isGoodEdge(int index) {
        Token token = tokens.get(index);
        return token.isHit()
                || switch (token.type()) {
                    case SFLOAT, VERSION, FLOAT, INT, UINT, PROTOCOL, ENTITY -> false;
                    default ->
                            token.isWord() && Characters.byteLength(token.text()) > shortWordBytes;
                };
    }

    private int wordsBefore(int index) {
        return index == size() ? words : tokens.get(index).wordsBefore();
    }

    private int hitsBefore(int index) {
        return index == size() ? hits : tokens.get(index).hitsBefore();
    }

    private void match(TokenType type, String text, @Nullable String lexeme, int position) {
        int index = size();
        if (lexeme != null) {
            ByteSlice bytes = ByteSlice.utf8(lexeme);
            for (Term term : terms) {
                Cancellation.step();
                if (term.names(bytes)) {
                    add(new Token(type, text, position, term, size() > index, words, hits));
                }
            }
        }
        if (size() == index) {
            add(new Token(type, text, position, null, false, words, hits));
        }
    }

    private void add(Token token) {
        tokens.add(token);
        words += token.isWord() ? 1 : 0;
        hits += token.isHit() ? 1 : 0;
        ValueSize.count((long) TOKEN_BYTES * size());
    }
}
