package io.quorate.sql.compare.queries;

/// What a generated expression is good for; several types may share a kind.
enum Kind {
    INTEGER,
    NUMBER,
    TEXT,
    TRUTH,
    DATE,
    MOMENT
}
