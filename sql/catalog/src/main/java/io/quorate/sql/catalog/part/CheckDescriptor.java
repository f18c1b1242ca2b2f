package io.quorate.sql.catalog.part;

import io.quorate.sql.catalog.copy.IdMap;

/// A CHECK constraint: its expression as bound SQL over the table's column names.
public record CheckDescriptor(long oid, String name, String expressionSql, Validity validity) {
    public CheckDescriptor(long oid, String name, String expressionSql) {
        this(oid, name, expressionSql, Validity.VALID);
    }

    public CheckDescriptor withOid(long newOid) {
        return new CheckDescriptor(newOid, name, expressionSql, validity);
    }

    public CheckDescriptor withName(String newName) {
        return new CheckDescriptor(oid, newName, expressionSql, validity);
    }

    public CheckDescriptor withExpression(String newExpressionSql) {
        return new CheckDescriptor(oid, name, newExpressionSql, validity);
    }

    /// Whether all rows satisfy the constraint.
    public boolean validated() {
        return validity == Validity.VALID;
    }

    public boolean isEnforced() {
        return validity != Validity.NOT_ENFORCED;
    }

    /// Marks an enforced constraint as valid or NOT VALID.
    public CheckDescriptor withValidated(boolean isValidated) {
        return withValidity(validity.withValidated(isValidated));
    }

    public CheckDescriptor withValidity(Validity newValidity) {
        return new CheckDescriptor(oid, name, expressionSql, newValidity);
    }

    public CheckDescriptor renumbered(IdMap ids) {
        return new CheckDescriptor(ids.id(oid), name, ids.expression(expressionSql), validity);
    }
}
