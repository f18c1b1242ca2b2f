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
        return RecordCopy.of(this)
                .set(SequenceDescriptor::type)
                .to(newType)
                .set(SequenceDescriptor::minimum)
                .to(newMinimum)
                .set(SequenceDescriptor::maximum)
                .to(newMaximum)
                .build();
    }

    public SequenceDescriptor withName(String newName) {
        return RecordCopy.of(this).set(SequenceDescriptor::name).to(newName).build();
    }

    public SequenceDescriptor withSchema(String newSchema) {
        return RecordCopy.of(this).set(SequenceDescriptor::schema).to(newSchema).build();
    }

    /// Another sequence with the same options, owned by a column.
    public SequenceDescriptor copyFor(long newOid, long table, int column) {
        return RecordCopy.of(this)
                .set(SequenceDescriptor::oid)
                .to(newOid)
                .set(SequenceDescriptor::ownerTable)
                .to(table)
                .set(SequenceDescriptor::ownerColumn)
                .to(column)
                .build();
    }
}
