package io.quorate.sql.catalog;

/// A CHECK constraint: its expression as bound SQL over the table's column names.
public record CheckDescriptor(long oid, String name, String expressionSql) {
    public CheckDescriptor withName(String newName) {
        return new CheckDescriptor(oid, newName, expressionSql);
    }

    public CheckDescriptor withExpression(String newExpressionSql) {
        return new CheckDescriptor(oid, name, newExpressionSql);
    }
}
