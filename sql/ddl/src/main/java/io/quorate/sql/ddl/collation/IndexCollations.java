package io.quorate.sql.ddl.collation;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.CollatedValue;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.bind.resolve.PatternClasses;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.resolve.ColumnCollations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Gives the columns of an index their collations, and marks an index whose entries depend on the version of ICU.
public final class IndexCollations {
    private IndexCollations() {}

    /// A hidden column with the collation of its expression.
    public static ColumnDescriptor derived(
            ColumnDescriptor hidden, TableDescriptor table, DdlSession session) {
        return hidden.withCollation(
                ColumnCollations.derived(
                        bound(hidden, table, session).collation(), hidden.type(), session));
    }

    /// A new index with the collations that its statement asks for.
    ///
    /// @param table with the index's hidden columns
    public static IndexDescriptor applied(
            TableStatement.CreateIndex statement,
            IndexDescriptor index,
            TableDescriptor table,
            DdlSession session) {
        ColumnCollations.requireStorable(statement, session);
        List<ColumnDescriptor> columns = table.columnsOf(index);
        List<ColumnOrder> orders = new ArrayList<>();
        for (ColumnOrder order : index.orders()) {
            ColumnDescriptor column = columns.get(orders.size());
            TableStatement.IndexElement element = statement.elements().get(orders.size());
            Collation written = written(element, column, session);
            if (element.collation() == null
                    && column.isHidden()
                    && !bound(column, table, session).collation().isDetermined()) {
                throw Derivation.undetermined("index expression");
            }
            orders.add(order.withCollation(recorded(written, column, index)));
        }
        return marked(index.withOrders(orders), table, session);
    }

    /// The operator classes for patterns sort by code point, whatever the column's collation.
    private static @Nullable Collation written(
            TableStatement.IndexElement element, ColumnDescriptor column, DdlSession session) {
        QualifiedName name = element.collation();
        Collation named =
                name == null ? null : ColumnCollations.named(name, column.type(), session);
        QualifiedName operatorClass = element.operatorClass();
        return operatorClass != null
                        && operatorClass.last().endsWith("_pattern_ops")
                        && Collation.localeOf(named == null ? column.collation() : named) != null
                ? Collation.C
                : named;
    }

    /// See [ColumnOrder#collation].
    ///
    /// @param written null for the column's
    private static @Nullable Collation recorded(
            @Nullable Collation written, ColumnDescriptor column, IndexDescriptor index) {
        if (written != null
                && Collation.appliesTo(column.type())
                && !written.equals(
                        Objects.requireNonNullElse(column.collation(), Collation.DEFAULT))) {
            return written;
        }
        return index.method().defaultCollation(column);
    }

    /// After ALTER COLUMN … TYPE: an index column follows its table column, unless it has a collation of its own.
    public static TableDescriptor retyped(
            TableDescriptor before, TableDescriptor changed, DdlSession session) {
        List<ColumnDescriptor> columns = new ArrayList<>(changed.columns());
        columns.replaceAll(
                column -> column.isHidden() ? derived(column, changed, session) : column);
        TableDescriptor after = changed.withColumns(columns, changed.nextColumnId());
        List<IndexDescriptor> indexes = new ArrayList<>();
        for (IndexDescriptor index : after.secondary()) {
            List<ColumnOrder> orders = new ArrayList<>();
            for (ColumnOrder order : index.orders()) {
                Collation own = order.ownCollation(before.columnsOf(index).get(orders.size()));
                orders.add(
                        order.withCollation(
                                recorded(own, after.columnsOf(index).get(orders.size()), index)));
            }
            // An index that is not rebuilt keeps the version of its entries.
            indexes.add(
                    keepsOrder(before, after)
                            ? index.withOrders(orders)
                            : marked(index.withoutIcuVersion().withOrders(orders), after, session));
        }
        return after.withSecondary(indexes);
    }

    /// Whether the columns of two versions of a table have the same locales. If not, the rows must be indexed and
    /// checked again.
    public static boolean keepsOrder(TableDescriptor before, TableDescriptor after) {
        return after.columns().stream()
                .allMatch(column ->
                        Objects.equals(
                                Collation.localeOf(column.collation()),
                                Collation.localeOf(
                                        before.columns()
                                                .get(before.positionOf(column.id()))
                                                .collation())));
    }

    /// Gives Unicode character classes to an index whose entries are yet to be written, if it can use them.
    public static IndexDescriptor withCurrentClasses(
            IndexDescriptor index, TableDescriptor table, DdlSession session) {
        // Another session may inline a routine that this one calls.
        boolean usesClasses =
                session.changes().allowsUnicodeClasses()
                        && !index.hasUnicodeClasses()
                        && table.columns().stream()
                                .filter(column -> column.isHidden() && index.isAbout(column.id()))
                                .map(column -> bound(column, table, session).value())
                                .anyMatch(value ->
                                        PatternClasses.usesUnicode(value)
                                                || Exprs.callsRoutine(value));
        return usesClasses ? index.with(new IndexAttribute.UnicodeClasses()) : index;
    }

    private static IndexDescriptor marked(
            IndexDescriptor unmarked, TableDescriptor table, DdlSession session) {
        IndexDescriptor index = withCurrentClasses(unmarked, table, session);
        for (ColumnDescriptor column : table.columns()) {
            if (column.isHidden()
                    && index.isAbout(column.id())
                    && CollatedExprs.usesIcu(bound(column, table, session).value())) {
                return index.with(IndexAttribute.IcuVersion.CURRENT);
            }
        }
        return index;
    }

    private static CollatedValue bound(
            ColumnDescriptor hidden, TableDescriptor table, DdlSession session) {
        return session.definitions()
                .bindKey(Check.present(hidden.defaultSql(), "it has an expression"), table);
    }
}
