package io.quorate.sql.textsearch;

import io.quorate.sql.textsearch.token.Characters;
import io.quorate.sql.textsearch.token.DocumentParser;
import io.quorate.sql.textsearch.token.TokenType;
import io.quorate.sql.type.textsearch.Positions;
import io.quorate.sql.type.textsearch.TsVector;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// Runs the parser and the dictionaries of a configuration over texts, and numbers the words. The numbers continue from
/// one text to the next.
public final class Analyzer {
    private final Configuration configuration;
    private final Notices notices;
    private int position;

    /// Where the notices for the client go.
    @FunctionalInterface
    public interface Notices {
        void send(String sqlState, String message, @Nullable String detail);
    }

    @FunctionalInterface
    public interface TokenSink {
        /// @param lexeme null for a stop word and for a token that is not indexed
        void accept(TokenType type, String token, @Nullable String lexeme, int position);
    }

    public Analyzer(Configuration configuration, Notices notices) {
        this.configuration = configuration;
        this.notices = notices;
    }

    /// Reports each token but those that are too long for a lexeme.
    public void tokens(String text, TokenSink sink) {
        for (DocumentParser parser = new DocumentParser(text); parser.next(); ) {
            String token = parser.text();
            if (fits(token)) {
                String lexeme = configuration.lexize(parser.type(), token);
                if (lexeme != null) {
                    skipPosition();
                }
                boolean isIndexed = lexeme != null && !lexeme.isEmpty() && fits(lexeme);
                sink.accept(parser.type(), token, isIndexed ? lexeme : null, position);
            }
        }
    }

    /// Reports each lexeme with its position.
    void lexemes(String text, ObjIntConsumer<String> sink) {
        tokens(
                text,
                (_, _, lexeme, at) -> {
                    if (lexeme != null) {
                        sink.accept(lexeme, at);
                    }
                });
    }

    void skipPosition() {
        position = Math.min(position + 1, Positions.MAX);
    }

    private boolean fits(String word) {
        int bytesMax = TsVector.LEXEME_BYTES_MAX;
        if (Characters.fitsInBytes(word, bytesMax)) {
            return true;
        }
        notices.send(
                "54000",
                "word is too long to be indexed",
                "Words longer than " + bytesMax + " characters are ignored.");
        return false;
    }
}
