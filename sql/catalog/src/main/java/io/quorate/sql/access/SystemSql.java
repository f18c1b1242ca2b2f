package io.quorate.sql.access;

/// The rule for SQL text that the server writes itself, and runs as a powerful role.
///
/// Such text runs under [#SEARCH_PATH], and uses only values of built-in types. No user can create
/// a function or operator on that path, or a cast between those types. Text that contains stored
/// expressions or reads users' columns is bound by `Binder.bindForSystem` instead, which finds only
/// built-ins under any path.
public final class SystemSql {
    /// Naming `pg_temp` last keeps temporary relations and types from hiding the system's.
    public static final String SEARCH_PATH = "pg_catalog, pg_temp";

    private SystemSql() {}
}
