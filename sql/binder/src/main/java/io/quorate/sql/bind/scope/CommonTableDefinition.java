package io.quorate.sql.bind.scope;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// A common table as names find it. Counts its uses.
public final class CommonTableDefinition implements CommonTableName {
    private final int id;
    private final String name;
    private final List<OutputColumn> columns;
    private final boolean readable;
    private int uses;
    private int hiddenColumns;

    public CommonTableDefinition(int id, String name, List<OutputColumn> columns) {
        this(id, name, columns, true);
    }

    /// @param readable false for a change without RETURNING
    public CommonTableDefinition(
            int id, String name, List<OutputColumn> columns, boolean readable) {
        this.id = id;
        this.name = name;
        this.columns = columns;
        this.readable = readable;
    }

    /// Leaves the last columns out of `*`.
    public CommonTableDefinition hiding(int count) {
        hiddenColumns = count;
        return this;
    }

    public int hiddenColumns() {
        return hiddenColumns;
    }

    public int id() {
        return id;
    }

    public int uses() {
        return uses;
    }

    @Override
    public CommonTableDefinition definition() {
        return this;
    }

    @Override
    public String name() {
        return name;
    }

    public BoundRel use(int position) {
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
