package io.quorate.sql.catalog;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.MaterializedQuery;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.RowSecurity;
import io.quorate.sql.catalog.part.TablePlacement;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.catalog.upgrade.ComputedData;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [TableDescriptor] in the making: a new table, or the next version of one. What is not set stays as
/// it was, or is empty.
public final class TableDraft {
    /// Stands in until the primary index of a new table is set.
    private static final IndexDescriptor UNSET =
            new IndexDescriptor(0, 0, "", true, true, List.of(), null);

    private final RecordCopy<TableDescriptor> table;

    public TableDraft(long oid, String schema, String name) {
        this(
                new TableDescriptor(
                        oid,
                        schema,
                        name,
                        0,
                        0,
                        List.of(),
                        UNSET,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        0,
                        0,
                        null,
                        null,
                        null,
                        0,
                        Inheritance.NONE,
                        RowSecurity.NONE,
                        TablePlacement.NONE,
                        List.of(),
                        0,
                        false,
                        false,
                        List.of(),
                        ComputedData.UNKNOWN,
                        List.of(),
                        false));
    }

    TableDraft(TableDescriptor previous) {
        table = RecordCopy.of(previous);
        version(previous.version() + 1);
    }

    /// A version that accepts no writers of older ones.
    public TableDraft version(int number) {
        table.set(TableDescriptor::version).to(number);
        table.set(TableDescriptor::compatibleSince).to(number);
        return this;
    }

    public TableDraft schema(String newSchema) {
        table.set(TableDescriptor::schema).to(newSchema);
        return this;
    }

    public TableDraft name(String newName) {
        table.set(TableDescriptor::name).to(newName);
        return this;
    }

    public TableDraft columns(List<ColumnDescriptor> newColumns) {
        table.set(TableDescriptor::columns).to(newColumns);
        return this;
    }

    public TableDraft primary(IndexDescriptor index) {
        table.set(TableDescriptor::primary).to(index);
        return this;
    }

    public TableDraft secondary(List<IndexDescriptor> indexes) {
        table.set(TableDescriptor::secondary).to(indexes);
        return this;
    }

    public TableDraft checks(List<CheckDescriptor> newChecks) {
        table.set(TableDescriptor::checks).to(newChecks);
        return this;
    }

    public TableDraft foreignKeys(List<ForeignKeyDescriptor> keys) {
        table.set(TableDescriptor::foreignKeys).to(keys);
        return this;
    }

    public TableDraft disabledForeignKeys(List<Long> oids) {
        table.set(TableDescriptor::disabledForeignKeys).to(oids);
        return this;
    }

    /// Unless set, above the highest number of a column.
    public TableDraft nextColumnId(int number) {
        table.set(TableDescriptor::nextColumnId).to(number);
        return this;
    }

    public TableDraft query(@Nullable MaterializedQuery newQuery) {
        table.set(TableDescriptor::query).to(newQuery);
        return this;
    }

    public TableDraft partitioning(@Nullable Partitioning newPartitioning) {
        table.set(TableDescriptor::partitioning).to(newPartitioning);
        return this;
    }

    public TableDraft statistics(@Nullable TableStatistics newStatistics) {
        table.set(TableDescriptor::statistics).to(newStatistics);
        return this;
    }

    public TableDraft triggers(List<TriggerDescriptor> newTriggers) {
        table.set(TableDescriptor::triggers).to(newTriggers);
        return this;
    }

    public TableDraft rowSecurity(RowSecurity security) {
        table.set(TableDescriptor::rowSecurity).to(security);
        return this;
    }

    public TableDraft replicas(int count) {
        table.set(TableDescriptor::replicas).to(count);
        return this;
    }

    public TableDraft placement(TablePlacement newPlacement) {
        table.set(TableDescriptor::placement).to(newPlacement);
        return this;
    }

    public TableDraft hints(List<String> options) {
        table.set(TableDescriptor::hints).to(options);
        return this;
    }

    public TableDraft unlogged(boolean isUnlogged) {
        table.set(TableDescriptor::isUnlogged).to(isUnlogged);
        return this;
    }

    public TableDraft reference(boolean isReference) {
        table.set(TableDescriptor::isReference).to(isReference);
        return this;
    }

    public TableDraft inheritance(Inheritance newInheritance) {
        table.set(TableDescriptor::inheritance).to(newInheritance);
        return this;
    }

    public TableDescriptor build() {
        TableDescriptor built = table.build();
        if (!built.inheritance().equals(Inheritance.NONE)) {
            built = table.set(TableDescriptor::inheritance).to(trimmedInheritance(built)).build();
        }
        if (!built.notNulls().isEmpty()) {
            built = table.set(TableDescriptor::notNulls).to(trimmedNotNulls(built)).build();
        }
        Check.that(built.primary() != UNSET, "a table has a primary index");
        int next = built.nextColumnId();
        for (ColumnDescriptor column : built.columns()) {
            next = Math.max(next, column.id() + 1);
        }
        return next == built.nextColumnId()
                ? built
                : RecordCopy.of(built).set(TableDescriptor::nextColumnId).to(next).build();
    }

    /// A NOT NULL constraint goes with its column, or with the column's flag. Setting the flag
    /// validates a constraint that was NOT VALID.
    private static List<NotNullDescriptor> trimmedNotNulls(TableDescriptor table) {
        return table.notNulls().stream()
                .filter(each -> table.positionOf(each.columnId()) >= 0)
                .filter(each -> table.columnOf(each).notNull() || !each.validated())
                .map(each -> table.columnOf(each).notNull() ? each.asValidated() : each)
                .toList();
    }

    private static Inheritance trimmedInheritance(TableDescriptor table) {
        return table.inheritance()
                .trimmedTo(
                        id -> table.positionOf(id) >= 0,
                        part -> table.index(part) != null || table.hasConstraint(part));
    }
}
