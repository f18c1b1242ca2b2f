package io.quorate.sql.activity;

/// How far a session's index build has come, for `pg_stat_progress_create_index`.
///
/// @param command such as `CREATE INDEX CONCURRENTLY`
/// @param phase in PostgreSQL's words
/// @param rowsTotal as counted when the scan began; 0 if unknown
public record IndexProgress(
        String command, long table, long index, String phase, long rowsTotal, long rowsDone) {
    public static final String WAITING = "waiting for writers before build";
    public static final String SCANNING = "building index: scanning table";
    public static final String RETIRING = "waiting for readers before dropping";
}
