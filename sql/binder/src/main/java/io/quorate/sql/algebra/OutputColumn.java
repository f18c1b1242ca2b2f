package io.quorate.sql.algebra;

import io.quorate.sql.type.SqlType;

/// A column of a statement's result, as clients are told of it.
///
/// @param tableOid the table it is a plain column of, or 0
/// @param columnNumber its number in that table from 1, or 0
/// @param holdsPositions whether it has the text of a `ctid`, which only the session can read
public record OutputColumn(
        String name,
        SqlType type,
        long tableOid,
        int columnNumber,
        DeclaredType declared,
        boolean holdsPositions) {
    public OutputColumn(
            String name, SqlType type, long tableOid, int columnNumber, DeclaredType declared) {
        this(name, type, tableOid, columnNumber, declared, false);
    }

    public OutputColumn(String name, SqlType type, long tableOid, int columnNumber) {
        this(name, type, tableOid, columnNumber, DeclaredType.PLAIN);
    }

    public OutputColumn withDeclared(DeclaredType newDeclared) {
        return new OutputColumn(name, type, tableOid, columnNumber, newDeclared, holdsPositions);
    }

    public OutputColumn holdingPositions() {
        return new OutputColumn(name, type, tableOid, columnNumber, declared, true);
    }

    public static OutputColumn computed(String name, SqlType type) {
        return new OutputColumn(name, type, 0, 0);
    }
}
