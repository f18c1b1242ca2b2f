package io.quorate.sql.statistics;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.statistics.TermStatistics;
import io.quorate.sql.exec.coprocessor.PureContext;
import io.quorate.sql.exec.expression.ExpressionCompiler;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.inverted.OperatorClass;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Counts the terms of one column of an inverted index in a sample of rows.
final class TermAnalysis {
    private static final int COMMON_MAX = 200;

    /// Longer terms are not listed.
    private static final int TERM_BYTES_MAX = 128;

    /// The sample ends after so many terms.
    private static final int OCCURRENCES_MAX = 200_000;

    private final ColumnDescriptor column;
    private final OperatorClass operatorClass;
    private final BitSet inputs;
    private final Evaluator value;
    private final Frame frame = Frame.ofExpressions(PureContext.INSTANCE);
    private final Map<ByteSlice, Integer> counts = new HashMap<>();
    private long rows;
    private long occurrences;

    /// @param value the column's value, over the table's row
    TermAnalysis(ColumnDescriptor column, OperatorClass operatorClass, Expr value) {
        this.column = column;
        this.operatorClass = operatorClass;
        this.inputs = Exprs.slots(value);
        this.value = ExpressionCompiler.evaluatorOf(value);
    }

    /// The positions of the columns that [#add] reads.
    BitSet inputs() {
        return inputs;
    }

    boolean isFull() {
        return occurrences >= OCCURRENCES_MAX;
    }

    void add(@Nullable Object[] row) {
        Set<ByteSlice> terms = new HashSet<>();
        try {
            Object indexed = value.evaluate(frame, row);
            if (indexed != null) {
                operatorClass.extractor().extract(column.type(), indexed, terms::add);
            }
        } catch (QuorateException _) {
            // An expression may fail for the rows that a partial index leaves out.
            Cancellation.check();
            return;
        }
        rows++;
        occurrences += terms.size();
        terms.forEach(term -> counts.merge(term, 1, Integer::sum));
    }

    /// Null if the sample is empty.
    @Nullable TermStatistics result(double tableRows) {
        if (rows == 0) {
            return null;
        }
        SortedMap<ByteSlice, Double> common = new TreeMap<>();
        counts.entrySet().stream()
                .filter(each -> each.getValue() > 1 && each.getKey().length() <= TERM_BYTES_MAX)
                .sorted(
                        Map.Entry.<ByteSlice, Integer>comparingByValue()
                                .reversed()
                                .thenComparing(Map.Entry.comparingByKey()))
                .limit(COMMON_MAX)
                .forEach(each ->
                        common.put(
                                ByteSlice.wrap(each.getKey().toByteArray()),
                                (double) each.getValue() / rows));
        counts.keySet().removeAll(common.keySet());
        return new TermStatistics(column.id(), operatorClass.name(), common, otherShare(tableRows));
    }

    /// A term that was seen once stands for others that were not seen, as in the GEE estimator of distinct values.
    private double otherShare(double tableRows) {
        double unseen = Math.sqrt(tableRows / rows);
        double distinct = 0;
        double seen = 0;
        for (int count : counts.values()) {
            distinct += count == 1 ? unseen : 1;
            seen += count;
        }
        return counts.isEmpty() ? 1 / tableRows : seen / rows / distinct;
    }
}
