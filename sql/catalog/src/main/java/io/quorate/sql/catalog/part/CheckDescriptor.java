package io.quorate.sql.catalog.part;

import io.quorate.sql.catalog.copy.IdMap;

/// A CHECK constraint: its expression as bound SQL over the table's column names.
///
/// @param validated false if rows older than the constraint may violate it (NOT VALID)
public record CheckDescriptor(long oid, String name, String expressionSql, boolean validated) {
    public CheckDescriptor(long oid, String name, String expressionSql) {
        this(oid, name, expressionSql, true);
    }

    public CheckDescriptor withOid(long newOid) {
        return new CheckDescriptor(newOid, name, expressionSql, validated);
    }

    public CheckDescriptor withName(String newName) {
        return new CheckDescriptor(oid, newName, expressionSql, validated);
    }

    public CheckDescriptor withExpression(String newExpressionSql) {
        return new CheckDescriptor(oid, name, newExpressionSql, validated);
    }

    public CheckDescriptor withValidated(boolean isValidated) {
        return new CheckDescriptor(oid, name, expressionSql, isValidated);
    }

    public CheckDescriptor renumbered(IdMap ids) {
        return new CheckDescriptor(ids.id(oid), name, ids.expression(expressionSql), validated);
    }
}
