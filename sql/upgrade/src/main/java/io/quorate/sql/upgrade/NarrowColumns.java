package io.quorate.sql.upgrade;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.ViewDescriptor.ViewColumn;
import io.quorate.sql.catalog.dependency.DependencyGraph;
import io.quorate.sql.catalog.dependency.Derived;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.RelationColumn;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.ddl.backfill.TableRewrites;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.EmbeddedTypes;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.exec.Execution;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.encoding.KeyEncoding;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds and widens the columns that got too narrow a type from a query. Releases before 0.4.0 gave CASE, COALESCE, GREATEST
/// and LEAST the type modifier of one branch, where PostgreSQL derives none.
///
/// A materialized view still has its query. A table does not, so the evidence there is a stored value that exceeds the
/// modifier, in a column that CREATE TABLE AS can have made.
final class NarrowColumns {
    /// The version of a table that no statement has changed since its creation.
    private static final int VERSION_AS_CREATED = 2;

    private NarrowColumns() {}

    /// Whether a table needs the mark of this check. One without candidates does too, or ALTER TABLE
    /// could give it some. With an original key, the mark has [another meaning][TableDescriptor#builtInsOf].
    static boolean isUnmarked(TableDescriptor table) {
        return !table.modifiersChecked() && !table.hasOriginalKey();
    }

    /// Returns the columns that may be too narrow, judging by the descriptor alone.
    static List<ColumnDescriptor> candidates(TableDescriptor table) {
        if (table.modifiersChecked() || isDeclared(table)) {
            return List.of();
        }
        // The columns of the query come before all that were added.
        return table.visibleColumns().stream()
                .takeWhile(column -> !column.isGenerated() && column.missing() == null)
                .filter(column -> column.type().typmod() >= 0 && column.domain() == 0)
                .toList();
    }

    /// Whether the table has the types of a parent, or was created with something that CREATE TABLE AS cannot give it.
    private static boolean isDeclared(TableDescriptor table) {
        boolean hasConstraintOrDefault =
                !table.checks().isEmpty()
                        || !table.foreignKeys().isEmpty()
                        || table.visibleColumns().stream()
                                .anyMatch(column ->
                                        column.notNull() || column.expressionSql() != null);
        return table.isPartitioned()
                || !table.inheritance().parents().isEmpty()
                || table.hasOriginalKey()
                || (hasConstraintOrDefault && table.version() <= VERSION_AS_CREATED);
    }

    /// Widens the columns of a table that are too narrow, with a warning.
    static void run(TableDescriptor table, DdlSession session) {
        if (candidates(table).isEmpty()) {
            return;
        }
        List<ColumnDescriptor> narrow =
                session.jobs()
                        .run(
                                PartitionUpgrade.jobOf("column types", table, session),
                                _ -> find(table, session));
        if (!narrow.isEmpty()) {
            widen(table, narrow, session);
            String oldTypes =
                    narrow.stream()
                            .map(each ->
                                    "\"%s\" was %s".formatted(each.name(), each.type().format()))
                            .collect(Collectors.joining(", "));
            session.warn(
                    "01000",
                    "the column types of table \"%s.%s\" were too narrow and have been widened: %s"
                            .formatted(table.schema(), table.name(), oldTypes));
        }
    }

    /// Returns the candidates that are too narrow.
    private static List<ColumnDescriptor> find(TableDescriptor table, DdlSession session) {
        if (table.query() != null) {
            return unguaranteed(table.visibleColumns(), table.query().definition(), session);
        }
        // A parent must keep the types of its children.
        if (!session.changes().known().childrenOf(table).isEmpty()) {
            return List.of();
        }
        List<ColumnDescriptor> columns = candidates(table);
        List<String> names = columns.stream().map(ColumnDescriptor::name).toList();
        BitSet exceeded = new BitSet();
        try (Execution rows =
                session.rows(Statements.selectColumns(names, Relations.ownRows(table, null)))) {
            @Nullable Object[] row;
            while (exceeded.cardinality() < columns.size() && (row = rows.next()) != null) {
                Cancellation.step();
                for (int i = 0; i < columns.size(); i++) {
                    if (!exceeded.get(i) && !Casts.fitsModifier(columns.get(i).type(), row[i])) {
                        exceeded.set(i);
                    }
                }
            }
        }
        return exceeded.stream().mapToObj(columns::get).toList();
    }

    /// Removes the modifiers of these columns, also from the views and row types that have copied them.
    private static void widen(
            TableDescriptor table, List<ColumnDescriptor> narrow, DdlSession session) {
        SchemaTransaction changes = session.changes();
        changes.lock(DdlLock.ALTER, table);
        TableDescriptor before = changes.current(table);
        List<ColumnDescriptor> columns = new ArrayList<>(before.columns());
        columns.replaceAll(
                each -> narrow.contains(each) ? each.withType(each.type().withTypmod(-1)) : each);
        TableDescriptor after =
                before.withColumns(columns, before.nextColumnId()).withModifiersChecked();
        if (narrow.stream().anyMatch(column -> changesStoredForm(column, before))) {
            TableRewrites.rekey(before, after, session);
        } else {
            changes.put(after);
        }
        EmbeddedTypes.updateUsers(after.rowType(), session);
        widenReaders(table.oid(), session);
    }

    /// An index restores the padding of `char(n)` from the length. Without a length it has to store the value.
    private static boolean changesStoredForm(ColumnDescriptor column, TableDescriptor table) {
        return KeyEncoding.isExact(column.type())
                        != KeyEncoding.isExact(column.type().withTypmod(-1))
                && table.indexes().stream()
                        .anyMatch(index -> index.columnIds().contains(column.id()));
    }

    private static void widenReaders(long relation, DdlSession session) {
        for (Derived reader : new DependencyGraph(session.changes().known()).readersOf(relation)) {
            // It may have changed already, as the reader of an earlier one.
            Relation current = session.changes().known().relation(reader.oid());
            if (current instanceof ViewDescriptor view) {
                widenView(view, session);
            } else if (current instanceof TableDescriptor materialized) {
                List<ColumnDescriptor> narrow = find(materialized, session);
                if (!narrow.isEmpty()) {
                    widen(materialized, narrow, session);
                }
            }
        }
    }

    private static void widenView(ViewDescriptor view, DdlSession session) {
        List<ViewColumn> narrow = unguaranteed(view.columns(), view.query(), session);
        if (narrow.isEmpty()) {
            return;
        }
        List<ViewColumn> columns = new ArrayList<>(view.columns());
        columns.replaceAll(
                each -> narrow.contains(each) ? each.withType(each.type().withTypmod(-1)) : each);
        ViewDescriptor after = view.withColumns(columns);
        session.changes().put(after);
        EmbeddedTypes.updateUsers(after.rowType(), session);
        widenReaders(view.oid(), session);
    }

    /// Returns the columns that have a modifier although their query derives none.
    private static <C extends RelationColumn> List<C> unguaranteed(
            List<C> columns, StoredQuery query, DdlSession session) {
        List<OutputColumn> outputs = session.definitions().query(query).columns();
        return IntStream.range(0, columns.size())
                .filter(i ->
                        outputs.get(i).type().typmod() < 0
                                && outputs.get(i).declared().domain() == 0)
                .mapToObj(columns::get)
                .filter(column -> column.type().typmod() >= 0)
                .toList();
    }
}
