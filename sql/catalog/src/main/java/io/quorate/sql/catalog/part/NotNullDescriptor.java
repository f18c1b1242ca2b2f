package io.quorate.sql.catalog.part;

import io.quorate.sql.catalog.copy.IdMap;

/// A named NOT NULL constraint. Queries rely only on [ColumnDescriptor#notNull].
///
/// @param isLocal false if only parents define it, so that it goes when they drop theirs
/// @param validated equals the column's flag. If false (NOT VALID), only new rows are checked
/// @param noInherit whether the table's children are exempt
public record NotNullDescriptor(
        long oid,
        String name,
        int columnId,
        boolean isLocal,
        boolean validated,
        boolean noInherit) {
    public NotNullDescriptor withName(String newName) {
        return new NotNullDescriptor(oid, newName, columnId, isLocal, validated, noInherit);
    }

    public NotNullDescriptor withLocal(boolean local) {
        return new NotNullDescriptor(oid, name, columnId, local, validated, noInherit);
    }

    public NotNullDescriptor asValidated() {
        return new NotNullDescriptor(oid, name, columnId, isLocal, true, noInherit);
    }

    public NotNullDescriptor renumbered(IdMap ids) {
        return new NotNullDescriptor(ids.id(oid), name, columnId, isLocal, validated, noInherit);
    }
}
