package io.quorate.sql.ddl.parameter;

/// The kinds of object that take storage parameters. An index has the kind of its access method.
enum ParameterOwner {
    /// A table that is not partitioned, or a materialized view.
    TABLE,
    PARTITIONED,

    /// Any table, but only in the statement that creates it.
    NEW_TABLE,

    /// A table's long values, whose parameters are written `toast.name`.
    TOAST,
    VIEW,
    BTREE,
    HASH,
    BRIN,
    BLOOM,
    GIST,
    GIN,
    HNSW,
    IVFFLAT,
    OPERATOR_CLASS,
    /// The operator class `gist__int_ops`.
    RANGES_CLASS
}
