package io.quorate.sql.optimize.physical.operator;

/// Says how far an input may deviate from a required order. A vector index needs some leeway,
/// because it finds a few rows only after it has returned farther ones.
public enum Accuracy {
    /// All rows come, in order.
    EXACT,
    /// The rows come in order, but some may be missing. This suits an operator that wants only the
    /// first rows.
    APPROXIMATE,
    /// As [#APPROXIMATE], but the missed rows come late and out of order. This suits a LIMIT that
    /// sorts its result again.
    RESORTED
}
