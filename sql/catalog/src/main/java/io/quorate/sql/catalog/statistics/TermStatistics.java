package io.quorate.sql.catalog.statistics;

import io.quorate.common.bytes.ByteSlice;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// How frequent the terms of a column or index expression were when its table was analysed.
///
/// @param operatorClass the name of the class that makes the terms
/// @param common the most common terms, with the fraction of all rows that have each
/// @param otherShare the same for any other term, on average
public record TermStatistics(
        int columnId,
        String operatorClass,
        SortedMap<ByteSlice, Double> common,
        double otherShare) {
    public TermStatistics {
        common = Collections.unmodifiableSortedMap(new TreeMap<>(common));
    }
}
