package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The clauses that tell PostgreSQL how to lay data out and mean nothing here. They are accepted with
/// a notice so that its scripts run; storage parameters are in the package `parameter`.
public final class StorageHints {
    /// The values of SET STORAGE and SET COMPRESSION.
    private static final Set<String> STORAGE_TYPES =
            Set.of("default", "plain", "external", "extended", "main");

    private static final Set<String> COMPRESSION_METHODS = Set.of("default", "pglz", "lz4");

    private StorageHints() {}

    /// Checks a column's hint, which is a keyword and its value.
    public static void acceptOfColumn(String hint, CatalogSession session) {
        int space = hint.indexOf(' ');
        String value = hint.substring(space + 1);
        String error =
                switch (hint.substring(0, Math.max(space, 0))) {
                    case "statistics" ->
                            Integer.parseInt(value) < -1
                                    ? "statistics target " + value + " is too low"
                                    : null;
                    case "storage" ->
                            STORAGE_TYPES.contains(value.toLowerCase(Locale.ROOT))
                                    ? null
                                    : "invalid storage type \"" + value + "\"";
                    case "compression" ->
                            COMPRESSION_METHODS.contains(value)
                                    ? null
                                    : "invalid compression method \"" + value + "\"";
                    default -> null;
                };
        if (error != null) {
            throw new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, error);
        }
        session.notice("01000", "\"" + hint + "\" has no effect");
    }

    public static void acceptTablespace(@Nullable Name tablespace, CatalogSession session) {
        if (tablespace != null) {
            session.notice("01000", "tablespace \"" + tablespace.text() + "\" has no effect");
        }
    }

    /// Checks what the statement names, and returns its command tag.
    public static String accept(ObjectStatement.Tuning statement, CatalogSession session) {
        QualifiedName name = statement.table();
        if (name != null) {
            TableDescriptor table = Relations.requireTable(name, session);
            statement.keys().forEach(key -> session.definitions().key(key, false, table));
            if (statement.index() != null) {
                requireIndex(statement.index(), table);
            }
        }
        session.notice("01000", "this " + statement.command() + " has no effect");
        return statement.command();
    }

    public static void requireIndex(Name index, TableDescriptor table) {
        if (table.indexes().stream().noneMatch(each -> each.name().equals(index.text()))) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "index \"%s\" for table \"%s\" does not exist"
                            .formatted(index.text(), table.name()));
        }
    }
}
