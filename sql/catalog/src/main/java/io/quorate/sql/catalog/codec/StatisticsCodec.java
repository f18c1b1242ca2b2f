package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.catalog.statistics.TermStatistics;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The bytes of a table's statistics at the end of its descriptor. Values are those of columns, which
/// come before.
final class StatisticsCodec {
    /// In place of a column's number, begins the statistics of terms.
    private static final int TERMS = 0;

    private StatisticsCodec() {}

    static void write(TableStatistics statistics, TableDescriptor table, ByteWriter out) {
        Map<Integer, SqlType> types = types(table.columns());
        List<TermStatistics> terms = indexedTerms(table);
        List<ColumnStatistics> kept =
                statistics.columns().stream()
                        .filter(column -> types.containsKey(column.columnId()))
                        .toList();
        putDouble(statistics.rows(), out);
        out.putVarLong(statistics.madeMillis());
        out.putVarInt(kept.size() + terms.size());
        for (ColumnStatistics column : kept) {
            SqlType type = types.get(column.columnId());
            out.putVarInt(column.columnId());
            putDouble(column.nullShare(), out);
            putDouble(column.distinct(), out);
            out.putVarInt(column.width());
            out.putVarInt(column.common().size());
            for (ColumnStatistics.Common common : column.common()) {
                putValue(type, common.value(), out);
                putDouble(common.share(), out);
            }
            out.putVarInt(column.bounds().size());
            column.bounds().forEach(bound -> putValue(type, bound, out));
        }
        terms.forEach(each -> putTerms(each, out));
    }

    /// Those of dropped indexes are left out, so a table without an inverted index keeps the form of cluster version 2.
    private static List<TermStatistics> indexedTerms(TableDescriptor table) {
        List<TermStatistics> terms = new ArrayList<>();
        for (IndexDescriptor index : table.indexes()) {
            for (int column = 0; column < index.columnIds().size(); column++) {
                TermStatistics known = table.termStatistics(index, column);
                if (known != null && !terms.contains(known)) {
                    terms.add(known);
                }
            }
        }
        return terms;
    }

    private static void putTerms(TermStatistics terms, ByteWriter out) {
        out.putVarInt(TERMS);
        out.putVarInt(terms.columnId());
        out.putString(terms.operatorClass());
        out.putVarInt(terms.common().size());
        terms.common()
                .forEach((term, share) -> {
                    out.putBytes(term);
                    putDouble(share, out);
                });
        putDouble(terms.otherShare(), out);
    }

    private static TermStatistics getTerms(ByteReader in) {
        int columnId = in.getVarInt();
        String operatorClass = in.getString();
        SortedMap<ByteSlice, Double> common = new TreeMap<>();
        for (int left = in.getCount(); left > 0; left--) {
            common.put(ByteSlice.wrap(in.getBytes().toByteArray()), getDouble(in));
        }
        return new TermStatistics(columnId, operatorClass, common, getDouble(in));
    }

    static TableStatistics read(List<ColumnDescriptor> columns, ByteReader in) {
        Map<Integer, SqlType> types = types(columns);
        double rows = getDouble(in);
        long madeMillis = in.getVarLong();
        int count = in.getCount();
        List<ColumnStatistics> found = new ArrayList<>(count);
        List<TermStatistics> terms = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int columnId = in.getVarInt();
            if (columnId == TERMS) {
                terms.add(getTerms(in));
                continue;
            }
            SqlType type = types.get(columnId);
            double nullShare = getDouble(in);
            double distinct = getDouble(in);
            int width = in.getVarInt();
            int commons = in.getCount();
            List<ColumnStatistics.Common> common = new ArrayList<>(commons);
            for (int each = 0; each < commons; each++) {
                common.add(new ColumnStatistics.Common(getValue(type, in), getDouble(in)));
            }
            int bounds = in.getCount();
            List<Object> bound = new ArrayList<>(bounds);
            for (int each = 0; each < bounds; each++) {
                bound.add(getValue(type, in));
            }
            found.add(new ColumnStatistics(columnId, nullShare, distinct, width, common, bound));
        }
        return new TableStatistics(rows, madeMillis, found, terms);
    }

    private static Map<Integer, SqlType> types(List<ColumnDescriptor> columns) {
        Map<Integer, SqlType> types = new TreeMap<>();
        columns.forEach(column -> types.put(column.id(), column.type()));
        return types;
    }

    private static void putValue(@Nullable SqlType type, Object value, ByteWriter out) {
        if (type == null) {
            throw new IllegalArgumentException("statistics of a column that is not there");
        }
        ByteWriter bytes = new ByteWriter(16);
        ValueEncoding.encode(type, value, bytes);
        out.putBytes(bytes.toSlice());
    }

    private static Object getValue(@Nullable SqlType type, ByteReader in) {
        ByteSlice bytes = in.getBytes();
        if (type == null) {
            throw new IllegalArgumentException("statistics of a column that is not there");
        }
        return ValueEncoding.decode(type, bytes);
    }

    private static void putDouble(double value, ByteWriter out) {
        out.putLong(Double.doubleToLongBits(value));
    }

    private static double getDouble(ByteReader in) {
        return Double.longBitsToDouble(in.getLong());
    }
}
