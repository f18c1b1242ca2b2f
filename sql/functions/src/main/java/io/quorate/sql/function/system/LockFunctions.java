package io.quorate.sql.function.system;

import static io.quorate.sql.function.registry.Args.intAt;
import static io.quorate.sql.function.registry.Args.longAt;

import io.quorate.sql.function.LockCalls.Advisory;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Advisory locks, `pg_blocking_pids` and `pg_export_snapshot`. One implementation serves both forms of an advisory key.
final class LockFunctions {
    private LockFunctions() {}

    static void register(Registry registry) {
        for (boolean shared : List.of(false, true)) {
            String mode = shared ? "_shared" : "";
            for (boolean forTransaction : List.of(false, true)) {
                String name = (forTransaction ? "advisory_xact_lock" : "advisory_lock") + mode;
                registry.function(
                        "pg_" + name,
                        (c, a) -> {
                            c.locks().lock(advisory(a, shared), forTransaction);
                            return "";
                        });
                registry.function(
                        "pg_try_" + name,
                        (c, a) -> c.locks().tryLock(advisory(a, shared), forTransaction));
            }
            registry.function(
                    "pg_advisory_unlock" + mode, (c, a) -> c.locks().unlock(advisory(a, shared)));
        }
        registry.function(
                "pg_advisory_unlock_all",
                (c, _) -> {
                    c.locks().unlockAll();
                    return "";
                });
        registry.function(
                "pg_export_snapshot", (c, a) -> c.catalog().describe("pg_export_snapshot", a));
        registry.function(
                "pg_blocking_pids",
                (c, a) ->
                        SqlArray.of(
                                SqlType.INT4,
                                c.locks().blockingSessions(intAt(a, 0)).stream()
                                        .map(Long::valueOf)
                                        .toList()));
    }

    private static Advisory advisory(@Nullable Object[] arguments, boolean shared) {
        boolean isPair = arguments.length == 2;
        long key =
                isPair
                        ? longAt(arguments, 0) << Integer.SIZE
                                | Integer.toUnsignedLong(intAt(arguments, 1))
                        : longAt(arguments, 0);
        return new Advisory(key, isPair, shared);
    }
}
