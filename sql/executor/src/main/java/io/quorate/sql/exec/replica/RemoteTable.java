package io.quorate.sql.exec.replica;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import java.util.List;

/// A published table, as its changes describe it.
///
/// @param identity the numbers of the columns that identify a row, counted from 0
/// @param isFull whether it has REPLICA IDENTITY FULL
public record RemoteTable(
        String schema, String name, List<String> columns, List<Integer> identity, boolean isFull) {
    /// The local columns that take the publisher's values: those of the same names, unless they are generated.
    public static List<ColumnDescriptor> assigned(List<String> names, TableDescriptor table) {
        return names.stream()
                .map(name -> columnIn(table, name))
                .filter(column -> !column.isGenerated())
                .toList();
    }

    static ColumnDescriptor columnIn(TableDescriptor table, String name) {
        ColumnDescriptor column = table.column(name);
        if (column == null) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "logical replication target relation \"%s.%s\" is missing replicated column: \"%s\""
                            .formatted(table.schema(), table.name(), name));
        }
        return column;
    }
}
