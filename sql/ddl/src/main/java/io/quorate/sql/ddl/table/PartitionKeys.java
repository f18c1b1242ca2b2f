package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.collation.IndexCollations;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.build.Trees;
import java.util.List;

/// What a partition key demands of the unique indexes and the columns of its table.
public final class PartitionKeys {
    private PartitionKeys() {}

    /// 0A000 for a unique index that does not tell in which partition a row is, as each of them would have
    /// one of its own in PostgreSQL.
    public static void checkKeys(TableDescriptor table) {
        table.indexes().stream()
                .filter(index -> index.isDistinct() && !index.columnIds().isEmpty())
                .forEach(index -> checkIndex(index, table));
    }

    private static void checkIndex(IndexDescriptor index, TableDescriptor table) {
        IndexCollations.requireEnforceable(index, table);
        checkKey(table, index.isPrimaryKey(), table.columnNames(index.columnIds()));
    }

    public static void checkKey(TableDescriptor table, boolean isPrimary, List<String> columns) {
        String kind = isPrimary ? "PRIMARY KEY" : "UNIQUE";
        for (String key : table.inheritance().keys()) {
            if (!StoredExpressions.isColumn(key)) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "unsupported " + kind + " constraint with partition key definition")
                        .withDetail(
                                kind
                                        + " constraints cannot be used when partition keys include expressions.");
            }
            if (!columns.containsAll(Trees.columnNames(Parser.parseExpression(key)))) {
                throw new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "unique constraint on partitioned table must include all partitioning"
                                        + " columns")
                        .withDetail(
                                "%s constraint on table \"%s\" lacks column \"%s\" which is part of the partition key."
                                        .formatted(
                                                kind,
                                                table.name(),
                                                Trees.columnNames(Parser.parseExpression(key))
                                                        .iterator()
                                                        .next()));
            }
        }
    }

    /// Whether a partition key of the table uses a column.
    public static boolean isInKey(TableDescriptor table, String column) {
        return table.partitionKeys().stream()
                .anyMatch(key -> StoredExpressions.namesColumn(key, column));
    }

    /// 42P16 where the partitions of a table need a column as it is.
    ///
    /// @param change as messages call it: `drop column`
    public static void refuseChange(TableDescriptor table, String column, String change) {
        if (isInKey(table, column)) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "cannot "
                            + change
                            + " \""
                            + column
                            + "\" because it is part of the partition key of relation \""
                            + table.name()
                            + "\"");
        }
    }
}
