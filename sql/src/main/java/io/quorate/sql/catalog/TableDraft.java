package io.quorate.sql.catalog;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.statistics.TableStatistics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [TableDescriptor] in the making: a new table, or the next version of one. What is not set stays as
/// it was, or is empty.
public final class TableDraft {
    private final long oid;
    private int version = 1;
    private String schema;
    private String name;
    private List<ColumnDescriptor> columns = List.of();
    private @Nullable IndexDescriptor primary;
    private List<IndexDescriptor> secondary = List.of();
    private List<CheckDescriptor> checks = List.of();
    private List<ForeignKeyDescriptor> foreignKeys = List.of();
    private int nextColumnId;
    private boolean writesBlocked;
    private @Nullable MaterializedQuery query;
    private @Nullable Partitioning partitioning;
    private @Nullable TableStatistics statistics;

    public TableDraft(long oid, String schema, String name) {
        this.oid = oid;
        this.schema = schema;
        this.name = name;
    }

    TableDraft(TableDescriptor table) {
        this(table.oid(), table.schema(), table.name());
        version = table.version() + 1;
        columns = table.columns();
        primary = table.primary();
        secondary = table.secondary();
        checks = table.checks();
        foreignKeys = table.foreignKeys();
        nextColumnId = table.nextColumnId();
        writesBlocked = table.writesBlocked();
        query = table.query();
        partitioning = table.partitioning();
        statistics = table.statistics();
    }

    public TableDraft version(int number) {
        version = number;
        return this;
    }

    public TableDraft schema(String newSchema) {
        schema = newSchema;
        return this;
    }

    public TableDraft name(String newName) {
        name = newName;
        return this;
    }

    public TableDraft columns(List<ColumnDescriptor> newColumns) {
        columns = newColumns;
        return this;
    }

    public TableDraft primary(IndexDescriptor index) {
        primary = index;
        return this;
    }

    public TableDraft secondary(List<IndexDescriptor> indexes) {
        secondary = indexes;
        return this;
    }

    public TableDraft checks(List<CheckDescriptor> newChecks) {
        checks = newChecks;
        return this;
    }

    public TableDraft foreignKeys(List<ForeignKeyDescriptor> keys) {
        foreignKeys = keys;
        return this;
    }

    /// Unless set, above the highest number of a column.
    public TableDraft nextColumnId(int number) {
        nextColumnId = number;
        return this;
    }

    public TableDraft writesBlocked(boolean blocked) {
        writesBlocked = blocked;
        return this;
    }

    public TableDraft query(@Nullable MaterializedQuery newQuery) {
        query = newQuery;
        return this;
    }

    public TableDraft partitioning(@Nullable Partitioning newPartitioning) {
        partitioning = newPartitioning;
        return this;
    }

    public TableDraft statistics(@Nullable TableStatistics newStatistics) {
        statistics = newStatistics;
        return this;
    }

    public TableDescriptor build() {
        int next = nextColumnId;
        for (ColumnDescriptor column : columns) {
            next = Math.max(next, column.id() + 1);
        }
        return new TableDescriptor(
                oid,
                schema,
                name,
                version,
                columns,
                Check.present(primary, "a table has a primary index"),
                secondary,
                checks,
                foreignKeys,
                next,
                writesBlocked,
                query,
                partitioning,
                statistics);
    }
}
