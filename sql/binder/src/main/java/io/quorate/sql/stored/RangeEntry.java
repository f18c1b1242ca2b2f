package io.quorate.sql.stored;

import io.quorate.sql.type.SqlType;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One named item of a FROM clause, as the binder saw it. Compared by identity.
public final class RangeEntry {
    private final String name;
    private final List<Column> columns;
    private final BitSet used = new BitSet();
    private boolean isRowRead;
    private @Nullable Merge merge;

    /// The value of a column of USING: the first of the inputs that is not NULL, as this type.
    record Merge(List<Column> inputs, SqlType type) {}

    /// The origin of a column of USING that is not simply the column of one input.
    public static Origin merged(List<Column> inputs, SqlType type) {
        RangeEntry entry = new RangeEntry("", List.of());
        entry.merge = new Merge(inputs, type);
        return new Origin(entry, -1);
    }

    /// A column of an entry.
    ///
    /// @param index among the entry's columns; -1 for a system column and a merged one
    public record Origin(RangeEntry entry, int index) {
        /// Records that the query depends on the column.
        public void use() {
            if (index >= 0) {
                entry.used.set(index);
                Origin inner = entry.columns.get(index).origin();
                if (inner != null) {
                    inner.use();
                }
            }
        }
    }

    /// @param origin null for a column that no entry has, such as a routine's parameter
    public record Column(String name, @Nullable Origin origin) {}

    /// @param columns with origins only for an aliased join, whose columns are those of its inputs
    public RangeEntry(String name, List<Column> columns) {
        this.name = name;
        this.columns = List.copyOf(columns);
    }

    /// Records a read of the whole row, which depends on no particular column.
    public void readRow() {
        isRowRead = true;
    }

    /// Whether the query reads the whole row or any column other than a system column.
    public boolean isRead() {
        return isRowRead || !used.isEmpty();
    }

    String name() {
        return name;
    }

    List<String> columnNames() {
        return columns.stream().map(Column::name).toList();
    }

    boolean isUsed(int index) {
        return used.get(index);
    }

    /// Null for an item of FROM.
    @Nullable Merge merge() {
        return merge;
    }
}
