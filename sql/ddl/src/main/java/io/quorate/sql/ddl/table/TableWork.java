package io.quorate.sql.ddl.table;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.ddl.schema.StoredCodeSession.Author;
import io.quorate.sql.parse.ast.Expression;
import java.util.List;
import java.util.Map;

/// One step of what an action of ALTER TABLE does to a table: storing a descriptor, or work on the
/// rows. An action that only stores a descriptor reads no row.
public sealed interface TableWork {
    record Store(TableDescriptor table) implements TableWork {}

    record ValidateNotNull(ColumnDescriptor column) implements TableWork {}

    /// @param author whose role evaluates the check
    record ValidateCheck(CheckDescriptor check, Author author) implements TableWork {}

    record ValidateForeignKey(ForeignKeyDescriptor key) implements TableWork {}

    /// Adds or rebuilds an index. The build stores the descriptor, as it does for CREATE INDEX.
    record Index(Runnable build) implements TableWork {}

    /// Converts every row, and stores the new descriptor.
    ///
    /// @param using the expressions of new values, by column id
    record Rewrite(TableDescriptor before, TableDescriptor after, Map<Integer, Expression> using)
            implements TableWork {}

    static List<TableWork> store(TableDescriptor table) {
        return List.of(new Store(table));
    }
}
