package io.quorate.sql.ddl.legacy;

import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.parse.print.Identifiers;
import java.util.List;
import java.util.Objects;

/// Describes what no longer fits in a table, with the statements that mend it. A description
/// quotes no row. Its statements stand between backticks, and work under any search path.
final class Remedies {
    private final TableDescriptor table;
    private final DdlSession session;
    private final DefinitionBinder definitions;

    Remedies(TableDescriptor table, DdlSession session) {
        this.table = table;
        this.session = session;
        definitions = session.definitions(List.of());
    }

    String ofDuplicates(IndexDescriptor index) {
        return ofDuplicates(
                index,
                UniqueKeySql.of(table, index, ColumnDescriptor::isHidden, this::valueOf),
                "so it cannot be rebuilt");
    }

    String ofRecomputedDuplicates(IndexDescriptor index) {
        return ofDuplicates(
                index,
                UniqueKeySql.of(table, index, ColumnDescriptor::isGenerated, this::valueOf),
                "so its stored column cannot be updated");
    }

    private String ofDuplicates(IndexDescriptor index, UniqueKeySql key, String consequence) {
        String deletion =
                "DELETE FROM %1$s WHERE ctid IN (SELECT id FROM (SELECT ctid, row_number() OVER (PARTITION BY %2$s) FROM %1$s WHERE %3$s) AS copies (id, n) WHERE n > 1)"
                        .formatted(rows(), String.join(", ", key.values()), key.condition());
        String remedy =
                table.query() == null
                        ? "Correct those rows, or keep only one of each key with `%s`"
                                .formatted(deletion)
                        : "Correct their source, and run `REFRESH MATERIALIZED VIEW %s`"
                                .formatted(nameOf(table));
        return "unique index %s has admitted duplicates, %s. List them with `%s`. %s"
                .formatted(nameOf(index), consequence, key.duplicatesIn(rows()), remedy);
    }

    static String ofFailedRebuild(TableDescriptor table, IndexDescriptor index, String sqlState) {
        return "index %1$s is outdated, and its rebuild has failed with SQLSTATE %2$s. Run `REINDEX INDEX %1$s`, and correct what that reports"
                .formatted(Identifiers.quote(List.of(table.schema(), index.name())), sqlState);
    }

    static String ofUntrustedIndex(TableDescriptor table, IndexDescriptor index) {
        return "index %1$s is outdated, and runs code of other roles as its table's owner. If you trust that code, run `REINDEX INDEX %1$s`"
                .formatted(Identifiers.quote(List.of(table.schema(), index.name())));
    }

    static String ofBusyIndex(TableDescriptor table, IndexDescriptor index) {
        return "index %1$s is outdated, and its rebuild waits for a quieter time. To rebuild it now, run `REINDEX INDEX %1$s`"
                .formatted(Identifiers.quote(List.of(table.schema(), index.name())));
    }

    String ofColumn(ColumnDescriptor column) {
        return "stored column %1$s of table %2$s differs from its expression. Run `UPDATE %3$s SET %1$s = DEFAULT WHERE %1$s::text IS DISTINCT FROM %4$s::text`, and remove any duplicate that it reports"
                .formatted(
                        Identifiers.quote(column.name()), nameOf(table), rows(), valueOf(column));
    }

    String ofCheck(CheckDescriptor check) {
        TableDescriptor definer = table;
        for (TableDescriptor above : Hierarchy.ancestors(table, session.changes().known())) {
            if (Hierarchy.inheritableChecks(above).stream()
                    .anyMatch(each -> each.name().equals(check.name()))) {
                definer = above;
            }
        }
        return "rows of table %1$s violate its check %2$s. List them with `SELECT * FROM %3$s WHERE NOT %4$s`. Correct them with UPDATE, or give up the check with `ALTER TABLE %5$s DROP CONSTRAINT %2$s`"
                .formatted(
                        nameOf(table),
                        Identifiers.quote(check.name()),
                        rows(),
                        shown(check.expressionSql()),
                        nameOf(definer));
    }

    String ofBounds() {
        return "partition %1$s holds rows outside its bounds. List them with `ADMIN CHECK TABLE %1$s`. Delete them from the partition, and insert them into %2$s"
                .formatted(
                        nameOf(table),
                        nameOf(Hierarchy.lineage(table, session.changes().known()).getLast()));
    }

    /// Prints what a computed column would hold now.
    private String valueOf(ColumnDescriptor column) {
        return asValueOf(column, shown(Objects.requireNonNull(column.defaultSql())));
    }

    /// As [#valueOf], for a query of the system, which finds a user's function only by its stored name.
    String storedValueOf(ColumnDescriptor column) {
        return asValueOf(column, "(" + column.defaultSql() + ")");
    }

    private String asValueOf(ColumnDescriptor column, String expression) {
        return column.isHidden()
                ? expression
                : expression + "::" + AstPrinter.type(definitions.typeName(column.type()));
    }

    private String shown(String storedSql) {
        return "(" + AstPrinter.definition(definitions.deparse(storedSql, table), true) + ")";
    }

    /// Returns the table as the source of its own rows.
    String rows() {
        return (table.partitioning() == null ? "ONLY " : "") + nameOf(table);
    }

    private String nameOf(IndexDescriptor index) {
        return Identifiers.quote(List.of(table.schema(), index.name()));
    }

    static String nameOf(TableDescriptor table) {
        return Identifiers.quote(List.of(table.schema(), table.name()));
    }
}
