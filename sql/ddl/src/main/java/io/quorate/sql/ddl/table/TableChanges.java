package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.SchemaTransaction;

/// Finds the tables that a statement is changing.
public final class TableChanges {
    private TableChanges() {}

    public static TableDescriptor current(SchemaTransaction changes, TableDescriptor found) {
        TableDescriptor table = changes.known().table(found.oid());
        if (table == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_TABLE, "relation \"" + found.name() + "\" does not exist");
        }
        return table;
    }
}
