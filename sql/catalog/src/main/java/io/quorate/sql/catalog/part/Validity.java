package io.quorate.sql.catalog.part;

/// Says which rows are known to satisfy a CHECK or FOREIGN KEY. The ordinals are stored.
public enum Validity {
    /// Rows that are older than the constraint may violate it.
    NOT_VALID(" NOT VALID"),
    VALID(""),
    /// The constraint only documents a rule. No row is checked, and no referential action runs.
    NOT_ENFORCED(" NOT ENFORCED");

    private final String sql;

    Validity(String sql) {
        this.sql = sql;
    }

    /// Returns the state after existing rows were checked or exempted. NOT ENFORCED stays.
    Validity withValidated(boolean isValidated) {
        if (this == NOT_ENFORCED) {
            return this;
        }
        return isValidated ? VALID : NOT_VALID;
    }

    /// Returns the clause that ends the constraint's definition.
    public String sql() {
        return sql;
    }
}
