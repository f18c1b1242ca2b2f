package io.quorate.sql.type;

/// How values of a type are held and converted; the closed family over which the conversions
/// switch. Several types may share a kind (all the `reg…` types are OID).
public enum TypeKind {
    BOOL,
    INT2,
    INT4,
    INT8,
    OID,
    /// Whole numbers of 64 bits without a sign: pg_lsn and xid8.
    UNSIGNED8,
    FLOAT4,
    FLOAT8,
    NUMERIC,
    MONEY,
    TEXT,
    VARCHAR,
    BPCHAR,
    /// Text that keeps its spelling and compares in lower case.
    CITEXT,
    /// The one-byte type `"char"` of the catalogs.
    CHAR,
    NAME,
    /// A quoted literal or parameter whose type is not settled yet.
    UNKNOWN,
    BYTEA,
    BIT,
    VARBIT,
    DATE,
    TIME,
    TIMETZ,
    TIMESTAMP,
    TIMESTAMPTZ,
    INTERVAL,
    UUID,
    /// An enum of a user's: the place of the label in the order, as a number that never changes. What the
    /// label is called only the catalog knows.
    ENUM,
    /// JSON as it was written.
    JSON,
    /// JSON as it is meant.
    JSONB,
    JSONPATH,
    ARRAY,
    /// int2vector and oidvector: arrays from 0, written with blanks between the elements.
    VECTOR,
    /// Types that stand by themselves, whose values have their forms in a [ValueForm].
    CUSTOM,
    /// The values of a type between two bounds.
    RANGE,
    /// A set of values as ranges.
    MULTIRANGE,
    RECORD,
    VOID,
    /// Types that only stand in a function's signature: any, anyelement, anyarray, …
    PSEUDO;

    /// The kinds whose values can be compared as int8.
    public boolean isInteger() {
        return this == INT2 || this == INT4 || this == INT8;
    }

    /// The kinds whose values are Java strings.
    public boolean isString() {
        return switch (this) {
            case TEXT, VARCHAR, BPCHAR, CITEXT, CHAR, NAME, UNKNOWN -> true;
            case BOOL, INT2, INT4, INT8, OID, FLOAT4, FLOAT8, NUMERIC, BYTEA, DATE, TIME -> false;
            case TIMETZ, BIT, VARBIT, UNSIGNED8, MONEY -> false;
            case TIMESTAMP, TIMESTAMPTZ, INTERVAL, UUID, ENUM, JSON, JSONB, JSONPATH -> false;
            case CUSTOM, RANGE, MULTIRANGE -> false;
            case ARRAY, VECTOR, RECORD, VOID, PSEUDO -> false;
        };
    }
}
