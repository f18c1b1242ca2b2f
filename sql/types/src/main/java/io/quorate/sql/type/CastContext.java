package io.quorate.sql.type;

/// Where a conversion stands; each allows what the ones before it allow.
/// The order is that of the stored numbers.
public enum CastContext {
    /// In an expression, without being asked for.
    IMPLICIT,
    /// A value going into a column.
    ASSIGNMENT,
    /// `CAST` or `::`.
    EXPLICIT
}
