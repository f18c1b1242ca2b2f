package io.quorate.sql.ddl.collation;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.CollatedValue;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.bind.resolve.PatternClasses;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.resolve.ColumnCollations;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Gives the columns of an index their collations, and marks an index whose entries depend on the version of ICU.
public final class IndexCollations {
    private IndexCollations() {}

    /// A hidden column with the collation of its expression.
    public static ColumnDescriptor derived(
            ColumnDescriptor hidden, TableDescriptor table, CatalogSession session) {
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
            CatalogSession session) {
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
            orders.add(order.withCollation(recorded(written, column, index, session)));
        }
        IndexDescriptor ordered = index.withOrders(orders);
        requireEnforceable(ordered, table);
        return marked(ordered, table, session);
    }

    /// The operator classes for patterns sort by code point, whatever the column's collation.
    private static @Nullable Collation written(
            TableStatement.IndexElement element, ColumnDescriptor column, CatalogSession session) {
        QualifiedName name = element.collation();
        Collation named =
                name == null ? null : ColumnCollations.named(name, column.type(), session);
        QualifiedName operatorClass = element.operatorClass();
        if (operatorClass == null || !operatorClass.last().endsWith("_pattern_ops")) {
            return named;
        }
        IcuLocale locale =
                ColumnCollations.localeOf(
                        column.type(), named == null ? column.collation() : named, session);
        if (locale != null && !locale.isDeterministic()) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "nondeterministic collations are not supported for operator class \""
                            + operatorClass.last()
                            + "\"");
        }
        return locale == null ? named : Collation.C;
    }

    /// The order of a column in the index of a PRIMARY KEY or UNIQUE constraint.
    public static ColumnOrder inKey(
            ColumnDescriptor column, boolean isPrimary, CatalogSession session) {
        refuseArray(column, column.collation());
        IcuLocale ofDatabase = session.changes().known().defaultLocale();
        return isPrimary
                ? ColumnOrder.inPrimaryKey(column, ofDatabase)
                : ColumnOrder.of(column, ofDatabase);
    }

    /// An index with the orders of a primary key, for rows that are yet to be written.
    public static IndexDescriptor asPrimary(
            IndexDescriptor index, TableDescriptor table, CatalogSession session) {
        return index.withoutIcuVersion()
                .withOrders(
                        table.columnsOf(index).stream()
                                .limit(index.columnIds().size())
                                .map(column -> inKey(column, true, session))
                                .toList());
    }

    /// 0A000 for a unique index that would miss duplicates under a nondeterministic collation.
    public static void requireEnforceable(IndexDescriptor index, TableDescriptor table) {
        for (int i = 0;
                (index.isDistinct() || index.isExclusion()) && i < index.orders().size();
                i++) {
            ColumnDescriptor column = table.columnsOf(index).get(i);
            Collation own = index.orders().get(i).collation();
            refuseArray(column, own == null ? column.collation() : own);
            IcuLocale equality = Collation.equalityOf(own);
            if (table.isPartitioned()
                    && equality != null
                    && !equality.equals(Collation.equalityOf(column.collation()))) {
                throw DdlErrors.unsupported(
                        "a unique index on a partitioned table with another nondeterministic collation than its column",
                        0);
            }
        }
    }

    /// The keys of arrays ignore collations.
    private static void refuseArray(ColumnDescriptor column, @Nullable Collation collation) {
        if (column.type().isArray() && Collation.equalityOf(collation) != null) {
            throw DdlErrors.unsupported(
                    "a unique key on an array with a nondeterministic collation", 0);
        }
    }

    /// See [ColumnOrder#collation].
    ///
    /// @param written null for the column's
    private static @Nullable Collation recorded(
            @Nullable Collation written,
            ColumnDescriptor column,
            IndexDescriptor index,
            CatalogSession session) {
        Schema schema = session.changes().known();
        if (written != null
                && Collation.appliesTo(column.type())
                && !written.equals(
                        Objects.requireNonNullElse(column.collation(), Collation.DEFAULT))) {
            return Collations.effective(column.type(), written, schema);
        }
        return index.method().defaultCollation(column, schema.defaultLocale());
    }

    /// After ALTER COLUMN … TYPE: an index column follows its table column, unless it has a collation of its own.
    public static TableDescriptor retyped(
            TableDescriptor before, TableDescriptor changed, CatalogSession session) {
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
                                recorded(
                                        own,
                                        after.columnsOf(index).get(orders.size()),
                                        index,
                                        session)));
            }
            requireEnforceable(index.withOrders(orders), after);
            // An index that is not rebuilt keeps the version of its entries.
            indexes.add(
                    keepsOrder(before, after, session)
                            ? index.withOrders(orders)
                            : marked(index.withoutIcuVersion().withOrders(orders), after, session));
        }
        IndexDescriptor primary = asPrimary(after.primary(), after, session);
        return after.withSecondary(indexes)
                .withPrimary(
                        keepsOrder(before, after, session)
                                ? after.primary().withOrders(primary.orders())
                                : primary);
    }

    /// Whether the columns of two versions of a table have the same locales and classes. If not, the rows must be indexed and
    /// checked again.
    public static boolean keepsOrder(
            TableDescriptor before, TableDescriptor after, CatalogSession session) {
        return after.columns().stream()
                .allMatch(column -> keepsOrder(before.columnById(column.id()), column, session));
    }

    /// Whether two versions of a column have the same locale and classes.
    public static boolean keepsOrder(
            ColumnDescriptor old, ColumnDescriptor column, CatalogSession session) {
        Schema schema = session.changes().known();
        return Objects.equals(
                        ColumnCollations.localeOf(column.type(), column.collation(), session),
                        ColumnCollations.localeOf(old.type(), old.collation(), session))
                && Collations.columnClasses(column.type(), column.collation(), schema)
                        == Collations.columnClasses(old.type(), old.collation(), schema);
    }

    /// Gives Unicode character classes to an index whose entries are yet to be written, if it can use them.
    public static IndexDescriptor withCurrentClasses(
            IndexDescriptor index, TableDescriptor table, CatalogSession session) {
        // Another session may inline a routine that this one calls.
        boolean usesClasses =
                !index.hasUnicodeClasses()
                        && table.columns().stream()
                                .filter(column -> column.isHidden() && index.isAbout(column.id()))
                                .map(column -> bound(column, table, session).value())
                                .anyMatch(value ->
                                        PatternClasses.OF_TEXT.occurIn(value)
                                                || Exprs.callsRoutine(value));
        return usesClasses ? index.with(new IndexAttribute.UnicodeClasses()) : index;
    }

    private static IndexDescriptor marked(
            IndexDescriptor unmarked, TableDescriptor table, CatalogSession session) {
        IndexDescriptor index = withCurrentClasses(unmarked, table, session);
        for (ColumnDescriptor column : table.columns()) {
            if (column.isHidden()
                    && index.isAbout(column.id())
                    && CollatedExprs.usesIcu(
                            bound(column, table, session).value(),
                            session.changes().known().defaultLocale())) {
                return index.with(IndexAttribute.IcuVersion.CURRENT);
            }
        }
        return index;
    }

    private static CollatedValue bound(
            ColumnDescriptor hidden, TableDescriptor table, CatalogSession session) {
        return session.definitions()
                .bindKey(Check.present(hidden.expressionSql(), "it has an expression"), table);
    }
}
