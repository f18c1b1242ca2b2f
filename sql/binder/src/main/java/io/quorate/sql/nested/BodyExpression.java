package io.quorate.sql.nested;

/// An expression of a routine: a query of one column and at most one row. It is cached like a [BodyStatement].
public interface BodyExpression {
    /// The type of the value that it gave last.
    BodyType type();
}
