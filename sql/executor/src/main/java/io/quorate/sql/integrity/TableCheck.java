package io.quorate.sql.integrity;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exclusion.Conflict;
import io.quorate.sql.exclusion.ExclusionIndex;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SessionFormat;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Checks tables at the read timestamp of a transaction, holding one page of rows and one batch of lookups.
public final class TableCheck {
    private final StatementAccess statement;
    private final Schema schema;
    private final SessionFormat format;

    private final Function<TableDescriptor, TableTree> partitions;

    /// @param partitions gives those of a partitioned table
    public TableCheck(
            StatementAccess statement,
            Schema schema,
            SessionFormat format,
            Function<TableDescriptor, TableTree> partitions) {
        this.partitions = partitions;
        this.statement = statement;
        this.schema = schema;
        this.format = format;
    }

    /// Throws at the first inconsistency: XX001 for a row or constraint, XX002 for an index. If that is a row
    /// which is wrong in itself, the error lists the other such rows too.
    ///
    /// @param revalidation copies a row and recomputes its generated and hidden columns; throws if it
    ///     violates NOT NULL, a CHECK, a domain or the partition bounds
    public void run(TableDescriptor table, UnaryOperator<@Nullable Object[]> revalidation) {
        CheckedRows rows = rowsOf(table, revalidation);
        new PieceCheck(rows).run(statement);
        List<IndexCheck> indexes =
                IndexRecords.withRecords(table, table.secondary()).stream()
                        .filter(index -> !index.isBeingBuilt())
                        .map(index -> new IndexCheck(rows, index, statement))
                        .toList();
        List<ForeignKeyCheck> foreignKeys =
                table.foreignKeys().stream()
                        .filter(ForeignKeyDescriptor::validated)
                        .map(key -> new ForeignKeyCheck(rows, key, schema, partitions))
                        .toList();
        Lookups lookups = new Lookups(statement);
        BadRows bad = new BadRows();
        scan(
                rows,
                row -> {
                    if (bad.isEmpty()) {
                        indexes.forEach(index -> index.expectEntry(row, lookups));
                        foreignKeys.forEach(key -> key.expectReferenced(row, lookups));
                    }
                },
                error -> {
                    bad.add(error);
                    return true;
                });
        bad.throwIfAny();
        lookups.flush();
        indexes.forEach(IndexCheck::finish);
        table.exclusions().forEach(index -> checkExclusion(rows, index, revalidation));
    }

    /// Compares one index with the rows of its table. Throws XX002 at the first difference, and XX001
    /// at a row that is wrong in itself. The primary index is the rows.
    ///
    /// @param revalidation as in [#run]
    public void checkIndex(
            TableDescriptor table,
            IndexDescriptor index,
            UnaryOperator<@Nullable Object[]> revalidation) {
        CheckedRows rows = rowsOf(table, revalidation);
        List<IndexCheck> checks =
                IndexRecords.withRecords(table, index.primary() ? List.of() : List.of(index))
                        .stream()
                        .map(each -> new IndexCheck(rows, each, statement))
                        .toList();
        Lookups lookups = new Lookups(statement);
        scan(
                rows,
                row -> checks.forEach(check -> check.expectEntry(row, lookups)),
                error -> {
                    throw error;
                });
        lookups.flush();
        checks.forEach(IndexCheck::finishEntries);
    }

    /// Finds the rows that are wrong in themselves.
    ///
    /// @param revalidation as in [#run]
    /// @param report takes the error of each such row, and returns whether to go on
    public void findBadRows(
            TableDescriptor table,
            UnaryOperator<@Nullable Object[]> revalidation,
            Predicate<QuorateException> report) {
        scan(rowsOf(table, revalidation), _ -> {}, report);
    }

    private CheckedRows rowsOf(
            TableDescriptor table, UnaryOperator<@Nullable Object[]> revalidation) {
        return new CheckedRows(
                new TableRows(table), LongValueReader.of(statement), revalidation, format, schema);
    }

    private void scan(
            CheckedRows rows, Consumer<CheckedRows.Row> good, Predicate<QuorateException> report) {
        TableDescriptor table = rows.table();
        try (Transaction.RowCursor cursor =
                statement.scan(Keys.ofIndex(table, table.primary()), false, 0)) {
            for (KeyValue stored = cursor.next(); stored != null; stored = cursor.next()) {
                Cancellation.step();
                CheckedRows.Row row;
                try {
                    row = rows.read(stored.key(), stored.value());
                } catch (QuorateException error) {
                    if (error.code() != ErrorCode.DATA_CORRUPTED) {
                        throw error;
                    }
                    if (!report.test(error)) {
                        return;
                    }
                    continue;
                }
                good.accept(row);
            }
        }
    }

    private void checkExclusion(
            CheckedRows rows,
            IndexDescriptor index,
            UnaryOperator<@Nullable Object[]> revalidation) {
        Conflict conflict = new ExclusionIndex(rows.rows(), index).findConflict(statement);
        if (conflict == null) {
            return;
        }
        Consumer<@Nullable Object[]> hiddenColumns =
                row -> System.arraycopy(revalidation.apply(row), 0, row, 0, row.length);
        TableDescriptor table = rows.table();
        throw rows.corrupt("exclusion constraint \"" + index.name() + "\" is violated")
                .withDetail(
                        conflict.detail(
                                new Conflict.Display(statement, hiddenColumns, schema, format)))
                .withObject(ErrorObject.ofConstraint(table.schema(), table.name(), index.name()));
    }
}
