package io.quorate.sql.parse.ast.kind;

/// How long a table lives.
public enum Persistence {
    PERMANENT,
    UNLOGGED,
    TEMPORARY
}
