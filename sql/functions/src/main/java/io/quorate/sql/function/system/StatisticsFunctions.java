package io.quorate.sql.function.system;

import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.registry.Registry;

/// The functions by which PostgreSQL 18's dumps set planner statistics. They only tune, and change nothing here.
public final class StatisticsFunctions {
    private StatisticsFunctions() {}

    public static void register(Registry registry) {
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
