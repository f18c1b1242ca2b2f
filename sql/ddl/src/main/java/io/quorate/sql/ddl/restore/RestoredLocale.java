package io.quorate.sql.ddl.restore;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.bind.resolve.PatternClasses;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.DatabaseLocale;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Refuses to restore objects whose stored values may be wrong under the live database's locale. Databases from before and
/// after cluster version 5 differ even with the same locale: in the classes of JSON paths, and for a locale of the C library
/// also in the order and classes of text.
record RestoredLocale(DatabaseLocale past, DatabaseLocale live) {
    private static final long USER_OIDS = 16_384;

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

    /// Checks the collations of an old object's columns and keys, and the rules of a type.
    void checkDefinition(CatalogObject object) {
        boolean isAffected =
                switch (object) {
                    case TableDescriptor table ->
                            table.columns().stream().anyMatch(column -> differs(column.collation()))
                                    || table.indexes().stream()
                                            .flatMap(index -> index.collations().stream())
                                            .anyMatch(this::differs);
                    case TypeDescriptor.CompositeType type ->
                            type.collations().stream()
                                    .anyMatch(field -> differs(field.collation()));
                    case TypeDescriptor.RangeType range -> differsInOrder(range.subtype());
                    case TypeDescriptor.DomainType domain ->
                            differs(domain.collation())
                                    || domain.checks().stream()
                                            .anyMatch(check ->
                                                    differsInOrder(domain.type())
                                                            || (differsInPaths()
                                                                    && check.expressionSql()
                                                                            .contains(
                                                                                    "like_regex")));
                    default -> false;
                };
        if (isAffected) {
            throw mismatch(object);
        }
    }

    /// Checks the expressions of a restored table. They can be bound only once all objects are in the catalog.
    void checkExpressions(TableDescriptor table, DdlSession session) {
        if (!differsInText() && !differsInPaths()) {
            return;
        }
        Function<String, Expr> bind = sql -> session.definitions().bindKey(sql, table).value();
        Stream<String> computed =
                Stream.concat(
                        table.checks().stream().map(CheckDescriptor::expressionSql),
                        table.columns().stream()
                                .filter(ColumnDescriptor::isGenerated)
                                .map(column -> Objects.requireNonNull(column.defaultSql())));
        if (computed.map(bind).anyMatch(this::mayDiffer)
                || table.partitionKeys().stream()
                        .map(bind)
                        .anyMatch(key -> differsInOrder(key.type()) || mayDiffer(key))) {
            throw mismatch(table);
        }
    }

    private boolean mayDiffer(Expr expr) {
        return Exprs.callsRoutine(expr)
                || PatternClasses.mayAffectPaths(expr)
                || (differsInText()
                        && (PatternClasses.OF_TEXT.occurIn(expr)
                                || CollatedExprs.usesIcu(expr, live.locale())));
    }

    /// The default and the predefined collations follow their database. A user's collation keeps its own rules.
    private boolean differs(@Nullable Collation collation) {
        IcuLocale locale = Collation.localeOf(collation);
        return differsInText()
                && collation != null
                && collation.oid() < USER_OIDS
                && locale != null
                && locale.isLibc();
    }

    private boolean differsInOrder(SqlType type) {
        return differsInText() && Collation.followsDefault(type);
    }

    private boolean differsInText() {
        return !Objects.equals(past.locale(), live.locale());
    }

    private boolean differsInPaths() {
        return past.appliesToPaths() != live.appliesToPaths();
    }

    private QuorateException mismatch(CatalogObject object) {
        return new QuorateException(
                        ErrorCode.COLLATION_MISMATCH,
                        "cannot restore %s \"%s\" into a database with locale \"%s\" of another release"
                                .formatted(object.noun(), object.name(), live.name()))
                .withDetail(
                        "Its keys or constraints may depend on the locale's order or character classes, which differ.")
                .withHint(
                        "Restore the whole database under another name, and copy the tables from there with pg_dump --load-via-partition-root.");
    }
}
