package io.quorate.sql.row;

/// What an index scan requires of one key column.
public enum KeyComparison {
    /// Equal to any of the operands.
    EQUAL,
    /// Equal to any element of the operand, an array.
    ELEMENT,
    IS_NULL,
    NOT_NULL,
    LESS,
    AT_MOST,
    GREATER,
    AT_LEAST;

    public boolean isEquality() {
        return this == EQUAL || this == ELEMENT;
    }

    /// Whether it names single values, so that the next column can narrow the scan further.
    public boolean isDiscrete() {
        return isEquality() || this == IS_NULL;
    }
}
