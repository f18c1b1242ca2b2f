package io.quorate.sql.function.system;

import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.registry.Registry;
import java.util.List;

/// The functions that monitors call, and those by which PostgreSQL 18's dumps set planner statistics. The latter only
/// tune, and change nothing here.
public final class StatisticsFunctions {
    private static final List<String> ANSWERED_BY_SESSION =
            List.of(
                    "pg_control_system",
                    "pg_ls_tmpdir",
                    "pg_stat_get_activity",
                    "pg_stat_get_analyze_count",
                    "pg_stat_get_autoanalyze_count",
                    "pg_stat_get_db_deadlocks",
                    "pg_stat_get_db_numbackends",
                    "pg_stat_get_db_stat_reset_time",
                    "pg_stat_get_db_xact_commit",
                    "pg_stat_get_db_xact_rollback",
                    "pg_stat_get_dead_tuples",
                    "pg_stat_get_last_analyze_time",
                    "pg_stat_get_last_autoanalyze_time",
                    "pg_stat_get_live_tuples",
                    "pg_stat_get_mod_since_analyze",
                    "pg_stat_get_numscans",
                    "pg_stat_get_tuples_deleted",
                    "pg_stat_get_tuples_hot_updated",
                    "pg_stat_get_tuples_inserted",
                    "pg_stat_get_tuples_updated",
                    "quorate_contention_history",
                    "quorate_erase_history",
                    "quorate_key_range_history",
                    "quorate_metric_history",
                    "quorate_slow_statement_history",
                    "quorate_statement_history",
                    "quorate_table_history");

    private StatisticsFunctions() {}

    public static void register(Registry registry) {
        for (String name : ANSWERED_BY_SESSION) {
            registry.function(name, (c, a) -> c.catalog().describe(name, a));
        }
        // As in the views, a figure that is not counted is NULL.
        registry.function("not_counted", (_, _) -> null);
        registry.function(
                "pg_restore_stats",
                (context, _) -> {
                    notice(context);
                    return false;
                });
        registry.function(
                "pg_clear_stats",
                (context, _) -> {
                    notice(context);
                    return "";
                });
    }

    private static void notice(CallContext context) {
        context.notice("01000", "setting statistics has no effect: ANALYZE computes them", null);
    }
}
