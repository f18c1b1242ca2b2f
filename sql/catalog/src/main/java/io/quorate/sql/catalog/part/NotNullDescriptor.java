package io.quorate.sql.catalog.part;

import io.quorate.sql.catalog.copy.IdMap;

/// The name of a column's NOT NULL. Statements rely only on [ColumnDescriptor#notNull].
///
/// @param isLocal false if only parents define it, so that it goes when they drop theirs
public record NotNullDescriptor(long oid, String name, int columnId, boolean isLocal) {
    public NotNullDescriptor withName(String newName) {
        return new NotNullDescriptor(oid, newName, columnId, isLocal);
    }

    public NotNullDescriptor withLocal(boolean local) {
        return new NotNullDescriptor(oid, name, columnId, local);
    }

    public NotNullDescriptor renumbered(IdMap ids) {
        return new NotNullDescriptor(ids.id(oid), name, columnId, isLocal);
    }
}
