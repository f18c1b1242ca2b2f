package io.quorate.sql.function.system;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.Registry;
import java.util.Collections;

/// What monitoring tools ask about PostgreSQL's write-ahead log. No node is a standby or has WAL files.
final class WalFunctions {
    private WalFunctions() {}

    static void register(Registry registry) {
        registry.function("pg_is_in_recovery", (c, a) -> false);
        registry.function("last_replayed", (c, a) -> null);
        registry.function("pg_ls_waldir", (c, a) -> Collections.emptyIterator());
        // Exporters call it for each standby or replication slot, so it must exist but never runs.
        registry.function(
                "pg_current_wal_lsn",
                (c, a) -> {
                    throw new QuorateException(
                                    ErrorCode.FEATURE_NOT_SUPPORTED,
                                    "WAL locations are not supported")
                            .withDetail("Each region has a Raft log of its own.");
                });
    }
}
