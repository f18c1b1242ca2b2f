package io.quorate.sql.function.textsearch;

import static io.quorate.sql.function.registry.Args.textAt;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.textsearch.Positions;
import io.quorate.sql.type.textsearch.TsVector;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/// `ts_stat`: in how many of a query's vectors each lexeme occurs, and how often.
public final class LexemeStatistics {
    /// An entry of the map with its key and counts, without the lexeme.
    private static final int ENTRY_BYTES = 112;

    /// Those to count; all, and lexemes without positions too, if it is empty.
    private final BitSet weights = new BitSet();

    private final NavigableMap<ByteSlice, Counts> counts = new TreeMap<>();
    private long heapBytes;

    private static final class Counts {
        long documents;
        long occurrences;
    }

    private LexemeStatistics(String letters) {
        letters.chars().map(Positions::weightOf).filter(each -> each >= 0).forEach(weights::set);
    }

    public static void register(Registry registry) {
        registry.function("ts_stat1", (c, a) -> new LexemeStatistics("").of(textAt(a, 0), c));
        registry.function(
                "ts_stat2", (c, a) -> new LexemeStatistics(textAt(a, 1)).of(textAt(a, 0), c));
    }

    private Iterator<List<TypedDatum>> of(String sql, CallContext context) {
        context.forEachRow(
                sql,
                List.of(TextSearchTypes.TSVECTOR),
                "ts_stat query must return one tsvector column",
                row -> {
                    if (row[0] instanceof TsVector vector) {
                        add(vector);
                    }
                });
        return counts.descendingMap().entrySet().stream()
                .map(entry -> row(entry.getKey(), entry.getValue()))
                .iterator();
    }

    private void add(TsVector vector) {
        for (int i = 0; i < vector.size(); i++) {
            int occurrences = weights.isEmpty() ? Math.max(1, vector.positionCount(i)) : 0;
            for (int n = 0; !weights.isEmpty() && n < vector.positionCount(i); n++) {
                occurrences += weights.get(Positions.weight(vector.packedPosition(i, n))) ? 1 : 0;
            }
            if (occurrences > 0) {
                Counts known = countsOf(vector.lexemeBytes(i));
                known.documents++;
                known.occurrences += occurrences;
            }
        }
        ValueSize.count(heapBytes);
    }

    private Counts countsOf(ByteSlice lexeme) {
        Counts known = counts.get(lexeme);
        if (known == null) {
            known = new Counts();
            // A copy, since the slice would keep its whole vector.
            counts.put(ByteSlice.wrap(lexeme.toByteArray()), known);
            heapBytes += ENTRY_BYTES + lexeme.length();
        }
        return known;
    }

    private static List<TypedDatum> row(ByteSlice lexeme, Counts counts) {
        if (counts.occurrences > Integer.MAX_VALUE) {
            throw TypeErrors.outOfRange(SqlType.INT4);
        }
        return List.of(
                new TypedDatum("word", SqlType.TEXT, lexeme.toUtf8()),
                new TypedDatum("ndoc", SqlType.INT4, counts.documents),
                new TypedDatum("nentry", SqlType.INT4, counts.occurrences));
    }
}
