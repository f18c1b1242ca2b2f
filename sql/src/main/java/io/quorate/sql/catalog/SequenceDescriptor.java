package io.quorate.sql.catalog;

import io.quorate.sql.type.SqlType;

/// A sequence. Its value is a row of its own, not part of the schema.
///
/// @param ownerTable the table whose column owns it (SERIAL, IDENTITY), 0 for none
/// @param ownerColumn that column's id
/// @param cache how many values a session preallocates
public record SequenceDescriptor(
        long oid,
        String schema,
        String name,
        SqlType type,
        long start,
        long increment,
        long minimum,
        long maximum,
        boolean cycles,
        long ownerTable,
        int ownerColumn,
        long cache) {
    /// For values of another type, whose greatest and least take the place of the old type's.
    public SequenceDescriptor withType(SqlType newType, long newMinimum, long newMaximum) {
        return new SequenceDescriptor(
                oid,
                schema,
                name,
                newType,
                start,
                increment,
                newMinimum,
                newMaximum,
                cycles,
                ownerTable,
                ownerColumn,
                cache);
    }

    public SequenceDescriptor withName(String newName) {
        return new SequenceDescriptor(
                oid,
                schema,
                newName,
                type,
                start,
                increment,
                minimum,
                maximum,
                cycles,
                ownerTable,
                ownerColumn,
                cache);
    }

    public SequenceDescriptor withSchema(String newSchema) {
        return new SequenceDescriptor(
                oid,
                newSchema,
                name,
                type,
                start,
                increment,
                minimum,
                maximum,
                cycles,
                ownerTable,
                ownerColumn,
                cache);
    }
}
