package io.quorate.sql.bind;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// A common table as names find it. Counts its uses.
final class CommonTableDefinition {
    private final int id;
    private final String name;
    private final List<OutputColumn> columns;
    private final boolean readable;
    private int uses;

    CommonTableDefinition(int id, String name, List<OutputColumn> columns) {
        this(id, name, columns, true);
    }

    /// @param readable false for a change without RETURNING
    CommonTableDefinition(int id, String name, List<OutputColumn> columns, boolean readable) {
        this.id = id;
        this.name = name;
        this.columns = columns;
        this.readable = readable;
    }

    int id() {
        return id;
    }

    int uses() {
        return uses;
    }

    String name() {
        return name;
    }

    BoundRel use(int position) {
        if (!readable) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "WITH query \"" + name + "\" does not have a RETURNING clause",
                    position);
        }
        uses++;
        List<SqlType> types = columns.stream().map(OutputColumn::type).toList();
        return new BoundRel(new Rel.CommonScan(id, name, types), columns);
    }
}
