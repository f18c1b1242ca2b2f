package io.quorate.sql.type.textsearch;

/// The text form of `tsvector`: `'cat':3 'fat':2A,4`.
public final class TsVectorText {
    private TsVectorText() {}

    public static TsVector parse(String text) {
        LexemeScanner in = new LexemeScanner(text, "tsvector");
        TsVectorBuilder builder = new TsVectorBuilder();
        while (in.hasToken()) {
            String lexeme = in.lexeme(":");
            if (!in.take(':')) {
                builder.add(lexeme);
                continue;
            }
            do {
                int position = in.number();
                if (position == 0) {
                    throw in.error("wrong position info in tsvector");
                }
                builder.add(lexeme, position, weight(in));
            } while (in.take(','));
        }
        return builder.build();
    }

    /// Reads up to the end of a position. PostgreSQL takes `*` for A, and skips further digits and a leading D.
    private static int weight(LexemeScanner in) {
        int weight = 0;
        for (int c = in.peek();
                c != ',' && c != LexemeScanner.END && !LexemeScanner.isSpace(c);
                c = in.peek()) {
            if (!in.atDigit()) {
                int named = Positions.weightOf(c == '*' ? 'A' : c);
                if (named < 0 || weight != 0) {
                    throw in.syntaxError();
                }
                weight = named;
            }
            in.advance();
        }
        return weight;
    }

    public static String format(TsVector vector) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < vector.size(); i++) {
            if (i > 0) {
                out.append(' ');
            }
            LexemeScanner.appendQuoted(vector.lexeme(i), out);
            for (int n = 0; n < vector.positionCount(i); n++) {
                int packed = vector.packedPosition(i, n);
                out.append(n == 0 ? ':' : ',').append(Positions.position(packed));
                if (Positions.weight(packed) != 0) {
                    out.append(Positions.letterOf(Positions.weight(packed)));
                }
            }
        }
        return out.toString();
    }
}
