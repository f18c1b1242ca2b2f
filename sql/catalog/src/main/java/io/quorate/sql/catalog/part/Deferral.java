package io.quorate.sql.catalog.part;

/// When a constraint is checked: at the end of the statement, or, if it is deferrable and the transaction
/// says so, before the commit.
public enum Deferral {
    NOT_DEFERRABLE(""),
    INITIALLY_IMMEDIATE(" DEFERRABLE"),
    INITIALLY_DEFERRED(" DEFERRABLE INITIALLY DEFERRED");

    private final String sql;

    Deferral(String sql) {
        this.sql = sql;
    }

    public boolean isDeferrable() {
        return this != NOT_DEFERRABLE;
    }

    /// What follows the definition of the constraint.
    public String sql() {
        return sql;
    }
}
