package io.quorate.sql.restore;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.bind.resolve.PatternClasses;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.DatabaseLocale;
import io.quorate.sql.ddl.backfill.TableRewrites;
import io.quorate.sql.ddl.recompute.StoredStems;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.table.PartitionBounds;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.build.Expressions;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Adapts restored objects to the live database's locale, and refuses those that do not fit it. Databases from before and
/// after cluster version 5 differ even with the same locale: in the classes of JSON paths, and for a locale of the C library
/// also in the order and classes of text. Where both have the order of code points, `Recomputation` follows the classes of text.
record RestoredLocale(DatabaseLocale past, DatabaseLocale live) {
    void requireSameLocale() {
        if (differsInText()
                && !(past.name().equals(live.name())
                        && Objects.equals(past.icuName(), live.icuName()))) {
            throw new QuorateException(
                            ErrorCode.COLLATION_MISMATCH,
                            "cannot restore objects of a database with locale \"%s\" into one with locale \"%s\""
                                    .formatted(past.name(), live.name()))
                    .withHint(
                            "Restore them into a database with their locale and provider, or restore the whole database.");
        }
    }

    /// Refuses a range type whose values may have their bounds in the wrong order now.
    void checkDefinition(CatalogObject object) {
        if (object instanceof TypeDescriptor.RangeType range && differsInOrder(range.subtype())) {
            throw mismatch(
                    object,
                    "The bounds of its values depend on the locale's order, which differs.");
        }
    }

    /// Returns the form that a collation of the old database has in the live one.
    Collation translated(Collation collation, Schema schema) {
        if (!differs(collation)) {
            return collation;
        }
        return collation.isDefault()
                ? new Collation(collation.oid(), live.locale())
                : Collations.describe(collation, schema).collation();
    }

    /// Rewrites a restored table that depends on the locale, and so computes its keys and stored columns again and checks its
    /// constraints. Its expressions can be bound only once all objects are in the catalog.
    void adapt(TableDescriptor table, DdlSession session) {
        if (past.isExact() != live.isExact() && !table.isPartitioned()) {
            for (String column : StoredStems.columnsOf(table)) {
                session.warn(
                        "01000",
                        "column %s comes from a database with other Nepali and Turkish stop words; compute its vectors of these languages again"
                                .formatted(column));
            }
        }
        if ((!differsInText() && !differsInPaths() && !differsInPredefined())
                || table.isPartitioned()
                || !dependsOnLocale(table, session)) {
            return;
        }
        // A USING clause makes the rewrite check the column's domains.
        Map<Integer, Expression> using = new TreeMap<>();
        table.visibleColumns().stream()
                .filter(column -> !column.isGenerated() && hasDomain(column))
                .forEach(column -> using.put(column.id(), Expressions.column(column.name())));
        session.notice(
                "00000",
                "%s is rebuilt for the rules that locale \"%s\" has in this database"
                        .formatted(session.described(table), live.name()));
        try {
            TableRewrites.rewrite(
                    TableRewrites.withoutGeneration(table, _ -> true), table, using, session);
        } catch (QuorateException error) {
            if (!error.sqlState().startsWith("23")) {
                throw error;
            }
            throw mismatch(table, "Under this database's rules, " + error.message() + ".");
        }
    }

    /// Refuses a restored table whose partitions have empty or overlapping ranges in the live order.
    void checkBounds(TableDescriptor table, DdlSession session) {
        if ((differsInText() || differsInPredefined())
                && table.isPartitioned()
                && !new PartitionBounds(
                                table,
                                Hierarchy.boundsBelow(table, session.changes().known()),
                                session)
                        .areRangesDisjoint()) {
            throw mismatch(
                    table,
                    "In this database's order, a range of its partitions is empty or overlaps another.");
        }
    }

    private boolean dependsOnLocale(TableDescriptor table, DdlSession session) {
        Function<String, Expr> bind = sql -> session.definitions().bindKey(sql, table).value();
        Stream<String> computed =
                Stream.concat(
                        table.checks().stream().map(CheckDescriptor::expressionSql),
                        table.columns().stream()
                                .filter(ColumnDescriptor::isGenerated)
                                .map(column -> Objects.requireNonNull(column.expressionSql())));
        return table.columns().stream()
                        .anyMatch(column -> hasDomain(column) || differs(column.collation()))
                || table.indexes().stream()
                        .flatMap(index -> index.collations().stream())
                        .anyMatch(this::differs)
                || computed.map(bind).anyMatch(this::mayDiffer)
                || Hierarchy.lineage(table, session.changes().known()).stream()
                        .flatMap(each -> each.partitionKeys().stream())
                        .map(bind)
                        .anyMatch(key -> differsInOrder(key.type()) || mayDiffer(key));
    }

    /// Whether a column may have a domain, also in the attributes of its type.
    private static boolean hasDomain(ColumnDescriptor column) {
        return column.domain() != 0
                || Objects.requireNonNullElse(column.type().element(), column.type())
                        .hasKnownFields();
    }

    private boolean mayDiffer(Expr expr) {
        return Exprs.callsRoutine(expr)
                || PatternClasses.mayAffectPaths(expr)
                || ((differsInText() || differsInPredefined())
                        && (PatternClasses.OF_TEXT.occurIn(expr)
                                || CollatedExprs.usesIcu(expr, live.locale())));
    }

    /// The default and the predefined collations follow their database. A user's collation keeps its own rules.
    private boolean differs(@Nullable Collation collation) {
        IcuLocale locale = Collation.localeOf(collation);
        return collation != null
                && (collation.isDefault() ? differsInText() : differsInPredefined())
                && collation.oid() < SqlType.FIRST_USER_OID
                && locale != null
                && locale.isLibc();
    }

    private boolean differsInOrder(SqlType type) {
        return differsInText() && Collation.followsDefault(type);
    }

    private boolean differsInText() {
        return !Objects.equals(past.locale(), live.locale());
    }

    private boolean differsInPredefined() {
        return past.hasGlibcCollations() != live.hasGlibcCollations();
    }

    private boolean differsInPaths() {
        return past.appliesToPaths() != live.appliesToPaths();
    }

    private QuorateException mismatch(CatalogObject object, String detail) {
        return new QuorateException(
                        ErrorCode.COLLATION_MISMATCH,
                        "cannot restore %s \"%s\" into a database with locale \"%s\" of another release"
                                .formatted(object.noun(), object.name(), live.name()))
                .withDetail(detail)
                .withHint(
                        "Restore the whole database under another name, and copy the tables from there with pg_dump --load-via-partition-root.");
    }
}
