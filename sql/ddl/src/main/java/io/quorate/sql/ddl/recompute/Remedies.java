package io.quorate.sql.ddl.recompute;

import io.quorate.common.check.Check;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dependency.Computation;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.parameter.UpgradeFindings;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.parse.print.Identifiers;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Describes what no longer fits in a table, with the statements that list or mend it. A description
/// quotes no row. Its statements stand between backticks, work under any search path, and delete no row.
public final class Remedies {
    private final TableDescriptor table;
    private final CatalogSession session;
    private final DefinitionBinder definitions;

    Remedies(TableDescriptor table, CatalogSession session) {
        this.table = table;
        this.session = session;
        definitions = session.definitions(List.of());
    }

    String ofDuplicates(IndexDescriptor index) {
        String remedy =
                table.query() == null
                        ? "Correct those rows"
                        : "Correct their source, and run `REFRESH MATERIALIZED VIEW %s`"
                                .formatted(nameOf(table));
        return "unique index %s has admitted duplicates, so it cannot be rebuilt. List them with `%s`. %s"
                .formatted(nameOf(table, index), duplicatesIn(index, this::shown), remedy);
    }

    /// Returns the query for the keys of a unique index that several rows have.
    ///
    /// @param printer prints a stored expression
    String duplicatesIn(IndexDescriptor index, UnaryOperator<String> printer) {
        List<String> values = index.columnIds().stream().map(id -> valueOf(id, printer)).toList();
        List<String> conditions = new ArrayList<>();
        if (index.isPartial()) {
            conditions.add(valueOf(index.predicateId(), printer));
        }
        if (!index.nullsNotDistinct()) {
            conditions.add("num_nulls(" + String.join(", ", values) + ") = 0");
        }
        return "SELECT %s, count(*) FROM %s WHERE %s GROUP BY %s HAVING count(*) > 1"
                .formatted(
                        String.join(", ", values),
                        rows(),
                        conditions.isEmpty() ? "true" : String.join(" AND ", conditions),
                        IntStream.rangeClosed(1, values.size())
                                .mapToObj(Integer::toString)
                                .collect(Collectors.joining(", ")));
    }

    static String ofFailedRebuild(TableDescriptor table, IndexDescriptor index, String sqlState) {
        return "index %1$s is outdated, and its rebuild has failed with SQLSTATE %2$s. Run `REINDEX INDEX %1$s`, and correct what that reports"
                .formatted(nameOf(table, index), sqlState);
    }

    static String ofUntrustedIndex(TableDescriptor table, IndexDescriptor index) {
        return "index %1$s is outdated, and runs code of other roles as its table's owner. If you trust that code, run `REINDEX INDEX %1$s` with the application's settings"
                .formatted(nameOf(table, index));
    }

    static String ofBusyIndex(TableDescriptor table, IndexDescriptor index) {
        return "index %1$s is outdated, and its rebuild waits for a quieter time. To rebuild it now, run `REINDEX INDEX %1$s`"
                .formatted(nameOf(table, index));
    }

    static String ofApplicationIndex(TableDescriptor table, IndexDescriptor index) {
        return "index %1$s is outdated, and depends on a function or a setting of the application. Run `REINDEX INDEX %1$s` with the application's settings"
                .formatted(nameOf(table, index));
    }

    static String ofUnprovenIndex(TableDescriptor table, IndexDescriptor index) {
        return ofDoubt("differs from what default settings give, and stays as it is", table, index);
    }

    public static String ofEarlierRebuild(TableDescriptor table, IndexDescriptor index) {
        return ofDoubt(
                "may have been rebuilt under default settings by the upgrade to 0.6.0",
                table,
                index);
    }

    private static String ofDoubt(String doubt, TableDescriptor table, IndexDescriptor index) {
        return "index %1$s %2$s. With the application's settings, run `ADMIN CHECK TABLE %3$s`, and if that reports the index, `REINDEX INDEX %1$s`"
                .formatted(nameOf(table, index), doubt, nameOf(table));
    }

    /// Describes a computation that some row of the table does not fit.
    String ofRows(Computation computation) {
        String finding =
                switch (computation.kind()) {
                    case GENERATED_COLUMN -> ofColumn(computation);
                    case CHECK -> ofCheck(computation);
                    case PARTITION_KEY -> ofBounds();
                    case INDEX, DOMAIN_CHECK -> throw Check.unreachable("it is not about rows");
                };
        return "%s. To keep the rows as they are, run `ALTER TABLE %s %s`"
                .formatted(
                        finding,
                        nameOf((TableDescriptor) computation.definer()),
                        UpgradeFindings.DISMISSAL);
    }

    private String ofColumn(Computation computation) {
        ColumnDescriptor column = Check.present(table.column(computation.name()), "it is computed");
        return "stored column %1$s of table %2$s differs from its expression. If you want to overwrite its values, run `UPDATE %3$s SET %1$s = DEFAULT WHERE %1$s::text IS DISTINCT FROM %4$s::%5$s::text`"
                .formatted(
                        Identifiers.quote(column.name()),
                        nameOf(table),
                        rows(),
                        shown(computation.sql()),
                        AstPrinter.type(definitions.typeName(column.type())));
    }

    private String ofCheck(Computation check) {
        return "rows of table %s violate its check %s. List them with `SELECT * FROM %s WHERE NOT %s`, and correct them with UPDATE"
                .formatted(
                        nameOf(table), Identifiers.quote(check.name()), rows(), shown(check.sql()));
    }

    private String ofBounds() {
        return "partition %1$s holds rows outside its bounds. List them with `ADMIN CHECK TABLE %1$s`. An UPDATE of their key columns through %2$s moves them"
                .formatted(
                        nameOf(table),
                        nameOf(Hierarchy.lineage(table, session.changes().known()).getLast()));
    }

    private String valueOf(int columnId, UnaryOperator<String> printer) {
        ColumnDescriptor column = table.columns().get(table.positionOf(columnId));
        return column.isHidden()
                ? printer.apply(Objects.requireNonNull(column.expressionSql()))
                : Identifiers.quote(column.name());
    }

    private String shown(String storedSql) {
        return "(" + AstPrinter.definition(definitions.deparse(storedSql, table), true) + ")";
    }

    /// Returns the table as the source of its own rows.
    private String rows() {
        return "ONLY " + nameOf(table);
    }

    static String nameOf(TableDescriptor table, IndexDescriptor index) {
        return Identifiers.quote(List.of(table.schema(), index.name()));
    }

    static String nameOf(TableDescriptor table) {
        return Identifiers.quote(List.of(table.schema(), table.name()));
    }
}
