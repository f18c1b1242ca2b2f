package io.quorate.sql.ddl.recompute;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.dialect.ValuesVersion;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the lexemes that an application has stored itself. Nothing can compute those again when a
/// database's stems change.
public final class StoredStems {
    private StoredStems() {}

    /// Names the columns with such lexemes, if the stems differ between the two versions.
    public static List<String> columnsIn(
            Collection<TableDescriptor> tables, ValuesVersion from, ValuesVersion to) {
        return from.has(Difference.NEWER_STEMS) == to.has(Difference.NEWER_STEMS)
                ? List.of()
                : tables.stream().flatMap(table -> columnsOf(table).stream()).toList();
    }

    /// Names a table's columns with such lexemes.
    public static List<String> columnsOf(TableDescriptor table) {
        return table.visibleColumns().stream()
                .filter(column -> !column.isGenerated() && holdsLexemes(column.type()))
                .map(column -> table.schema() + "." + table.name() + "." + column.name())
                .toList();
    }

    /// Warns of each such column in tables that were filled under another version than the session's.
    public static void warn(
            Collection<TableDescriptor> tables, ValuesVersion from, CatalogSession session) {
        List<TableDescriptor> withRows =
                tables.stream().filter(each -> !each.isPartitioned()).toList();
        for (String column :
                columnsIn(withRows, from, session.changes().known().database().valuesVersion())) {
            session.warn(
                    "01000",
                    "column %s may hold the stems of POSTGRES_VALUES %d, which searches can miss until you compute them again"
                            .formatted(column, from.major()));
        }
    }

    private static boolean holdsLexemes(@Nullable SqlType type) {
        return type != null
                && (type.sameTypeAs(TextSearchTypes.TSVECTOR)
                        || type.sameTypeAs(TextSearchTypes.TSQUERY)
                        || holdsLexemes(type.element())
                        || type.fields().stream().anyMatch(field -> holdsLexemes(field.type())));
    }
}
