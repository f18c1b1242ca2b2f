package io.quorate.sql.textsearch;

import io.quorate.sql.type.textsearch.TsVector;
import io.quorate.sql.type.textsearch.TsVectorBuilder;

/// Makes one `tsvector` of one or more texts.
public final class Vectorizer {
    /// One less than a literal may have, as in PostgreSQL.
    private static final int POSITIONS_MAX = 255;

    private final Analyzer analyzer;
    private final TsVectorBuilder builder = new TsVectorBuilder(POSITIONS_MAX);
    private boolean hasAdded;

    public Vectorizer(Configuration configuration, Analyzer.Notices notices) {
        analyzer = new Analyzer(configuration, notices);
    }

    /// Adds a text whose first word follows the last word of the previous one.
    public void add(String text) {
        analyzer.lexemes(
                text,
                (lexeme, position) -> {
                    builder.add(lexeme, position, 0);
                    hasAdded = true;
                });
    }

    /// Adds a text, and leaves a gap after it, so that no phrase continues in the next one.
    public void addApart(String text) {
        hasAdded = false;
        add(text);
        if (hasAdded) {
            analyzer.skipPosition();
        }
    }

    public TsVector build() {
        return builder.build();
    }
}
