package io.quorate.sql.internal.replication;

/// Queries for the time zone that a session would have if the JDBC driver had not sent that of its JVM.
public final class DefaultTimeZone {
    /// At most one row: the setting of the role or the database.
    public static final String OF_DATABASE =
            """
            SELECT split_part(setting, '=', 2) FROM pg_db_role_setting, unnest(setconfig) setting
            WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))
                AND setrole IN (0, (SELECT oid FROM pg_roles WHERE rolname = session_user)) AND setting ILIKE 'TimeZone=%'
            ORDER BY setrole DESC, setdatabase DESC LIMIT 1
            """;

    /// A row if the server has configuration files that the user may read. Quorate has the view without the function.
    public static final String READS_FILES =
            """
            SELECT 1 WHERE has_table_privilege(to_regclass('pg_file_settings'), 'SELECT')
                AND has_function_privilege(to_regprocedure('pg_show_all_file_settings()'), 'EXECUTE') IS NOT FALSE
            """;

    /// One row. It needs [#READS_FILES].
    public static final String OF_FILES =
            "SELECT coalesce(max(setting), 'UTC') FROM pg_file_settings WHERE lower(name) = 'timezone' AND applied";

    /// One row, for any user. `initdb` gives the log and the sessions the same zone. The sessions of a Quorate without `pg_file_settings` begin in UTC.
    public static final String OF_LOG =
            "SELECT CASE WHEN version() LIKE '%(Quorate %' THEN 'UTC' ELSE current_setting('log_timezone', true) END";

    private DefaultTimeZone() {}
}
